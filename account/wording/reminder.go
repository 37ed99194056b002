package wording

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// ReminderFacts holds what the agent needs to remind people to replace a password, before the integration's status warns about it.
type ReminderFacts struct {
	Mount             shell.Mount
	Name              string
	Username          string
	StandbyUsername   string // empty unless the integration is a pair
	Watched           bool   // Vault holds no login of the user
	CredentialVersion int

	Expiry              time.Time // zero if the password is replaced for another reason
	ExpiresByPolicyOnly bool      // Expiry is only the policy's maximum age; Oracle does not expire the password
	AgeAssumed          bool      // the password's age is not known, so it may expire before Expiry
	Frozen              bool      // a freeze holds the scheduled rotation back
	LoginWorks          bool

	CanRotate                   bool
	ApplicationsFollowRotations bool
	RotationDenial              string // the engine's explanation, if Oracle did not allow the last rotation
	PasswordUnused              bool   // applications read tokens, but not the password
	Retirable                   bool   // the engine advises retiring the password instead of replacing it
	// OmitChangePasswordCommand is set if change-password does not help, because a rotation is unfinished or applications read only tokens.
	OmitChangePasswordCommand bool
}

// ExpiryText returns the sentences about the expiry, or "" if there is none.
func (r ReminderFacts) ExpiryText() string {
	if r.Expiry.IsZero() {
		return ""
	}
	return passwordExpiryText(r.Username, clock.Stamp(r.Expiry)+account.OrEarlierSuffix(r.AgeAssumed), r.ExpiresByPolicyOnly, r.Frozen)
}

// Advice returns the advice that the status will give for the expiry.
func (r ReminderFacts) Advice() Advice {
	pair := r.StandbyUsername != ""

	// The steps and commands below need only these fields of a snapshot.
	t := messageInput{Snapshot: account.Snapshot{Mount: r.Mount}, passwordUnused: r.PasswordUnused}
	t.Integration = account.Integration{
		Name:              r.Name,
		Username:          r.Username,
		CredentialVersion: r.CredentialVersion,
		Rotation:          account.RotationStatus{Pair: pair, Phase: account.PhaseIdle},
	}

	d := because(r.ExpiryText())
	if r.LoginWorks {
		d = d.withEffect(stillWorkEffect)
	}

	switch {
	case r.Watched:
		watched := t.watchedExpiring(r.Expiry, r.ExpiresByPolicyOnly)
		watched.causes = d.causes
		return watched.advice()
	case r.Retirable:
		d = t.withRetirementRepair(d)
	case r.CanRotate && r.ApplicationsFollowRotations:
		d = d.do("Before that date, run the command to rotate the password.", rotateCommand(t.Snapshot))
	case r.CanRotate && pair: // No schedule rotates the pair, so applications may keep their own copies of the password.
		d = d.do(pairRotationWithCopiesStep(r.Username, r.StandbyUsername), rotateCommand(t.Snapshot))
	default:
		d = t.withManualChangeBeforeExpiry(d)
	}

	if d.action.kind == rotateAction && r.RotationDenial != "" {
		d.missingRight = "At the last rotation, " + r.RotationDenial + "."
	}
	if !r.Expiry.IsZero() {
		d = d.withStepForChangePassword(expiryStep)
	}

	// Leave out the agent's command change-password where it cannot help.
	if r.OmitChangePasswordCommand {
		d.changePasswordCommand = ""
	}
	return d.advice()
}
