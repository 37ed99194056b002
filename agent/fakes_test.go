package agent_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.uber.org/goleak"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.Clear()
	goleak.VerifyTestMain(m)
}

// mount is a fake mount of the engine. Like the real one, it numbers its changes and can report only those since a revision.
type mount struct {
	process   string
	count     int
	names     map[string]int // the number of each integration's last change
	deleted   map[string]int
	version   string
	fault     error         // returned for every request
	sweep     error         // returned for a sweep
	hangs     bool          // requests block until they are canceled
	slow      time.Duration // how long an answer takes
	pagesLeft int           // pages to serve before the connection breaks; negative for no limit
	backlog   estate.Sweep  // the due work, which a sweep starts
	stuck     bool          // a sweep leaves the backlog as it is
	polls     []time.Time   // when the first page of each report was served
	sweeps    []time.Time
	requests  []string // the since and after parameters of each request for a page
}

func newMount(names ...string) *mount {
	m := &mount{process: "p", names: map[string]int{}, deleted: map[string]int{}, version: "v1", pagesLeft: -1}
	m.set(names...)
	return m
}

// numberedNames returns n names in sorted order.
func numberedNames(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("i-%05d", i)
	}
	return names
}

func (m *mount) set(names ...string) {
	for _, name := range names {
		m.count++
		m.names[name] = m.count
		delete(m.deleted, name)
	}
}

func (m *mount) remove(names ...string) {
	for _, name := range names {
		m.count++
		delete(m.names, name)
		m.deleted[name] = m.count
	}
}

// restart simulates a new engine process, which keeps the integrations but knows no earlier revisions.
func (m *mount) restart() {
	m.process, m.count, m.deleted = m.process+"'", 0, map[string]int{}
	m.set(slices.Sorted(maps.Keys(m.names))...)
}

func (m *mount) page(since, after string, size int) estate.ReportPage {
	process, count, _ := strings.Cut(since, "-")
	var from int
	partial := process == m.process
	if partial {
		_, _ = fmt.Sscan(count, &from)
	}

	page := estate.ReportPage{
		Revision: fmt.Sprintf("%s-%d", m.process, m.count), Full: !partial, EngineVersion: m.version, Generated: time.Now(),
		Counts: map[account.State]int{account.StateOK: len(m.names)},
		Sweep:  m.backlog,
	}

	for _, name := range slices.Sorted(maps.Keys(m.names)) {
		if name > after && len(page.Statuses) < size && (!partial || m.names[name] > from) {
			page.Statuses = append(page.Statuses, estate.Status{Name: name, LastEventSeq: int64(m.names[name]), State: account.StateOK})
		}
	}

	for name, at := range m.deleted {
		if partial && at > from {
			page.Deleted = append(page.Deleted, name)
		}
	}
	return page
}

// fakeVault implements agent.Engine, and counts requests and sessions.
type fakeVault struct {
	mu              sync.Mutex
	mounts          map[string]*mount
	running         int // requests in flight
	maxRunning      int
	login           time.Duration // how long a new session takes to log in; negative for never
	loggedIn        bool
	sessions        int // sessions that are running
	sessionsStarted int
}

func newFakeVault(mounts map[string]*mount) *fakeVault {
	return &fakeVault{mounts: mounts, loggedIn: true}
}

// History implements agent.Engine. It returns one event, for the integration's last change.
func (v *fakeVault) History(ctx context.Context, path, name string) ([]estate.Event, error) {
	var events []estate.Event
	err := v.request(ctx, path, func(m *mount) error {
		events = []estate.Event{{Seq: int64(m.names[name])}}
		return nil
	})
	return events, err
}

var errNoLogin = &engine.Fault{Kind: engine.Denied, Text: "The agent has not logged in yet: look into its log."}

var errNotMounted = &engine.Fault{Kind: engine.NotFound, Text: "There is no engine here: mount it, or correct mounts."}

// change calls do with the lock held.
func (v *fakeVault) change(do func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	do()
}

// request counts a request, applies the mount's delay and faults, and then calls answer.
func (v *fakeVault) request(ctx context.Context, path string, answer func(*mount) error) error {
	v.mu.Lock()
	v.running++
	v.maxRunning = max(v.maxRunning, v.running)
	m, found := v.mounts[path]
	var hangs bool
	var slow time.Duration
	if found {
		hangs, slow = m.hangs, m.slow
	}
	v.mu.Unlock()
	defer v.change(func() { v.running-- })

	if hangs {
		<-ctx.Done()
		return &engine.Fault{Kind: engine.Unreachable, Text: "Vault did not answer in time: look whether it is up."}
	}

	select {
	case <-time.After(slow):
	case <-ctx.Done():
		return ctx.Err()
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	switch {
	case !v.loggedIn:
		return errNoLogin
	case !found:
		return errNotMounted
	case m.fault != nil:
		return m.fault
	}
	return answer(m)
}

func (v *fakeVault) ReadStatusReport(ctx context.Context, path, since, after string) (page estate.ReportPage, err error) {
	err = v.request(ctx, path, func(m *mount) error {
		m.requests = append(m.requests, since+" "+after)
		if after == "" {
			m.polls = append(m.polls, time.Now())
		}
		if m.pagesLeft == 0 {
			return errors.New("the connection was reset")
		}

		m.pagesLeft--
		page = m.page(since, after, agent.PageSize)
		return nil
	})

	return page, err
}

func (v *fakeVault) Sweep(ctx context.Context, path string, request engine.SweepRequest) (estate.SweepProgress, error) {
	if request != (engine.SweepRequest{}) {
		return estate.SweepProgress{}, fmt.Errorf("a sweep of the daemon waits for nothing and runs all: %+v", request)
	}
	return estate.SweepProgress{}, v.request(ctx, path, func(m *mount) error {
		m.sweeps = append(m.sweeps, time.Now())
		if m.sweep == nil && !m.stuck {
			m.backlog = estate.Sweep{}
		}
		return m.sweep
	})
}

// session stands in for vaultauth.Session.Run.
func (v *fakeVault) session(ctx context.Context) {
	v.change(func() {
		v.sessions++
		v.sessionsStarted++
	})
	if v.login > 0 {
		time.Sleep(v.login)
		v.change(func() { v.loggedIn = true })
	}
	<-ctx.Done()
	v.change(func() { v.sessions-- })
}

// log collects the lines of a logger.
type log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *log) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

// take returns the lines logged since the last call, each with its level, its message and the values of the given keys.
func (l *log) take(t *testing.T, keys ...string) []string {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()

	lines := []string{}
	for raw := range strings.SplitSeq(strings.TrimSpace(l.text.String()), "\n") {
		if raw == "" {
			continue
		}
		var line map[string]any
		if err := json.Unmarshal([]byte(raw), &line); err != nil {
			t.Fatal(err)
		}

		text := fmt.Sprintf("%s: %s", line["@level"], line["@message"])
		for _, key := range keys {
			if value, found := line[key]; found {
				text += fmt.Sprintf(" %s=%v", key, value)
			}
		}

		lines = append(lines, text)
	}

	l.text.Reset()
	return lines
}

// fixture is an agent with a fake Vault, and a configuration that a test may change.
type fixture struct {
	*agent.Agent
	vault      *fakeVault
	log        *log
	config     config.Config
	loadErr    error
	connectErr error
	expiry     time.Time
	stop       func()
}

// options returns the options for the fixture's agent.
func (s *fixture) options() agent.Options {
	return agent.Options{
		Load: func() (config.Config, error) { return s.config, s.loadErr },
		Connect: func(config.Config) (agent.Connection, error) {
			expiry := s.expiry
			return agent.Connection{
				Engine: s.vault, KeepTokenValid: s.vault.session,
				TokenExpiry: func() (time.Time, bool) { return expiry, !expiry.IsZero() },
			}, s.connectErr
		},
		Log: hclog.New(&hclog.LoggerOptions{Output: s.log, JSONFormat: true}),
	}
}

// newFixture returns an agent that is not running yet. It is configured with the mounts, sorted by path.
func newFixture(t *testing.T, mounts map[string]*mount) *fixture {
	t.Helper()
	s := &fixture{vault: newFakeVault(mounts), log: &log{}, config: config.Defaults()}
	s.config.Mounts = slices.Sorted(maps.Keys(mounts))
	s.config.Interval = time.Minute
	made, err := agent.New(s.options())
	if err != nil {
		t.Fatal(err)
	}
	s.Agent = made
	return s
}

// run starts an agent, which the test must stop. Call it inside synctest.Test.
func run(t *testing.T, mounts map[string]*mount) *fixture {
	t.Helper()
	s := newFixture(t, mounts)
	s.start(t)
	return s
}

// start runs the agent until stop is called.
func (s *fixture) start(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()

	s.stop = sync.OnceFunc(func() {
		s.vault.change(func() {})
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
	synctest.Wait()
}

// advance lets fake time pass. It first takes the fake's lock, so that the test's earlier reads do not race with the agent.
func (s *fixture) advance(d time.Duration) {
	s.vault.change(func() {})
	time.Sleep(d)
	synctest.Wait()
}

// mount returns a mount from the agent's snapshot.
func (s *fixture) mount(t *testing.T, path string) estate.Mount {
	t.Helper()
	for _, m := range s.Snapshot().Mounts {
		if m.Path == path {
			return m
		}
	}
	t.Fatalf("no mount %s is shown", path)
	return estate.Mount{}
}

func names(m estate.Mount) []string {
	all := []string{}
	for _, status := range m.Statuses {
		all = append(all, status.Name)
	}
	return all
}

// writeFile writes a temporary file and returns its path.
func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
