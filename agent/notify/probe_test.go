package notify_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// probed is a receiver whose probe takes a second, and fails while broken is set.
type probed struct {
	fakeReceiver
	broken atomic.Bool
	probes atomic.Int32
}

func (p *probed) Probe(context.Context) error {
	p.probes.Add(1)
	time.Sleep(time.Second)
	if p.broken.Load() {
		return errors.New("no connection")
	}
	return nil
}

func TestReceiverIsProbedAtTheStartAndDaily(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, mail := &source{}, &probed{}
		from.set()
		s := run(t, &fakeDisk{}, from, to("mail", mail))
		defer s.stop()
		advance(day - time.Minute)
		mail.broken.Store(true)
		if r := s.Snapshot().Notifications.Receivers[0]; r.Failing() || mail.probes.Load() != 1 || len(mail.messages()) > 0 {
			t.Errorf("after %d probes: %+v, %+v", mail.probes.Load(), r, mail.messages())
		}

		advance(time.Hour)
		if r := s.Snapshot().Notifications.Receivers[0]; !r.FailingTooLong(time.Now()) || r.Waiting > 0 || s.Backlogs()[0].Since != r.FailingSince {
			t.Errorf("got %+v and %+v", r, s.Backlogs())
		}
		if n := mail.probes.Load(); n < 10 || n > 30 {
			t.Errorf("%d probes, want one every few minutes", n)
		}
	})
}

func TestFailedProbeIsToldUntilOnePasses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, disk, mail, pager := &source{}, &fakeDisk{}, &probed{}, &fakeReceiver{}
		from.set()
		mail.broken.Store(true)
		receivers := []notify.Destination{to("mail", mail), to("pager", pager)}
		s := run(t, disk, from, receivers...)
		advance(6 * time.Minute)
		s.stop()
		s = run(t, disk, from, receivers...)
		defer s.stop()
		advance(time.Hour)
		if told := aboutReceivers(pager); told != "trouble" {
			t.Errorf("after a restart, the pager was told %q", told)
		}

		mail.broken.Store(false)
		advance(6 * time.Minute)
		if told := aboutReceivers(pager); told != "trouble, resolved" || s.Snapshot().Notifications.Receivers[0].Fault != "" {
			t.Errorf("after the repair, the pager was told %q", told)
		}
	})
}

// greylisted is a mail server that cannot be reached at first, and then defers probes for a quarter of an hour.
type greylisted struct {
	fakeReceiver
	reachableAt time.Time
}

func (g *greylisted) Probe(context.Context) error {
	switch waited := time.Since(g.reachableAt); {
	case waited < 0:
		return errors.New("no connection")
	case waited < 15*time.Minute:
		return &receiver.RefusedError{RecipientsDeferred: true}
	}
	return nil
}

// After a reboot, the agent may start before the network.
func TestShortOutageBeforeGreylistingIsNotTold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, pager := &source{}, &fakeReceiver{}
		from.set()
		s := run(t, &fakeDisk{}, from, to("mail", &greylisted{reachableAt: time.Now().Add(time.Minute)}), to("pager", pager))
		defer s.stop()
		advance(time.Hour)
		if told := aboutReceivers(pager); told != "" {
			t.Errorf("the pager was told %q", told)
		}
	})
}
