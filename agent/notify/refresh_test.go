package notify_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// fakeRefresher is a receiver that needs open incidents to be resent. It records when it last got each one.
type fakeRefresher struct {
	mu       sync.Mutex
	heard    map[string]time.Time // by name
	requests int
	refuse   func(m receiver.Message) error // optional
	slow     time.Duration                  // how long a request takes
}

func (*fakeRefresher) RefreshInterval() time.Duration { return 2 * time.Minute }

func (l *fakeRefresher) Send(ctx context.Context, m receiver.Message) error {
	return l.Refresh(ctx, []receiver.Message{m})
}

func (l *fakeRefresher) Refresh(_ context.Context, all []receiver.Message) error {
	l.mu.Lock()
	slow := l.slow
	l.mu.Unlock()
	time.Sleep(slow)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests++

	for _, m := range all {
		if l.refuse != nil {
			if err := l.refuse(m); err != nil {
				return err
			}
		}
	}

	for _, m := range all {
		if m.Kind == receiver.Resolved {
			delete(l.heard, m.Name)
			continue
		}
		l.heard[m.Name] = time.Now()
	}
	return nil
}

// stale returns the names that were last received more than the given time ago.
func (l *fakeRefresher) stale(than time.Duration) (names []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, at := range l.heard {
		if time.Since(at) > than {
			names = append(names, name)
		}
	}
	return names
}

func TestRefusedAlertDoesNotBlockRefreshOfOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, r := &source{}, &fakeRefresher{heard: map[string]time.Time{}}
		from.set(integration("a", locked, 2), integration("b", locked, 2), integration("c", rejected, 2))
		s := run(t, &fakeDisk{}, from, to("am", r))
		advance(time.Minute)

		refuse := func(what error) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.refuse = func(m receiver.Message) error {
				if m.Name == "a" {
					return what
				}
				return nil
			}
		}

		refuse(errPermanent)
		advance(time.Hour)
		if stale := r.stale(3 * time.Minute); len(r.heard) != 3 || len(stale) != 1 || stale[0] != "a" {
			t.Errorf("of %d alerts %v lapse", len(r.heard), stale)
		}
		if n := strings.Count(s.log.String(), "failed to resend"); n != 1 {
			t.Errorf("%d lines in the log:\n%s", n, s.log)
		}
		if n := s.counts("am")[notify.Failed]; n != 30 {
			t.Errorf("%d failures in an hour of which one alert was refused every two minutes", n)
		}

		refuse(nil)
		advance(3 * time.Minute)
		if stale := r.stale(3 * time.Minute); len(stale) > 0 || strings.Count(s.log.String(), "open alerts") != 2 {
			t.Errorf("when it takes all again %v lapse, the log:\n%s", stale, s.log)
		}
		s.stop()
	})
}

// After a change of severity, an incident has both an ended and an open alert.
func TestRefusedIncidentWithTwoAlertsIsNotResentInALoop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, r := &source{}, &fakeRefresher{heard: map[string]time.Time{}, slow: time.Second}
		from.set(integration("a", limited, 2))
		s := run(t, &fakeDisk{}, from, to("am", r))
		advance(time.Minute)
		from.set(integration("a", locked, 3))
		advance(2 * time.Minute)
		r.mu.Lock()
		r.requests, r.refuse = 0, func(receiver.Message) error { return errPermanent }
		r.mu.Unlock()

		advance(10 * time.Minute)
		s.stop()
		if r.requests == 0 || r.requests > 6 {
			t.Errorf("%d requests in five rounds", r.requests)
		}
	})
}
