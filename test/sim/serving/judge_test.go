//go:build sim

package serving_test

import (
	"cmp"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// An exception allows a read to disagree with Oracle. "When a password is not served" in docs/consumers.md must name each one.
type exception string

// The exceptions that allow a served password to fail.
const (
	faultNotPolledYet   exception = "served until the next poll"
	faultDuringOutage   exception = "served while the domain does not answer"
	newPassword         exception = "served because it is new"
	notRejectedToEngine exception = "served because the guard keeps the engine from testing it"
	unlockNotRecognised exception = "served after an unlock that the engine could not recognise"
)

// The exceptions that allow a working password to be withheld.
const (
	repairNotPolledYet  exception = "withheld until the next poll"
	unblockDuringOutage exception = "withheld for a lock or deactivation that ended while the domain does not answer"
	setBackDuringOutage exception = "withheld although it was set back while the domain does not answer"
	waitAfterUnlock     exception = "withheld in the wait after an unlock"
	setBackNotTested    exception = "withheld although it was set back, because the guard keeps the engine from testing it"
)

const (
	// The last answer about a lock or a deactivation counts for between these two times after the domain's last answer.
	shortestMemory = 44 * time.Minute
	longestMemory  = 61 * time.Minute
	unlockDelay    = time.Hour
)

// A tally counts what an exception has allowed.
type tally struct {
	reads, locks  int
	longest       time.Duration
	seedOfLongest int
}

func (t tally) plus(other tally) tally {
	if other.longest > t.longest {
		t.longest = other.longest
		t.seedOfLongest = other.seedOfLongest
	}
	t.reads += other.reads
	t.locks += other.locks
	return t
}

// A streak is a run of reads that all disagree with Oracle in the same direction.
type streak struct {
	withheld bool
	reads    int
}

// request plays one request of the application, and judges what Vault has answered.
func (s *story) request() {
	s.observe()
	answer, err := s.Do(logical.ReadOperation, "creds/gl", nil)
	served := err == nil && !answer.IsError()
	if !served {
		s.RefusedAs(usererror.PasswordWithheld, logical.ReadOperation, "creds/gl", nil)
	}

	switch accepted := s.facts.answer == oraclesim.ReasonAccepted; {
	case served && s.OracleAccepts(answer.Data), !served && !accepted:
		s.streak = streak{}
	case served:
		s.judgeFailedLogin()
	default:
		excuse := s.excuseForWithholding()
		if excuse == "" {
			s.failf("got an error, want the password, which Oracle accepts")
		}
		s.count(excuse, true)
	}
}

func (s *story) judgeFailedLogin() {
	excuse := s.excuseForServing()
	if excuse == "" {
		s.failf("got a password that Oracle rejects (%s), want an error", s.facts.answer)
	}
	s.count(excuse, false)

	if state := s.state(); state.Locked && !s.facts.user.Locked {
		s.notef("the application locks the user")
		s.facts.timedLockEnd = state.LockedUntil
		s.tallies[excuse] = s.tallies[excuse].plus(tally{locks: 1})
	}
}

func (s *story) count(excuse exception, withheld bool) {
	if s.streak.reads == 0 || s.streak.withheld != withheld {
		s.streak = streak{withheld: withheld}
		s.notef("%s", excuse)
	}
	s.streak.reads++
	s.tallies[excuse] = s.tallies[excuse].plus(tally{reads: 1, longest: time.Duration(s.streak.reads) * readPeriod, seedOfLongest: s.seed})
}

// excuseForServing returns the exception under which the engine may serve the stored password although Oracle rejects it, or "".
func (s *story) excuseForServing() exception {
	f := &s.facts
	switch {
	case !f.verified:
		return newPassword
	case !f.answerSeen && f.inOutage():
		return faultDuringOutage
	case !f.answerSeen:
		return faultNotPolledYet
	}

	switch f.answer {
	case oraclesim.ReasonLocked, oraclesim.ReasonDisabled:
		if f.inOutage() && f.blockMayBeForgotten() {
			return faultDuringOutage
		}
	case oraclesim.ReasonLockLag:
		if f.unlockIsUnclear() {
			return unlockNotRecognised
		}
	default:
		if status := s.Read("status/gl"); status["held"] == true && status["password_refused"] == nil && status["rotation_phase"] == "idle" {
			return notRejectedToEngine
		}
	}
	return ""
}

// blockMayBeForgotten reports whether an outage has lasted so long that the last answer about a lock or a deactivation may no longer count.
func (f *facts) blockMayBeForgotten() bool { return time.Since(f.blockKnownAt) > shortestMemory }

// unlockIsUnclear reports whether, for all that the domain has shown, the lock may have timed out or ended long ago.
func (f *facts) unlockIsUnclear() bool {
	seen := cmp.Or(f.unlockSeenAt, time.Now())
	mayHaveTimedOut := !f.timedLockEnd.IsZero() && seen.After(f.timedLockEnd.Add(-time.Minute))
	return mayHaveTimedOut || seen.Sub(f.lockSeenAt) > shortestMemory
}

// excuseForWithholding returns the exception under which the engine may withhold the stored password although Oracle accepts it, or "".
func (s *story) excuseForWithholding() exception {
	f := &s.facts
	setBack := !f.setBackAt.IsZero()
	timedOut := !f.timedLockEnd.IsZero() && !f.unlockedAt.Before(f.timedLockEnd)

	switch {
	case !f.answerSeen && !f.inOutage():
		return repairNotPolledYet
	case f.inOutage() && time.Since(f.blockSeenAt) <= longestMemory:
		return unblockDuringOutage
	case !timedOut && time.Since(f.unlockSeenAt) <= unlockDelay && f.unlockSeenAt.Sub(f.lockSeenAt) <= longestMemory+noticeTime:
		return waitAfterUnlock
	case setBack && f.inOutage():
		return setBackDuringOutage
	case setBack && s.guardMayDenyLogin():
		return setBackNotTested
	}
	return ""
}

// guardMayDenyLogin reports whether the engine has a reason not to test a password that was set back.
func (s *story) guardMayDenyLogin() bool {
	f := &s.facts
	spareAttempt := f.user.FailedInARow >= oraclesim.DefaultLockThreshold-2
	triedOnce := !f.engineFailed.Before(f.setBackAt)
	waits := time.Since(f.waitBeganAt) <= unlockDelay+noticeTime
	return spareAttempt || triedOnce || waits || s.Read("status/gl")["rotation_phase"] != "idle"
}
