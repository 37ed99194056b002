package notify_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func waitingOf(s *fixture) notify.Backlog {
	all := s.Backlogs()
	if len(all) != 1 {
		return notify.Backlog{}
	}
	return all[0]
}

func TestWaitingReportsCountAndAgeOfPendingMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		r := &fakeReceiver{began: began, answer: func(int) error { return errPermanent }}
		disk, from := &fakeDisk{}, &source{}
		from.set(integration("a", ok, 2))
		s := run(t, disk, from, to("r", r))
		advance(time.Minute)
		if got := waitingOf(s); got != (notify.Backlog{Receiver: "r"}) {
			t.Errorf("with nothing to tell %+v", got)
		}

		from.set(integration("a", locked, 3), integration("b", locked, 3))
		advance(time.Hour)
		first := waitingOf(s)
		if first.Count != 2 || first.Since.Sub(began) < time.Minute || first.Since.Sub(began) > 2*time.Minute {
			t.Errorf("after an hour %+v", first)
		}

		s.stop()
		s = run(t, disk, from, to("r", r)) // a restart keeps the age
		advance(time.Minute)
		if got := waitingOf(s); got.Count != 2 || !got.Since.Equal(first.Since) {
			t.Errorf("after a restart %+v, want %+v", got, first)
		}

		r.mu.Lock()
		r.answer = nil
		r.mu.Unlock()
		advance(2 * time.Hour)
		if got := waitingOf(s); got.Count != 0 || !got.Since.IsZero() {
			t.Errorf("when all are taken %+v", got)
		}
		s.stop()
	})
}

// Alertmanager resolves an alert that is not refreshed, so a failed refresh counts as waiting. One failing alert must not block the
// others, whatever the error.
func TestWaitingIncludesFailedRefreshes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, r := &source{}, &fakeRefresher{heard: map[string]time.Time{}}
		from.set(integration("a", locked, 2), integration("b", locked, 2), integration("c", rejected, 2))
		s := run(t, &fakeDisk{}, from, to("am", r))
		advance(time.Minute)

		refuse := func(what error, name string) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.refuse = func(m receiver.Message) error {
				if name == "" || m.Name == name {
					return what
				}
				return nil
			}
		}

		refuse(&receiver.RefusedError{}, "a")
		began := time.Now()
		advance(time.Hour)
		if stale := r.stale(3 * time.Minute); len(stale) != 1 || stale[0] != "a" {
			t.Errorf("%v lapse", stale)
		}
		if got := waitingOf(s); got.Count != 1 || got.Since.Sub(began) > 2*time.Minute {
			t.Errorf("one alert that is put off for an hour: %+v", got)
		}

		refuse(errors.New("no answer"), "")
		advance(10 * time.Minute)
		if got := waitingOf(s); got.Count != 3 {
			t.Errorf("without an answer: %+v", got)
		}

		refuse(nil, "")
		advance(3 * time.Minute)
		if got := waitingOf(s); got.Count != 0 || !got.Since.IsZero() {
			t.Errorf("when it takes all again: %+v", got)
		}
		s.stop()
	})
}
