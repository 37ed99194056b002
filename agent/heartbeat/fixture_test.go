package heartbeat_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/heartbeat"
	"vault-plugin-secrets-oracle-financials/internal/memnet"
)

// address has a secret in every part of a URL.
const address = "https://canary:canary@canary.example.com/canary/a%2Fb?key=canary&msg=OK"

// fixture is a healthy daemon with two mounts, and the monitoring service that it calls. Use it in synctest.
type fixture struct {
	t     *testing.T
	began time.Time
	file  string

	mu            sync.Mutex
	config        config.Config
	second        estate.Mount // a zero ReadAt means that it has just been read
	notifications *estate.NotifierStatus
	answer        http.HandlerFunc
	calls         []int // the seconds since began at which the service was called
	last          *http.Request
	log           strings.Builder
}

// run starts the heartbeat and calls test. It then checks that the log has no part of the address.
func run(t *testing.T, test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, began: time.Now(), file: filepath.Join(t.TempDir(), "url"), second: estate.Mount{Path: "second", Up: true}}
		f.config, f.answer = config.Config{Interval: time.Minute, HeartbeatURLFile: f.file}, status(http.StatusOK)
		f.write(address + "\n")
		server := memnet.Serve(f)
		defer server.Close()
		client := &http.Client{Transport: &http.Transport{DialTLSContext: server.Dial}}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f.mu.Lock() // until the first call of wait
		go heartbeat.Run(ctx, f, client, hclog.New(&hclog.LoggerOptions{Output: f, Level: hclog.Trace}))
		test(f)

		if strings.Contains(f.log.String(), "canary") {
			t.Errorf("the log shows the address:\n%s", &f.log)
		}
		f.mu.Unlock()
	})
}

// wait lets the heartbeat run. At all other times the test holds the lock, and may use the fields.
func (f *fixture) wait(seconds int) {
	f.mu.Unlock()
	defer f.mu.Lock()
	time.Sleep(time.Duration(seconds) * time.Second)
	synctest.Wait()
}

func (f *fixture) Config() config.Config {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.config
}

func (f *fixture) Snapshot() estate.Snapshot {
	f.mu.Lock()
	defer f.mu.Unlock()
	second := f.second
	if second.ReadAt.IsZero() {
		second.ReadAt = time.Now()
	}
	return estate.Snapshot{Mounts: []estate.Mount{{Path: "first", Up: true, ReadAt: time.Now()}, second}, Notifications: f.notifications}
}

func (f *fixture) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	f.calls, f.last = append(f.calls, int(time.Since(f.began).Seconds())), r
	answer := f.answer
	f.mu.Unlock()
	answer(w, r)
}

func (f *fixture) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.log.Write(line)
}

// status returns a handler that answers with code, and repeats the address in the body and as a redirect.
func status(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", address)
		w.WriteHeader(code)
		_, _ = w.Write([]byte(address))
	}
}

func (f *fixture) write(text string) {
	f.t.Helper()
	if err := os.WriteFile(f.file, []byte(text), 0o600); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) wantCalls(seconds ...int) {
	f.t.Helper()
	if !slices.Equal(f.calls, seconds) {
		f.t.Errorf("calls at %v, want %v", f.calls, seconds)
	}
}

// wantLog checks that the log has one line for each text.
func (f *fixture) wantLog(texts ...string) {
	f.t.Helper()
	if !slices.EqualFunc(slices.Collect(strings.Lines(f.log.String())), texts, strings.Contains) {
		f.t.Errorf("want lines with %q in:\n%s", texts, &f.log)
	}
}
