package account

import "vault-plugin-secrets-oracle-financials/oracle"

// State is the overall condition of an integration. If several apply, verdict.go decides which is reported.
type State string

// The states, most severe first.
const (
	StateUnresolved State = "unresolved"  // it is unclear which password is valid after a rotation, and a person has to decide
	StateLocked     State = "locked"      // the directory shows that the account is locked
	StateDisabled   State = "disabled"    // the directory shows that the account is not active, or an operator disabled the integration
	StateMustChange State = "must_change" // the directory shows that the password must be changed before the next login

	// the signer's certificate has expired, the directory shows an expired password, or Oracle rejects a password past its maximum age
	StateExpired State = "expired"

	StateRejected    State = "rejected"    // Oracle rejects the login, or a watched user is deleted
	StateUnverified  State = "unverified"  // a new password was sent to Oracle, but no login has verified it yet
	StateUnreachable State = "unreachable" // Oracle gave no usable response, so the password could not be verified
	StateLimited     State = "limited"     // the login works, but a selected module is forbidden, missing or returns an error
	StateExpiring    State = "expiring"    // the password is near or past its expiry, or the signer's certificate expires soon
	StateOK          State = "ok"          // the login works and every selected module responds, or a watched user has no problem
	StateUnchecked   State = "unchecked"   // no login has verified the password, the engine cannot look up a watched user, or Vault's storage fails
	StatePaused      State = "paused"      // an operator has paused the scheduled checks and rotations until a date
)

// States lists every state.
func States() []State {
	return []State{
		StateUnresolved, StateLocked, StateDisabled, StateMustChange, StateExpired, StateRejected, StateUnverified,
		StateUnreachable, StateLimited,
		StateExpiring, StateOK, StateUnchecked, StatePaused,
	}
}

// LoginWorks reports whether an integration has this state only if Oracle accepted its last login. That does not hold for a
// watched user, whose login is never tested.
func (s State) LoginWorks() bool { return s == StateOK || s == StateLimited || s == StateExpiring }

// StateConfidence is how certain the engine is of an integration's state.
type StateConfidence string

// The confidences.
const (
	Confirmed    StateConfidence = "confirmed" // the engine observed the state, at Oracle or in Vault
	Inferred     StateConfidence = "inferred"  // the state follows from the password's age and history
	NoConfidence StateConfidence = "none"      // nothing is known
)

// Reason is the machine-readable cause of a state. Alerts should match reasons, not messages.
type Reason string

// The reasons.
const (
	ReasonLoggedIn            Reason = "logged_in"              // every selected module responds, and at least one returns a row
	ReasonNoRows              Reason = "no_rows"                // the login works, but no selected module returns a row
	ReasonLoginOnly           Reason = "login_only"             // the login works, and modules=none asks for no more
	ReasonWatched             Reason = "watched"                // the identity domain shows no problem of a watched user, whose login is not tested
	ReasonNeverChecked        Reason = "never_checked"          // no check has verified this password (critical once it expires), or seen this watched user
	ReasonExpiring            Reason = "password_expiring"      // the password expires within expiry_warning
	ReasonPastExpiry          Reason = "password_past_expiry"   // the password is past its expiry date, but Oracle has not ended it yet
	ReasonPastMaxAge          Reason = "password_past_max_age"  // the password is older than password_max_age, but the identity domain sets no expiry
	ReasonExpiryUnknown       Reason = "expiry_unknown"         // the login works, but the password was stored without its date, and may expire any day
	ReasonLoginRefusedPastAge Reason = "login_refused_past_age" // Oracle returns 401, and the password is older than password_max_age
	ReasonLoginRefused        Reason = "login_refused"          // Oracle returns 401, for an unknown reason
	ReasonModuleForbidden     Reason = "module_forbidden"       // a selected module returns 403
	ReasonAllModulesForbidden Reason = "all_modules_forbidden"  // every selected module that the pod has returns 403: missing roles or location-based access
	ReasonModuleNotFound      Reason = "module_not_found"       // a selected module returns 404
	ReasonModuleError         Reason = "module_error"           // a selected module gave no usable response
	ReasonNoOracleAPI         Reason = "no_oracle_api"          // every selected module returns 404
	ReasonHostNotAllowed      Reason = "host_not_allowed"       // allowed_hosts no longer allows the host
	ReasonLoginUnanswered     Reason = "login_unanswered"       // so many logins got no response that the login budget is used up
	ReasonNoConnection        Reason = "no_connection"          // the host name or the connection failed
	ReasonTLSFailure          Reason = "tls_failure"            // the certificate or the TLS protocol failed
	ReasonTimeout             Reason = "timeout"                // the response was not complete in time
	ReasonThrottled           Reason = "throttled"              // Oracle returns 429 (too many requests)
	ReasonUnavailable         Reason = "unavailable"            // Oracle returns a status of 500 or higher
	ReasonUnexpectedContent   Reason = "unexpected_content"     // the response is HTML, a redirect or another service's JSON
	ReasonBlockedByFirewall   Reason = "blocked_by_firewall"    // Oracle's firewall returns 403
	ReasonRequestForbidden    Reason = "request_forbidden"      // the response is a 403 without Fusion's own error, which does not prove the login
	ReasonStorageFailing      Reason = "storage_failing"        // Vault's storage refuses writes, so the engine can neither check nor rotate
	ReasonStorageUnreadable   Reason = "storage_unreadable"     // Vault's storage cannot read the integration, or an entry that it needs
	ReasonPaused              Reason = "paused"                 // an operator paused the checks until a date
	ReasonDisabledInVault     Reason = "disabled_in_vault"      // an operator disabled the integration
	ReasonLocked              Reason = "account_locked"         // the directory shows that the account is locked
	ReasonInactive            Reason = "inactive"               // the directory shows that the account is suspended or, on some Fusion pods, locked
	ReasonMustChange          Reason = "password_must_change"   // the directory shows that the password must be changed
	ReasonExpired             Reason = "password_expired"       // the directory shows that the password has expired

	// the account was unlocked, activated or released, but Oracle's API may reject it until unlock_delay is over
	ReasonUnlockedWaiting Reason = "unlocked_waiting"

	ReasonNoSuchUser          Reason = "no_such_user"           // the directory does not know the user, who is watched or gets a 401
	ReasonSetElsewhere        Reason = "password_set_elsewhere" // Oracle returns 401, and somebody set another password after the stored one had worked
	ReasonWrongPassword       Reason = "wrong_password"         // Oracle returns 401, and the directory shows no other problem
	ReasonForeignFailedLogins Reason = "foreign_failed_logins"  // logins of another client with this user fail, and may lock it
	ReasonUnresolved          Reason = "rotation_unresolved"    // no password works after a rotation, or the login budget is used up

	// Oracle reported that it set the password, but no login has verified it yet; critical while applications read a replaced
	// or rejected one
	ReasonUnverified Reason = "rotation_unverified"

	ReasonUnsettled       Reason = "rotation_unsettled"   // a password change was not confirmed, and no login could tell yet which password is valid
	ReasonUnconfirmed     Reason = "rotation_unconfirmed" // a password change was sent some seconds ago, and its outcome is not known yet
	ReasonRotationStopped Reason = "rotation_stopped"     // the login works, but rotations failed ten times, or until their window closed
	ReasonStandbyTrouble  Reason = "standby_trouble"      // the login works, but the standby cannot log in, has less access, or its password expires soon

	// the login works, but a stored setting is no longer valid, the signer does not allow the standby account, or the directory's
	// own password expires
	ReasonConfigurationTrouble Reason = "configuration_trouble"

	// the stored password worked, but later logins failed, so checks and rotations wait for a release
	ReasonLoginsHeld Reason = "logins_held"

	// Oracle rejects the password, but accepts a token of the same user; critical until the move to tokens is proved
	ReasonPasswordLoginsEnded Reason = "password_logins_ended"

	ReasonPasswordTrouble     Reason = "password_trouble"     // the password does not work, but applications read only tokens; after a 401, for 35 days
	ReasonTokenTrouble        Reason = "token_trouble"        // the login works by password, but not by token, and nobody read a token in the last 35 days
	ReasonTokenRefused        Reason = "token_refused"        // the pod rejects a new token
	ReasonTokenDenied         Reason = "token_denied"         // the identity domain issues no token for this user or client
	ReasonNotSigned           Reason = "not_signed"           // the signer no longer allows this user or host
	ReasonSignerDisabled      Reason = "signer_disabled"      // an administrator disabled the signer
	ReasonSignerTrouble       Reason = "signer_trouble"       // the signer gets no tokens for any user
	ReasonCertificateExpiring Reason = "certificate_expiring" // the signer's certificate expires soon, and the identity domain does not trust the next one yet
	ReasonCertificateExpired  Reason = "certificate_expired"  // the signer's certificate has expired

	ReasonDomainUnreachable Reason = "domain_unreachable" // the identity domain of a client secret gives no usable response
	ReasonClientSecretOld   Reason = "client_secret_old"  // the login works, but the client secret is near or past client_secret_max_age
)

// A reasonRow defines the state and the usual severity of a reason.
type reasonRow struct {
	reason   Reason
	state    State
	severity Severity
}

// reasonRows lists all reasons. docs/contributors/recipes.md has the steps for a new one.
var reasonRows = []reasonRow{
	{ReasonLoggedIn, StateOK, SeverityOK},
	{ReasonNoRows, StateOK, SeverityOK},
	{ReasonLoginOnly, StateOK, SeverityOK},
	{ReasonWatched, StateOK, SeverityOK},
	{ReasonNeverChecked, StateUnchecked, SeverityUnknown},
	{ReasonExpiring, StateExpiring, SeverityWarning},
	{ReasonPastExpiry, StateExpiring, SeverityCritical},
	{ReasonPastMaxAge, StateExpiring, SeverityWarning},
	{ReasonExpiryUnknown, StateOK, SeverityWarning},
	{ReasonLoginRefusedPastAge, StateExpired, SeverityCritical},
	{ReasonLoginRefused, StateRejected, SeverityCritical},
	{ReasonModuleForbidden, StateLimited, SeverityWarning},
	{ReasonAllModulesForbidden, StateLimited, SeverityCritical},
	{ReasonModuleNotFound, StateLimited, SeverityWarning},
	{ReasonModuleError, StateLimited, SeverityWarning},
	{ReasonNoOracleAPI, StateUnreachable, SeverityCritical},
	{ReasonHostNotAllowed, StateUnreachable, SeverityWarning},
	{ReasonLoginUnanswered, StateUnreachable, SeverityCritical},
	{ReasonNoConnection, StateUnreachable, SeverityCritical},
	{ReasonTLSFailure, StateUnreachable, SeverityCritical},
	{ReasonTimeout, StateUnreachable, SeverityCritical},
	{ReasonThrottled, StateUnreachable, SeverityCritical},
	{ReasonUnavailable, StateUnreachable, SeverityCritical},
	{ReasonUnexpectedContent, StateUnreachable, SeverityCritical},
	{ReasonBlockedByFirewall, StateUnreachable, SeverityCritical},
	{ReasonRequestForbidden, StateUnreachable, SeverityCritical},
	{ReasonStorageFailing, StateUnchecked, SeverityWarning},
	{ReasonStorageUnreadable, StateUnchecked, SeverityCritical},
	{ReasonPaused, StatePaused, SeverityOK},
	{ReasonDisabledInVault, StateDisabled, SeverityCritical},
	{ReasonLocked, StateLocked, SeverityCritical},
	{ReasonInactive, StateDisabled, SeverityCritical},
	{ReasonMustChange, StateMustChange, SeverityCritical},
	{ReasonExpired, StateExpired, SeverityCritical},
	{ReasonUnlockedWaiting, StateRejected, SeverityCritical},
	{ReasonNoSuchUser, StateRejected, SeverityCritical},
	{ReasonSetElsewhere, StateRejected, SeverityCritical},
	{ReasonWrongPassword, StateRejected, SeverityCritical},
	{ReasonForeignFailedLogins, StateOK, SeverityWarning},
	{ReasonUnresolved, StateUnresolved, SeverityCritical},
	{ReasonUnverified, StateUnverified, SeverityWarning},
	{ReasonUnsettled, StateUnverified, SeverityCritical},
	{ReasonUnconfirmed, StateUnverified, SeverityWarning},
	{ReasonRotationStopped, StateOK, SeverityWarning},
	{ReasonStandbyTrouble, StateOK, SeverityWarning},
	{ReasonConfigurationTrouble, StateOK, SeverityWarning},
	{ReasonLoginsHeld, StateOK, SeverityWarning},
	{ReasonPasswordLoginsEnded, StateRejected, SeverityWarning},
	{ReasonTokenTrouble, StateOK, SeverityWarning},
	{ReasonPasswordTrouble, StateOK, SeverityWarning},
	{ReasonTokenRefused, StateRejected, SeverityCritical},
	{ReasonTokenDenied, StateRejected, SeverityCritical},
	{ReasonNotSigned, StateRejected, SeverityCritical},
	{ReasonSignerDisabled, StateRejected, SeverityCritical},
	{ReasonSignerTrouble, StateUnreachable, SeverityCritical},
	{ReasonCertificateExpiring, StateExpiring, SeverityWarning},
	{ReasonCertificateExpired, StateExpired, SeverityCritical},
	{ReasonDomainUnreachable, StateUnreachable, SeverityCritical},
	{ReasonClientSecretOld, StateOK, SeverityWarning},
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
	return reasonRow{}
}

// ShownAs returns the state and the usual severity that the status shows for r. Verdict.RaisedToCritical can make the severity critical.
func (r Reason) ShownAs() (State, Severity) {
	row := r.row()
	return row.state, row.severity
}

// NeedsNoRepair reports whether r is ok, or only asks for the password's date.
func (r Reason) NeedsNoRepair() bool {
	return r.row().severity == SeverityOK || r == ReasonExpiryUnknown
}

// UnreachableReasonOf returns the reason for a request that got no usable answer.
func UnreachableReasonOf(o oracle.Outcome) Reason {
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
		return ReasonBlockedByFirewall
	case oracle.Blocked:
		return ReasonRequestForbidden
	case oracle.HostNotAllowed:
		return ReasonHostNotAllowed
	case oracle.UnexpectedContent, oracle.OK, oracle.NoRows, oracle.Refused, oracle.Forbidden:
	}

	return ReasonUnexpectedContent
}
