package sweep

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Limits bounds the number of jobs that send requests to Oracle at once. Further jobs may be preparing or storing their results, up to
// 2*MaxJobs running jobs in all.
type Limits struct {
	MaxJobs        int
	MaxJobsPerHost int
	// StartJobsWhenDue makes the Sweeper start jobs as soon as they are due. If it is false, due jobs wait for a call of BeginOrJoin.
	StartJobsWhenDue bool
}

// JobSchedule holds the host and the upcoming times of one job.
type JobSchedule struct {
	Host            string
	DueAt           time.Time // when the next check or rotation will run; zero while waiting for an operator
	StatusChangeAt  time.Time // when time alone next changes the status, as by an expiry; zero if never
	NextCheckSlotAt time.Time // the next check time in the policy's schedule, even if that check will be skipped; zero if there is none
}

// JobRunner supplies the jobs of a Sweeper. TimesOf is called with the sweeper's lock held, so it must not read storage.
type JobRunner interface {
	TimesOf(name string, now time.Time) (times JobSchedule, found bool)
	Limits() Limits
	// RunJob runs the named job. It must take the permit before its first request to Oracle, and may release it after the last.
	RunJob(ctx context.Context, name string, permit Permit) Result
}

// Result is the outcome of one job in a sweep.
type Result struct {
	Name     string
	Action   account.SweepAction
	State    account.State
	Reason   string // the reason for State, or why the job was skipped
	DueSince time.Time
	Failed   bool // a rotation failed, or the job ended with an error
}

// A Sweeper runs jobs when they are due. Each host has its own queue and a limited share of the workers, so a slow pod does not
// delay the checks of other pods.
//
// An entry moves from nextRuns to its host's queue, runs, and is then rescheduled. It never runs twice at once. An entry that
// waits for an operator or for BeginOrJoin is in no queue until it is rescheduled.
type Sweeper struct {
	jobRunner JobRunner

	mu                sync.Mutex
	nextRuns          timeHeap               // by the time of the next run; a waiting or running job is not in it
	earliestTimes     timeHeap               // by JobSchedule.earliest; includes waiting and running jobs, so Due and Backlog need no full scan
	waitingJobsByHost map[string][]*jobState // waiting jobs by host, oldest first
	queuedHosts       []string               // hosts with waiting jobs, in round-robin order
	runningJobsByHost map[string]int
	slowHosts         map[string]bool // hosts whose last job took at least slowJobThreshold
	permits           permitTracker
	latestClockTime   time.Time // latest wall-clock time seen
	entries           map[string]*jobState
	current           *Sweep
	last              LastSweep
	wakeSignal        chan struct{}
	stopSignal        <-chan struct{} // closed when the context of Run is done
	jobs              sync.WaitGroup
}

// LastSweep holds the times at which a sweep last started and finished.
type LastSweep struct{ Started, Finished time.Time }

// NewSweeper returns a Sweeper for the jobs of runner. It starts no job before Run is called.
func NewSweeper(runner JobRunner) *Sweeper {
	return &Sweeper{
		jobRunner:         runner,
		waitingJobsByHost: map[string][]*jobState{},
		runningJobsByHost: map[string]int{},
		slowHosts:         map[string]bool{},
		entries:           map[string]*jobState{},
		wakeSignal:        make(chan struct{}, 1),
	}
}

// Reschedule reloads the times of an entry that was written or deleted.
func (s *Sweeper) Reschedule(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reschedule(name, clock.Now())
	s.wake()
}

// RescheduleAll reloads the times of all known entries and of the given names.
func (s *Sweeper) RescheduleAll(names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := clock.Now()
	for name := range s.entries {
		s.reschedule(name, now)
	}
	for _, name := range names {
		s.reschedule(name, now)
	}
	s.wake()
}

// Run starts due jobs until ctx is done, then waits for the running jobs. The jobs run with jobCtx, so they can outlast ctx.
func (s *Sweeper) Run(ctx, jobCtx context.Context) {
	s.stopSignal = ctx.Done()
	for {
		idle := s.startDueJobs(jobCtx, clock.Now())
		select {
		case <-ctx.Done():
			s.jobs.Wait()
			return
		case <-time.After(idle):
		case <-s.wakeSignal:
		}
	}
}

// retryPause is the delay before repeating a job whose result could not be stored. Storage is then read-only or failing, and quick
// retries would add load.
const retryPause = time.Minute

// maxSleep limits how long Run sleeps, so that it notices changes of the system clock.
const maxSleep = time.Minute

// startDueJobs moves due entries to their hosts' queues and starts as many as the limits allow. It returns how long Run may sleep.
func (s *Sweeper) startDueJobs(ctx context.Context, now time.Time) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.handleClockStep(now)
	limits := s.jobRunner.Limits()
	for {
		e, found := s.nextRuns.popDue(now)
		if !found {
			break
		}
		s.enqueueIfAllowed(e, limits, now)
	}

	s.startQueuedJobs(ctx, limits)
	return s.nextRuns.untilNext(now)
}

// enqueueIfAllowed adds a due entry to its host's queue, and opens a sweep if none is open.
func (s *Sweeper) enqueueIfAllowed(e *jobState, limits Limits, now time.Time) {
	if !e.isDue(now) {
		s.enqueue(e) // the job only updates the status, without a request to Oracle
		return
	}
	if !limits.StartJobsWhenDue && (s.current == nil || !s.current.hasOutstandingJob(e.name)) {
		return // BeginOrJoin or Reschedule puts the entry back into nextRuns
	}

	if s.current == nil {
		s.openSweep(now)
	}
	if s.current.started.Equal(now) {
		s.current.addOutstandingJob(Result{Name: e.name, DueSince: e.times.DueAt})
	}
	s.enqueue(e)
}

func (s *Sweeper) enqueue(e *jobState) {
	host := e.times.Host
	if len(s.waitingJobsByHost[host]) == 0 {
		s.queuedHosts = append(s.queuedHosts, host)
	}
	e.inHostQueue = true
	s.waitingJobsByHost[host] = append(s.waitingJobsByHost[host], e)
}

// startQueuedJobs starts one job for each host in turn until the limits are reached.
func (s *Sweeper) startQueuedJobs(ctx context.Context, limits Limits) {
	now := clock.Monotonic()
	for skipped := 0; len(s.queuedHosts) > 0 && s.permits.canStartJob(limits.MaxJobs, now) && skipped < len(s.queuedHosts); {
		host := s.queuedHosts[0]
		s.queuedHosts = s.queuedHosts[1:]
		if s.runningJobsByHost[host] >= s.jobLimitForHost(host, limits) {
			s.queuedHosts = append(s.queuedHosts, host)
			skipped++
			continue
		}

		skipped = 0
		line := s.waitingJobsByHost[host]
		e := line[0]
		s.waitingJobsByHost[host] = line[1:]
		if len(line) > 1 {
			s.queuedHosts = append(s.queuedHosts, host)
		} else {
			delete(s.waitingJobsByHost, host)
		}

		s.launch(ctx, e, host)
	}
}

// slowJobThreshold is how long a job must take for its host to count as slow.
const slowJobThreshold = 10 * time.Second

// jobLimitForHost returns how many jobs may run at once for a host. The limit is 1 for a slow host, so that hanging pods leave room for
// other pods.
func (s *Sweeper) jobLimitForHost(host string, limits Limits) int {
	if s.slowHosts[host] {
		return 1
	}
	return limits.MaxJobsPerHost
}

func (s *Sweeper) launch(ctx context.Context, e *jobState, host string) {
	e.inHostQueue = false
	e.running = true
	s.runningJobsByHost[host]++
	s.permits.preparingJobCount++

	s.jobs.Go(func() {
		taken := &permit{sweeper: s, host: host}
		result := s.jobRunner.RunJob(ctx, e.name, taken)
		taken.Release()
		s.finishJob(e, result)
	})
}

func (s *Sweeper) finishJob(e *jobState, result Result) {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := clock.Now()
	s.permits.storingJobCount--
	e.running = false
	if !result.Failed {
		e.lastIdleAt = now
	}
	s.addResultToOpenSweep(result, now)
	s.reschedule(e.name, now)

	if !e.nextRunsItem.dueAt.IsZero() && !e.nextRunAt().After(now) {
		// The job has just run, but is due again at once: its result could not be stored, or its check made a rotation due. Delay the next
		// run to avoid a busy loop.
		e.notBefore = now.Add(retryPause)
		if e.times.DueAt.After(now) {
			// Only StatusChangeAt has been reached. The pause must not delay the check or the step of a rotation that is planned for DueAt.
			e.notBefore = clock.Earlier(e.notBefore, e.times.DueAt)
		}
		s.nextRuns.set(&e.nextRunsItem, e.nextRunAt())
	}

	s.wake()
}

// handleClockStep reschedules all entries after the system clock was set back, because they would otherwise run late.
func (s *Sweeper) handleClockStep(now time.Time) {
	if s.latestClockTime.Sub(now) > clock.MaxStep {
		for name := range s.entries {
			s.reschedule(name, now)
		}
		s.latestClockTime = now
	}
	s.latestClockTime = clock.Later(s.latestClockTime, now)
}

// reschedule reloads an entry's times and updates both heaps. It removes an entry that no longer exists.
func (s *Sweeper) reschedule(name string, now time.Time) {
	e, known := s.entries[name]
	if known && (e.running || e.inHostQueue) {
		return // the entry is rescheduled when its job ends
	}

	times, exists := s.jobRunner.TimesOf(name, now)
	if !exists {
		if known {
			s.nextRuns.remove(&e.nextRunsItem)
			s.earliestTimes.remove(&e.earliestTimesItem)
			delete(s.entries, name)
			s.addResultToOpenSweep(Result{Name: name, Action: account.ActionSkip, Reason: "deleted"}, now)
		}
		return
	}

	if !known {
		e = newJobState(name)
		s.entries[name] = e
	} else if !e.isDue(now) {
		e.lastIdleAt = now
	}

	// s.earliestTimes orders the entries by the earliest of their times, even the slot of a check that will be skipped, for Due and
	// Backlog. s.nextRuns decides when jobs start.
	s.earliestTimes.set(&e.earliestTimesItem, times.earliest())
	e.times = times
	e.notBefore = time.Time{} // fresh times end a retry pause; Sweeper.finishJob sets another if its job is still due
	s.nextRuns.set(&e.nextRunsItem, e.nextRunAt())
}

func (s *Sweeper) wake() {
	select {
	case s.wakeSignal <- struct{}{}:
	default:
	}
}
