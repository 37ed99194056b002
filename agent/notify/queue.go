package notify

import (
	"errors"
	"iter"
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/retry"
)

const (
	// minRetryDelay and maxRetryDelay bound the delay before a failed message is retried. The values avoid overloading a struggling
	// receiver, yet resume delivery within minutes after an outage. A failure also pauses the receiver's other messages for about
	// minRetryDelay. A Retry-After header can extend that pause up to maxRetryDelay.
	minRetryDelay = 5 * time.Second
	maxRetryDelay = 5 * time.Minute
	// failuresAtMaxDelay is the number of failures at which the backoff reaches maxRetryDelay.
	failuresAtMaxDelay = 7
	// maxLoggedRefusals limits how many refused messages are logged, because a wrong URL makes every message fail.
	maxLoggedRefusals = 10
	// maxRetryAfter is the longest time by which a Retry-After header can delay the retry of a message.
	maxRetryAfter = time.Hour
)

// retryState is the retry state of one receiver. It is immutable. It exists only in memory, so a restart cancels all retry delays.
//
// Each message has its own backoff, because a receiver may reject one message and accept all others.
type retryState struct {
	noSendBefore  time.Time                 // no message, whether new or retried, is sent before this time
	noRetryBefore time.Time                 // no retry is sent before this time; limits requests to a receiver that is down
	failureLogged bool                      // a failure has been logged since the last success
	retries       map[string]messageBackoff // failed messages, by ID
}

// messageBackoff is the backoff state of one failed message.
type messageBackoff struct {
	failures      int       // consecutive failures
	nextAttemptAt time.Time // earliest time of the next attempt
	// A failed message gets one early retry, as soon as another message gets through. noEarlyRetry is set if the message has had that
	// retry, or if the receiver sent Retry-After.
	noEarlyRetry  bool
	failureLogged bool
}

// hasPriorityOver orders retries: fewer failures first, then the earlier due time.
func (b messageBackoff) hasPriorityOver(other messageBackoff) bool {
	if b.failures != other.failures {
		return b.failures < other.failures
	}
	return b.nextAttemptAt.Before(other.nextAttemptAt)
}

// next returns the message to send now. If no message is due, wait is the time until one is, or zero if nothing is pending. New messages go
// before retries. Messages about the same incident keep their order, because an alert would stay open if its end arrived before its
// announcement.
func (s retryState) next(pending []receiver.Message, now time.Time) (m receiver.Message, found bool, wait time.Duration) {
	var soonest time.Time   // when the first message that has to wait is due
	var best messageBackoff // the state of m, the retry that goes first among those that are due
	for queued := range firstOfEachKey(pending) {
		r, failed := s.retries[queued.ID]
		due := s.noSendBefore
		if failed {
			due = latest(s.noSendBefore, s.noRetryBefore, r.nextAttemptAt)
		}

		delayCancelled := r.nextAttemptAt.IsZero() // another message has been delivered since it failed
		switch {
		case due.After(now):
			soonest = earliest(soonest, due)
		case !failed, delayCancelled: // these go in the order of the queue
			return queued, true, 0
		case !found || r.hasPriorityOver(best):
			m = queued
			best = r
			found = true
		}
	}

	if found || soonest.IsZero() {
		return m, found, 0
	}
	return receiver.Message{}, false, soonest.Sub(now)
}

// firstOfEachKey yields the oldest pending message about each incident, in the order of the queue.
func firstOfEachKey(pending []receiver.Message) iter.Seq[receiver.Message] {
	return func(yield func(receiver.Message) bool) {
		yielded := map[string]bool{}
		for _, m := range pending {
			if !yielded[m.ProblemKey] && !yield(m) {
				return
			}
			yielded[m.ProblemKey] = true
		}
	}
}

// afterAttempt returns the retry state updated with a delivery's result, and whether to log that result. The random argument, from 0 to 1,
// adds jitter.
func (s retryState) afterAttempt(id string, err error, now time.Time, random float64) (next retryState, shouldLog bool) {
	r, failedBefore := s.retries[id]
	if err == nil {
		return s.afterSuccess(id), s.failureLogged || r.failureLogged
	}

	var permanent bool
	var retryAfter time.Duration
	if refused, ok := errors.AsType[*receiver.RefusedError](err); ok {
		permanent = refused.Permanent
		retryAfter = min(refused.RetryAfter, maxRetryAfter)
	}

	// A refusal is logged for each message, up to a limit. Transient failures are logged once, until a delivery succeeds.
	next = s
	if permanent {
		shouldLog = !failedBefore && s.loggedFailureCount() < maxLoggedRefusals
	} else {
		shouldLog = !failedBefore && !s.failureLogged
		next.failureLogged = s.failureLogged || shouldLog
	}

	r.failures = min(r.failures+1, failuresAtMaxDelay)
	r.nextAttemptAt = now.Add(max(backoff(r.failures, random), retryAfter))
	r.noEarlyRetry = r.noEarlyRetry || retryAfter > 0
	r.failureLogged = r.failureLogged || shouldLog

	next.retries = map[string]messageBackoff{}
	maps.Copy(next.retries, s.retries)
	next.retries[id] = r

	// Every failure pauses the receiver's other messages briefly, and delays their retries.
	next.noSendBefore = now.Add(max(backoff(1, random), min(retryAfter, maxRetryDelay)))
	next.noRetryBefore = now.Add(backoff(next.minFailuresPerMessage(), random))
	return next, shouldLog
}

// minFailuresPerMessage returns the lowest failure count among the failed messages. If even the lowest count is high, all of
// these messages keep failing, so the receiver is probably down.
func (s retryState) minFailuresPerMessage() int {
	least := failuresAtMaxDelay
	for _, r := range s.retries {
		least = min(least, r.failures)
	}
	return least
}

// loggedFailureCount returns the number of pending messages whose failure has been logged.
func (s retryState) loggedFailureCount() (count int) {
	for _, r := range s.retries {
		if r.failureLogged {
			count++
		}
	}
	return count
}

// afterSuccess returns the retry state after a successful delivery. The receiver works again, so the retry delays of the other messages are
// cancelled, at most once for each message.
func (s retryState) afterSuccess(id string) retryState {
	next := retryState{retries: map[string]messageBackoff{}}
	for other, r := range s.retries {
		if other == id {
			continue
		}
		if !r.noEarlyRetry {
			r.noEarlyRetry = true
			r.nextAttemptAt = time.Time{}
		}
		next.retries[other] = r
	}
	return next
}

// prune drops the retry state of messages that are no longer pending.
func (s retryState) prune(pending []receiver.Message) retryState {
	if len(s.retries) == 0 {
		return s
	}
	queued := map[string]bool{}
	for _, m := range pending {
		queued[m.ID] = true
	}
	s.retries = maps.Clone(s.retries)
	maps.DeleteFunc(s.retries, func(id string, _ messageBackoff) bool { return !queued[id] })
	return s
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// backoff returns the delay after a number of consecutive failures, shortened by jitter. The random argument is from 0 to 1.
func backoff(failures int, random float64) time.Duration {
	return retry.Jittered(retry.Backoff(minRetryDelay, maxRetryDelay, failures), random)
}
