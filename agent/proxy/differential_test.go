//go:build sim

package proxy_test

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/internal/memnet"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }

func some(r *rand.Rand, options ...string) (picked []string) {
	for range r.IntN(6) {
		picked = append(picked, pick(r, options...))
	}
	return picked
}

func compress(coding, text string) string {
	if coding == "gzip" {
		return gzipped(text)
	}
	packed, _ := io.ReadAll(message.Coding(coding).Encode(strings.NewReader(text)))
	return string(packed)
}

// expand decompresses a body that the proxy may have compressed anew.
func expand(t *testing.T, header http.Header, body *string) {
	t.Helper()
	header.Del("Content-Length")
	if *body == "" {
		return
	}
	r, err := message.Coding(header.Get("Content-Encoding")).Decode(strings.NewReader(*body))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	*body = string(text)
}

// A scenario is a request and the pod's handler for it.
type scenario struct {
	request          string
	handle           http.HandlerFunc
	login, links     bool
	chunked, encoded bool
}

// generate returns the scenario of a seed. With direct, it includes the changes that the proxy may make: the integration's login,
// and the proxy's address in links.
func generate(seed uint64, direct bool) (s scenario) {
	r := rand.New(rand.NewPCG(seed, 1))
	authorization := basic("OLD", "Stale")
	token := security("Stale§")
	username := "OLD"
	secret := "Stale§"
	address := podURL
	if direct {
		authorization = basic("API_GL", password(1))
		token = ""
		username = "API_GL"
		secret = "Live&lt;&#167;&gt;1"
		address = proxyURL
	}
	method := pick(r, "GET", "GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS", "MERGE")
	path := rest + strings.Join(some(r, "invoices", "a%2Fb", "%252F", "{id}", "..", "", "é", "a;v=1", "%7e", "a|b", `"q"`), "x/")
	query := pick(r, "", "?") + strings.Join(some(r, "?q=A=1;B=2", "?finder=F;a=1,b=2", "?q=N+LIKE+'50%'", "?z=%zz", "?a=1&a=1", "?=", "?[]=é#x"), "&")
	headers := append(some(r, "Accept: a/b", "Accept: */*", "Accept-Encoding: br, gzip", "Cookie: a=1", "Cookie: b=2", "X-Forwarded-For: 127.0.0.2",
		"Forwarded: for=x", "X-Forwarded-Host: h", "If-Match: \"1\"", "X-Empty:",
		"X_Under: é", "Idempotency-Key: 1", "REST-Framework-Version: 4"), authorization)
	headers = append(headers, pick(r, "User-Agent: curl", "Range: bytes=3-79", "Range: bytes=-9", "X-A: 1"))
	data := noise(pick(r, 1, 100, 100, 100, 9_000, 9_000, 256<<10, 400_000))
	var body, media string
	switch kind := r.IntN(8); kind {
	case 0:
		body, media = `{"password":"business","Url":"`+proxyURL+`","x":"`+data+`"}`, "application/json"
	case 1:
		path, body, media = rest+"invoices/1/enclosure/FileContents", envelope(security("a file"), data), "text/xml"
	case 2:
		body = "--b\r\nContent-Disposition: form-data; name=password\r\n\r\n" + data + "\r\n--b--\r\n"
		media = "multipart/form-data; boundary=b"

	case 3, 4, 5:
		method, path, s.login = "POST", erp, kind != 3
		body = envelope(map[int]string{4: token}[kind]+"<é a='§'/>", "<user><password>business</password>"+data+"</user>")
		if kind == 5 {
			path, body = publisher, report("é"+data, username, secret)
		}
		media = pick(r, "text/xml", "application/soap+xml", "application/x-www-form-urlencoded")
		switch r.IntN(4) {
		case 0:
			body, _ = unicode.UTF16(pick(r, unicode.BigEndian, unicode.LittleEndian), pick(r, unicode.UseBOM, unicode.IgnoreBOM)).NewEncoder().String(body)
		case 1:
			body, _ = charmap.ISO8859_1.NewEncoder().String("<?xml version='1.0' encoding='ISO-8859-1'?>\r\n" + body)
		}
		if r.IntN(2) == 0 {
			root := "--b\r\nContent-ID: <root@x>\r\n" + pick(r, "", fmt.Sprintf("Content-Length: %d\r\n", len(body))) + "\r\n" + body + "\r\n"
			file := "--b\r\nContent-ID: <file@x>\r\n\r\n" + envelope(security("a file"), data) + "\r\n"
			body = pick(r, "", "\r\n", "<preamble>\r\n") + pick(r, root+file, file+root) + "--b--\r\nepilogue"
			media = "multipart/related; boundary=b; start=" + pick(r, `"<root@x>"`, "<root@x>")
		}
	}
	coding := func() string { return pick(r, "", "", "", "", "gzip", "gzip", "deflate", "br", "zstd") }
	if c := coding(); c != "" && body != "" {
		body, headers, s.encoded = compress(c, body), append(headers, "Content-Encoding: "+c), true
	}
	s.chunked = body != "" && r.IntN(2) == 0
	switch {
	case s.chunked:
		var b strings.Builder
		for chunk := range slices.Chunk([]byte(body), len(data)/500+pick(r, 1, 7, 4096, 70_000)) {
			fmt.Fprintf(&b, "%x\r\n%s\r\n", len(chunk), chunk)
		}
		trailer := pick(r, [2]string{"X-B: 1", ""}, [2]string{"Trailer: X-Sum", "X-Sum: 1\r\n"})
		body = b.String() + "0\r\n" + trailer[1] + "\r\n"
		headers = append(headers, "Transfer-Encoding: chunked", trailer[0], "Content-Type: "+media)

	case body != "" || method != "GET" && method != "HEAD":
		headers = append(headers, fmt.Sprint("Content-Length: ", len(body)), "Content-Type: "+media)
	}

	header := http.Header{
		"Date": nil, "Set-Cookie": some(r, "a=1; Secure", "b=2"), "Etag": {`"1"`}, "X-Url": {podURL},
		"Link":     some(r, "<"+address+"/1>; rel=next, <"+address+">", `<https://other.example>; title="<`+podURL+`>"`),
		"Location": some(r, address+"/a;b?to="+podURL, "https://other.example/?to="+podURL, podURL+"0/", "/relative"),
	}
	record := func(link string) string {
		return `{ "Url" : "` + podURL + `/x", "href":"` + podURL + `", "n":1.0e3, "d":"` + data + `\\", "links":[{"href":"` + link + `/next?q=a;b"}]}`
	}
	status := pick(r, 200, 200, 201, 302, 403, 404, 429, 503)
	content := record(podURL)
	c := coding()
	flush := r.IntN(2) == 0
	file := false
	header["Content-Type"] = []string{"application/json"}
	switch r.IntN(4) {
	case 0:
		header["Content-Disposition"], file = []string{"attachment"}, true
	case 1:
		header["Content-Type"], content = pick(r, nil, []string{"text/xml"}), `<schema location="`+podURL+`"/>`

	default:
		s.links = !strings.Contains(path, "enclosure")
		if s.links {
			content = record(address)
		}
	}
	if c != "" {
		header["Content-Encoding"], content = []string{c}, compress(c, content)
	}
	s.request = head(method, path+query, headers...) + body
	s.handle = func(w http.ResponseWriter, r *http.Request) {
		maps.Copy(w.Header(), header)
		if file {
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
			return
		}

		if flush {
			w.Header().Set("Trailer", "X-Sum")
			defer w.Header().Set("X-Sum", "2")
		} else {
			w.Header().Set("Content-Length", strconv.Itoa(len(content)))
		}

		if r.Method == http.MethodHead {
			w.Header().Del("Trailer")
		}
		w.WriteHeader(status)
		fmt.Fprint(w, content)
	}
	return s
}

// The pod and the program receive the same through the proxy as without it.
func TestProxyChangesOnlyWhatTheContractLists(t *testing.T) {
	t.Parallel()
	run(t, config.Proxy{}, func(t *testing.T, f *fixture) {
		type outcome struct {
			Pod     received
			Program answer
		}

		play := func(seed uint64, to *memnet.Server) outcome {
			s := generate(seed, to == f.pod)
			f.set(func() { f.handle = s.handle })

			a, all := send(to, s.request), f.take()
			if len(all) != 1 {
				t.Fatalf("seed %d: the pod received %d requests; answer %d %.300s", seed, len(all), a.Status, a.Body)
			}

			got := all[0]
			for _, hopByHop := range []string{"Connection", "Expect"} {
				got.Header.Del(hopByHop)
			}

			if s.chunked {
				got.Header.Del("Content-Length")
			}
			if s.login && s.encoded {
				expand(t, got.Header, &got.Body)
			}
			if s.links {
				expand(t, a.Header, &a.Body)
			}
			return outcome{got, a}
		}
		for seed := range uint64(400) {
			if diff := cmp.Diff(play(seed, f.pod), play(seed, f.front)); diff != "" {
				t.Fatalf("seed %d (-direct +proxy):\n%.3000s", seed, diff)
			}
		}
	})
}
