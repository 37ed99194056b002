package account

import (
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// directoryStep is the repair for a bad password if the integration's directory can replace it.
const directoryStep = "Let the directory set a new password."

// directoryCanReplace reports whether the integration's directory may replace a password that Oracle refuses.
func (s Snapshot) directoryCanReplace() bool {
	return s.Integration.Rotation.Method == MethodDirectory && s.Integration.rotatable()
}

// replaced returns d with the cheapest way to replace a bad password. That is a rotation if a directory can carry it out, and otherwise
// the given step and action of a person.
func (s Snapshot) replaced(d diagnosis, step, action string) diagnosis {
	i := s.Integration
	if !s.directoryCanReplace() {
		return d.do(step, action)
	}
	byHand := orRun("To store a password that was set by hand", s.target().storeFile())
	switch {
	case i.DirectoryState == DirectoryRejected || i.DirectoryState == DirectoryForbidden:
		return d.do(fmt.Sprintf("Repair the directory %s first, so that it can set a new password.", i.Directory),
			s.Mount.Read("directories/"+i.Directory)).note(byHand)
	case s.Standby != nil && i.Rotation.Phase == PhaseUnverified:
		return s.standbyRepaired(d.do("Finish the rotation that has begun, because no password can be stored before it ends.", s.rotateCommand()))
	}
	return s.standbyRepaired(d.do(directoryStep, s.rotateCommand()).note(byHand))
}

// renewed is like replaced, for a password that has expired.
func (s Snapshot) renewed(d diagnosis) diagnosis {
	return s.replaced(d, s.setByHandStep(), s.target().store())
}

func (s Snapshot) setByHandStep() string {
	return fmt.Sprintf("Set a new password for %s in Fusion, then store it.", s.Integration.Username)
}

// standbyRepaired returns d, or the repair that must precede a rotation if no login could verify the standby's new password.
func (s Snapshot) standbyRepaired(d diagnosis) diagnosis {
	if s.Standby == nil {
		return d
	}
	l := s.Standby.Ledger
	status, _ := l.Evidence()
	must := "A rotation must log in as the standby account " + s.Standby.Integration.Username + ", but "
	const signIn = "unlock it or sign in once with its password first."
	switch denial := l.observedDenial(); {
	case denial == DenyLocked:
		d.step = must + "it is locked: unlock the user first."
	case denial != Allowed:
		d.step = must + "one more failed login locks it: " + signIn
	case status.Active == oracle.No:
		d.step = must + "it is not active: activate or unlock the user first."
	case l.inARowSpent(l.lockEnds()):
		return d.do(must+"its last four logins failed: "+signIn, s.Standby.target().releaseFromZero())
	}
	return d
}

// keptNote names the commands for a refused account whose valid password Vault has after all. It offers the stored password only if
// withStored is set, and returns "" if there is nothing to offer.
func (s Snapshot) keptNote(withStored bool) string {
	r := s.Integration.Rotation
	var offers []string
	offer := func(applies bool, action, password string) {
		switch {
		case applies && offers == nil:
			offers = append(offers, "If "+password+" is valid"+runs+s.target().reconcile("action="+action)+"`")
		case applies:
			offers = append(offers, "for "+password+", use action="+action)
		}
	}
	offer(withStored, "release", "the stored password")
	offer(r.Kept > 0, string(UsePending), "the last password that was sent to Oracle")
	offer(r.Previous, string(UsePrevious), "the last other password that worked")
	if offers == nil {
		return ""
	}
	return strings.Join(offers, "; ") + "."
}

func (t messageInput) expiring() diagnosis {
	return t.renewedInTime(because(fmt.Sprintf("The login works, but by its age the password expires on %s.", clock.Stamp(t.verdict.Expiry))))
}

func (t messageInput) pastExpiry() diagnosis {
	d := because(fmt.Sprintf("The login still works, but by its age the password expired on %s, and Oracle may refuse it any day.",
		clock.Stamp(t.verdict.Expiry)))
	return t.renewed(d).note("If the date is wrong, correct password_set_time or the policy's password_max_age.")
}

// pastMaxAge returns the diagnosis for a password that is older than the policy allows, although Oracle does not expire it.
func (t messageInput) pastMaxAge() diagnosis {
	d := because(fmt.Sprintf("The login works, and the identity domain sets no expiry, but the password passed the policy's password_max_age on %s.",
		clock.Stamp(t.verdict.Expiry)))
	return t.renewedInTime(d).note("To accept older passwords, raise password_max_age, or set it to 0.")
}

// renewedInTime returns d with the way to replace a password that still works.
func (t messageInput) renewedInTime(d diagnosis) diagnosis {
	r := t.Integration.Rotation
	switch next := t.beginsAt(t.now); {
	case r.Method == MethodNone:
		return d.do(t.setByHandStep(), t.target().store())
	case r.Error != NoFailure && r.Retry.Failures > 0:
		return t.retried(d)
	case t.Integration.NoAutoRotate:
		return d.do("Rotate it when all applications read it from Vault.", t.rotateCommand())
	case !next.IsZero() && next.Before(t.Expiry()):
		return d.do(fmt.Sprintf("The engine rotates it at %s, so there is nothing to do.", clock.Stamp(next)), "")
	}
	return d.do("Rotate it, or set rotate_before_expiry in the policy.", t.rotateCommand())
}

// retried returns d with the reason why the last rotation failed, and the way to repeat it.
func (s Snapshot) retried(d diagnosis) diagnosis {
	d.causes = append(d.causes, fmt.Sprintf("The last rotation failed, because %s.", RotationErrorText(s.Integration)))
	return d.do("Solve that, then rotate the password.", s.rotateCommand())
}
