package page

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
)

// tone selects a colour and an icon. For accessibility, it is always accompanied by text.
type tone string

const (
	toneCritical tone = "critical"
	toneWarning  tone = "warning"
	toneUnknown  tone = "unknown"
	toneOK       tone = "ok"
	tonePaused   tone = "paused"
	toneQuiet    tone = "quiet" // no emphasis
)

// mark is a state badge with an icon and a label.
type mark struct {
	Tone tone
	Word string
	Says string // the severity, for screen readers
}

func toneOf(state account.State, severity account.Severity) tone {
	if state == account.StatePaused {
		return tonePaused
	}
	switch severity {
	case account.SeverityCritical:
		return toneCritical
	case account.SeverityWarning:
		return toneWarning
	case account.SeverityOK:
		return toneOK
	case account.SeverityUnknown:
	}
	return toneUnknown
}

func markOf(state account.State, severity account.Severity) mark {
	m := mark{Tone: toneOf(state, severity), Word: stateWord(state), Says: string(severity)}
	if state == account.StateOK && severity == account.SeverityWarning {
		m.Word = "OK, warning"
	}
	return m
}

func stateWord(s account.State) string {
	switch s {
	case account.StateOK:
		return "OK"
	case account.StateMustChange:
		return "Must change"
	default:
		return humanize(string(s))
	}
}

// humanize turns a code such as account_locked into "Account locked".
func humanize(code string) string {
	if code == "" {
		return ""
	}
	text := strings.ReplaceAll(code, "_", " ")
	first, width := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[width:]
}

// verdictWords describes the integration's state in one sentence.
func verdictWords(r row) string {
	if words := reasonWords(r.Reason); words != "" {
		return words
	}
	switch r.State {
	case account.StateUnresolved:
		return "It is not known which password is current."
	case account.StateLocked:
		return "The account is locked."
	case account.StateDisabled:
		return "The account is not active."
	case account.StateMustChange:
		return "Oracle requires this user to set a new password first."
	case account.StateExpired:
		return "The password has expired."
	case account.StateRejected:
		return "Oracle rejects the login."
	case account.StateUnverified:
		return "A new password was set, but no login has verified it yet."
	case account.StateUnreachable:
		return "The pod is unreachable."
	case account.StateLimited:
		return "The login works, but not every selected module is available."
	case account.StateExpiring:
		if r.Severity == account.SeverityCritical {
			return "The password is past its expiry date, but still works."
		}
		return "The password expires soon."
	case account.StateOK:
		if r.Severity != account.SeverityOK {
			return "The login works, but there is another problem."
		}
		return "No problems."
	case account.StateUnchecked:
		return "This password has never been verified."
	case account.StatePaused:
		return "The integration is paused."
	}
	return "The engine reports the state " + string(r.State) + ", which this version of the agent does not know."
}

// reasonWords returns a sentence specific to the reason, or "" if the general sentence for the state is good enough.
func reasonWords(reason account.Reason) string {
	switch reason { //nolint:exhaustive // the state describes the others
	case account.ReasonDisabled:
		return "The integration is disabled in Vault."
	case account.ReasonSignerDisabled:
		return "Its signer is disabled in Vault."
	case account.ReasonUnsettled:
		return "A password change got no answer, and it is not known yet which password is current."
	case account.ReasonUnconfirmed:
		return "Oracle has not confirmed a password change yet."
	case account.ReasonFirewall:
		return "Oracle's firewall blocks the engine's requests."
	case account.ReasonBlocked:
		return "The engine's requests are forbidden, and nothing shows that they reach Fusion."
	case account.ReasonPastMaxAge:
		return "The password is older than its policy allows, but Oracle does not expire it."
	case account.ReasonStorageFailing:
		return "Vault cannot store the results of checks."
	case account.ReasonAllModulesForbidden:
		return "The login works, but every selected module is forbidden."
	case account.ReasonPasswordTrouble:
		return "Its tokens work, but its password does not."
	case account.ReasonConfiguration:
		return "The login works, but its configuration needs a change."
	case account.ReasonPasswordsEnded:
		return "Oracle no longer accepts the password of this user, but it accepts the user's tokens."
	case account.ReasonTokenRefused:
		return "The pod rejects its token."
	case account.ReasonTokenDenied, account.ReasonNotSigned:
		return "There is no token for this user."
	case account.ReasonSigner:
		return "Its signer gets no tokens."
	case account.ReasonCertificateExpiring:
		return "The certificate of its signer expires soon, and the next one is not trusted yet."
	case account.ReasonCertificateExpired:
		return "The certificate of its signer has expired."
	}
	return ""
}

// effectWords describes how the integration's state affects applications.
func effectWords(r row) string {
	switch r.Reason { //nolint:exhaustive // the state describes the others
	case account.ReasonPasswordsEnded:
		return "Applications that read its password cannot log in. Applications that read its token can."
	case account.ReasonDisabled:
		return "Vault gives applications no password and no token. Oracle still accepts those that were read before."
	case account.ReasonSigner, account.ReasonSignerDisabled:
		return "Applications that use it lose access when their current token expires."
	case account.ReasonFirewall, account.ReasonBlocked:
		return "The password cannot be verified. Applications at other addresses may still work."
	case account.ReasonStorageFailing:
		return "A lock or a refused password may go unnoticed."
	case account.ReasonAllModulesForbidden:
		return "Applications that use it get no data."
	case account.ReasonPasswordTrouble:
		return "Applications that read its token can log in. None has read its password in the last 35 days."
	case account.ReasonTokenTrouble:
		return "Applications that read its password can log in. Applications that read its token cannot."
	}
	switch r.State {
	case account.StateLocked, account.StateDisabled, account.StateMustChange, account.StateExpired, account.StateRejected:
		return "Applications that use it cannot log in."
	case account.StateUnresolved:
		return "Applications may not be able to log in."
	case account.StateUnreachable:
		if r.Severity == account.SeverityCritical {
			return "Applications probably cannot reach the pod either."
		}
		return "The password cannot be verified until the pod answers."
	case account.StateUnverified:
		if r.Severity == account.SeverityCritical {
			return "Applications may be reading a password that Oracle rejects."
		}
		return "Applications may be reading a password that has not been verified."
	case account.StateLimited, account.StateExpiring, account.StateOK:
		return "Applications that use it can log in."
	case account.StateUnchecked, account.StatePaused:
	}
	return ""
}

func confidenceWords(c account.Confidence) string {
	switch c {
	case account.Confirmed:
		return "confirmed by Oracle"
	case account.Inferred:
		return "inferred from age and history"
	case account.NoConfidence:
		return "not verified yet"
	}
	return string(c)
}

func phaseWords(p account.Phase) string {
	switch p {
	case account.PhasePrepared:
		return "Prepared: the new password is stored, but not sent to Oracle"
	case account.PhaseSent:
		return "Sent: the new password was sent, and the result is not known yet"
	case account.PhaseUnverified:
		return "Unverified: Oracle accepted the new password, but no login has verified it"
	case account.PhaseUnresolved:
		return "Unresolved: it is not known which password is current"
	case account.PhaseIdle, "":
		return "Idle"
	}
	return humanize(string(p))
}

func kindWords(k account.EventKind) string {
	switch k {
	case account.EventWrite:
		return "Written"
	case account.EventCheck:
		return "Checked"
	case account.EventRotation:
		return "Rotation"
	case account.EventHold:
		return "Logins held by the guard"
	case account.EventRelease:
		return "Hold released"
	case account.EventReconcile:
		return "Reconciled"
	case account.EventRoles:
		return "Roles changed"
	case account.EventPause:
		return "Pause"
	}
	return humanize(string(k))
}

// stateTone chooses the colour and icon from the state alone. It is for history events, which have no severity.
func stateTone(s account.State) tone {
	switch s {
	case account.StateUnresolved, account.StateLocked, account.StateDisabled, account.StateMustChange, account.StateExpired, account.StateRejected,
		account.StateUnreachable:
		return toneCritical
	case account.StateUnverified, account.StateLimited, account.StateExpiring:
		return toneWarning
	case account.StateOK:
		return toneOK
	case account.StatePaused:
		return tonePaused
	case account.StateUnchecked:
	}
	return toneUnknown
}

func directoryWord(s account.DirectoryState) string {
	if s == account.DirectoryOK {
		return "OK"
	}
	return humanize(string(s))
}

func directoryTone(s account.DirectoryState) tone {
	switch s {
	case account.DirectoryOK:
		return toneOK
	case account.DirectoryHeld, account.DirectoryRejected:
		return toneCritical
	case account.DirectoryForbidden, account.DirectoryUnreachable:
		return toneWarning
	case account.DirectoryUnchecked:
	}
	return toneUnknown
}

func directoryTypeWords(kind string) string {
	switch kind {
	case "fusion":
		return "Fusion SCIM"
	case "identity_domain":
		return "Identity domain"
	}
	return kind
}
