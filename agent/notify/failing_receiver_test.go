package notify_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// breakable returns a receiver that fails while broken is set.
func breakable(broken *atomic.Bool) *fakeReceiver {
	return &fakeReceiver{answer: func(int) error {
		if broken.Load() {
			return errors.New("550 no")
		}
		return nil
	}}
}

// aboutReceivers returns the kinds and outcomes of the messages about other receivers.
func aboutReceivers(r *fakeReceiver) string {
	var all []string
	for _, m := range r.messages() {
		if strings.HasPrefix(m.ProblemKey, "receiver/") {
			all = append(all, strings.TrimSpace(string(m.Kind)+" "+string(m.CloseReason)))
		}
	}
	return strings.Join(all, ", ")
}

func TestFailingReceiverShowsAtOnceAndIsToldAfterFiveMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		broken.Store(true)
		from, disk, mail, pager := &source{}, &fakeDisk{}, breakable(&broken), &fakeReceiver{}
		from.set(integration("gl", limited, 2))
		receivers := []notify.Destination{to("mail", mail), to("pager", pager)}
		receivers[1].Settings.MinSeverity = account.SeverityCritical

		s := run(t, disk, from, receivers...)
		want := func(when string, failing bool, told string) {
			t.Helper()
			state := s.Snapshot().Notifications.Receivers
			if got := state[0].Failing(); got != failing {
				t.Errorf("%s: Failing() of the mail = %t, want %t", when, got, failing)
			}
			if got := state[0].Fault; (got != "") != failing {
				t.Errorf("%s: fault of the mail = %q, want a fault: %t", when, got, failing)
			}
			if state[1].Failing() {
				t.Errorf("%s: the pager is failing (%s), want it to work", when, state[1].Fault)
			}
			if got := aboutReceivers(pager); got != told {
				t.Errorf("%s: the pager was told %q, want %q", when, got, told)
			}
		}

		advance(time.Second)
		want("at once", true, "")

		advance(5*time.Minute - 2*time.Second)
		want("just before five minutes", true, "")

		advance(15 * time.Second)
		want("after five minutes", true, "trouble")

		s.stop()
		s = run(t, disk, from, receivers...)
		defer s.stop()
		advance(time.Minute)
		want("after a restart", true, "trouble")

		advance(10 * time.Minute)
		broken.Store(false)
		advance(6 * time.Minute)
		want("after the repair", false, "trouble, resolved")
		if told := aboutReceivers(mail); told != "" {
			t.Errorf("the receiver was told about itself: %s", told)
		}
	})
}

func TestRemovedReceiverIsNotCalledRepaired(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, other := &source{}, &fakeReceiver{}
		from.set(integration("gl", locked, 2))
		s := run(t, &fakeDisk{}, from, to("gone", hanging{}), to("other", other))
		defer s.stop()
		advance(10 * time.Minute)
		s.SetReceivers([]notify.Destination{to("other", other)})
		advance(time.Minute)

		if told := aboutReceivers(other); told != "trouble, resolved "+string(receiver.Closed) {
			t.Errorf("told %q", told)
		}
	})
}

func TestReceiverThatRefusesOneMessageKeepsFailing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from := &source{}
		picky := &fakeRefresher{heard: map[string]time.Time{}, refuse: func(m receiver.Message) error {
			if m.Name == "a" {
				return errNoAnswer
			}
			return nil
		}}

		from.set(integration("a", locked, 2), integration("b", locked, 2))
		s := run(t, &fakeDisk{}, from, to("picky", struct{ receiver.Receiver }{picky})) // without Refresh
		defer s.stop()
		advance(3 * time.Minute)
		from.set(integration("a", locked, 2), integration("b", ok, 3))
		advance(3 * time.Minute)

		if r := s.Snapshot().Notifications.Receivers[0]; !r.FailingTooLong(time.Now()) || r.Waiting != 1 {
			t.Errorf("got %+v", r)
		}
	})
}

func TestFailedResendingAndFailedWriteShow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		from := &source{}
		from.set(integration("a", locked, 2))
		s := run(t, &fakeDisk{fault: errors.New("disk full")}, from, to("alertmanager", refreshing{breakable(&broken)}))
		defer s.stop()
		advance(time.Minute / 2)
		broken.Store(true)
		advance(time.Minute)

		if state := s.Snapshot().Notifications; !state.Receivers[0].Failing() || state.Receivers[0].Fault == "" || state.SentLogFault == "" {
			t.Errorf("got %+v", state)
		}
	})
}
