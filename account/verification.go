package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Verification is the result of a login attempt.
type Verification struct {
	Decision          lockout.Decision    // the lockout guard's answer; after a denial, no login was sent and Findings is empty
	Findings          oracle.SurveyResult // if a preliminary request without the password failed, Login is LoginUnproved and Cause says why
	Ledger            lockout.Ledger      // the account's ledger as stored after the attempt
	DirectoryAsked    bool                // the directory was asked before the login
	DirectoryAnswered bool
	Began             time.Time // just before the login was sent
	ForeignFailures   int       // the directory's count of failed logins by other clients, before this login
}

// Accepted reports whether the login was sent and Oracle accepted it. Nothing else verifies a password.
func (v Verification) Accepted() bool {
	return v.Decision.Denial == lockout.Allowed && v.Findings.Login == oracle.LoginAccepted
}

// Refused reports whether the login was sent and Oracle refused it.
func (v Verification) Refused() bool {
	return v.Decision.Denial == lockout.Allowed && v.Findings.Login == oracle.LoginRefused
}

// AcceptedAt returns the time just before the login was sent, or zero if Oracle did not accept the login.
func (v Verification) AcceptedAt() time.Time {
	if !v.Accepted() {
		return time.Time{}
	}
	return v.Began
}
