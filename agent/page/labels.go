package page

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// tone selects a colour and an icon. For accessibility, it is always accompanied by text. Each severity is also a tone.
type tone string

const (
	toneCritical tone = "critical"
	toneWarning  tone = "warning"
	toneUnknown  tone = "unknown"
	toneOK       tone = "ok"
	tonePaused   tone = "paused"
	toneQuiet    tone = "quiet" // no emphasis
)

// badge is a state badge with an icon and a label.
type badge struct {
	Tone             tone
	Label            string
	ScreenReaderText string // the severity, for screen readers
}

func toneOf(state account.State, severity account.Severity) tone {
	if state == account.StatePaused {
		return tonePaused
	}
	return tone(estate.NormalizeSeverity(severity))
}

func stateBadge(state account.State, severity account.Severity) badge {
	return badge{Tone: toneOf(state, severity), Label: stateLabel(state), ScreenReaderText: string(severity)}
}

// badgeOf returns the badge of an integration. It names the state, unless the state's name would mislead.
func badgeOf(r statusWithMount) badge {
	m := stateBadge(r.State, severityOf(r))
	if label := stateLabelOverride(r.Reason); label != "" {
		m.Label = label
	} else if r.State == account.StateOK && needsAttention(r) {
		m.Label = "Needs attention"
	} else if r.Reason == account.ReasonExpiring && r.ExpiresByPolicyOnly() {
		m.Label = "Near maximum age"
	} else if r.Reason == account.ReasonUnlockedWaiting && !r.RefusedAfterRelease {
		m.Label = waitingAfterUnlock
	}
	return m.lastKnown(r.mount)
}

// disabledInVault is the badge label of an integration or signer that an operator has disabled.
const disabledInVault = "Disabled in Vault"

// waitingAfterUnlock replaces the label "Rejected" until a login follows an unlock. A release that Oracle rejects leads to the same reason,
// but keeps the state's label, because it proves no unlock.
const waitingAfterUnlock = "Waiting after an unlock"

// eventStateLabel returns the label of the state after an event.
func eventStateLabel(e estate.Event) string {
	if e.Reason == account.ReasonUnlockedWaiting && e.Kind != account.EventRelease {
		return waitingAfterUnlock
	}
	return stateLabel(e.ToState)
}

// stateLabelOverride returns a badge label for a reason whose state would mislead: the state is ok despite the problem, or its name does not
// describe the problem well. For all other reasons, it returns "".
func stateLabelOverride(reason account.Reason) string {
	switch reason { //nolint:exhaustive // the state names the others
	case account.ReasonDisabledInVault:
		return disabledInVault
	case account.ReasonInactive:
		return "Disabled in Oracle"
	case account.ReasonForeignFailedLogins:
		return "Failed logins"
	case account.ReasonLoginsHeld:
		return "Checks stopped"
	case account.ReasonRotationStopped:
		return "Rotation stopped"
	case account.ReasonStandbyTrouble:
		return "Standby problem"
	case account.ReasonConfigurationTrouble:
		return "Settings problem"
	case account.ReasonPasswordTrouble:
		return "Password fails"
	case account.ReasonTokenTrouble:
		return "Token fails"
	case account.ReasonSignerTrouble:
		return "No tokens"
	case account.ReasonDomainUnreachable:
		return "Unreachable domain"
	case account.ReasonClientSecretOld:
		return "Replace secret"
	case account.ReasonPastExpiry, account.ReasonPastMaxAge:
		return "Password too old"
	case account.ReasonCertificateExpiring, account.ReasonCertificateExpired, account.ReasonExpiryUnknown, account.ReasonStorageUnreadable:
		return humanize(string(reason))
	}

	return ""
}

func stateLabel(s account.State) string {
	if s == account.StateOK {
		return "OK"
	}
	return humanize(string(s))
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

func confidenceText(c account.StateConfidence) string {
	switch c {
	case account.Confirmed:
		return "as observed"
	case account.Inferred:
		return "inferred from age and history"
	case account.NoConfidence:
		return "not verified yet"
	}
	return string(c)
}

func phaseText(p account.RotationPhase) string {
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
		return "No rotation is in progress"
	}

	return humanize(string(p))
}

func eventKindText(k account.EventKind) string {
	switch k {
	case account.EventWrite:
		return "Written"
	case account.EventCheck:
		return "Checked"
	case account.EventRotation:
		return "Rotation"
	case account.EventHold:
		return "The engine stopped logging in"
	case account.EventRelease:
		return "The engine may log in again"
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

func directoryStateLabel(s account.DirectoryState) string {
	switch s {
	case account.DirectoryOK:
		return "OK"
	case account.DirectoryHeld:
		return "Logins stopped"
	default:
		return humanize(string(s))
	}
}

func directoryTypeText(kind string) string {
	switch kind {
	case "fusion":
		return "Fusion SCIM"
	case "identity_domain":
		return "Identity domain"
	}
	return kind
}
