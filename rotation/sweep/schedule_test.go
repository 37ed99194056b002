package sweep_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/internal/propertytest"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// A timetable is work whose times the test sets.
type timetable struct {
	fakeWork
	mu    sync.Mutex
	times map[string]sweep.JobSchedule
}

func (w *timetable) TimesOf(name string, _ time.Time) (sweep.JobSchedule, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	times, found := w.times[name]
	return times, found
}

// After any series of Reschedule calls, Due returns the same names as a scan of all integrations.
func TestDueMatchesFullScan(t *testing.T) {
	t.Parallel()
	epoch := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	propertytest.Check(t, func(t *rapid.T) {
		work := &timetable{times: map[string]sweep.JobSchedule{}}
		sweeper := sweep.NewSweeper(work)

		at := rapid.Custom(func(t *rapid.T) time.Time {
			if minutes := rapid.IntRange(-1, 30).Draw(t, "minutes"); minutes >= 0 {
				return epoch.Add(time.Duration(minutes) * time.Minute)
			}
			return time.Time{}
		})

		for range rapid.IntRange(0, 60).Draw(t, "touches") {
			name := fmt.Sprint(rapid.IntRange(0, 20).Draw(t, "name"))
			if rapid.IntRange(0, 5).Draw(t, "deleted") == 0 {
				delete(work.times, name)
			} else {
				work.times[name] = sweep.JobSchedule{DueAt: at.Draw(t, "due"), StatusChangeAt: at.Draw(t, "wake"), NextCheckSlotAt: at.Draw(t, "slot")}
			}
			sweeper.Reschedule(name)
		}

		now := epoch.Add(time.Duration(rapid.IntRange(-1, 31).Draw(t, "now")) * time.Minute)
		var want []string
		for name, times := range work.times {
			if slices.ContainsFunc([]time.Time{times.DueAt, times.StatusChangeAt, times.NextCheckSlotAt},
				func(at time.Time) bool { return !at.IsZero() && !at.After(now) }) {
				want = append(want, name)
			}
		}

		slices.Sort(want)
		if got := slices.Sorted(slices.Values(sweeper.Due(now))); !slices.Equal(got, want) {
			t.Fatalf("at %s %q have come up, want %q", now, got, want)
		}
	})
}

// Checks that ended while the clock was ahead were scheduled by that clock. Once it is corrected, they are due.
func TestDueAfterClockIsSetBack(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	ahead := now.Add(365 * 24 * time.Hour)
	work := &timetable{times: map[string]sweep.JobSchedule{"gl": {DueAt: ahead.Add(time.Hour), NextCheckSlotAt: ahead.Add(time.Hour)}}}
	sweeper := sweep.NewSweeper(work)
	sweeper.Reschedule("gl")
	if got := sweeper.Due(ahead); len(got) > 0 {
		t.Fatalf("before its time %q came up", got)
	}

	work.times["gl"] = sweep.JobSchedule{DueAt: now, NextCheckSlotAt: now} // the engine reports this if a stored time lies in the future
	if got := sweeper.Due(now); !slices.Equal(got, []string{"gl"}) {
		t.Errorf("after the clock was set back %q came up", got)
	}

	work.times["gl"] = sweep.JobSchedule{DueAt: now.Add(time.Hour)}
	sweeper.Reschedule("gl")
	work.times["gl"] = sweep.JobSchedule{DueAt: now}
	if got := sweeper.Due(now.Add(-time.Minute)); len(got) > 0 {
		t.Errorf("after a minute back, which is no other time, %q came up", got)
	}
}
