package rotation

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// A CheckRequest says which integration to check, and why.
type CheckRequest struct {
	Name           string
	Trigger        CheckTrigger
	SideToRelease  account.Side // for TriggerRelease, the account whose hold is released; otherwise empty
	LeastPrivilege bool         // also probe the modules that were not selected
	Actor          string       // who the history names as the cause of the check
	Permit         sweep.Permit // limits the scheduler's concurrent requests to Oracle; nil if not needed or already taken
}

// A CheckTrigger is the cause of a check.
type CheckTrigger int

const (
	// TriggerRequest is a request to check/NAME, or an application's report of a failed login. It respects a hold.
	TriggerRequest CheckTrigger = iota
	// TriggerSchedule is the scheduler.
	TriggerSchedule
	// TriggerForce is a request with force=true, which logs in despite a hold.
	TriggerForce
	// TriggerRelease is an operator's release of the hold on one account.
	TriggerRelease
)

// Initiator returns on whose budget the lockout guard counts the check's failed logins.
func (t CheckTrigger) Initiator() lockout.Initiator {
	if t == TriggerForce || t == TriggerRelease {
		return lockout.ByOperator
	}
	return lockout.ByEngine
}

// policyLookup returns how the check gets the domain's password policy. Scheduled checks share one read, which halves their requests to the
// domain. Whoever requests a check may just have changed the policy.
func (t CheckTrigger) policyLookup() oracle.PolicyLookup {
	if t == TriggerSchedule {
		return oracle.ReuseRecentPolicy
	}
	return oracle.ReadPolicy
}

// eventKind returns how the integration's history lists the check.
func (t CheckTrigger) eventKind() account.EventKind {
	if t == TriggerRelease {
		return account.EventRelease
	}
	return account.EventCheck
}

// A checkPlan says which credentials a check tests. The token comes first.
type checkPlan struct {
	testsToken    bool
	passwordSides []account.Side // the accounts whose passwords are tested
}

// planCheck returns the plan for a check of the integration s. The first case that matches decides.
func planCheck(req CheckRequest, s account.Snapshot, now time.Time) checkPlan {
	sides := []account.Side{account.SideCurrent}
	if req.Trigger == TriggerRelease {
		sides = []account.Side{req.SideToRelease}
	} else if s.Standby != nil {
		sides = append(sides, account.SideStandby)
	}

	switch {
	case s.Token == nil:
		return checkPlan{passwordSides: sides}

	case s.Integration.NoPassword:
		return checkPlan{testsToken: true}

	case req.Trigger == TriggerRelease:
		// A token without any result is tested first, because a rejected password could use up the last attempt that the guard allows.
		untested := s.TokenRecord().LastCheck.IsZero()
		return checkPlan{testsToken: untested && req.SideToRelease == account.SideCurrent, passwordSides: sides}

	case req.Trigger == TriggerForce,
		req.Trigger == TriggerRequest && !s.PasswordLoginsEnded(),
		isDue(s.NextPasswordCheckAt(now), now):
		return checkPlan{testsToken: true, passwordSides: sides}
	}
	return checkPlan{testsToken: true}
}

// holdsPermitThroughout reports whether the check takes the scheduler's permit at its start, and keeps it to its end. The check of a
// single password instead takes it just before its first request, so that other checks can send while it reads and writes storage.
func (p checkPlan) holdsPermitThroughout() bool { return p.testsToken || len(p.passwordSides) > 1 }

// skipsPasswordTests reports whether the check stops after testing the token and tests no password, given the integration's latest snapshot. If
// Oracle seems to have ended password logins and rejects the token too, the account may be locked, so only an operator may send the password.
func (p checkPlan) skipsPasswordTests(req CheckRequest, s account.Snapshot) bool {
	return len(p.passwordSides) == 0 || (req.Trigger.Initiator() == lockout.ByEngine && s.PasswordChecksAwaitTokens())
}

// retestsToken reports whether the check ends with a test of the token, given the snapshots before and after it tested the passwords.
// The pod may accept tokens again if its outage has just ended, or if an operator releases the hold on their user.
func (p checkPlan) retestsToken(req CheckRequest, before, after account.Snapshot) bool {
	outageEnded := before.TokenSharesOutage() && after.EffectiveRecord().LastSuccess.After(before.EffectiveRecord().LastSuccess)
	released := req.Trigger == TriggerRelease && req.SideToRelease == account.SideCurrent
	return outageEnded || (released && !p.testsToken && after.TokenRecord().LastLoginResult == account.LoginRefused)
}
