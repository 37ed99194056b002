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

// Soaks says whether a run is to take its time: an ordinary one leaves most repetitions out.
func Soaks() bool { return os.Getenv("RAPID_CHECKS") != "" }

// Tally counts what a run came to, so that one that never got anywhere shows.
type Tally struct {
	mu     sync.Mutex
	counts map[string]int
}

// Add counts n more.
func (t *Tally) Add(what string, n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counts[what] += n
}

// String implements fmt.Stringer.
func (t *Tally) String() string {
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

// send makes a request of somebody else, outside the bubble. What becomes of it shows in the pod.
func (s *Stage) send(method, address, mediaType, body string, sign func(*http.Request)) []byte {
	var answer []byte
	s.Outside(func() {
		req, err := http.NewRequestWithContext(context.Background(), method, address, bytes.NewBufferString(body))
		if err != nil {
			return
		}
		req.Header.Set("Content-Type", mediaType)
		sign(req)
		if response, err := s.others.Do(req); err == nil {
			answer, _ = io.ReadAll(response.Body) // a broken answer is none
			_ = response.Body.Close()
		}
	})
	return answer
}

// SignIn is somebody else's login at the pod.
func (s *Stage) SignIn(username, password string) {
	s.send(http.MethodGet, s.PodURL()+"/hcmRestApi/others", "", "", func(r *http.Request) { r.SetBasicAuth(username, password) })
}

// atDomain is a request to the identity domain, with a token of its own.
func (s *Stage) atDomain(path string, body any) {
	form := url.Values{"grant_type": {"client_credentials"}, "scope": {"urn:opc:idm:__myscopes__"}}.Encode()
	answer := s.send(http.MethodPost, s.DomainURL()+"/oauth2/v1/token", "application/x-www-form-urlencoded", form,
		func(r *http.Request) { r.SetBasicAuth(othersID, othersKey) })
	var granted struct {
		Token string `json:"access_token"`
	}
	_ = json.Unmarshal(answer, &granted) // without a token the request is in vain, as in an outage
	text, _ := json.Marshal(body)
	s.send(http.MethodPost, s.DomainURL()+path, "application/json", string(text),
		func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+granted.Token) })
}

// SignInAtDomain is somebody's login at the identity domain.
func (s *Stage) SignInAtDomain(username, password string) {
	s.atDomain("/sso/v1/sdk/authenticate", map[string]any{
		"op": "credSubmit", "credentials": map[string]any{"username": username, "password": password},
	})
}

// LockAtDomain sets a lock that the domain has, or lifts it, and its count with it.
func (s *Stage) LockAtDomain(id string, locked bool) {
	s.atDomain("/admin/v1/UserLockedStateChanger", map[string]any{
		"schemas": []string{"urn:ietf:params:scim:schemas:oracle:idcs:UserLockedStateChanger"}, "userId": id, "locked": locked,
	})
}

// Stage is a simulated pod on which many sequences play, one after the other: starting one costs more than a
// sequence. It lives outside the bubbles of fake time, and its clock is told from inside.
type Stage struct {
	Kind  string
	Sim   *oraclesim.Server
	Pod   *oraclesim.Pod
	Began time.Time    // where the fake time of each sequence begins: certificates must be valid
	Clock atomic.Int64 // in Unix nanoseconds
	Moved time.Duration
	Usual oraclesim.Switches // of the sequence, when nothing bars the way to the pod
	Tally *Tally

	turn   sync.Mutex
	jobs   chan func()
	done   chan struct{}
	others *http.Client
}

// NewStage starts the pod of some sequences.
func NewStage(t *testing.T, kind string) *Stage {
	t.Helper()
	s := &Stage{
		Kind: kind, Began: time.Now().Truncate(time.Second), Tally: &Tally{counts: map[string]int{}},
		jobs: make(chan func()), done: make(chan struct{}),
	}
	s.Clock.Store(s.Began.UnixNano())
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

// Outside runs a job outside the bubble: what it starts must not belong to it, and its waiting for the
// network must not stop the fake time for ever.
func (s *Stage) Outside(job func()) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.jobs <- job
	<-s.done
}

// plain is an address without a name: a bubble must not share the process's look-ups of names with others.
func plain(url string) string { return strings.Replace(url, "localhost", "127.0.0.1", 1) }

// PodURL is the address of the pod.
func (s *Stage) PodURL() string { return plain(s.Sim.URL()) }

// DomainURL is the address of its identity domain.
func (s *Stage) DomainURL() string { return plain(s.Sim.DomainURL()) }

// Begin clears the stage and brings a new bubble's clock to where the pod's is.
func (s *Stage) Begin(rt *rapid.T) {
	time.Sleep(time.Until(s.Began))
	s.Clock.Store(s.Began.UnixNano())
	s.Usual = oraclesim.Switches{}
	s.UpAgain(rt)
	s.Pod.AdvanceClock(-s.Moved)
	s.Moved = 0
	s.Tally.Add("requests to Oracle", len(s.Pod.Requests()))
	s.Pod.Domain.RevokeTokens()
	s.Outside(func() { s.Pod.ReleaseLate() })
	s.Pod.ResetLogs()
	for _, state := range s.Pod.States() {
		MustPlay(rt, s.Pod.RemoveUser(state.Name))
	}
}

// UpAgain ends every outage.
func (s *Stage) UpAgain(rt *rapid.T) {
	s.Pod.ClearFaults()
	MustPlay(rt, s.Pod.SetSwitches(s.Usual))
	s.Outside(func() {
		MustPlay(rt, s.Pod.SetDown(false))
		MustPlay(rt, s.Pod.SetDomainDown(false))
	})
}

// MustPlay ends a sequence that could not be played.
func MustPlay(rt *rapid.T, err error) {
	rt.Helper()
	if err != nil {
		rt.Fatal(err)
	}
}

// Accepted says whether a state means that the last login was accepted.
func Accepted(status map[string]any) bool {
	switch status["state"] {
	case "ok", "expiring", "limited":
		return true
	}
	return false
}
