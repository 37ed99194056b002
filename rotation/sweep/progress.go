package sweep

import (
	"sort"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A Sweep tracks a set of due jobs until all of them have finished.
type Sweep struct {
	sweeper     *Sweeper
	started     time.Time
	outstanding map[string]Result
	results     map[string]Result
	done        chan struct{}
}

// Progress holds the results of a sweep so far.
type Progress struct {
	Due, Checked, Rotated, Skipped, Failed, Remaining int
	Results                                           []Result // sorted by name
}

// BeginOrJoin adds the planned jobs to the running sweep, and starts a sweep if there is none. A positive limit caps the number of jobs
// added. The limit does not apply to jobs that the scheduler starts by itself.
func (s *Sweeper) BeginOrJoin(planned []Result, limit int) *Sweep {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := clock.Now()
	if s.current == nil {
		s.openSweep(now)
	}
	sweep := s.current
	if limit == 0 { // a sweep without a limit also waits for running jobs that the plan has missed
		s.addRunningJobsToSweep(now)
	}

	added := 0
	for _, p := range planned {
		if p.Action == account.ActionSkip { // no job runs for a skipped entry, so its planned result is final
			if _, ran := sweep.results[p.Name]; !ran {
				sweep.results[p.Name] = p
			}
			continue
		}

		s.reschedule(p.Name, now)
		e, known := s.entries[p.Name]
		limitReached := limit > 0 && added >= limit
		ranSincePlan := known && !e.inHostQueue && !e.running && !e.isDue(now)
		if !known || limitReached || ranSincePlan {
			continue
		}

		added++
		sweep.addOutstandingJob(p)
	}

	s.finishIfDone(now)
	s.wake()
	return sweep
}

// addRunningJobsToSweep makes the sweep wait for jobs that are already running. The plan passed to BeginOrJoin can miss such jobs, because a
// rotation stops being due as soon as it has sent its password.
func (s *Sweeper) addRunningJobsToSweep(now time.Time) {
	for _, name := range s.earliestTimes.namesDueBy(now) {
		if e := s.entries[name]; e.running && e.isDue(now) {
			s.current.addOutstandingJob(Result{Name: name, DueSince: e.times.DueAt})
		}
	}
}

// RecordEmpty records a sweep that had nothing to do, unless one is running.
func (s *Sweeper) RecordEmpty(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == nil {
		s.last = LastSweep{Started: now, Finished: now}
	}
}

// LastSweepTimes returns when the last sweep started and finished.
func (s *Sweeper) LastSweepTimes() LastSweep {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// Due returns the names of the jobs for which DueAt, StatusChangeAt or NextCheckSlotAt of their JobSchedule has been reached.
func (s *Sweeper) Due(now time.Time) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handleClockStep(now)
	return s.earliestTimes.namesDueBy(now)
}

// Backlog returns the number of due jobs that have not started, and the longest wait among them.
func (s *Sweeper) Backlog(now time.Time) (due int, lag time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handleClockStep(now)
	for _, name := range s.earliestTimes.namesDueBy(now) {
		if e := s.entries[name]; e.isDue(now) && !e.running {
			due++
			lag = max(lag, now.Sub(clock.Later(e.times.DueAt, e.lastIdleAt)))
		}
	}
	return due, lag
}

func (s *Sweeper) openSweep(now time.Time) {
	s.last.Started = now
	s.current = &Sweep{
		sweeper:     s,
		started:     now,
		done:        make(chan struct{}),
		outstanding: map[string]Result{},
		results:     map[string]Result{},
	}
}

// addResultToOpenSweep adds a result to the running sweep if the sweep is waiting for it.
func (s *Sweeper) addResultToOpenSweep(result Result, now time.Time) {
	if s.current == nil {
		return
	}

	awaited, found := s.current.outstanding[result.Name]
	if !found {
		return
	}

	result.DueSince = awaited.DueSince
	s.current.results[result.Name] = result
	delete(s.current.outstanding, result.Name)
	s.finishIfDone(now)
}

func (s *Sweeper) finishIfDone(now time.Time) {
	if s.current != nil && len(s.current.outstanding) == 0 {
		s.last.Finished = now
		close(s.current.done)
		s.current = nil
	}
}

func (sw *Sweep) addOutstandingJob(planned Result) { sw.outstanding[planned.Name] = planned }

func (sw *Sweep) hasOutstandingJob(name string) bool {
	_, found := sw.outstanding[name]
	return found
}

// Done returns a channel that is closed when all jobs of the sweep have finished.
func (sw *Sweep) Done() <-chan struct{} { return sw.done }

// Progress returns the results so far.
func (sw *Sweep) Progress() Progress {
	sw.sweeper.mu.Lock()
	defer sw.sweeper.mu.Unlock()

	p := Progress{Remaining: len(sw.outstanding)}
	for _, r := range sw.results {
		switch {
		case r.Action == account.ActionSkip:
			p.Skipped++
		case r.Failed:
			p.Failed++
		case r.Action == account.ActionRotate:
			p.Rotated++
		default:
			p.Checked++
		}
		p.Results = append(p.Results, r)
	}

	p.Due = p.Checked + p.Rotated + p.Failed + p.Remaining
	sort.Slice(p.Results, func(i, j int) bool { return p.Results[i].Name < p.Results[j].Name })
	return p
}
