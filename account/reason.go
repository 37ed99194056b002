package account

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// State is the overall condition of an integration. If several states apply, the first in the list below is reported.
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
	ReasonLoggedIn            Reason = "logged_in"              // every selected module returned a row
	ReasonNoRows              Reason = "no_rows"                // the login works, but no selected module returns a row
	ReasonNeverChecked        Reason = "never_checked"          // this password was never verified, or not since the directory showed a change
	ReasonExpiring            Reason = "password_expiring"      // the password expires within expiry_warning
	ReasonPastExpiry          Reason = "password_past_expiry"   // the password is past its expiry date, but still works
	ReasonPastMaxAge          Reason = "password_past_max_age"  // the password is older than password_max_age, but the identity domain sets no expiry
	ReasonRefusedPastAge      Reason = "login_refused_past_age" // Oracle answers 401, and the password is older than password_max_age
	ReasonRefused             Reason = "login_refused"          // Oracle answers 401, for an unknown reason
	ReasonModuleForbidden     Reason = "module_forbidden"       // a selected module answers 403
	ReasonAllModulesForbidden Reason = "all_modules_forbidden"  // every selected module answers 403, because of missing roles or location-based access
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
	ReasonStandby         Reason = "standby_trouble"      // the login works, but not that of the standby account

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

// A reasonRow defines the state, severity and message of a reason.
type reasonRow struct {
	reason   Reason
	state    State
	severity Severity
	text     func(messageInput) string // describes the situation and the next step
}

// messageInput holds the facts from which a status message is built.
type messageInput struct {
	Snapshot
	record  Record
	verdict Verdict
	now     time.Time
	byToken bool // the message is about token access
}

// reasonRows lists all reasons. A new reason needs a documented constant above, a row here and a rule in verdict.go.
var reasonRows []reasonRow

// reasonRows is set in init to avoid an initialization cycle: some of its message functions indirectly read reasonRows.
func init() {
	reasonRows = slices.Concat(loginReasons(), podReasons(), accountReasons(), tokenReasons())
}

// loginReasons returns the reasons that follow from the last login and the password's age.
func loginReasons() []reasonRow {
	return []reasonRow{
		{ReasonLoggedIn, StateOK, SeverityOK, plain("The login works, and every selected module answers.")},
		{
			ReasonNoRows, StateOK, SeverityOK,
			plain("The login works, but no selected module returns a row. " +
				"If applications miss data, give the user data access (data security) in Fusion."),
		},
		{ReasonNeverChecked, StateUnchecked, SeverityUnknown, func(t messageInput) string {
			if t.byToken {
				return fmt.Sprintf("Access by tokens has not been verified yet. "+
					"The next scheduled check does it, or write check/%s to do it now.",
					t.Integration.Name)
			}
			return neverChecked(t.Snapshot, t.now)
		}},
		{ReasonExpiring, StateExpiring, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The login works, but by its age the password expires on %s. %s", clock.Stamp(t.verdict.Expiry), renewText(t.Snapshot, t.now))
		}},
		{ReasonPastExpiry, StateExpiring, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The login still works, although by its age the password expired on %s, "+
				"and Oracle may replace it any day. "+
				"%sSet a new one for %s in Fusion now, then write it to %s, "+
				"or correct password_set_time or the policy's password_max_age.",
				clock.Stamp(t.verdict.Expiry), rotateAdvice(t.Snapshot), t.Integration.Username, passwordPath(t.Snapshot))
		}},
		{ReasonPastMaxAge, StateExpiring, SeverityWarning, messageInput.pastMaxAgeText},
		{ReasonRefusedPastAge, StateExpired, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("Oracle refused the login on %s, and by its age the password expired on %s. "+
				"%sSet a new one for %s in Fusion, then write it to %s. "+
				"If the stored one is right again, write reconcile/%s action=release.%s",
				refusedOn(t.Snapshot, t.record), clock.Stamp(t.verdict.Expiry), rotateAdvice(t.Snapshot), t.Integration.Username,
				passwordPath(t.Snapshot), reconcileArgs(t.Snapshot), holdText(t.Snapshot, t.now))
		}},
		{ReasonRefused, StateRejected, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("Oracle refused the login on %s and gave no reason. "+
				"The password may be wrong, the account %s may be locked, expired or disabled, "+
				"or a sign-on policy may ask for a second factor (MFA).%s Look at the account in Fusion's Security Console. "+
				"If you only had to unlock the account, write reconcile/%s action=release (%s). "+
				"%sIf you know it, write the right password to %s.%s",
				refusedOn(t.Snapshot, t.record), t.Integration.Username, signOnText(t.Snapshot), reconcileArgs(t.Snapshot),
				lagText, rotateAdvice(t.Snapshot), passwordPath(t.Snapshot), holdText(t.Snapshot, t.now))
		}},
	}
}

// podReasons returns the reasons for a module or a pod that gives no usable answer.
func podReasons() []reasonRow {
	return []reasonRow{
		{ReasonModuleForbidden, StateLimited, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The login works, but %s has no privilege for %s.", t.Integration.Username, MissingPrivileges(t.record.Modules))
		}},
		{ReasonAllModulesForbidden, StateLimited, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The login works, but every selected module answers 403. %s has no privilege for %s. %s.",
				t.Integration.Username, MissingPrivileges(t.record.Modules), LocationAdvice)
		}},
		{ReasonModuleMissing, StateLimited, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The login works, but this pod has no REST resource for %s: "+
				"deselect the module, or set probes to a resource that the pod has.",
				modulesIn(t.record, oracle.Missing))
		}},
		{ReasonModuleError, StateLimited, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The login works, but %s.", ModuleErrors(t.record.Modules))
		}},
		{ReasonNoOracleAPI, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{
			ReasonHostNotAllowed, StateUnreachable, SeverityWarning,
			plain("The mount's allowed_hosts no longer allows this host, so the engine sends nothing to it: " +
				"correct allowed_hosts in config, or server_url."),
		},
		{ReasonLoginUnanswered, StateUnreachable, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("Oracle did not answer the last logins and may have counted them as failed, "+
				"so the engine waits for a person. When the pod is up, write reconcile/%s action=release, which logs in once.",
				reconcileArgs(t.Snapshot))
		}},
		{ReasonNoConnection, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonTLSFailure, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonTimeout, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonThrottled, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonUnavailable, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonUnexpected, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonFirewall, StateUnreachable, SeverityCritical, messageInput.notAsked},
		{ReasonBlocked, StateUnreachable, SeverityCritical, messageInput.notAsked},
	}
}

// accountReasons returns the reasons that follow from the state in Vault, a directory's report or a rotation.
func accountReasons() []reasonRow {
	return []reasonRow{
		{ReasonStorageFailing, StateUnchecked, SeverityWarning, plain(storageText)},
		{ReasonPaused, StatePaused, SeverityOK, func(t messageInput) string {
			return fmt.Sprintf("Paused until %s: %s. To end the pause, patch paused_until to null.",
				clock.Stamp(t.Integration.PausedUntil), t.Integration.PauseReason)
		}},
		{ReasonDisabled, StateDisabled, SeverityCritical, func(t messageInput) string {
			return fmt.Sprintf("The integration is disabled in Vault, so applications get no credential. "+
				"To undo that, patch integrations/%s disabled=false.",
				t.Integration.Name)
		}},
		{ReasonLocked, StateLocked, SeverityCritical, messageInput.observedMessage},
		{ReasonInactive, StateDisabled, SeverityCritical, messageInput.observedMessage},
		{ReasonMustChange, StateMustChange, SeverityCritical, messageInput.observedMessage},
		{ReasonExpired, StateExpired, SeverityCritical, messageInput.observedMessage},
		{ReasonUnlockedWaiting, StateRejected, SeverityCritical, messageInput.observedMessage},
		{ReasonNoSuchUser, StateRejected, SeverityCritical, messageInput.observedMessage},
		{ReasonSetElsewhere, StateRejected, SeverityCritical, messageInput.observedMessage},
		{ReasonWrongPassword, StateRejected, SeverityCritical, messageInput.observedMessage},
		{ReasonForeignFailures, StateOK, SeverityWarning, messageInput.observedMessage},
		{ReasonUnresolved, StateUnresolved, SeverityCritical, messageInput.rotationMessage},
		{ReasonUnverified, StateUnverified, SeverityWarning, messageInput.rotationMessage},
		{ReasonUnsettled, StateUnverified, SeverityCritical, messageInput.rotationMessage},
		{ReasonUnconfirmed, StateUnverified, SeverityWarning, messageInput.rotationMessage},
		{ReasonRotationStopped, StateOK, SeverityWarning, messageInput.rotationMessage},
		{ReasonStandby, StateOK, SeverityWarning, messageInput.rotationMessage},
		{ReasonConfiguration, StateOK, SeverityWarning, func(t messageInput) string { return strings.Join(t.ConfigurationWarnings(t.now), " ") }},
		{ReasonLoginsHeld, StateOK, SeverityWarning, func(t messageInput) string {
			return fmt.Sprintf("The last login with the stored password worked, but %d later ones failed or got no answer, "+
				"so the engine neither checks nor rotates. "+
				"Write reconcile/%s action=release, which logs in with the stored password.",
				len(t.Ledger.Charges), reconcileArgs(t.Snapshot))
		}},
	}
}

func plain(text string) func(messageInput) string { return func(messageInput) string { return text } }

func (t messageInput) observedMessage() string {
	if t.byToken {
		return t.blockedUserText()
	}
	return observedText(t.Snapshot, t.record, t.verdict.Reason, t.now)
}

func (t messageInput) rotationMessage() string {
	return rotationText(t.Snapshot, t.verdict.Reason, t.now)
}

func (t messageInput) notAsked() string {
	return notAsked(t.verdict.Reason, t.Integration.ServerURL, t.record.CauseDetail) + waitsText(t.Snapshot, t.now)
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
	return reasonRow{text: func(messageInput) string { return "" }}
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
