//go:build sim

package sequences_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A party is the originator of a login.
type party string

const (
	engine party = "engine"
	person party = "people"
	others party = "others"
)

// A failedLogin is one refused login since Oracle's count of failed logins was last 0.
type failedLogin struct {
	by   party
	at   time.Time // by the engine's clock
	lost bool      // it was part of a password change whose answer was lost
	late bool      // it arrived long after its client had given up
	// uncounted is set if Oracle did not count it as a failed login.
	uncounted bool
	// charge is the ID of the charge that the engine stored before it sent the login. refusalStored is set once the engine has
	// also stored the refusal. denied is set once a directory has reported that the user has no failed logins.
	charge                string
	refusalStored, denied bool
}

// A loginInfo describes a login: when it is sent, by the engine's clock, and under which policy.
type loginInfo struct {
	at     time.Time
	policy account.Policy
	// answered is set if the sender received the result.
	answered bool
	// change is set if the login is part of a password change, and late if it arrives long after its client has given up.
	change, late bool
	charge       string // the ID of the engine's charge; empty for other clients
}

// A checker counts failed logins as Oracle does, and collects the promises that were broken. The engine and the test call it from
// different goroutines. The test reads the failures after each step.
type checker struct {
	mu         sync.Mutex
	runs       map[string][]failedLogin // by user: the logins that were refused in a row
	read       map[string]int           // by user: how many entries of the pod's log have been counted
	last       map[string]oraclesim.State
	adminLocks map[string]int // by user: how often an administrator has locked the account
	// adminLocksSeen is the value of adminLocks at the user's last login.
	adminLocksSeen map[string]int
	failures       []string
	generated      []string // the passwords that the engine has generated, oldest first
	counters       *counters
}

func newChecker(t *counters) *checker {
	return &checker{
		runs: map[string][]failedLogin{}, read: map[string]int{}, last: map[string]oraclesim.State{}, adminLocks: map[string]int{},
		adminLocksSeen: map[string]int{}, counters: t,
	}
}

// failf records a broken promise.
func (c *checker) failf(format string, values ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failures = append(c.failures, fmt.Sprintf(format, values...))
}

func (c *checker) report() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.failures, "\n")
}

// beforeLogin must be called just before every login. It drops the failed logins that Oracle has stopped counting. It returns how
// often an administrator has locked the user so far, so that a slow login is not blamed for those locks.
func (c *checker) beforeLogin(user string, state oraclesim.State) (adminLocks int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.last[user]
	lockOver := (last.Locked || state.Locks-c.adminLocks[user] > last.Locks || c.adminLocks[user] > c.adminLocksSeen[user]) && !state.Locked
	if lockOver || state.FailedInARow < last.FailedInARow {
		delete(c.runs, user)
	}
	c.adminLocksSeen[user] = c.adminLocks[user]
	return c.adminLocks[user]
}

// afterLogin must be called just after every login. It counts the new entries in the pod's log, and checks them against the
// budgets. If they locked the user, it checks promises 1 and 16.
func (c *checker) afterLogin(user string, by party, log []oraclesim.Login, before, after oraclesim.State, asOf loginInfo) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if after.FailedInARow < before.FailedInARow && len(log) <= c.read[user] { // a delayed password change has reset the count
		delete(c.runs, user)
	}
	if before.Locked && !after.Locked { // this login ended a lock, which also resets the count
		delete(c.runs, user)
	}

	c.last[user] = after
	for _, login := range log[min(c.read[user], len(log)):] {
		if login.Accepted {
			c.counters.add("logins of "+string(by)+", accepted", 1)
			delete(c.runs, user)
			continue
		}

		c.counters.add("logins of "+string(by)+", refused", 1)
		uncounted := after.FailedInARow <= before.FailedInARow && after.Locks == before.Locks
		if !asOf.answered && uncounted {
			continue // Oracle did not count it, and nobody else knows of it
		}
		lost := asOf.change && !asOf.answered
		c.runs[user] = append(c.runs[user], failedLogin{by: by, at: asOf.at, lost: lost, late: asOf.late, uncounted: uncounted, charge: asOf.charge})
		if lost {
			c.countLostChange(user, asOf)
			continue
		}

		c.checkBudget(user, by, asOf)
	}

	c.read[user] = len(log)
	if after.Locks > before.Locks {
		c.counters.add("locks by logins of "+string(by), 1)
		if c.count(user, others, time.Time{})+c.lostChanges(user, true) == 0 && len(c.runs[user]) >= 5 {
			c.failures = append(c.failures, fmt.Sprintf("promise 16: engine and people locked %s together: %v", user, c.runs[user]))
		}
		if c.count(user, person, time.Time{})+c.count(user, others, time.Time{})+c.lostChanges(user, true) == 0 && !c.retriedAfterStall(user, asOf) {
			c.failures = append(c.failures, fmt.Sprintf("promise 1: the engine alone locked %s: %v", user, c.runs[user]))
		}
	}
}

// countLostChange handles the only exception to the budget. A self-managed user logs in with its password in order to change it.
// If somebody else has just changed that password and the answer is lost, the engine cannot know that the login failed. The same
// holds for a request that arrives long after its client has given up.
func (c *checker) countLostChange(user string, asOf loginInfo) {
	c.counters.add("refused logins of changes whose answer was lost", 1)
	if asOf.late {
		c.counters.add("of them, late", 1)
		return
	}
	if c.lostChanges(user, false) > 1 {
		c.failures = append(c.failures,
			fmt.Sprintf("promise 2: two changes in a row of %s's password were refused, and their answers lost: %v", user, c.runs[user]))
	}
}

// markDenied records that a directory has reported no failed logins for the user.
func (c *checker) markDenied(user string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.runs[user] {
		c.runs[user][i].denied = true
	}
}

// observeLedger is called with each ledger that the engine stores. To the engine, a refusal that it never stored looks like an
// unanswered login. If Oracle did not count that login, and a directory reports no failed logins, the engine drops the charge.
// The checker then drops the refusal too.
func (c *checker) observeLedger(user string, ledger lockout.Ledger) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs[user] = slices.DeleteFunc(c.runs[user], func(s failedLogin) bool {
		return s.uncounted && s.denied && !s.refusalStored && s.charge != "" && !hasCharge(ledger, s.charge)
	})
	for i, s := range c.runs[user] {
		c.runs[user][i].refusalStored = s.refusalStored || slices.ContainsFunc(ledger.Charges, func(charge lockout.Charge) bool {
			return charge.ID == s.charge && charge.State == lockout.ChargeRefused
		})
	}
}

// hasCharge reports whether the ledger contains the charge with the given ID.
func hasCharge(ledger lockout.Ledger, id string) bool {
	return slices.ContainsFunc(ledger.Charges, func(charge lockout.Charge) bool { return charge.ID == id })
}

// lostChanges counts the user's refused password changes whose answer was lost. It includes the delayed ones if late is set.
func (c *checker) lostChanges(user string, late bool) int {
	n := 0
	for _, s := range c.runs[user] {
		if s.lost && (late || !s.late) {
			n++
		}
	}
	return n
}

// checkBudget checks a refused login against the budget of its party (promises 2 and 3).
func (c *checker) checkBudget(user string, by party, asOf loginInfo) {
	budget, n, promise := 0, 0, 0
	switch by {
	case engine:
		promise, budget, n = 2, asOf.policy.LoginFailureBudget, c.count(user, engine, time.Time{})
		if c.retriedAfterStall(user, asOf) {
			budget++
		}
	case person:
		promise = 3
		budget = asOf.policy.OperatorLoginBudget
		n = c.count(user, person, asOf.at.Add(-asOf.policy.OperatorLoginWindow))
	case others:
		return
	}

	if n > budget {
		c.failures = append(c.failures,
			fmt.Sprintf("promise %d: %d failed logins of %s by %s, its budget is %d: %v", promise, n, user, by, budget, c.runs[user]))
	}
}

// retriedAfterStall reports whether the user's last failed login may be the one that the engine sends after its logins got no answer.
func (c *checker) retriedAfterStall(user string, asOf loginInfo) bool {
	run := c.runs[user]
	if len(run) < 2 || asOf.policy.HoldPeriod == 0 {
		return false
	}
	earlier := run[:len(run)-1]
	waited := asOf.at.Sub(earlier[len(earlier)-1].at) >= min(4*time.Hour, asOf.policy.HoldPeriod)-time.Minute
	return waited && !slices.ContainsFunc(earlier, func(l failedLogin) bool { return l.refusalStored })
}

// adminLockCount returns how often an administrator has locked the user.
func (c *checker) adminLockCount(user string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.adminLocks[user]
}

// addAdminLock records that an administrator has locked the user.
func (c *checker) addAdminLock(user string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.adminLocks[user]++
}

// clampTimes is called after the engine's clock was set. It moves each login that would lie in the future back to now.
func (c *checker) clampTimes(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, run := range c.runs {
		for i := range run {
			if run[i].at.After(now) {
				run[i].at = now
			}
		}
	}
}

func (c *checker) count(user string, by party, since time.Time) int {
	n := 0
	for _, s := range c.runs[user] {
		if s.by == by && !s.lost && s.at.After(since) {
			n++
		}
	}
	return n
}
