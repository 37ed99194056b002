package agent_test

import (
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent"
)

func TestHangingMountDoesNotDelayOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		hung, well := newMount("a"), newMount("b")
		s := run(t, map[string]*mount{"hung": hung, "well": well})
		s.vault.change(func() { hung.hangs = true })
		well.polls = nil

		for range 10 {
			s.advance(time.Minute)
			if !s.Healthy() || !s.mount(t, "well").Up {
				t.Fatalf("healthy %t, the other mount: %+v", s.Healthy(), s.mount(t, "well"))
			}
			if s.vault.running > 1 {
				t.Fatalf("%d requests run, want one that hangs", s.vault.running)
			}
		}

		if got := s.mount(t, "hung"); got.Up || len(got.Statuses) != 1 {
			t.Errorf("the one that hangs: %+v", got)
		}
		if len(well.polls) < 9 {
			t.Errorf("the other mount had %d ticks in ten minutes", len(well.polls))
		}

		s.vault.change(func() { hung.hangs = false })
		s.advance(2 * minuteAndPhase)
		if got := s.mount(t, "hung"); !got.Up {
			t.Errorf("it answers again, and is shown as %+v", got)
		}
		s.stop()
	})
}

func TestHangingMountIsDownAfterRequestTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount("a")
		m.hangs = true
		s := run(t, map[string]*mount{"m": m})
		s.advance(agent.RequestTimeout - time.Second)
		if got := s.mount(t, "m").ReadFault; got != "the mount has not been read yet" {
			t.Errorf("before: %q", got)
		}

		s.advance(time.Second)
		if got := s.mount(t, "m").ReadFault; got != "Vault did not answer in time: look whether it is up." {
			t.Errorf("after: %q", got)
		}
		s.stop()
	})
}

func TestSlowPollDoesNotOverlapNextPoll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMount(numberedNames(1200)...)
		m.backlog.DueCount = 1
		m.slow = 40 * time.Second // four requests
		s := run(t, map[string]*mount{"m": m})
		s.advance(159 * time.Second)
		if s.vault.maxRunning != 1 || s.Ready() {
			t.Errorf("%d requests ran at once, ready %t", s.vault.maxRunning, s.Ready())
		}

		s.advance(2 * time.Second)
		if got := s.mount(t, "m"); !got.Up || len(got.Statuses) != 1200 || len(m.sweeps) != 1 {
			t.Errorf("after it ended: up %t with %d, %d sweeps", got.Up, len(got.Statuses), len(m.sweeps))
		}
		s.stop()
	})
}

func TestConcurrentPollsAreLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		mounts := map[string]*mount{}
		for _, name := range numberedNames(40) {
			mounts[name] = newMount("a")
			mounts[name].slow = time.Second
		}

		s := run(t, mounts)
		s.advance(6 * time.Second)
		if !s.Ready() || s.vault.maxRunning != agent.MaxConcurrentPolls {
			t.Errorf("ready %t, and up to %d requests ran at once", s.Ready(), s.vault.maxRunning)
		}
		s.stop()
	})
}

func TestHangingMountsReleaseTheirPollSlots(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		// The names sort before and after the hanging mounts, so that at least one of them has to wait for a slot.
		mounts := map[string]*mount{"a-well": newMount("a"), "y-well": newMount("a"), "z-well": newMount("a")}
		for _, name := range numberedNames(agent.MaxConcurrentPolls) {
			mounts[name] = newMount("a")
			mounts[name].hangs = true
		}

		s := run(t, mounts)
		s.advance(agent.SlotTimeout)
		for _, name := range []string{"a-well", "y-well", "z-well"} {
			if got := s.mount(t, name); !got.Up || s.vault.running != agent.MaxConcurrentPolls {
				t.Errorf("%d requests run, and one that does not hang: %+v", s.vault.running, got)
			}
		}
		s.stop()
	})
}
