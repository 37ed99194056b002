package agent_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/engine"
)

func TestIncompleteReportIsDiscarded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount(numberedNames(1200)...)
		m.pagesLeft = 2

		s := run(t, map[string]*mount{"m": m})
		got := s.mount(t, "m")
		if got.Up {
			t.Error("the mount is up after half a report, want it down")
		}
		if got.Revision != "" {
			t.Errorf("revision after half a report = %q, want none", got.Revision)
		}
		if len(got.Statuses) != 0 {
			t.Errorf("got %d statuses from half a report, want none", len(got.Statuses))
		}
		if want := "the connection was reset"; got.ReadFault != want {
			t.Errorf("fault = %q, want %q", got.ReadFault, want)
		}
		if s.Ready() {
			t.Error("Ready() = true after half a report, want false")
		}

		s.vault.change(func() { m.pagesLeft = -1 })
		s.advance(minuteAndPhase)
		if got := s.mount(t, "m"); !got.Up || len(got.Statuses) != 1200 || !s.Ready() {
			t.Errorf("the second one did not, and is known as %q with %d", got.Revision, len(got.Statuses))
		}

		before := s.mount(t, "m")
		s.vault.change(func() {
			m.set(numberedNames(700)...)
			m.remove("i-01100")
			m.pagesLeft = 1
		})

		s.advance(time.Minute)
		if diff := cmp.Diff(before.Statuses, s.mount(t, "m").Statuses); diff != "" {
			t.Errorf("changes that broke off were taken over in part:\n%s", diff)
		}

		s.vault.change(func() { m.pagesLeft = -1 })
		s.advance(time.Minute)
		got = s.mount(t, "m")
		if !got.Up {
			t.Errorf("the mount is down (%s), want it up", got.ReadFault)
		}
		if len(got.Statuses) != 1199 {
			t.Fatalf("got %d statuses, want 1199", len(got.Statuses))
		}
		if first, last := got.Statuses[0].LastEventSeq, got.Statuses[699].LastEventSeq; first != 1201 || last != 1900 {
			t.Errorf("the changed statuses have Seq %d to %d, want 1201 to 1900", first, last)
		}
		s.stop()
	})
}

func TestRestartedEngineIsReadInFull(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a", "b", "c")
		s := run(t, map[string]*mount{"m": m})
		s.log.take(t)

		s.vault.change(func() {
			m.remove("b")
			m.restart()
			m.version = "v2"
		})

		s.advance(minuteAndPhase)
		if got := s.mount(t, "m"); got.Revision != "p'-2" || !slices.Equal(names(got), []string{"a", "c"}) {
			t.Errorf("got %s with %v", got.Revision, names(got))
		}

		s.stop()
		want := []string{"info: engine version changed version=v2 before=v1"}
		if diff := cmp.Diff(want, s.log.take(t, "version", "before")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestRemountedEngineIsReadAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		s := run(t, map[string]*mount{"m": m})
		s.log.take(t)
		s.vault.change(func() { delete(s.vault.mounts, "m") })
		s.advance(minuteAndPhase)
		if got := s.mount(t, "m"); got.Up || got.ReadFault != errNotMounted.Text || len(got.Statuses) != 1 {
			t.Errorf("gone: %+v", got)
		}

		s.vault.change(func() { s.vault.mounts["m"] = newMount("x", "y") })
		s.advance(time.Minute)
		if got := s.mount(t, "m"); !got.Up || got.Revision != "p-2" {
			t.Errorf("another one is there: %+v", got)
		}

		s.stop()
		want := []string{"error: mount cannot be read kind=not_found", "info: mount can be read again"}
		if diff := cmp.Diff(want, s.log.take(t, "kind")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestReportIsReadWhenSweepIsDenied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		m.backlog.DueCount = 1
		m.sweep = &engine.Fault{Kind: engine.Denied, Text: "Vault denies sweep: install the policy."}

		s := run(t, map[string]*mount{"m": m})
		if got := s.mount(t, "m"); !got.Up || got.SweepStartFault != "Vault denies sweep: install the policy." || len(got.Statuses) != 1 {
			t.Errorf("got %+v", got)
		}

		s.advance(minuteAndPhase)
		s.vault.change(func() { m.sweep = nil })
		s.advance(time.Minute)
		if got := s.mount(t, "m").SweepStartFault; got != "" {
			t.Errorf("it may be started again, and %q is shown", got)
		}

		s.stop()
		want := []string{
			"info: first report read", "warn: sweep cannot be started error=Vault denies sweep: install the policy.",
			"info: sweeps can be started again",
		}
		if diff := cmp.Diff(want, s.log.take(t, "error")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestPendingLoginIsNoMountError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, map[string]*mount{"m": newMount("a")})
		s.vault.login, s.vault.loggedIn = 3*time.Second, false
		s.start(t)
		s.advance(2900 * time.Millisecond)
		if got := s.mount(t, "m"); got.ReadFault != "the mount has not been read yet" || s.Ready() {
			t.Errorf("before the login: %+v", got)
		}

		s.advance(1200 * time.Millisecond)
		if !s.Ready() {
			t.Error("it is logged in, and it is not ready")
		}

		s.advance(time.Hour)
		s.vault.change(func() { s.vault.loggedIn = false })
		s.config.Vault.Auth = otherLogin(t)
		if err := s.Reload(); err != nil { // starts a new session
			t.Fatal(err)
		}

		for range 40 {
			s.advance(100 * time.Millisecond)
			if got := s.mount(t, "m"); !got.Up {
				t.Fatalf("while a new session logs in: %+v", got)
			}
		}

		s.stop()
		if diff := cmp.Diff([]string{"info: first report read", "info: configuration reloaded"}, s.log.take(t)); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestMissingLoginIsReportedAfterGracePeriod(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, map[string]*mount{"m": newMount("a")})
		s.vault.login, s.vault.loggedIn = -1, false
		s.start(t)
		s.advance(12 * time.Second)
		if got := s.mount(t, "m").ReadFault; got != errNoLogin.Text {
			t.Errorf("got %q", got)
		}

		s.advance(time.Hour)
		s.vault.change(func() { s.vault.loggedIn = true })
		s.advance(minuteAndPhase)
		if !s.Ready() {
			t.Error("it is logged in, and it is not ready")
		}

		s.vault.change(func() { s.vault.loggedIn = false })
		s.advance(time.Minute)
		if s.mount(t, "m").Up {
			t.Error("a session that lost its token long after it began is waited for")
		}

		s.stop()
		want := []string{"error: mount cannot be read", "info: first report read", "error: mount cannot be read"}
		if diff := cmp.Diff(want, s.log.take(t)); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}
