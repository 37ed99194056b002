package client

import (
	"slices"
	"time"
)

const (
	// loginBudget is how many logins a Client spends on requests by default, without proof that the password is valid. Oracle locks an account
	// at the fifth failed login in a row. The third is for a check by the engine or a test by the Client, and the fourth for the repair.
	loginBudget = 2
	// maxLoginBudget is the budget of a Client with a higher MaxInFlight. Its check or test leaves no attempt for the repair.
	maxLoginBudget = 3
	// maxCharges limits the failed logins of one kind that a Client remembers. Tokens and unanswered tests have no budget.
	maxCharges = 32
)

// A chargeKind says why Oracle may count a login towards a lock. Kinds can be combined to select several.
type chargeKind int

const (
	inFlight  chargeKind = 1 << iota // somebody waits for the answer
	abandoned                        // the caller or the test has given up, and the answer may still come
	lost                             // the connection ended without an answer
	unclear                          // the answer may hide a refusal
	refused                          // Oracle refused the login, in this process or in one that told Vault
	byEngine                         // Vault reports it for the engine or an operator

	unanswered = abandoned | lost
	answered   = unclear | refused
	failed     = unanswered | answered
)

// A charge is a login that Oracle may count towards a lock.
type charge struct {
	testsCredential bool // the login is the Client's own test (see tester.go), and no request of the application
	ofOtherProcess  bool // Vault has reported the login, or another Client may have sent it
	kind            chargeKind
	failedAt        time.Time
}

// charges lists the logins that no accepted login has followed, oldest first.
type charges []*charge

func (cs charges) count(kinds chargeKind) (n int) {
	for _, c := range cs {
		if c.kind&kinds != 0 {
			n++
		}
	}
	return n
}

func (cs charges) has(kinds chargeKind) bool { return cs.count(kinds) > 0 }

func (cs charges) hasTest(kinds chargeKind) bool { return len(cs.tests(kinds)) > 0 }

// tests returns a new list with the Client's own tests of the given kinds.
func (cs charges) tests(kinds chargeKind) charges {
	return slices.DeleteFunc(cs.only(kinds), func(c *charge) bool { return !c.testsCredential })
}

// only returns a new list with the charges of the given kinds.
func (cs charges) only(kinds chargeKind) (selected charges) {
	for _, c := range cs {
		if c.kind&kinds != 0 {
			selected = append(selected, c)
		}
	}
	return selected
}

// latest returns when a login of the given kinds last failed, or the zero time.
func (cs charges) latest(kinds chargeKind) (latest time.Time) {
	for _, c := range cs {
		if c.kind&kinds != 0 && c.failedAt.After(latest) {
			latest = c.failedAt
		}
	}
	return latest
}

func (cs *charges) remove(gone ...*charge) {
	*cs = slices.DeleteFunc(*cs, func(c *charge) bool { return slices.Contains(gone, c) })
}

// limit removes all but the newest n charges of a kind.
func (cs *charges) limit(kind chargeKind, n int) {
	all := cs.only(kind)
	cs.remove(all[:max(0, len(all)-n)]...)
}

// fail marks a login as failed, and adds it if the list does not have it.
func (cs *charges) fail(c *charge, kind chargeKind, now time.Time) {
	c.kind = kind
	c.failedAt = now
	if !slices.Contains(*cs, c) {
		*cs = append(*cs, c)
	}
	cs.limit(kind, maxCharges)
}

// add adds n failed logins, or none if n is negative.
func (cs *charges) add(n int, kind chargeKind, at time.Time) {
	for range min(n, maxCharges) {
		cs.fail(&charge{}, kind, at)
	}
}

// addOfOthers adds n refused logins of other processes, or none if n is negative.
func (cs *charges) addOfOthers(n int, at time.Time) {
	for range min(n, maxCharges) {
		cs.fail(&charge{ofOtherProcess: true}, refused, at)
	}
}

// A login is one request with the credential. Its charge is guarded by Client.mu.
type login struct {
	*charge
	cached     *cachedCredential
	credential Credential
	path       string // the URL path, or "" for a test
	began      time.Time
	// earlier are the logins that had failed when this one began. Its acceptance clears only those, because a report that Oracle
	// accepted an hour ago says nothing about a password that was changed since.
	earlier charges
}

// begin counts a login as in flight. The path is empty for a test.
func (cc *cachedCredential) begin(path string, now time.Time) *login {
	if !cc.charges.has(inFlight) {
		cc.unansweredSince = now
	}

	c := &charge{testsCredential: path == "", kind: inFlight}
	cc.charges = append(cc.charges, c)
	return &login{
		charge:     c,
		cached:     cc,
		credential: cc.Credential,
		path:       path,
		began:      now,
		earlier:    cc.charges.only(failed | byEngine),
	}
}

// spent reports whether failed and running logins have used up the password's budget.
func (cc *cachedCredential) spent() bool { return !cc.byToken() && len(cc.charges) >= cc.budget }

// blocked reports whether failed logins keep the next request from being sent, if most requests may be in flight. The engine may allow
// fewer, namely shared, and has then counted its own logins already.
func (cc *cachedCredential) blocked(most, shared int) bool {
	if cc.byToken() {
		return false
	}
	if cc.phase == phaseSilent {
		return true
	}

	taken := cc.charges.count(failed)
	if shared < most {
		most = shared
	} else {
		taken += min(cc.charges.count(byEngine), cc.budget-1)
	}

	// Lost answers alone must not stop a Client whose tests are slow, or prove nothing.
	if !cc.charges.has(answered) {
		taken -= len(cc.charges.tests(unanswered))
		if cc.phase == phaseOpen {
			taken = min(taken, most-1)
		}
	}
	return taken > 0 && taken+cc.charges.count(inFlight) >= most
}
