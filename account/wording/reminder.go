package wording

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// A ReminderFacts holds what the agent knows about a password that has to be replaced, although its status does not say so yet.
type ReminderFacts struct {
	Mount           shell.Mount
	Name            string
	Username        string
	StandbyUsername string // empty unless the integration is a pair

	Expiry     time.Time // zero if the password is replaced for another reason
	OKUntil    time.Time // when the status begins to warn; zero if it has a problem already
	OnlyMaxAge bool      // Oracle does not expire the password
	AgeAssumed bool      // the password may expire before Expiry
	LoginWorks bool

	CanRotate bool
	Managed   bool
	Unused    bool // see Snapshot.PasswordUnused
	Retirable bool // see RetirementAdvised
	// Unguided is set if change-password does not help, because a rotation is unfinished or applications read only tokens.
	Unguided bool
}

// Cause returns the sentence about the expiry, or "" if there is none.
func (r ReminderFacts) Cause() string {
	if r.Expiry.IsZero() {
		return ""
	}
	return expiryCause(r.Username, clock.Stamp(r.Expiry)+account.OrEarlier(r.AgeAssumed), r.OnlyMaxAge)
}

// Advice returns the advice that the status will give for the expiry.
func (r ReminderFacts) Advice() Advice {
	pair := r.StandbyUsername != ""

	// The steps and commands below need only these fields of a snapshot.
	t := messageInput{Snapshot: account.Snapshot{Mount: r.Mount}, unused: r.Unused}
	t.Integration = account.Integration{
		Name:     r.Name,
		Username: r.Username,
		Rotation: account.RotationStatus{Pair: pair, Phase: account.PhaseIdle},
	}

	d := because(r.Cause())
	if !r.OKUntil.IsZero() {
		d = because("The status stays ok until " + r.OKUntil.UTC().Format(clock.DateLayout) + ". " + r.Cause())
	}
	if r.LoginWorks {
		d = d.affecting(stillWork)
	}

	switch {
	case r.Retirable:
		d = t.retired(d)
	case r.CanRotate && r.Managed:
		d = d.do("Rotate it before that date.", rotateCommand(t.Snapshot))
	case r.CanRotate && pair: // No schedule rotates it, so programs may have their own copies of the login.
		d = d.do(copiesStep(r.Username, r.StandbyUsername), rotateCommand(t.Snapshot))
	default:
		d = t.withChangeByHandInTime(d)
	}

	if !r.Expiry.IsZero() {
		d = d.guidedBy(reminderStep)
	}

	// Leave out the agent's command change-password where it cannot help.
	if r.Unguided {
		d.guided = ""
	}
	return d.advice()
}
