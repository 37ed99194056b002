package web

import (
	"context"
	"crypto/sha256"
	"net"
	"net/http"
	"os"
	"sync"

	"go.yaml.in/yaml/v3"
	"golang.org/x/crypto/bcrypt"
)

// Users checks logins against the users of a web config file. It reads the file for each check, so changes need no restart.
type Users struct {
	file            string
	bcryptSemaphore chan struct{} // lets one bcrypt comparison run at a time, because each takes a core for a while
	verified        sync.Map      // for each user name, the SHA-256 of the bcrypt hash and the password that last matched it
}

// NewUsers returns the users of a web config file. If file is "", there are none.
func NewUsers(file string) *Users { return &Users{file: file, bcryptSemaphore: make(chan struct{}, 1)} }

// Hash returns the bcrypt hash of a user's password. It returns "" if the file has no such user or cannot be read.
func (u *Users) Hash(name string) string {
	if u.file == "" {
		return ""
	}

	var content struct {
		Users map[string]string `yaml:"basic_auth_users"`
	}

	text, err := os.ReadFile(u.file)
	if err != nil || yaml.Unmarshal(text, &content) != nil {
		return ""
	}
	return content.Users[name]
}

// Verify reports whether the password is the user's, and returns the hash that it matches.
func (u *Users) Verify(ctx context.Context, name, password string) (hash string, ok bool) {
	hash = u.Hash(name)
	if hash == "" {
		return "", false
	}

	sum := sha256.Sum256([]byte(hash + "\x00" + password))
	if last, _ := u.verified.Load(name); last == sum {
		return hash, true
	}

	select {
	case u.bcryptSemaphore <- struct{}{}:
		defer func() { <-u.bcryptSemaphore }()
	case <-ctx.Done():
		return "", false
	}

	if last, _ := u.verified.Load(name); last != sum && bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) != nil {
		return "", false
	}

	u.verified.Store(name, sum)
	return hash, true
}

// disableBasicAuth makes server pass requests to its handler whatever their login. The rest of the web config file still applies.
//
// The exporter toolkit has no such option. It wraps server.Handler just before it serves, so BaseContext is the first hook that can reach the
// wrapper. For each request, the wrapper gets an empty request without a login, so that it applies the rate limit and sets the configured
// headers. Its 401 is then discarded, and the original handler gets the real request.
func disableBasicAuth(ctx context.Context, server *http.Server) {
	handler := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set(challengeHeader, "Basic") })
	server.BaseContext = func(net.Listener) context.Context {
		toolkit := server.Handler
		server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			toolkit.ServeHTTP(discard401Writer{w}, &http.Request{})
			if w.Header().Get(challengeHeader) != "" {
				w.Header().Del(challengeHeader)
				handler.ServeHTTP(w, r)
			}
		})
		return context.WithoutCancel(ctx)
	}
}

const challengeHeader = "WWW-Authenticate"

// A discard401Writer is a ResponseWriter that ignores everything after a WWW-Authenticate header has been set.
type discard401Writer struct{ w http.ResponseWriter }

func (w discard401Writer) challenged() bool { return w.w.Header().Get(challengeHeader) != "" }

func (w discard401Writer) Header() http.Header {
	if w.challenged() {
		return http.Header{}
	}
	return w.w.Header()
}

func (w discard401Writer) WriteHeader(status int) {
	if !w.challenged() {
		w.w.WriteHeader(status)
	}
}

func (w discard401Writer) Write(p []byte) (int, error) {
	if w.challenged() {
		return len(p), nil
	}
	return w.w.Write(p)
}
