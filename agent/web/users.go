package web

import (
	"context"
	"crypto/sha256"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"

	"golang.org/x/crypto/bcrypt"

	"vault-plugin-secrets-oracle-financials/agent/config"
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
	c, err := config.ReadWebConfig(u.file)
	if err != nil {
		return ""
	}
	return c.Users[name]
}

// Authenticate reports whether r has a login, and whether the file has users. If it has, a login is the password of one of them, and
// otherwise a valid client certificate. A file that cannot be read counts as one with users whom no password matches.
func (u *Users) Authenticate(r *http.Request) (loggedIn, hasUsers bool) {
	c, err := config.ReadWebConfig(u.file)
	if err != nil {
		return false, true
	}
	if len(c.Users) == 0 {
		return c.RestrictsCertificates() && r.TLS != nil && len(r.TLS.VerifiedChains) > 0, false
	}

	if name, password, sent := r.BasicAuth(); sent {
		_, loggedIn = u.Verify(r.Context(), name, password)
	}
	return loggedIn, true
}

// Verify reports whether the password is the user's, and returns the hash that it matches.
func (u *Users) Verify(ctx context.Context, name, password string) (hash string, ok bool) {
	c, err := config.ReadWebConfig(u.file)
	if err != nil || len(c.Users) == 0 {
		return "", false
	}

	// An unknown name costs a comparison too, so that the time of the answer does not reveal which users exist.
	hash, known := c.Users[name]
	if !known {
		hash = slices.Max(slices.Collect(maps.Values(c.Users)))
	}

	sum := sha256.Sum256([]byte(hash + "\x00" + password))
	if last, _ := u.verified.Load(name); known && last == sum {
		return hash, true
	}

	select {
	case u.bcryptSemaphore <- struct{}{}:
		defer func() { <-u.bcryptSemaphore }()
	case <-ctx.Done():
		return "", false
	}

	last, _ := u.verified.Load(name)
	matches := last == sum || bcrypt.CompareHashAndPassword([]byte(hash), []byte(password)) == nil
	if !known || !matches {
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
