package account

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// State is the overall condition of an integration. If several apply, verdict.go decides which is reported.
type State string

// The states, most severe first.
const (
	StateUnresolved State = "unresolved"  // it is unclear which password is valid after a rotation, and a person has to name it
	StateLocked     State = "locked"      // the directory shows that the account is locked
	StateDisabled   State = "disabled"    // the directory shows that the account is not active, or an operator disabled the integration
	StateMustChange State = "must_change" // the directory shows that the password must be changed before the next login

	// the password has expired: the directory shows it, or Oracle refuses the login and the password is past its maximum age
	StateExpired State = "expired"

	StateRejected    State = "rejected"    // Oracle refuses the login
	StateUnverified  State = "unverified"  // Oracle reported that it set the new password, but no login has verified it yet
	StateUnreachable State = "unreachable" // Oracle gave no usable answer, so the password could not be verified
	StateLimited     State = "limited"     // the login works, but a selected module is forbidden, missing or returns an error
	StateExpiring    State = "expiring"    // the login works, but by its age the password expires soon or has expired already
	StateOK          State = "ok"          // the login works, and every selected module answers
	StateUnchecked   State = "unchecked"   // this password is not verified, or the results of checks cannot be stored
	StatePaused      State = "paused"      // an operator paused the checks until a date; critical states are still shown, except an unreachable pod
)

// States lists every state.
func States() []State {
	return []State{
		StateUnresolved, StateLocked, StateDisabled, StateMustChange, StateExpired, StateRejected, StateUnverified,
		StateUnreachable, StateLimited,
		StateExpiring, StateOK, StateUnchecked, StatePaused,
	}
}

// LoginWorks reports whether an integration has this state only if Oracle accepted its last login.
func (s State) LoginWorks() bool { return s == StateOK || s == StateLimited || s == StateExpiring }

// Severity is how much a state matters.
type Severity string

// The severities.
const (
	SeverityCritical Severity = "critical" // applications cannot log in, or soon cannot: act now
	SeverityWarning  Severity = "warning"  // look at it today
	SeverityUnknown  Severity = "unknown"  // nothing was verified
	SeverityOK       Severity = "ok"       // nothing to do
)

// Confidence is how certain the engine is of an integration's state.
type Confidence string

// The confidences.
const (
	Confirmed    Confidence = "confirmed" // Oracle reported it
	Inferred     Confidence = "inferred"  // it follows from the password's age and history
	NoConfidence Confidence = "none"      // nothing is known
)

// Reason is the machine-readable cause of a state. Alerts should match reasons, not messages.
type Reason string

// The reasons.
const (
	ReasonLoggedIn            Reason = "logged_in"              // every selected module answers, and at least one returns a row
	ReasonNoRows              Reason = "no_rows"                // the login works, but no selected module returns a row
	ReasonNeverChecked        Reason = "never_checked"          // this password was never verified, or not since a change; critical past its expiry date
	ReasonExpiring            Reason = "password_expiring"      // the password expires within expiry_warning
	ReasonPastExpiry          Reason = "password_past_expiry"   // the password is past its expiry date, but still works
	ReasonPastMaxAge          Reason = "password_past_max_age"  // the password is older than password_max_age, but the identity domain sets no expiry
	ReasonRefusedPastAge      Reason = "login_refused_past_age" // Oracle answers 401, and the password is older than password_max_age
	ReasonRefused             Reason = "login_refused"          // Oracle answers 401, for an unknown reason
	ReasonModuleForbidden     Reason = "module_forbidden"       // a selected module answers 403
	ReasonAllModulesForbidden Reason = "all_modules_forbidden"  // every selected module that the pod has answers 403: missing roles or location-based access
	ReasonModuleMissing       Reason = "module_not_found"       // a selected module answers 404
	ReasonModuleError         Reason = "module_error"           // a selected module gave no usable answer
	ReasonNoOracleAPI         Reason = "no_oracle_api"          // every selected module answers 404
	ReasonHostNotAllowed      Reason = "host_not_allowed"       // allowed_hosts no longer allows the host
	ReasonLoginUnanswered     Reason = "login_unanswered"       // so many logins got no answer that the login budget is used up
	ReasonNoConnection        Reason = "no_connection"          // the host name or the connection failed
	ReasonTLSFailure          Reason = "tls_failure"            // the certificate or the TLS protocol failed
	ReasonTimeout             Reason = "timeout"                // the answer was not complete in time
	ReasonThrottled           Reason = "throttled"              // Oracle answers 429 (too many requests)
	ReasonUnavailable         Reason = "unavailable"            // Oracle answers with a status from 500 on
	ReasonUnexpected          Reason = "unexpected_content"     // the answer is HTML, a redirect or JSON of another program
	ReasonFirewall            Reason = "blocked_by_firewall"    // Oracle's firewall answers 403
	ReasonBlocked             Reason = "request_forbidden"      // the answer is a 403 without Fusion's own error, which does not prove the login
	ReasonStorageFailing      Reason = "storage_failing"        // Vault's storage refuses writes, so the engine can neither check nor rotate
	ReasonPaused              Reason = "paused"                 // an operator paused the checks until a date
	ReasonDisabled            Reason = "disabled_in_vault"      // an operator disabled the integration
	ReasonLocked              Reason = "account_locked"         // the directory shows that the account is locked
	ReasonInactive            Reason = "inactive"               // the directory shows that the account is suspended or, on some Fusion pods, locked
	ReasonMustChange          Reason = "password_must_change"   // the directory shows that the password must be changed
	ReasonExpired             Reason = "password_expired"       // the directory shows that the password has expired

	// the account was unlocked, activated or released, but Oracle's API may refuse it until unlock_delay is over
	ReasonUnlockedWaiting Reason = "unlocked_waiting"

	ReasonNoSuchUser      Reason = "no_such_user"           // Oracle answers 401, and the directory does not know the user
	ReasonSetElsewhere    Reason = "password_set_elsewhere" // Oracle answers 401, and somebody set another password after the stored one had worked
	ReasonWrongPassword   Reason = "wrong_password"         // Oracle answers 401, and the directory shows no other problem
	ReasonForeignFailures Reason = "foreign_failed_logins"  // the login works, but logins of another client with this user fail
	ReasonUnresolved      Reason = "rotation_unresolved"    // no password works after a rotation, or the login budget is used up

	// Oracle reported that it set the password, but no login has verified it yet; critical while applications read a replaced
	// or refused one
	ReasonUnverified Reason = "rotation_unverified"

	ReasonUnsettled       Reason = "rotation_unsettled"   // a password change got no answer, and no login could tell yet which password is valid
	ReasonUnconfirmed     Reason = "rotation_unconfirmed" // a password change was sent some seconds ago, and its outcome is not known yet
	ReasonRotationStopped Reason = "rotation_stopped"     // the login works, but the engine stopped rotating after many failures
	ReasonStandby         Reason = "standby_trouble"      // the login works, but the standby account does not, or lacks a module or its rows

	// the login works, but the entry breaks a newer rule, the signer does not allow the standby account, or the directory's
	// own password expires
	ReasonConfiguration Reason = "configuration_trouble"

	// the login works, but the engine neither checks nor rotates after failed logins with other passwords
	ReasonLoginsHeld Reason = "logins_held"

	// Oracle refuses the password, but accepts a token of the same user; critical if the password was read in the last 35 days
	ReasonPasswordsEnded Reason = "password_logins_ended"

	ReasonPasswordTrouble     Reason = "password_trouble"     // the password does not work, but in the last 35 days applications read only tokens
	ReasonTokenTrouble        Reason = "token_trouble"        // the login works by password, but not by token, and nobody read a token in the last 35 days
	ReasonTokenRefused        Reason = "token_refused"        // the pod refuses a new token
	ReasonTokenDenied         Reason = "token_denied"         // the identity domain issues no token for this user
	ReasonNotSigned           Reason = "not_signed"           // the signer no longer allows this user or host
	ReasonSignerDisabled      Reason = "signer_disabled"      // an administrator disabled the signer
	ReasonSigner              Reason = "signer_trouble"       // the signer gets no tokens for any user
	ReasonCertificateExpiring Reason = "certificate_expiring" // the signer's certificate expires soon, and the identity domain does not trust the next one yet
	ReasonCertificateExpired  Reason = "certificate_expired"  // the signer's certificate has expired
)

// A reasonRow defines the state, severity and advice of a reason.
type reasonRow struct {
	reason   Reason
	state    State
	severity Severity
	diagnose func(messageInput) diagnosis
}

// reasonRows lists all reasons. A new reason needs a documented constant above, a row here and a rule in verdict.go.
var reasonRows []reasonRow

// reasonRows is set in init to avoid an initialization cycle: some of its functions indirectly read reasonRows.
func init() {
	reasonRows = slices.Concat(loginReasons(), podReasons(), accountReasons(), tokenReasons())
}

// loginReasons returns the reasons that follow from the last login and the password's age.
func loginReasons() []reasonRow {
	return []reasonRow{
		{ReasonLoggedIn, StateOK, SeverityOK, plain("The login works, and every selected module answers.", "")},
		{ReasonNoRows, StateOK, SeverityOK, plain("The login works, but no selected module returns a row.",
			"If applications miss data, give the user data access (data security) in Fusion.")},
		{ReasonNeverChecked, StateUnchecked, SeverityUnknown, messageInput.neverChecked},
		{ReasonExpiring, StateExpiring, SeverityWarning, messageInput.expiring},
		{ReasonPastExpiry, StateExpiring, SeverityCritical, messageInput.pastExpiry},
		{ReasonPastMaxAge, StateExpiring, SeverityWarning, messageInput.pastMaxAge},
		{ReasonRefusedPastAge, StateExpired, SeverityCritical, messageInput.refusedPastAge},
		{ReasonRefused, StateRejected, SeverityCritical, messageInput.refused},
	}
}

// podReasons returns the reasons for a module or a pod that gives no usable answer.
func podReasons() []reasonRow {
	return []reasonRow{
		{ReasonModuleForbidden, StateLimited, SeverityWarning, messageInput.moduleForbidden},
		{ReasonAllModulesForbidden, StateLimited, SeverityCritical, messageInput.allModulesForbidden},
		{ReasonModuleMissing, StateLimited, SeverityWarning, messageInput.moduleMissing},
		{ReasonModuleError, StateLimited, SeverityWarning, messageInput.moduleError},
		{ReasonNoOracleAPI, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonHostNotAllowed, StateUnreachable, SeverityWarning, plain(
			"The mount's allowed_hosts no longer allows this host, so the engine sends nothing to it.",
			"Correct allowed_hosts in the mount's config, or server_url.")},
		{ReasonLoginUnanswered, StateUnreachable, SeverityCritical, messageInput.loginUnanswered},
		{ReasonNoConnection, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonTLSFailure, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonTimeout, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonThrottled, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonUnavailable, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonUnexpected, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonFirewall, StateUnreachable, SeverityCritical, messageInput.noAnswer},
		{ReasonBlocked, StateUnreachable, SeverityCritical, messageInput.noAnswer},
	}
}

// accountReasons returns the reasons that follow from the state in Vault, a directory's report or a rotation.
func accountReasons() []reasonRow {
	return []reasonRow{
		{ReasonStorageFailing, StateUnchecked, SeverityWarning, storageFailing},
		{ReasonPaused, StatePaused, SeverityOK, func(t messageInput) diagnosis {
			return because(t.pauseText()).
				do("Checks resume then, or when you end the pause.", t.Mount.Patch(t.target().entry, "paused_until=null"))
		}},
		{ReasonDisabled, StateDisabled, SeverityCritical, messageInput.disabled},
		{ReasonLocked, StateLocked, SeverityCritical, messageInput.locked},
		{ReasonInactive, StateDisabled, SeverityCritical, messageInput.inactive},
		{ReasonMustChange, StateMustChange, SeverityCritical, messageInput.mustChange},
		{ReasonExpired, StateExpired, SeverityCritical, messageInput.reportedExpired},
		{ReasonUnlockedWaiting, StateRejected, SeverityCritical, messageInput.unlocked},
		{ReasonNoSuchUser, StateRejected, SeverityCritical, func(t messageInput) diagnosis {
			return t.noSuchUser().after(fmt.Sprintf("Oracle refused the login on %s.", refusedOn(t.Snapshot, t.record)))
		}},
		{ReasonSetElsewhere, StateRejected, SeverityCritical, messageInput.setBySomebodyElse},
		{ReasonWrongPassword, StateRejected, SeverityCritical, messageInput.wrongPassword},
		{ReasonForeignFailures, StateOK, SeverityWarning, messageInput.foreignLogins},
		{ReasonUnresolved, StateUnresolved, SeverityCritical, messageInput.unresolved},
		{ReasonUnverified, StateUnverified, SeverityWarning, messageInput.unverified},
		{ReasonUnsettled, StateUnverified, SeverityCritical, messageInput.unsettled},
		{ReasonUnconfirmed, StateUnverified, SeverityWarning, messageInput.unconfirmed},
		{ReasonRotationStopped, StateOK, SeverityWarning, func(t messageInput) diagnosis {
			return t.retried(because(fmt.Sprintf("The login works, but the engine stopped rotating after %d failed rotations in a row.",
				t.Integration.Rotation.Retry.Failures)))
		}},
		{ReasonStandby, StateOK, SeverityWarning, messageInput.standbyTrouble},
		{ReasonConfiguration, StateOK, SeverityWarning, func(t messageInput) diagnosis { return t.configurationTrouble(t.now) }},
		{ReasonLoginsHeld, StateOK, SeverityWarning, func(t messageInput) diagnosis {
			return because(fmt.Sprintf("The last login with the stored password worked, but %d later ones failed or got no answer, "+
				"so the engine neither checks nor rotates.", len(t.Ledger.Charges))).
				do("Release the hold, which logs in with the stored password.", t.target().release())
		}},
	}
}

// plain returns a diagnosis that needs no facts, and for which no command helps.
func plain(cause, step string) func(messageInput) diagnosis {
	return func(messageInput) diagnosis { return because(cause).do(step, "") }
}

// Reasons lists every reason.
func Reasons() []Reason {
	var all []Reason
	for _, row := range reasonRows {
		all = append(all, row.reason)
	}
	return all
}

func (r Reason) row() reasonRow {
	for _, row := range reasonRows {
		if row.reason == r {
			return row
		}
	}
	return reasonRow{diagnose: plain("", "")}
}

// ShownAs returns the state and the usual severity that the status shows for r. Verdict.Raised can make the severity critical.
func (r Reason) ShownAs() (State, Severity) {
	row := r.row()
	return row.state, row.severity
}

// reasonOf returns the reason for a request that got no usable answer.
func reasonOf(o oracle.Outcome) Reason {
	switch o {
	case oracle.NoConnection:
		return ReasonNoConnection
	case oracle.TLSFailure:
		return ReasonTLSFailure
	case oracle.Timeout:
		return ReasonTimeout
	case oracle.Throttled:
		return ReasonThrottled
	case oracle.Unavailable:
		return ReasonUnavailable
	case oracle.NotFound:
		return ReasonNoOracleAPI
	case oracle.Firewall:
		return ReasonFirewall
	case oracle.Blocked:
		return ReasonBlocked
	case oracle.HostNotAllowed:
		return ReasonHostNotAllowed
	case oracle.UnexpectedContent, oracle.OK, oracle.NoRows, oracle.Refused, oracle.Forbidden:
	}
	return ReasonUnexpected
}
