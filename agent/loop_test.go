package agent_test

import (
	"bytes"
	"regexp"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
)

// minuteAndPhase exceeds the longest time between two ticks: the default interval plus the random phase.
const minuteAndPhase = 67 * time.Second

var errSealed = &engine.Fault{Kind: engine.Sealed, Text: "Vault is sealed: unseal it."}

func TestFirstTickIsImmediateAndLaterOnesFollowInterval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		began := time.Now()
		s := run(t, map[string]*mount{"m": m})
		s.advance(10 * time.Minute)
		s.stop()

		if m.polls[0] != began {
			t.Errorf("the first tick came after %s", m.polls[0].Sub(began))
		}
		if first := m.polls[1].Sub(began); first < time.Minute || first > time.Minute+6*time.Second {
			t.Errorf("the second tick came after %s, want an interval and up to a tenth", first)
		}
		for i, at := range m.polls[2:] {
			if gap := at.Sub(m.polls[i+1]); gap != time.Minute {
				t.Errorf("a tick came %s after the one before", gap)
			}
		}
		if len(m.polls) != 10 {
			t.Errorf("got %d ticks in ten minutes, want 10", len(m.polls))
		}
	})
}

func TestAgentsStartedTogetherTickAtDifferentTimes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		seconds := map[time.Duration]bool{}
		for range 5 {
			m := newMount("a")
			began := time.Now()
			s := run(t, map[string]*mount{"m": m})
			s.advance(minuteAndPhase)
			s.stop()
			seconds[m.polls[1].Sub(began)] = true
		}

		if len(seconds) < 2 {
			t.Errorf("five agents tick at the same moment: %v", seconds)
		}
	})
}

func TestFullReportIsReadOnceThenOnlyChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount(numberedNames(1200)...)
		s := run(t, map[string]*mount{"m": m})
		if diff := cmp.Diff([]string{" ", " i-00499", " i-00999"}, m.requests); diff != "" {
			t.Errorf("the first report (-want +got):\n%s", diff)
		}
		if diff := cmp.Diff(numberedNames(1200), names(s.mount(t, "m"))); diff != "" {
			t.Errorf("known (-want +got):\n%s", diff)
		}

		m.requests = nil
		s.vault.change(func() {
			m.set("new")
			m.remove("i-00007")
		})
		s.advance(minuteAndPhase)
		s.advance(time.Minute)
		if diff := cmp.Diff([]string{"p-1200 ", "p-1202 "}, m.requests); diff != "" {
			t.Errorf("the later ones (-want +got):\n%s", diff)
		}

		want := append(slices.Delete(numberedNames(1200), 7, 8), "new")
		if diff := cmp.Diff(want, names(s.mount(t, "m"))); diff != "" {
			t.Errorf("known (-want +got):\n%s", diff)
		}

		s.stop()
		want = []string{"info: first report read integrations=1200 directories=0 states=ok=1200 version=v1 mount=m"}
		if diff := cmp.Diff(want, s.log.take(t, "integrations", "directories", "states", "version", "mount")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestSealedVaultIsLoggedOnceAndKeepsLastReport(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a", "b")
		s := run(t, map[string]*mount{"m": m})
		readAt := s.mount(t, "m").ReadAt
		s.log.take(t)
		s.vault.change(func() { m.fault = errSealed })

		for range 60 {
			s.advance(time.Minute)
			if !s.Healthy() || !s.Ready() {
				t.Fatalf("healthy %t, ready %t while Vault is sealed", s.Healthy(), s.Ready())
			}
		}

		got := s.mount(t, "m")
		if got.Up {
			t.Error("the mount is up while Vault is sealed, want it down")
		}
		if got.ReadFault != errSealed.Text {
			t.Errorf("fault = %q, want %q", got.ReadFault, errSealed.Text)
		}
		if len(got.Statuses) != 2 {
			t.Errorf("got %d statuses, want 2", len(got.Statuses))
		}
		if got.ReadAt != readAt {
			t.Errorf("ReadAt = %s, want %s", got.ReadAt, readAt)
		}
		if got.Revision != "p-2" {
			t.Errorf("revision = %q, want p-2", got.Revision)
		}
		if requests := len(m.requests); requests != 1 {
			t.Errorf("got %d reports, want only the one from before the seal", requests)
		}

		s.vault.change(func() { m.fault = nil })
		s.advance(minuteAndPhase)
		if got := s.mount(t, "m"); !got.Up || got.ReadFault != "" || !got.ReadAt.After(readAt.Add(time.Hour)) {
			t.Errorf("after it was unsealed: %+v", got)
		}

		s.stop()
		want := []string{"error: mount cannot be read error=" + errSealed.Text + " mount=m", "info: mount can be read again mount=m"}
		if diff := cmp.Diff(want, s.log.take(t, "error", "mount")); diff != "" {
			t.Errorf("log (-want +got):\n%s", diff)
		}
	})
}

func TestReadyWaitsForEveryMountAndStaysTrue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one, two := newMount("a"), newMount("b")
		two.fault = errSealed

		s := run(t, map[string]*mount{"one": one, "two": two})
		if s.Ready() || !s.Healthy() {
			t.Errorf("one of two is read: ready %t, healthy %t", s.Ready(), s.Healthy())
		}

		s.vault.change(func() { two.fault = nil })
		s.advance(minuteAndPhase)
		if !s.Ready() {
			t.Error("both are read, and it is not ready")
		}

		s.vault.change(func() { one.fault, two.fault = errSealed, errSealed })
		s.advance(time.Hour)
		if !s.Ready() {
			t.Error("it was ready and is not any more")
		}
		s.stop()
	})
}

func TestStalledLoopIsUnhealthy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFixture(t, map[string]*mount{"m": newMount("a")})
		s.advance(3*time.Minute + 30*time.Second)
		if !s.Healthy() {
			t.Error("it is not healthy before its loop had time to begin")
		}

		s.advance(1)
		if s.Healthy() {
			t.Error("nobody runs it, and it is healthy")
		}
	})
}

func TestSnapshotIsImmutable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a", "b")
		s := run(t, map[string]*mount{"m": m, "n": newMount()})
		before := s.Snapshot()
		taken := before.Taken

		s.vault.change(func() {
			m.set("c", "b")
			m.remove("a")
			m.version = "v2"
		})

		s.advance(minuteAndPhase)
		s.vault.change(func() { m.fault = errSealed })
		s.advance(time.Minute)

		old := before.Mounts[0]
		if diff := cmp.Diff([]string{"a", "b"}, names(old)); diff != "" {
			t.Fatalf("names in the old snapshot (-want +got):\n%s", diff)
		}
		if got := old.Statuses[1].LastEventSeq; got != 2 {
			t.Errorf("Seq of b in the old snapshot = %d, want 2", got)
		}
		if !old.Up {
			t.Error("the mount is down in the old snapshot, want it up")
		}
		if old.Version != "v1" {
			t.Errorf("version in the old snapshot = %q, want v1", old.Version)
		}
		if got := old.Counts[account.StateOK]; got != 2 {
			t.Errorf("the old snapshot counts %d as ok, want 2", got)
		}
		if before.Taken != taken {
			t.Errorf("time of the old snapshot = %s, want %s", before.Taken, taken)
		}

		mine := s.Snapshot()
		mine.Mounts[0].Path, mine.Mounts[1] = "mine", mine.Mounts[0]
		if got := s.Snapshot(); got.Mounts[0].Path != "m" || got.Mounts[1].Path != "n" || !got.Taken.After(taken) {
			t.Errorf("what a reader did to theirs is seen by others: %+v", got)
		}
		s.stop()
	})
}

// countGoroutines counts the goroutines in the caller's synctest bubble. The runtime's count for the whole process is inexact.
func countGoroutines(t *testing.T) int {
	t.Helper()
	text := make([]byte, 16<<20)
	text = text[:runtime.Stack(text, true)]
	own := regexp.MustCompile(`synctest bubble \d+\]`).Find(text) // the caller comes first
	if own == nil {
		t.Fatal("the runtime names no bubble")
	}
	return bytes.Count(text, own)
}

func TestTicksLeakNoGoroutinesAndLogNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		mounts := map[string]*mount{}
		for _, name := range numberedNames(12) {
			mounts[name] = newMount("a", "b")
		}

		s := run(t, mounts)
		s.config.Interval = time.Second
		if err := s.Reload(); err != nil {
			t.Fatal(err)
		}
		s.advance(time.Second + 200*time.Millisecond)
		s.log.take(t)
		running := countGoroutines(t)
		for i := range 1000 {
			s.vault.change(func() { mounts["i-00000"].set(numberedNames(3)[i%3]) })
			s.advance(time.Second)
		}
		if got := countGoroutines(t); got != running {
			t.Errorf("%d goroutines ran at first, and %d after a thousand ticks", running, got)
		}

		if got := len(mounts["i-00001"].polls); got < 1000 {
			t.Errorf("got %d ticks", got)
		}
		if got := len(s.mount(t, "i-00000").Statuses); got != 5 {
			t.Errorf("got %d integrations, want 5", got)
		}

		s.stop()
		if lines := s.log.take(t); len(lines) > 0 {
			t.Errorf("a thousand ticks on which nothing happened are %d lines of the log: %v", len(lines), lines)
		}
	})
}

func TestStopCancelsRequestsWithoutLoggingErrors(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		m.hangs = true

		s := run(t, map[string]*mount{"m": m})
		if s.vault.sessions != 1 {
			t.Errorf("%d sessions run, want 1", s.vault.sessions)
		}

		began := time.Now()
		s.stop()
		if took := time.Since(began); took > 0 || s.vault.sessions != 0 || s.vault.running != 0 {
			t.Errorf("after %s %d sessions and %d requests still run", took, s.vault.sessions, s.vault.running)
		}
		if lines := s.log.take(t); len(lines) > 0 {
			t.Errorf("log: %v", lines)
		}
	})
}

func TestAccessorsBeforeFirstPoll(t *testing.T) {
	t.Parallel()
	s := newFixture(t, map[string]*mount{"m": newMount("a")})
	if _, known := s.TokenExpiry(); known {
		t.Error("there was no login, and a token's expiry is known")
	}
	if !s.ReloadedOK() {
		t.Error("there was no reload, and it was bad")
	}

	given := s.Config()
	given.Mounts[0] = "mine"
	if got := s.Config(); got.Mounts[0] != "m" || got.Interval != time.Minute {
		t.Errorf("got %+v", got)
	}

	mounts := s.Snapshot().Mounts
	if len(mounts) != 1 || mounts[0].Path != "m" {
		t.Fatalf("mounts = %+v, want only m", mounts)
	}
	if mounts[0].Up {
		t.Error("the mount is up before the first poll, want it down")
	}
	if mounts[0].ReadFault == "" {
		t.Error("the mount has no fault before the first poll, want one")
	}
}
