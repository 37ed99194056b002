//go:build sim

package serving_test

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// noticeTime is how long the engine may need to notice a change that the domain shows.
const noticeTime = 2 * time.Minute

// facts holds what the judge knows from the simulator and from the story's own steps. It has nothing from the engine's ledger.
type facts struct {
	user          oraclesim.State
	domainDown    bool
	domainUpSince time.Time

	password     string           // the stored one
	answer       oraclesim.Reason // what Oracle would answer to it
	answerSince  time.Time
	answerSeen   bool      // the domain has answered for noticeTime since answerSince
	verified     bool      // Oracle has accepted a login of the engine with it
	engineWorked time.Time // when Oracle last accepted a login of the engine
	engineFailed time.Time // when Oracle last rejected a login of the engine

	blockSeenAt  time.Time // when the domain last answered while the user was locked or inactive
	lockSeenAt   time.Time // the same, only for a lock
	blockKnownAt time.Time // like blockSeenAt, but without the first minutes after an outage, in which the engine may not have asked yet
	timedLockEnd time.Time // the end of the last lock if failed logins caused it, and otherwise zero
	unlockedAt   time.Time // the end of the last lock
	unlockSeenAt time.Time // the first time at which the engine must have noticed that end, or zero
	setBackAt    time.Time // when somebody set the stored password again; zero once the engine has logged in
	waitBeganAt  time.Time // the last event after which the engine's own login waits for unlock_delay
}

// domainAnswered reports whether the domain answers, and has done so for noticeTime since the given time.
func (f *facts) domainAnswered(since time.Time) bool {
	return !f.domainDown && min(time.Since(since), time.Since(f.domainUpSince)) >= noticeTime
}

// inOutage reports whether the domain does not answer, or has only just recovered.
func (f *facts) inOutage() bool { return !f.domainAnswered(time.Time{}) }

// observe adds what has happened in Oracle since the last call.
func (s *story) observe() {
	s.observePassword()
	s.observeBlocks()
}

func (s *story) observePassword() {
	f := &s.facts
	if password := s.storedPassword(); password != f.password {
		f.password = password
		f.verified = false
	}

	for _, login := range s.pod.Logins(user) {
		switch {
		case strings.HasPrefix(login.ClientAgent, "Go-http-client"): // an application
		case login.Accepted:
			f.verified = true
			f.engineWorked = login.Time
			f.setBackAt = time.Time{}
		default:
			f.engineFailed = login.Time
		}
	}
	s.pod.ForgetLogins()

	answer, err := s.pod.TryPassword(user, f.password)
	mounttest.Must(s.T, err)
	if lockGoesOn := f.answer == oraclesim.ReasonLocked && answer == oraclesim.ReasonLockLag; answer != f.answer && !lockGoesOn {
		f.answerSince = time.Now()
		f.answerSeen = false
	}
	f.answer = answer
	f.answerSeen = f.answerSeen || f.domainAnswered(f.answerSince)
}

func (s *story) observeBlocks() {
	f := &s.facts
	before, now := f.user, time.Now()
	f.user = s.state()

	if !f.user.LockedUntil.Equal(f.timedLockEnd) && f.user.Locked {
		f.timedLockEnd = time.Time{}
	}
	if before.Locked && !f.user.Locked {
		f.unlockedAt = now
		f.unlockSeenAt = time.Time{}
	}
	if !f.unlockedAt.IsZero() && f.unlockSeenAt.IsZero() && f.domainAnswered(f.unlockedAt) {
		f.unlockSeenAt = now
	}

	blocked := f.user.Locked || f.user.Disabled
	if blocked || (f.domainDown && f.blockSeenAt.After(f.engineWorked)) { // the engine learns of an end only after an outage
		f.waitBeganAt = now
	}
	if blocked && !f.domainDown {
		f.blockSeenAt = now
	}
	if blocked && !f.inOutage() {
		f.blockKnownAt = now
	}
	if f.user.Locked && !f.domainDown {
		f.lockSeenAt = now
	}
}
