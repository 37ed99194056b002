package sweep

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// A Permit allows one job to send requests to Oracle. At most Limits.MaxJobs jobs hold a permit at the same time.
type Permit interface {
	// Take waits for the permit, unless the job already has it. After an error the job must send no request.
	Take(ctx context.Context) error
	// Release releases the permit after the job's last request. It may be called without Take.
	Release()
}

const (
	// maxJobsAwaitingPermit is the number of extra jobs that may start while all permits are taken, so that a released permit is reused at
	// once. It equals the default number of permits. Keep it small, because each waiting job has already reserved one of the few logins
	// that the lockout guard allows its account.
	maxJobsAwaitingPermit = 16
	// aheadWindow is how recently a permit must have been released for a job to start while all permits are taken. After a longer gap, the
	// pods are probably hanging. More jobs would then only reserve logins with the lockout guard and wait.
	aheadWindow = time.Second
	// maxPermitWait limits the wait for a permit, so that most of a check's time remains for its login.
	maxPermitWait = 5 * time.Second
)

// ErrNoPermit is returned by Take if no permit became free in time or the sweeper is stopping.
var ErrNoPermit = errors.New("too many logins are running: try again later")

// permitTracker counts the jobs in each stage: preparing, sending requests and storing results. Sweeper.mu guards it.
type permitTracker struct {
	preparingJobCount int // jobs that have started but have no permit yet
	sendingJobCount   int
	storingJobCount   int
	lastReleasedAt    time.Time
	waiting           []chan struct{}
}

// canStartJob reports whether another job may start.
func (p *permitTracker) canStartJob(total int, now time.Time) bool {
	if p.preparingJobCount+p.sendingJobCount+p.storingJobCount >= 2*total {
		return false
	}
	return p.preparingJobCount+p.sendingJobCount < total || (p.preparingJobCount < maxJobsAwaitingPermit && now.Sub(p.lastReleasedAt) < aheadWindow)
}

// handToNextJob hands a released permit to the first waiting job, unless more permits are in use than the current limit allows.
func (p *permitTracker) handToNextJob(total int, now time.Time) {
	p.lastReleasedAt = now
	p.storingJobCount++
	if len(p.waiting) == 0 || p.sendingJobCount > total {
		p.sendingJobCount--
		return
	}
	close(p.waiting[0])
	p.waiting = p.waiting[1:]
	p.preparingJobCount--
}

// permit implements Permit for one job.
type permit struct {
	sweeper    *Sweeper
	host       string
	takeMu     sync.Mutex // serializes calls of Take
	takenAt    time.Time  // when the permit was taken, or zero
	isReleased bool
}

// Take implements Permit. It fails once the sweeper is stopping, because a login started then would be canceled in flight.
func (p *permit) Take(ctx context.Context) error {
	p.takeMu.Lock()
	defer p.takeMu.Unlock()

	if p.sweeper.stopping() {
		return ErrNoPermit
	}

	free, turn := p.sweeper.tryAcquire(p)
	if free {
		return nil
	}

	limited, cancel := context.WithTimeout(ctx, maxPermitWait)
	defer cancel()
	select {
	case <-turn:
	case <-limited.Done():
	case <-p.sweeper.stopSignal:
	}

	// A permit may have been handed to the job just as the wait ended. The job has none only if it is still on the waiting list.
	if p.sweeper.cancelWait(turn) {
		return ErrNoPermit
	}
	p.sweeper.recordPermitTakenAt(p)
	if p.sweeper.stopping() {
		return ErrNoPermit
	}
	return nil
}

// Release implements Permit.
func (p *permit) Release() { p.sweeper.releasePermit(p) }

// stopping reports whether the context of Run is done.
func (s *Sweeper) stopping() bool {
	select {
	case <-s.stopSignal:
		return true
	default:
		return false
	}
}

// tryAcquire takes a free permit for the job. If no permit is free, it returns a channel that is closed when the job is given a permit.
func (s *Sweeper) tryAcquire(p *permit) (free bool, turn chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !p.takenAt.IsZero() {
		return true, nil
	}

	if s.permits.sendingJobCount < s.jobRunner.Limits().MaxJobs {
		p.takenAt = clock.Monotonic()
		s.permits.preparingJobCount--
		s.permits.sendingJobCount++
		s.wake() // another job may start preparing
		return true, nil
	}

	turn = make(chan struct{})
	s.permits.waiting = append(s.permits.waiting, turn)
	return false, turn
}

// cancelWait removes a job from the waiting list. It returns false if the job has already been given a permit.
func (s *Sweeper) cancelWait(turn chan struct{}) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(s.permits.waiting, turn)
	if at >= 0 {
		s.permits.waiting = slices.Delete(s.permits.waiting, at, at+1)
	}
	return at >= 0
}

func (s *Sweeper) recordPermitTakenAt(p *permit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p.takenAt = clock.Monotonic()
}

// releasePermit releases a job's permit and stops counting the job towards its host's limit. The job may still be storing its result.
func (s *Sweeper) releasePermit(p *permit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.isReleased {
		return
	}
	p.isReleased = true

	// Whether or not the job took a permit, it counts towards storingJobCount until it finishes.
	now := clock.Monotonic()
	if p.takenAt.IsZero() { // the job took no permit, and sent no request
		s.permits.preparingJobCount--
		s.permits.storingJobCount++
	} else {
		// The duration of this job decides whether its host counts as slow.
		delete(s.slowHosts, p.host)
		if now.Sub(p.takenAt) >= slowJobThreshold {
			s.slowHosts[p.host] = true
		}
		s.permits.handToNextJob(s.jobRunner.Limits().MaxJobs, now)
	}

	s.runningJobsByHost[p.host]--
	if s.runningJobsByHost[p.host] == 0 {
		delete(s.runningJobsByHost, p.host)
	}
	s.wake()
}
