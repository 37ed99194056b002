package notify_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

var (
	errNoAnswer         = errors.New("no answer")
	errPermanent        = fmt.Errorf("tell: %w", &receiver.RefusedError{Permanent: true})
	errRetryIn20Minutes = fmt.Errorf("tell: %w", &receiver.RefusedError{RetryAfter: 20 * time.Minute})
	errRetryIn20Hours   = fmt.Errorf("tell: %w", &receiver.RefusedError{RetryAfter: 20 * time.Hour})
)

func msg(key, id string, kind receiver.MessageKind) receiver.Message {
	return receiver.Message{ProblemKey: key, ID: id, Kind: kind}
}

func ids(messages []receiver.Message) []string {
	all := []string{}
	for _, m := range messages {
		all = append(all, short(m.ID))
	}
	return all
}

func TestFailingReceiverBacksOff(t *testing.T) {
	t.Parallel()
	pending := []receiver.Message{msg("a", "1", receiver.Trouble)}
	var q notify.Queue
	for i, want := range []time.Duration{5, 10, 20, 40, 80, 160, 300, 300} {
		var news bool
		q, news = q.After("1", errNoAnswer, start, 0)
		_, found, wait := q.Next(pending, start)
		if found || wait != want*time.Second || news != (i == 0) {
			t.Errorf("failure %d: found %t, wait %s, news %t", i+1, found, wait, news)
		}
	}

	if _, found, _ := q.Next(pending, start.Add(5*time.Minute)); !found {
		t.Error("after the wait nothing is sent")
	}

	q, news := q.After("1", nil, start, 0)
	if !news {
		t.Error("that messages arrive again is no news")
	}

	q, _ = q.After("1", errNoAnswer, start, 1)
	if _, _, wait := q.Next(pending, start); wait != 3750*time.Millisecond {
		t.Errorf("the shortest first wait is %s", wait)
	}
}

func TestRetryAfterIsHonouredUpToOneHour(t *testing.T) {
	t.Parallel()
	pending := []receiver.Message{msg("a", "1", receiver.Trouble)}
	for err, want := range map[error]time.Duration{errNoAnswer: 5 * time.Second, errRetryIn20Minutes: 20 * time.Minute, errRetryIn20Hours: time.Hour} {
		q, _ := notify.Queue{}.After("1", err, start, 0)
		if _, _, wait := q.Next(pending, start); wait != want {
			t.Errorf("%v: wait %s, want %s", err, wait, want)
		}
	}
}

func TestPermanentRefusalDelaysOnlyItsOwnKey(t *testing.T) {
	t.Parallel()
	pending := []receiver.Message{msg("a", "1", receiver.Trouble), msg("a", "2", receiver.Resolved), msg("b", "3", receiver.Trouble)}
	q, news := notify.Queue{}.After("1", errPermanent, start, 0)
	if !news {
		t.Error("a refusal is no news")
	}

	now := start.Add(5 * time.Second)
	if m, found, _ := q.Next(pending, now); !found || m.ID != "3" {
		t.Errorf("got %t %q, want the message of the other key", found, m.ID)
	}

	q, _ = q.After("3", nil, now, 0)
	if m, found, _ := q.Next(pending[:2], now); !found || m.ID != "1" {
		t.Errorf("got %t %q: the receiver takes messages again, and an end must not overtake its trouble", found, m.ID)
	}

	q, _ = q.After("1", errPermanent, now.Add(-5*time.Second), 0)
	if m, found, wait := q.Next(pending[:2], now); found || wait != 5*time.Second {
		t.Errorf("got %t %q and the wait %s: an end must not overtake its trouble", found, m.ID, wait)
	}

	now = start.Add(10 * time.Second)
	if m, found, _ := q.Next(pending[:2], now); !found || m.ID != "1" {
		t.Errorf("after the backoff got %t %q", found, m.ID)
	}

	_, news = q.After("1", errPermanent, now, 0)
	if news {
		t.Error("the same refusal is news again")
	}
}

// The other messages are delivered, and the refused ones are retried in turn.
func TestPermanentRefusalsDoNotStarveOtherMessages(t *testing.T) {
	t.Parallel()
	var pending []receiver.Message
	for i := range 20 {
		pending = append(pending, msg(fmt.Sprint("k", i), fmt.Sprint(i), receiver.Trouble))
	}

	pending = append(pending, msg("good", "good", receiver.Trouble))
	var q notify.Queue
	now, tried, said := start, map[string]int{}, 0
	step := func() (id string) {
		t.Helper()
		m, found, wait := q.Next(pending, now)
		for !found {
			if wait <= 0 {
				t.Fatal("nothing is sent any more")
			}
			now = now.Add(wait)
			m, found, wait = q.Next(pending, now)
		}

		var err error
		if m.ID != "good" {
			err = errPermanent
		}
		var news bool
		q, news = q.After(m.ID, err, now, 0)
		if news {
			said++
		}

		tried[m.ID]++
		return m.ID
	}

	for step() != "good" { //nolint:revive // that is all
	}
	if took := now.Sub(start); took > 2*time.Minute || said > 10 {
		t.Errorf("the good one behind 20 that are refused went after %s, and the log has %d lines", took, said)
	}

	pending = pending[:20]
	for range 20 { // after a success they are retried, because the cause may be fixed
		step()
	}
	if took := now.Sub(start); took > 4*time.Minute {
		t.Errorf("after one was taken the others were tried after %s", took)
	}

	pending = append(pending, msg("good", "good", receiver.Trouble))
	step()
	pending = pending[:20]
	if _, found, _ := q.Next(pending[19:], now); found {
		t.Error("a second success has cancelled the backoff of the message that was refused last")
	}

	for now.Before(start.Add(10 * time.Hour)) {
		step()
	}
	for i := range 20 {
		if n := tried[fmt.Sprint(i)]; n < 10 || n > 13 {
			t.Errorf("refused message %d was tried %d times in ten hours", i, n)
		}
	}

	pending = append(pending, msg("late", "good", receiver.Trouble))
	now = now.Add(2 * time.Hour) // all may be tried again
	if id := step(); id != "good" {
		t.Errorf("%s goes before one that was never refused", id)
	}
}

// A permanent refusal concerns the message, not the receiver.
func TestPermanentRefusalDoesNotIncreaseBackoff(t *testing.T) {
	t.Parallel()
	var q notify.Queue
	for i := range 12 {
		q, _ = q.After(fmt.Sprint(i), errPermanent, start, 0)
	}
	q, _ = q.After("x", errNoAnswer, start, 0)
	if _, _, wait := q.Next([]receiver.Message{msg("a", "y", receiver.Trouble)}, start); wait != 5*time.Second {
		t.Errorf("after the first failure the wait is %s", wait)
	}
}

func TestOutboxKeepsNewestMessageAndResolutionPerKey(t *testing.T) {
	t.Parallel()
	trouble, reminder, end := receiver.Trouble, receiver.Reminder, receiver.Resolved

	for name, row := range map[string]struct {
		waits, adds []receiver.Message
		want        []string
		dropped     int
	}{
		"other keys":            {[]receiver.Message{msg("a", "1", trouble)}, []receiver.Message{msg("b", "2", trouble)}, []string{"1", "2"}, 0},
		"a newer trouble":       {[]receiver.Message{msg("a", "1", trouble)}, []receiver.Message{msg("a", "2", trouble)}, []string{"2"}, 1},
		"a trouble and its end": {[]receiver.Message{msg("a", "1", trouble)}, []receiver.Message{msg("a", "2", end)}, []string{"1", "2"}, 0},
		"a newer trouble after an end": {
			[]receiver.Message{msg("a", "1", trouble), msg("a", "2", end)},
			[]receiver.Message{msg("a", "3", trouble)},
			[]string{"3"},
			2,
		},
		"a reminder beside its trouble": {[]receiver.Message{msg("a", "1", trouble)}, []receiver.Message{msg("a", "2", reminder)}, []string{"1", "2"}, 0},
		"a second reminder":             {[]receiver.Message{msg("a", "1", reminder)}, []receiver.Message{msg("a", "2", reminder)}, []string{"2"}, 1},
		"a resolution after a reminder": {[]receiver.Message{msg("a", "1", reminder)}, []receiver.Message{msg("a", "2", end)}, []string{"2"}, 1},
		"a date and its end":            {[]receiver.Message{msg("a", "1", receiver.Expiry)}, []receiver.Message{msg("a", "2", end)}, []string{"1", "2"}, 0},
		"a nearer date": {
			[]receiver.Message{msg("a", "1", receiver.Expiry)},
			[]receiver.Message{msg("a", "2", receiver.Expiry)},
			[]string{"2"},
			1,
		},
	} {
		before := notify.Outbox{Pending: slices.Clone(row.waits)}
		after, dropped, lost := before.With(row.adds...)

		if diff := cmp.Diff(row.want, ids(after.Pending)); diff != "" || dropped != row.dropped || lost != 0 {
			t.Errorf("%s: dropped %d (-want +got):\n%s", name, dropped, diff)
		}
		if diff := cmp.Diff(ids(row.waits), ids(before.Pending)); diff != "" {
			t.Errorf("%s: the original outbox (-want +got):\n%s", name, diff)
		}
	}
}

// manyMessages returns n messages with different keys.
func manyMessages(n int, kind receiver.MessageKind, severity account.Severity, prefix string) []receiver.Message {
	var all []receiver.Message
	for i := range n {
		m := msg(fmt.Sprint(prefix, i), fmt.Sprint(prefix, i, kind), kind)
		m.Severity = severity
		all = append(all, m)
	}
	return all
}

func TestFullOutboxDropsOldestNonCriticalFirst(t *testing.T) {
	t.Parallel()
	const half = notify.MaxPending / 2
	ends := manyMessages(100, receiver.Resolved, account.SeverityOK, "told")
	over := append(manyMessages(100, receiver.Trouble, account.SeverityCritical, "over"), manyMessages(100, receiver.Resolved, account.SeverityOK, "over")...)
	old := manyMessages(half, receiver.Trouble, account.SeverityCritical, "old")

	lesser := manyMessages(half-300, receiver.Trouble, account.SeverityWarning, "lesser")
	box := notify.Outbox{Pending: slices.Concat(ends, over, old, lesser)}
	for name, row := range map[string]struct {
		adds int
		want []receiver.Message
	}{
		"those of lesser severity go first":          {5, slices.Concat(ends, over, old, lesser[5:])},
		"then those that were critical and are over": {half - 300 + 50, slices.Concat(ends, over[50:], old)},
		"then the oldest, and never an end":          {half, slices.Concat(ends, over[100:], old[200:])},
		"resolutions survive a flood":                {2 * notify.MaxPending, slices.Concat(ends, over[100:])},
	} {
		added := manyMessages(row.adds, receiver.Trouble, account.SeverityCritical, "new")
		want := row.want
		if room := notify.MaxPending - len(want); room < len(added) {
			want = slices.Concat(want, added[len(added)-room:])
		} else {
			want = slices.Concat(want, added)
		}

		after, replaced, lost := box.With(added...)
		if replaced != 0 || lost != len(box.Pending)+row.adds-notify.MaxPending || !slices.Equal(ids(after.Pending), ids(want)) {
			t.Errorf("%s: %d replaced, %d lost, %d wait", name, replaced, lost, len(after.Pending))
		}
	}

	many := manyMessages(notify.MaxPending+7, receiver.Resolved, account.SeverityOK, "told")
	if after, _, lost := (notify.Outbox{}).With(many...); lost != 0 || len(after.Pending) != len(many) {
		t.Errorf("of ends alone %d are lost", lost)
	}
}
