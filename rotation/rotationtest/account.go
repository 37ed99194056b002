package rotationtest

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// ModelAccount is an Oracle account as far as logins change it.
type ModelAccount struct {
	LockAfter int
	Lag       time.Duration // how long the API goes on refusing after an unlock

	Password string
	Count    int // refused logins in a row, everybody's
	Locked   bool
	Inactive bool
	lagUntil time.Time
	Set      time.Time
	in       time.Time // the last accepted login
	Engine   int       // refused logins in a row that the engine itself caused
	others   int       // that people and other programs caused
	Alone    int       // locks by nobody's logins but the engine's own
	foreign  int       // refused logins in a row of other programs
	Through  int       // locks by logins that the engine let through, its own and people's, where five lock
}

// Try is one login with the password.
func (a *ModelAccount) Try(password string, by account.Initiator) (accepted bool) {
	if password == a.Password && !a.Locked && !a.Inactive && !time.Now().Before(a.lagUntil) {
		a.Count, a.Engine, a.others, a.foreign, a.in = 0, 0, 0, 0, time.Now()
		return true
	}
	if by == account.ByEngine {
		a.Engine++
	} else {
		a.others++
	}
	if by == "" {
		a.foreign++
	}
	if a.Locked {
		return false
	}
	if a.Count++; a.Count >= a.LockAfter {
		a.Locked = true
		if a.others == 0 {
			a.Alone++
		}
		if a.foreign == 0 && a.LockAfter >= 5 {
			a.Through++
		}
	}
	return false
}

// Unlock is what an administrator does.
func (a *ModelAccount) Unlock() {
	if a.Locked {
		a.Locked, a.Count, a.Engine, a.others, a.foreign, a.lagUntil = false, 0, 0, 0, 0, time.Now().Add(a.Lag)
	}
}

// ModelDirectory is what kind of directory shows the account. The list is closed.
type ModelDirectory int

// The kinds of directory.
const (
	NoDirectory ModelDirectory = iota
	CountsLogins
	CountsOthers // a domain that is not where the pod checks passwords: its count is always 0
	ShowsActive  // Fusion SCIM
)

// View is what the directory shows of an account.
func (d ModelDirectory) View(a *ModelAccount, policyKnown bool) oracle.UserStatus {
	v := accounttest.Uncounted(fact(!a.Inactive))
	switch d {
	case CountsOthers:
		v = accounttest.Counted(0)
		v.Active = fact(!a.Inactive)
	case CountsLogins:
		v = accounttest.Counted(a.Count)
		v.Active, v.Locked, v.PasswordSet, v.LastLogin = fact(!a.Inactive), fact(a.Locked), a.Set, a.in
		v.Rules.LockAfter = nil
		if policyKnown {
			v.Rules.LockAfter = new(a.LockAfter)
		}
	case NoDirectory, ShowsActive:
	}
	return v
}

func fact(is bool) oracle.Fact {
	if is {
		return oracle.Yes
	}
	return oracle.No
}

// Network is how the next login travels. The list is closed.
type Network int

// The ways in which a login travels.
const (
	Arrives     Network = iota
	RefusesLink         // nothing is sent
	Unavailable         // 503
	LosesAnswer         // Oracle counts it, no answer comes
	LosesRequest
	StopsAfter  // Oracle counts it, and the engine's process dies before it can settle
	StopsBefore // the process dies before the login leaves
	Networks
)

// Deliver is what the engine learns of a login, and whether its process dies over it.
func (n Network) Deliver(a *ModelAccount, password string, by account.Initiator) (f oracle.Findings, dies bool) {
	switch n {
	case RefusesLink:
		return NotSent, false
	case Unavailable:
		return oracle.Findings{Login: oracle.LoginUnproved, Cause: oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 503}}, false
	case LosesRequest:
		return Unanswered, false
	case LosesAnswer:
		a.Try(password, by)
		return Unanswered, false
	case StopsBefore:
		return Unanswered, true
	case Arrives, StopsAfter, Networks:
	}
	if !a.Try(password, by) {
		return Refusal, n == StopsAfter
	}
	f = Accepted
	f.Cause = oracle.Answer{Outcome: oracle.OK, Delivery: oracle.Answered, HTTPStatus: 200}
	return f, n == StopsAfter
}

func (a *ModelAccount) String() string {
	return fmt.Sprintf("%d of %d, locked %v, inactive %v, lag until %v, %d by the engine", a.Count, a.LockAfter, a.Locked, a.Inactive, a.lagUntil.Format(time.TimeOnly), a.Engine)
}
