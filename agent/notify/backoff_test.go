package notify_test

import (
	"errors"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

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
		now = now.Add(wait)
		if !found {
			continue
		}
		tried[m.ID]++
		q, _ = q.After(m.ID, errors.New("no route"), now, 0.5)
	}

	if sum := tried["a"] + tried["b"] + tried["c"]; sum > 180 || min(tried["a"], tried["b"], tried["c"]) < sum/4 {
		t.Errorf("in ten hours they are tried %v times", tried)
	}
}
