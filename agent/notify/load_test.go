//go:build sim

package notify_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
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
		"a temporary refusal":    {fault: &receiver.RefusedError{}},
		"Retry-After of an hour": {fault: &receiver.RefusedError{RetryAfter: time.Hour}},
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
					advance(notify.DefaultPlanInterval + 6*time.Minute) // Retry-After can delay other messages by five minutes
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

func TestDeliveriesAreStoredInBatches(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pending := manyMessages(3000, receiver.Trouble, account.SeverityCritical, "x")
		data, err := notify.State{Receivers: map[string]notify.Outbox{"a": {Pending: pending}}}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		disk, from, r := &fakeDisk{data: data, slow: time.Second}, &source{}, &fakeReceiver{began: time.Now()}
		r.answer = func(int) error {
			time.Sleep(10 * time.Millisecond)
			return nil
		}

		s := run(t, disk, from, to("a", r))
		advance(31 * time.Second)
		if n := len(r.messages()); n != 3000 || disk.writes > 10 {
			t.Errorf("%d delivered in half a minute, with %d writes", n, disk.writes)
		}

		s.stop()
		if state, err := notify.Decode(disk.data); err != nil || len(state.Receivers["a"].Pending) > 0 {
			t.Errorf("at the end %d wait, %v", len(state.Receivers["a"].Pending), err)
		}
	})
}

// New messages are sent between the batches of a long refresh, and an incident that is resolved meanwhile is not refreshed.
func TestRefreshIsBatchedAndYieldsToNewMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const all = 504
		from, r := &source{}, &fakeRefresher{heard: map[string]time.Time{}}
		from.set()
		s := run(t, &fakeDisk{}, from, to("am", r))
		for n := 8; n <= all; n += 8 { // so few at a time that they are not grouped
			from.set(many(n, locked, 2)...)
			advance(15 * time.Second)
		}

		advance(2 * time.Minute)
		r.mu.Lock()
		before := r.requests
		r.mu.Unlock()
		advance(20 * time.Minute)
		r.mu.Lock()
		if n := r.requests - before; n != 30 {
			t.Errorf("%d letters in ten rounds of 504 alerts", n)
		}

		r.slow = 20 * time.Second
		before = r.requests
		r.mu.Unlock()
		for round := true; round; { // wait for the first batch of a refresh
			advance(time.Second)
			r.mu.Lock()
			round = r.requests == before
			r.mu.Unlock()
		}

		from.set(append(many(all-1, locked, 2), integration("new", rejected, 1))...)
		advance(70 * time.Second) // time for the second batch, the resolution and the new incident
		r.mu.Lock()
		_, told := r.heard["new"]

		_, over := r.heard["i503"]
		r.mu.Unlock()
		if !told || over {
			t.Errorf("told of the new one: %t, of the end: %t", told, !over)
		}

		advance(3 * time.Minute)
		r.mu.Lock()
		if _, again := r.heard["i503"]; again || len(r.heard) != all {
			t.Errorf("what is over is told again: %t; %d stand", again, len(r.heard))
		}
		r.mu.Unlock()
		s.stop()
	})
}
