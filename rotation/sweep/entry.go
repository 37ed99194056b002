package sweep

import (
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// jobState is the scheduling state of one job.
type jobState struct {
	name        string
	times       JobSchedule
	inHostQueue bool // the job is due, and waits in Sweeper.waitingJobsByHost for its start
	running     bool
	// notBefore delays the retry of a job whose result could not be stored. The job still counts as due.
	notBefore time.Time
	// lastIdleAt is the last time at which the job had nothing to do. Backlog measures the job's wait from no earlier than this time,
	// because a job that was blocked until a repair can have a due time long before the repair.
	lastIdleAt time.Time

	nextRunsItem      heapItem
	earliestTimesItem heapItem
}

func newJobState(name string) *jobState {
	e := &jobState{name: name}
	e.nextRunsItem.entry = e
	e.earliestTimesItem.entry = e
	return e
}

// nextRunAt returns when the job runs next, or zero if it is not scheduled.
func (s *jobState) nextRunAt() time.Time {
	at := s.times.DueAt
	if at.IsZero() || (!s.times.StatusChangeAt.IsZero() && s.times.StatusChangeAt.Before(at)) {
		at = s.times.StatusChangeAt
	}
	if at.IsZero() {
		return at
	}
	return clock.Later(at, s.notBefore)
}

func (s *jobState) isDue(now time.Time) bool {
	return !s.times.DueAt.IsZero() && !s.times.DueAt.After(now)
}

// earliest returns the earliest non-zero time, or zero if there is none.
func (s JobSchedule) earliest() time.Time {
	first := s.DueAt
	for _, at := range []time.Time{s.StatusChangeAt, s.NextCheckSlotAt} {
		if first.IsZero() || (!at.IsZero() && at.Before(first)) {
			first = at
		}
	}
	return first
}
