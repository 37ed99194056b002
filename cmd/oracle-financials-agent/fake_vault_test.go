package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// fakeVault serves responses from files. For example, vault/oracle-financials/status/gl.json is the response for that path.
// gl.1.json is the response to the first request, gl.2.json to the second, and so on; the last one is repeated. In a file,
// "http_status" sets a status other than 200, and a placeholder such as @now-90s@ becomes that time. Reports and statuses get
// today's api_level, unless their file has one.
type fakeVault struct {
	*httptest.Server
	folder string

	mu    sync.Mutex
	asked []string       // METHOD PATH BODY
	count map[string]int // requests for each path
}

// hangsUp, as the value of http_status, makes the fake Vault close the connection without a response.
const hangsUp = 999

type vaultKey struct{}

func newFakeVault(folder string) *fakeVault {
	v := &fakeVault{folder: folder, count: map[string]int{}}
	v.Server = httptest.NewServer(http.HandlerFunc(v.answer))
	return v
}

func (v *fakeVault) answer(w http.ResponseWriter, r *http.Request) {
	path := strings.Trim(r.Header.Get("X-Vault-Namespace")+"/"+strings.TrimPrefix(r.URL.Path, "/v1/"), "/")
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/json")

	if r.Header.Get("X-Vault-Token") != canary {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"errors":["permission denied"]}`)
		return
	}

	if strings.HasSuffix(path, "auth/token/lookup-self") {
		fmt.Fprint(w, `{"data":{"ttl":0,"renewable":false}}`)
		return
	}
	text, found := v.next(path, strings.TrimSpace(fmt.Sprintf("%s %s?%s %s", r.Method, path, r.URL.RawQuery, body)))
	var header struct {
		Status int `json:"http_status"`
	}
	_ = json.Unmarshal(text, &header)

	switch {
	case header.Status == hangsUp:
		panic(http.ErrAbortHandler)
	case !found:
		w.WriteHeader(http.StatusNotFound)
		text = []byte(`{"errors":["no handler for route \"` + path + `\". route entry not found."]}`)
	case header.Status != 0:
		w.WriteHeader(header.Status)
	}

	_, _ = w.Write(text)
}

// next records the request, and returns the next response for path and whether there is one.
func (v *fakeVault) next(path, request string) ([]byte, bool) {
	v.mu.Lock()
	v.asked = append(v.asked, request)
	v.count[path]++
	n := v.count[path]
	v.mu.Unlock()
	names := []string{path + ".json"}
	for i := 1; i <= n; i++ {
		names = append(names, fmt.Sprintf("%s.%d.json", path, i))
	}

	for i := len(names) - 1; i >= 0; i-- {
		if text, err := os.ReadFile(filepath.Join(v.folder, filepath.FromSlash(names[i]))); err == nil {
			return withAPILevel(path, expandTimes(text)), true
		}
	}
	return nil, false
}

var hasAPILevel = regexp.MustCompile(`/(report$|(status|check|rotate|reconcile)/)`)

func withAPILevel(path string, text []byte) []byte {
	if !hasAPILevel.MatchString(path) || bytes.Contains(text, []byte(`"api_level"`)) {
		return text
	}
	return bytes.Replace(text, []byte(`{"data":{`), fmt.Appendf(nil, `{"data":{"api_level":%d,`, account.APILevel), 1)
}

var timePlaceholder = regexp.MustCompile(`@now([+-][0-9a-z]+)?@`)

func expandTimes(text []byte) []byte {
	return timePlaceholder.ReplaceAllFunc(text, func(token []byte) []byte {
		distance, _ := time.ParseDuration(string(timePlaceholder.FindSubmatch(token)[1]))
		return []byte(time.Now().Add(distance).UTC().Format(time.RFC3339))
	})
}

// requests returns the requests so far, one on each line.
func (v *fakeVault) requests() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return strings.Join(v.asked, "\n") + "\n"
}
