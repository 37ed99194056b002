package agent_test

import (
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestNewRejectsInvalidOptions(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		change func(*fixture, *agent.Options)
		says   string
	}{
		"Load fails":    {func(s *fixture, _ *agent.Options) { s.loadErr = errors.New("line 3: no such key") }, "line 3"},
		"Connect fails": {func(s *fixture, _ *agent.Options) { s.connectErr = errors.New("no certificate") }, "no certificate"},
		"no Load":       {func(_ *fixture, o *agent.Options) { o.Load = nil }, "needs Load"},
		"no Connect":    {func(_ *fixture, o *agent.Options) { o.Connect = nil }, "needs Load"},
		"no Log":        {func(_ *fixture, o *agent.Options) { o.Log = nil }, "needs Load"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &fixture{vault: newFakeVault(nil), log: &log{}, config: config.Defaults()}
			options := s.options()
			row.change(s, &options)
			if _, err := agent.New(options); err == nil || !strings.Contains(err.Error(), row.says) {
				t.Errorf("got %v, want an error that says %q", err, row.says)
			}
		})
	}
}

// otherLogin returns new auth settings, which make a reload start a new session.
func otherLogin(t *testing.T) config.Auth {
	t.Helper()
	return config.Auth{Method: config.MethodTokenFile, TokenFile: writeFile(t, "a token")}
}

func TestFailedReloadChangesNothing(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		change func(*fixture)
		says   string
	}{
		"it cannot be loaded":        {func(s *fixture) { s.loadErr = errors.New("line 3: no such key") }, "line 3"},
		"it cannot be connected":     {func(s *fixture) { s.config.Vault.Auth, s.connectErr = otherLogin(t), errors.New("no certificate") }, "no certificate"},
		"it names a missing file":    {func(s *fixture) { s.config.WebConfigFile = "/no/such/file" }, "web_config_file"},
		"it has an invalid value":    {func(s *fixture) { s.config.Interval = -time.Second }, "interval"},
		"it also changes the mounts": {func(s *fixture) { s.config.Mounts, s.loadErr = []string{"x"}, errors.New("bad") }, "bad"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newMount("a")
				s := run(t, map[string]*mount{"m": m})
				good, before := s.config, s.Snapshot()
				s.log.take(t)
				row.change(s)

				err := s.Reload()
				if err == nil || !strings.Contains(err.Error(), row.says) || !strings.Contains(err.Error(), "the previous one stays active") {
					t.Errorf("got %v, want an error that says %q", err, row.says)
				}

				if s.ReloadedOK() {
					t.Error("ReloadedOK() = true, want false")
				}
				if !s.Ready() {
					t.Error("Ready() = false, want true")
				}
				if !s.Healthy() {
					t.Error("Healthy() = false, want true")
				}
				if s.vault.sessions != 1 || s.vault.sessionsStarted != 1 {
					t.Errorf("%d of %d sessions are running, want 1 of 1", s.vault.sessions, s.vault.sessionsStarted)
				}
				if diff := cmp.Diff(before, s.Snapshot()); diff != "" || s.Config().Interval != time.Minute || s.Config().Mounts[0] != "m" {
					t.Errorf("config %+v, known:\n%s", s.Config(), diff)
				}

				s.advance(minuteAndPhase)
				if len(m.polls) != 2 {
					t.Errorf("got %d ticks, want 2", len(m.polls))
				}

				s.config, s.loadErr, s.connectErr = good, nil, nil
				if err := s.Reload(); err != nil || !s.ReloadedOK() {
					t.Errorf("a good one after it: %v, %t", err, s.ReloadedOK())
				}

				s.stop()
				lines := s.log.take(t)
				want := []string{"error: configuration not reloaded; keeping the previous one", "info: configuration reloaded"}
				if diff := cmp.Diff(want, lines); diff != "" {
					t.Errorf("log (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestReloadAppliesAtOnceAndKeepsRemainingMounts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		stays, goes, comes := newMount("a", "b"), newMount("c"), newMount("d")
		s := run(t, map[string]*mount{"stays": stays, "goes": goes})
		s.advance(10 * time.Second)
		before := s.mount(t, "stays")
		s.log.take(t)

		s.vault.change(func() {
			s.vault.mounts["comes"] = comes
			comes.fault = errSealed
			stays.fault = errSealed
		})

		s.vault.change(func() { stays.slow = time.Second }) // the first poll after the reload must not race with the snapshot below
		s.config.Mounts = []string{"comes", "stays"}
		s.config.Interval = 10 * time.Minute
		s.expiry = time.Now().Add(time.Hour)
		s.config.Vault.Auth = otherLogin(t)
		if err := s.Reload(); err != nil {
			t.Fatal(err)
		}

		mounts := s.Snapshot().Mounts
		if len(mounts) != 2 || mounts[0].Path != "comes" {
			t.Fatalf("mounts = %+v, want comes and stays", mounts)
		}
		if got := mounts[0].Revision; got != "" {
			t.Errorf("revision of the new mount = %q, want none", got)
		}
		if diff := cmp.Diff(before, mounts[1]); diff != "" {
			t.Errorf("the mount that stays (-before +after):\n%s", diff)
		}
		if got := s.Config().Interval; got != 10*time.Minute {
			t.Errorf("interval = %s, want 10m", got)
		}

		if at, known := s.TokenExpiry(); !known || at != s.expiry {
			t.Errorf("the token's expiry is the old session's: %s, %t", at, known)
		}

		s.advance(time.Second)
		if s.vault.sessions != 1 || s.vault.sessionsStarted != 2 {
			t.Errorf("%d sessions run of %d, want the second of two", s.vault.sessions, s.vault.sessionsStarted)
		}
		if !s.Ready() || !s.ReloadedOK() || !s.Healthy() {
			t.Errorf("ready %t, reloaded %t, healthy %t", s.Ready(), s.ReloadedOK(), s.Healthy())
		}
		if got := s.mount(t, "stays"); got.Up || len(got.Statuses) != 2 {
			t.Errorf("the first tick under the new one: %+v", got)
		}

		s.vault.change(func() { comes.fault, stays.fault, stays.slow = nil, nil, 0 })
		s.advance(11 * time.Minute)
		if len(goes.polls) != 1 || len(comes.polls) != 1 || stays.requests[1] != "p-2 " {
			t.Errorf("polls of the one that went %d, of the one that came %d, asked of the one that stays %q",
				len(goes.polls), len(comes.polls), stays.requests)
		}

		s.stop()
		want := []string{
			"info: configuration reloaded mounts=[comes stays] interval=10m0s", "error: mount cannot be read mount=comes",
			"error: mount cannot be read mount=stays", "info: first report read mount=comes", "info: mount can be read again mount=stays",
		}
		got := s.log.take(t, "mounts", "mount", "interval")
		for _, line := range want {
			if !strings.Contains(strings.Join(got, "\n"), line) {
				t.Errorf("the log lacks %q", line)
			}
		}
		if len(got) != len(want) {
			t.Errorf("log: %q", got)
		}
	})
}

func TestReloadCancelsRunningPoll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		m.hangs = true
		s := run(t, map[string]*mount{"m": m})
		s.advance(time.Second)
		s.vault.change(func() { m.hangs = false })
		if err := s.Reload(); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if got := s.mount(t, "m"); !got.Up || s.vault.running != 0 {
			t.Errorf("%d requests run, the mount: %+v", s.vault.running, got)
		}

		s.stop()
		if diff := cmp.Diff([]string{"info: configuration reloaded", "info: first report read"}, s.log.take(t)); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestResultsFromBeforeReloadAreDropped(t *testing.T) {
	t.Parallel()
	s := newFixture(t, map[string]*mount{"m": newMount("a")})
	reload := func() {
		if err := s.Reload(); err != nil {
			t.Error(err)
		}
	}
	if got := agent.TickAfter(s.Agent, reload); got != 0 {
		t.Errorf("a tick under the old configuration begins %d visits", got)
	}

	agent.RecordAfter(s.Agent, "m", newMount("old").page("", "", agent.PageSize), reload)
	if got := s.mount(t, "m"); got.Up || got.Revision != "" || s.Ready() {
		t.Errorf("a visit under the old configuration is taken over: %+v", got)
	}
	if got := agent.TickAfter(s.Agent, func() {}); got != 1 {
		t.Errorf("a tick under the new one begins %d visits, want 1", got)
	}

	agent.RecordAfter(s.Agent, "m", newMount("new").page("", "", agent.PageSize), func() {})
	if !s.mount(t, "m").Up || !s.Ready() {
		t.Error("a visit under the new one is not taken over")
	}
}

func TestReloadWithAnotherVaultForgetsMounts(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		move func(*config.Vault)
		kept int
	}{
		"another address":   {func(v *config.Vault) { v.Address = "https://other.example.com" }, 0},
		"another namespace": {func(v *config.Vault) { v.Namespace = "team-b" }, 0},
		"the same":          {func(*config.Vault) {}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := run(t, map[string]*mount{"m": newMount("a")})
				s.vault.change(func() { s.vault.mounts["m"].hangs = true }) // the first poll after the reload must not refill the mount

				row.move(&s.config.Vault)
				if err := s.Reload(); err != nil {
					t.Fatal(err)
				}

				if got := len(s.mount(t, "m").Statuses); got != row.kept {
					t.Errorf("%d integrations are kept, want %d", got, row.kept)
				}
				s.stop()
			})
		})
	}
}

func TestReloadKeepsSessionUnlessVaultSettingsChange(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(nil)
	server.Close()

	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	synctest.Test(t, func(t *testing.T) {
		s := run(t, map[string]*mount{"m": newMount("a")})
		reloads := func(want int) {
			t.Helper()
			if err := s.Reload(); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if s.vault.sessionsStarted != want || s.vault.sessions != 1 {
				t.Errorf("%d sessions run of %d, want %d", s.vault.sessions, s.vault.sessionsStarted, want)
			}
		}

		for range 100 { // reloads must not flood Vault with logins
			reloads(1)
		}
		s.config.Vault.Auth = config.Auth{Method: config.MethodAppRole, Mount: "approle", RoleID: "r", SecretIDWrapped: true}
		s.config.Vault.Auth.SecretIDFile = writeFile(t, "wrapped")
		reloads(2)
		reloads(2)
		s.config.Interval = time.Hour
		reloads(2)
		s.config.Vault.Auth.RoleID = "another"
		reloads(3)
		s.config.Vault.Auth = config.Auth{Method: config.MethodToken}
		s.config.Vault.CACert = writeFile(t, certificate)
		reloads(4)
		reloads(4)
		if err := os.WriteFile(s.config.Vault.CACert, []byte(certificate+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}

		reloads(5)
		s.stop()
	})
}

func TestReloadNoticesCertificateThatTheEnvironmentNames(t *testing.T) {
	for _, variable := range []string{"VAULT_CACERT", "BAO_CACERT", "VAULT_CLIENT_CERT", "VAULT_CAPATH"} {
		t.Run(variable, func(t *testing.T) {
			file := writeFile(t, "old")
			t.Setenv(variable, file)
			if variable == "VAULT_CAPATH" {
				t.Setenv(variable, filepath.Dir(file))
			}
			before := agent.CertStamp(config.Vault{})
			if err := os.WriteFile(file, []byte("another"), 0o600); err != nil {
				t.Fatal(err)
			}

			if agent.CertStamp(config.Vault{}) == before {
				t.Error("a reload would keep the connection")
			}
		})
	}
}

func TestRemovingUnreadableMountMakesAgentReady(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		missing := newMount("b")
		missing.fault = errSealed
		m := newMount("a")
		s := run(t, map[string]*mount{"m": m, "missing": missing})
		s.config.Mounts = []string{"m"}
		s.vault.change(func() { m.hangs = true }) // the earlier report is enough
		if err := s.Reload(); err != nil || !s.Ready() {
			t.Errorf("%v, ready %t", err, s.Ready())
		}
		s.stop()
	})
}

func TestReloadBeforeRunLeavesAgentHealthy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, map[string]*mount{"m": newMount("a")})
		s.advance(time.Hour)
		if err := s.Reload(); err != nil || !s.Healthy() {
			t.Errorf("%v, healthy %t", err, s.Healthy())
		}
	})
}

func TestReloadNamesKeysThatNeedRestart(t *testing.T) {
	t.Parallel()
	before := config.Defaults()
	after := before
	if got := agent.WaitsForRestart(before, after); len(got) > 0 {
		t.Errorf("nothing changed: %v", got)
	}

	after.Interval, after.LogLevel, after.Mounts = time.Hour, "debug", []string{"x"}
	if got := agent.WaitsForRestart(before, after); len(got) > 0 {
		t.Errorf("what a reload brings into force: %v", got)
	}

	after.Listen = "a"
	after.WebConfigFile = "b"
	after.StateDir = "c"
	after.LogFormat = "d"
	if diff := cmp.Diff([]string{"listen", "web_config_file", "state_dir", "log_format"}, agent.WaitsForRestart(before, after)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	synctest.Test(t, func(t *testing.T) {
		s := run(t, map[string]*mount{"m": newMount("a")})
		s.log.take(t)
		s.config.Listen, s.config.LogLevel = "127.0.0.1:9721", "error"
		if err := s.Reload(); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{"info: configuration reloaded needs_restart=[listen]"}, s.log.take(t, "needs_restart")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
		if err := s.Reload(); err != nil || len(s.log.take(t)) > 0 {
			t.Errorf("%v, and a line of a level that is not logged any more", err)
		}

		s.stop()
	})
}
