package mounttest

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// Soaking reports whether this is a long run, as in make soak. An ordinary run skips most repetitions.
func Soaking() bool { return os.Getenv("RAPID_CHECKS") != "" }

// Counters counts what happened in a random search, to reveal a search that never reaches the interesting cases.
type Counters struct {
	mu     sync.Mutex
	counts map[string]int
}

// Add adds n to a counter.
func (t *Counters) Add(what string, n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counts[what] += n
}

// String implements fmt.Stringer.
func (t *Counters) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	for _, what := range slices.Sorted(maps.Keys(t.counts)) {
		fmt.Fprintf(&b, "\n  %-44s %d", what, t.counts[what])
	}
	return b.String()
}

const (
	othersID  = "others"
	othersKey = "Others-Horse-8"
)

// send makes a request as another client, outside the bubble. It ignores errors, because tests look at the effect on the pod.
func (s *SharedPod) send(method, address, mediaType, body string, sign func(*http.Request)) []byte {
	var answer []byte
	s.Outside(func() {
		req, err := http.NewRequestWithContext(context.Background(), method, address, bytes.NewBufferString(body))
		if err != nil {
			return
		}
		req.Header.Set("Content-Type", mediaType)
		sign(req)
		if response, err := s.others.Do(req); err == nil {
			answer, _ = io.ReadAll(response.Body) // a truncated body counts as no answer
			_ = response.Body.Close()
		}
	})
	return answer
}

// SignIn logs in to the pod as another client would.
func (s *SharedPod) SignIn(username, password string) {
	s.send(http.MethodGet, s.PodURL()+"/hcmRestApi/others", "", "", func(r *http.Request) { r.SetBasicAuth(username, password) })
}

// atDomain gets a token as another client, and uses it to post body to the identity domain.
func (s *SharedPod) atDomain(path string, body any) {
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {"urn:opc:idm:__myscopes__"}}.Encode()
	answer := s.send(http.MethodPost, s.DomainURL()+"/oauth2/v1/token", "application/x-www-form-urlencoded", form,
		func(r *http.Request) { r.SetBasicAuth(othersID, othersKey) })
	var granted struct {
		Token string `json:"access_token"`
	}
	_ = json.Unmarshal(answer, &granted) // without a token the request fails, as in an outage
	text, _ := json.Marshal(body)
	s.send(http.MethodPost, s.DomainURL()+path, "application/json", string(text),
		func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+granted.Token) })
}

// SignInAtDomain logs in to the identity domain as another client would.
func (s *SharedPod) SignInAtDomain(username, password string) {
	s.atDomain("/sso/v1/sdk/authenticate", map[string]any{
		"op": "credSubmit", "credentials": map[string]any{"username": username, "password": password},
	})
}

// LockAtDomain locks or unlocks a user in the identity domain. Unlocking also resets the count of failed logins.
func (s *SharedPod) LockAtDomain(id string, locked bool) {
	s.atDomain("/admin/v1/UserLockedStateChanger", map[string]any{
		"schemas": []string{"urn:ietf:params:scim:schemas:oracle:idcs:UserLockedStateChanger"}, "userId": id, "locked": locked,
	})
}

// SharedPod is a simulated pod for tests in fake time. Many runs can use it one after another, because starting a pod costs more than
// a run. It lives outside the synctest bubbles, and its clock is set from inside them.
type SharedPod struct {
	Kind            string
	Sim             *oraclesim.Server
	Pod             *oraclesim.Pod
	Start           time.Time    // when the fake time of each run starts; the pod's certificate must be valid then
	Clock           atomic.Int64 // in Unix nanoseconds
	ClockOffset     time.Duration
	DefaultSwitches oraclesim.Switches // the switches of the current run, outside of outages
	Counters        *Counters

	turn   sync.Mutex
	jobs   chan func()
	done   chan struct{}
	others *http.Client
}

// NewSharedPod starts a pod with an identity domain. kind is a label for the caller's use.
func NewSharedPod(t *testing.T, kind string) *SharedPod {
	t.Helper()
	s := &SharedPod{
		Kind: kind, Start: time.Now().Truncate(time.Second), Counters: &Counters{counts: map[string]int{}},
		jobs: make(chan func()), done: make(chan struct{}),
	}
	s.Clock.Store(s.Start.UnixNano())
	sim, err := oraclesim.Start(oraclesim.Config{
		Now: func() time.Time { return time.Unix(0, s.Clock.Load()) }, Domain: true,
		Clients: []oraclesim.Client{{ID: ClientID, Secret: ClientKey}, {ID: othersID, Secret: othersKey}},
	})
	Must(t, err)
	s.Sim, s.Pod = sim, sim.Pod()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(sim.CACertPEM())
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	s.others = &http.Client{Transport: transport}
	go func() {
		for job := range s.jobs {
			job()
			s.done <- struct{}{}
		}
	}()
	t.Cleanup(func() {
		close(s.jobs)
		transport.CloseIdleConnections()
		sim.Close()
	})
	return s
}

// Outside runs job outside the bubble. The goroutines that it starts must not belong to the bubble, because their waiting for the
// network would stop the fake time for ever.
func (s *SharedPod) Outside(job func()) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.jobs <- job
	<-s.done
}

// withIP replaces localhost with its IP address, because a bubble must not share the process's DNS lookups with others.
func withIP(url string) string { return strings.Replace(url, "localhost", "127.0.0.1", 1) }

// PodURL returns the URL of the pod.
func (s *SharedPod) PodURL() string { return withIP(s.Sim.URL()) }

// DomainURL returns the URL of the identity domain.
func (s *SharedPod) DomainURL() string { return withIP(s.Sim.DomainURL()) }

// Reset removes the pod's users, faults and logs, and moves the clocks of the pod and of a new bubble to Start.
func (s *SharedPod) Reset(rt *rapid.T) {
	time.Sleep(time.Until(s.Start))
	s.Clock.Store(s.Start.UnixNano())
	s.DefaultSwitches = oraclesim.Switches{}
	s.EndOutages(rt)
	s.Pod.AdvanceClock(-s.ClockOffset)
	s.ClockOffset = 0
	s.Counters.Add("requests to Oracle", len(s.Pod.Requests()))
	s.Pod.Domain.RevokeTokens()
	s.Outside(func() { s.Pod.ReleaseLate() })
	s.Pod.ResetLogs()
	for _, state := range s.Pod.States() {
		MustRapid(rt, s.Pod.RemoveUser(state.Name))
	}
}

// EndOutages ends every outage.
func (s *SharedPod) EndOutages(rt *rapid.T) {
	s.Pod.ClearFaults()
	MustRapid(rt, s.Pod.SetSwitches(s.DefaultSwitches))
	s.Outside(func() {
		MustRapid(rt, s.Pod.SetDown(false))
		MustRapid(rt, s.Pod.SetDomainDown(false))
	})
}

// MustRapid is Must for a rapid test.
func MustRapid(rt *rapid.T, err error) {
	rt.Helper()
	if err != nil {
		rt.Fatal(err)
	}
}

// LoginAccepted reports whether a status means that the last login was accepted.
func LoginAccepted(status map[string]any) bool {
	switch status["state"] {
	case "ok", "expiring", "limited":
		return true
	}
	return false
}
