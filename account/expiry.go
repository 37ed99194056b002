package account

import (
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// expired reports whether the password had expired at the given time, according to its age or the directory.
func (s Snapshot) expired(at time.Time) bool {
	status, fresh := s.Ledger.Evidence()
	expiry := s.Expiry()
	byAge := !expiry.IsZero() && !at.Before(expiry) && !s.outlivesMaxAge()
	return byAge || (fresh && status.Expired == oracle.Yes)
}

// PasswordUnusable reports whether a login with the stored password is expected to fail, whatever the pod's URL.
func (s Snapshot) PasswordUnusable(now time.Time) bool {
	expiredSinceLogin := s.expired(now) && s.Current().LastSuccess.Before(s.Expiry())
	return s.Refusal().Charged || s.Ledger.ShowsProblem() || expiredSinceLogin
}

// ReplacesExpired reports whether a scheduled rotation may begin despite refused logins. It may if the engine's own password has
// expired, a directory can replace it, and the lockout guard still allows a login to verify the new password.
func (s Snapshot) ReplacesExpired(now time.Time) bool {
	target := s.rotating()
	status, _ := target.Ledger.Evidence()
	if last, _, _ := target.UserStatus(); status.PasswordSet.IsZero() {
		status.PasswordSet = last.PasswordSet // a date stays true while the directory does not answer
	}
	if s.Integration.Rotation.Method != MethodDirectory || !target.expired(now) {
		return false
	}
	verifiable := status.Active != oracle.No && lockout.Allow(target.Ledger.PasswordSet(), s.Policy.Limits, lockout.BySettling, now).Denial == lockout.Allowed
	return verifiable && target.ownsExpired(status, now)
}

// ReservingLogin returns s with automatic login retries turned off if Oracle refused an expired password that a scheduled rotation will
// replace. Only a few failed logins are allowed, and the rotation needs one attempt to verify the new password.
func (s Snapshot) ReservingLogin() Snapshot {
	refusal := s.Refusal()
	refusedAsExpired := refusal.Charged && s.expired(refusal.last)
	if refusedAsExpired && s.rotates() && s.Integration.Rotation.Method == MethodDirectory {
		s.Policy.HoldPeriod = 0
	}
	return s
}

// ScheduleWarning returns why the policy's schedule cannot keep the password valid, or "".
func (s Snapshot) ScheduleWarning(now time.Time) string {
	p := s.Policy
	hasMethod := s.Integration.Rotation.Method != MethodNone

	switch {
	case s.Integration.NoPassword:
		return ""
	case s.Integration.NoAutoRotate && hasMethod:
		return "no schedule rotates this password: when all applications read it from Vault, run `" +
			s.Mount.Patch(s.target().entry, "auto_rotate=true") + "`"
	case p.RotationKey() == "": // The policy has no schedule, or it is disabled.
		return ""
	case !hasMethod:
		return "the policy has a rotation schedule, but " + RefusedToRotate(s.Integration, NoWay)
	case s.pauseOutlastsPassword(now):
		return fmt.Sprintf("the pause postpones the next rotation to %s, but the password expires on %s: "+
			"shorten the pause, or rotate before it with `%s`",
			clock.Stamp(s.NextRotation(now)), s.ExpiryText(), s.rotateCommand().command)
	case p.RotateBeforeExpiry > 0, s.Expiry().IsZero(): // The schedule follows the expiry, or there is none.
		return ""
	}
	return s.rareRotationsWarning(now)
}

// rareRotationsWarning returns a warning if a password expires between two scheduled rotations, or "".
func (s Snapshot) rareRotationsWarning(now time.Time) string {
	const advice = ": rotate more often, or add rotate_before_expiry to the policy"
	next := s.NextRotation(now)
	life := s.Rules().MaxAge
	gap := s.Policy.longestGap(now)

	switch {
	case next.After(s.Expiry()):
		return fmt.Sprintf("the password expires on %s, before the next rotation on %s%s",
			s.ExpiryText(), clock.Stamp(next), advice)
	case gap >= life:
		return fmt.Sprintf("a password expires after %s, but rotations are up to %s apart%s",
			formatDuration(life), formatDuration(gap), advice)
	case s.Standby == nil:
		return ""
	}

	standbyExpiresFirst := !s.Standby.Expiry().IsZero() && next.After(s.Standby.Expiry())
	if 2*gap >= life || standbyExpiresFirst {
		return "the standby password expires before a rotation replaces it, " +
			"because each account of a pair gets every second rotation" + advice
	}
	return ""
}

// pauseOutlastsPassword reports whether a pause postpones the next rotation to a time after the password's expiry.
func (s Snapshot) pauseOutlastsPassword(now time.Time) bool {
	if !now.Before(s.Integration.PausedUntil) || s.Expiry().IsZero() {
		return false
	}
	next := s.NextRotation(now)
	s.Integration.PausedUntil = time.Time{}
	return !endsBefore(next, s.Expiry()) && next.After(s.NextRotation(now))
}

// longestGap returns the longest time between the next dozen scheduled rotations.
func (p Policy) longestGap(now time.Time) time.Duration {
	schedule, err := ParseCron(p.RotationSchedule)
	if err != nil {
		return p.RotationPeriod
	}

	var longest time.Duration
	slot := slotAfter(schedule, now)
	for range 12 {
		next := slotAfter(schedule, slot)
		longest = max(longest, next.Sub(slot))
		slot = next
	}
	return longest
}

// A PasswordAge holds when a password expires and when to start warning about it. Both are zero if the password never expires.
type PasswordAge struct{ Expiry, WarnFrom time.Time }

// Age returns the expiry and warning times of a password that was set at the given time.
func (p Policy) Age(set time.Time) PasswordAge {
	if p.PasswordMaxAge == 0 || set.IsZero() {
		return PasswordAge{}
	}
	return PasswordAge{set.Add(p.PasswordMaxAge), set.Add(p.PasswordMaxAge - p.ExpiryWarning)}
}

// warns reports whether the time to warn about the password has begun.
func (a PasswordAge) warns(now time.Time) bool {
	return !a.WarnFrom.IsZero() && !now.Before(a.WarnFrom)
}

// ConfigurationWarnings returns a sentence for each problem of the configuration that applications do not notice yet.
func (s Snapshot) ConfigurationWarnings(now time.Time) []string {
	d := s.configurationTrouble(now)
	if d.action.kind != noAction { // the step belongs to the first cause
		d.causes[0] += " " + orRun("To rotate it", d.action)
	}
	return append(d.causes, d.notes...)
}

// configurationTrouble returns a diagnosis with a cause for each problem of the configuration that applications do not notice yet.
func (s Snapshot) configurationTrouble(now time.Time) diagnosis {
	var d diagnosis
	if !s.Integration.NoPassword && s.DirectoryPassword.warns(now) {
		d = directoryExpiring(s.Mount, s.Integration.Directory, s.DirectoryPassword.Expiry, now)
	}

	if cause := s.excludedByDirectory(); cause != "" {
		d.causes = append(d.causes, cause)
	}
	for _, violation := range s.Violations {
		if strings.Contains(violation, runs) {
			d = d.note(s.Mount.Fill(violation))
		} else {
			d.causes = append(d.causes, violation)
		}
	}

	if s.Token != nil && s.Token.StandbyNotServed != nil {
		d.causes = append(d.causes, fmt.Sprintf("After the next rotation the standby account gets no tokens, because %v.", s.Token.StandbyNotServed))
	}
	return d
}

// excludedByDirectory returns a sentence if the integration's directory no longer allows one of its accounts, and otherwise "".
func (s Snapshot) excludedByDirectory() string {
	i := s.Integration
	if i.NotServed == nil && s.Standby != nil {
		i = s.Standby.Integration
	}
	if i.NotServed == nil {
		return ""
	}
	return fmt.Sprintf("The engine does not query the directory %s for %s, and cannot set that user's password: %v.", i.Directory, i.Username, i.NotServed)
}

// ClientCheckAt returns when to check an identity domain's OAuth client next: a day after its last use or failure. A client cannot be
// locked like a user, so daily failures are harmless. After a failure, the result is zero if the policy disables automatic retries.
func ClientCheckAt(h Health, l lockout.Ledger, p Policy, modified, now time.Time) time.Time {
	if p.HoldPeriod == 0 && len(l.Charges) > 0 {
		return time.Time{}
	}

	var last time.Time
	for _, used := range []time.Time{h.LastSuccess, h.Checked, l.Modified(), modified} {
		if !used.After(now.Add(clock.MaxStep)) { // a later time comes from a clock that was ahead
			last = clock.Later(last, used)
		}
	}
	return last.Add(Day)
}

// DaysUntil returns the number of 24-hour days until expiry, rounded down. It is negative as soon as expiry has passed.
func DaysUntil(expiry, now time.Time) int {
	left := expiry.Sub(now)
	days := int(left / Day)
	if left < 0 && left%Day != 0 {
		days--
	}
	return days
}
