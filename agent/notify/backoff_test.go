package notify_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// selectiveReceiver accepts every message except those about one integration.
type selectiveReceiver struct {
	*fakeReceiver
	name  string
	tries int
	slow  time.Duration // how long a failing message takes
	fault error
}

func (c *selectiveReceiver) Send(ctx context.Context, m receiver.Message) error {
	if m.Name != c.name {
		return c.fakeReceiver.Send(ctx, m)
	}
	c.tries++
	time.Sleep(c.slow)
	return c.fault
}

func TestFailingMessageDoesNotDelayOthers(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		fault error
		slow  time.Duration
	}{
		"a temporary refusal":    {fault: &receiver.Refused{}},
		"Retry-After of an hour": {fault: &receiver.Refused{RetryAfter: time.Hour}},
		"no answer in time":      {fault: errNoAnswer, slow: 30 * time.Second},
		"a permanent refusal":    {fault: errPermanent},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := &selectiveReceiver{fakeReceiver: &fakeReceiver{began: time.Now()}, name: "a", fault: row.fault, slow: row.slow}
				from, all := &source{}, many(1, limited, 2)
				from.set(integration("a", limited, 2))
				s := run(t, &fakeDisk{}, from, to("r", r))
				for n := range 20 { // one incident after another, over hours
					advance(time.Duration(n) * 3 * time.Minute)
					all = append(all, integration(fmt.Sprintf("b%02d", n), locked, 2))
					from.set(append(slices.Clone(all), integration("a", limited, 2))...)
					advance(notify.LookEvery + 6*time.Minute) // Retry-After can delay other messages by five minutes
					if got := r.messages(); len(got) != n+2 {
						t.Fatalf("of %d messages %d are told", n+2, len(got))
					}
				}
				if r.tries < 3 || r.tries > 200 {
					t.Errorf("the one that fails was tried %d times", r.tries)
				}
				s.stop()
			})
		})
	}
}

// A message that failed once is retried sooner than one that always fails, and every message is retried eventually.
func TestEachMessageHasItsOwnBackoff(t *testing.T) {
	t.Parallel()
	pending := []receiver.Message{msg("a", "a", receiver.Trouble), msg("b", "b", receiver.Trouble), msg("c", "c", receiver.Trouble)}
	var q notify.Queue
	now := start
	for range 10 {
		q, _ = q.After("a", errNoAnswer, now, 0)
		now = now.Add(5 * time.Minute)
	}
	q, _ = q.After("b", errNoAnswer, now, 0)
	if m, found, wait := q.Next(pending[:2], now); found || wait != 5*time.Second {
		t.Errorf("after its first failure it waits for %s (%q)", wait, m.ID)
	}
	if m, found, wait := q.Next(pending, now.Add(5*time.Second)); !found || m.ID != "c" {
		t.Errorf("what was never tried waits for %s (%q)", wait, m.ID)
	}
	tried := map[string]int{}
	for end := now.Add(10 * time.Hour); now.Before(end); { // the receiver is down
		m, found, wait := q.Next(pending, now)
		if now = now.Add(wait); !found {
			continue
		}
		tried[m.ID]++
		q, _ = q.After(m.ID, errors.New("no route"), now, 0.5)
	}
	if sum := tried["a"] + tried["b"] + tried["c"]; sum > 180 || min(tried["a"], tried["b"], tried["c"]) < sum/4 {
		t.Errorf("in ten hours they are tried %v times", tried)
	}
}
