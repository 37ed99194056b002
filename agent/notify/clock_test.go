package notify_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
)

// queuedAfterSteps lets a notifier look at a snapshot, and again a minute later after each step of the wall clock. It returns how many
// messages each call of QueueNewMessages has queued.
func queuedAfterSteps(t *testing.T, snapshot estate.Snapshot, steps ...time.Duration) (queued []int64) {
	t.Helper()
	mail := to("mail", &fakeReceiver{})
	mail.Settings.RepeatInterval = time.Hour
	options := notify.Options{Source: func() estate.Snapshot { return snapshot }, Disk: notify.NopDisk{}, Log: hclog.NewNullLogger()}
	n, err := notify.New(options, []notify.Destination{mail})
	if err != nil {
		t.Fatal(err)
	}

	// The first step leaves today's date.
	var before int64
	now := time.Now()
	for _, step := range append([]time.Duration{start.Sub(now)}, steps...) {
		now = clocktest.Stepped(t, now.Add(time.Minute), step)
		n.QueueNewMessages(now)

		// Nothing is delivered, so a new reminder replaces the one that waits.
		all := int64(n.Backlogs()[0].Count) + (&fixture{Notifier: n}).counts("mail")[notify.Dropped]
		queued = append(queued, all-before)
		before = all
	}
	return queued
}

func TestRemindersFollowWallClock(t *testing.T) {
	t.Parallel()
	got := queuedAfterSteps(t, snapshotOf(integration("gl", locked, 1)), 0, 2*time.Hour, 0, -30*24*time.Hour, 0)

	if want := []int64{1, 0, 1, 0, 1, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v messages, want %v: the announcement, and one reminder after each step", got, want)
	}
}

func TestStepOfWallClockDoesNotLengthenOutageOfVault(t *testing.T) {
	t.Parallel()
	down := estate.Snapshot{Mounts: []estate.Mount{{Path: "m", ReadFault: "Vault is sealed"}}}

	got := queuedAfterSteps(t, down, 9*time.Hour, 0, -9*time.Hour, 0, 0)

	if want := []int64{0, 0, 0, 0, 0, 1}; !slices.Equal(got, want) {
		t.Errorf("got %v messages, want %v: one after five minutes", got, want)
	}
}
