package wording

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file builds the warnings about problems in a policy or a configuration that do not affect applications yet.

// ScheduleWarning returns why the policy's schedule cannot keep the password valid, or "".
func ScheduleWarning(s account.Snapshot, now time.Time) string {
	p := s.Policy
	hasMethod := s.Integration.Rotation.Method != account.MethodNone

	switch {
	case s.Integration.NoPassword:
		return ""
	case s.RotatesIfTurnedOn(now):
		return "no schedule rotates this password. When all applications read the password from Vault, run `" +
			s.Mount.Patch(targetOf(s).entryPath, "auto_rotate=true") + "`"
	case s.Frozen():
		return FreezeWarning(s.Mount, s.Integration.Policy)
	case p.RotationScheduleKey() == "": // The policy has no schedule, or it is disabled.
		return ""
	case !hasMethod:
		return "the policy has a rotation schedule, but " + RotationNotStartedText(s.Integration, account.NoWay)
	case s.PauseOutlastsPassword(now):
		when := "beforehand"
		if s.RotationEndsCachedPassword(now) {
			when = "after " + clock.Stamp(s.StandbyCachedUntil) + ", when applications have dropped the standby's password,"
		}
		return fmt.Sprintf("the pause postpones the next rotation to %s, but the password expires on %s. Shorten the pause, or rotate the password "+
			"%s with `%s`", clock.Stamp(s.NextRotation(now)), s.ExpiryTimeText(), when, rotateCommand(s).command)
	case p.RotateBeforeExpiry > 0, s.Expiry().IsZero(): // Rotations precede the expiry, or no expiry is known.
		return ""
	}
	return rareRotationsWarning(s, now)
}

// FreezeWarning returns the warning for a password whose scheduled rotations the named policy holds back.
func FreezeWarning(mount shell.Mount, policy string) string {
	return "the policy " + policy + " has frozen scheduled rotations. To end the freeze, run `" +
		mount.Patch("policies/"+policy, "disable_automated_rotation=false") + "`"
}

// FreezeCause is the sentence with which a reminder of an expiry names a freeze.
const FreezeCause = "The policy has turned off scheduled rotations (disable_automated_rotation)."

// rareRotationsWarning returns a warning if a password expires between two scheduled rotations, or "".
func rareRotationsWarning(s account.Snapshot, now time.Time) string {
	const advice = ". Rotate more often, or add rotate_before_expiry to the policy"
	next := s.NextRotation(now)
	life := s.ExpiryAndLockRules().MaxAge
	gap := s.Policy.LongestRotationGap(now)

	switch {
	case next.After(s.Expiry()):
		return fmt.Sprintf("the password expires on %s, before the next rotation on %s%s",
			s.ExpiryTimeText(), clock.Stamp(next), advice)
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

// RefusalBlocksRotationWarning returns a warning if a scheduled rotation is due, but does not run because Oracle refuses the password that it would
// replace. Otherwise it returns "".
func RefusalBlocksRotationWarning(s account.Snapshot, now time.Time) string {
	if !s.RefusalBlocksRotation(now) {
		return ""
	}
	if s.AnyPasswordLikelyRefused(now) {
		return "not rotated: " + RotationFailureText(s, account.PasswordNotOwn, now)
	}
	offer := "not rotated: " + RotationNotStartedText(s.Integration, account.PasswordNotOwn) + " with `" + rotateCommand(s).command + "`"
	if right := (messageInput{Snapshot: s}).missingRightText(); right != "" {
		return offer + ". " + strings.TrimSuffix(right, ".")
	}
	return offer
}

// UnreadDomainPolicyWarning returns a warning if the identity domain knows the user but its password policy could not be read, or "".
func UnreadDomainPolicyWarning(s account.Snapshot) string {
	status, _, _ := s.UserStatus()
	if s.Integration.DirectoryKind != oracle.IdentityDomain || s.Integration.OnlyTokens() || status.Found != oracle.Yes {
		return ""
	}

	const unread = "the identity domain's password policy could not be read, so the expiry is assumed from "
	advice := fmt.Sprintf("Let the client of the directory %s read PasswordPolicies, for example with the app role %s (untested)",
		s.Integration.Directory, policyRole)
	switch {
	case status.Rules == oracle.PasswordAndLockRules{}:
		return unread + "password_max_age. " + advice + ", or set password_max_age in the integration's policy to Oracle's value, as in `" +
			s.Mount.Patch("policies/POLICY", "password_max_age=90d") + "`"
	case s.Ledger.Observation.RulesFromEarlierLookup:
		return unread + "the rules that were last read. " + advice
	}

	return ""
}

// policyRole is a small app role that may read an identity domain's password policies (OCI IAM, AppRole Permissions).
const policyRole = "Reset Password"

// LifetimeOverrideWarning returns a warning if the identity domain's password lifetime overrides password_max_age or rotate_before_expiry
// in a policy that somebody has written. Otherwise it returns "".
func LifetimeOverrideWarning(s account.Snapshot, now time.Time) string {
	if s.Integration.NoPassword || s.Policy.Modified.IsZero() {
		return ""
	}

	warning := domainMaxAgeWarning(s, now)
	if warning == "" && s.Standby != nil {
		return LifetimeOverrideWarning(*s.Standby, now)
	}
	return warning
}

// domainMaxAgeWarning returns the warning of LifetimeOverrideWarning for the account of s alone, and ignores its standby.
func domainMaxAgeWarning(s account.Snapshot, now time.Time) string {
	p := s.Policy
	rules := s.ExpiryAndLockRules()

	// The domain's password lifetime does not matter if scheduled rotations replace the password within the policy's password_max_age.
	rotatedAfter := p.LongestRotationGap(now) // zero without a period or a cron schedule
	if s.Integration.Rotation.Pair {
		rotatedAfter *= 2 // each account gets every second rotation
	}
	rotatedInTime := rotatedAfter > 0 && (p.PasswordMaxAge == 0 || rotatedAfter <= p.PasswordMaxAge)
	if !rules.MaxAgeFromDirectory || rotatedInTime {
		return ""
	}

	const advice = ". To have the password replaced sooner, give the policy a rotation_period that is short enough"
	switch user := s.Integration.Username; {
	case p.PasswordMaxAge > 0 && rules.MaxAge > p.PasswordMaxAge:
		return fmt.Sprintf("the identity domain lets the password of %s live for %s, "+
			"so the policy's password_max_age of %s has no effect%s",
			user, formatDuration(rules.MaxAge), formatDuration(p.PasswordMaxAge), advice)
	case rules.MaxAge == 0 && (p.PasswordMaxAge > 0 || p.RotateBeforeExpiry > 0):
		return fmt.Sprintf("the identity domain never expires the password of %s, "+
			"so the policy's password_max_age and rotate_before_expiry have no effect%s", user, advice)
	}
	return ""
}

// ConfigurationWarnings returns a sentence for each problem of the configuration that applications do not notice yet.
func ConfigurationWarnings(s account.Snapshot, now time.Time) (warnings []string) {
	if s.DirectoryPasswordExpiring(now) {
		d := directoryExpiring(s.Mount, s.Integration.Directory, s.DirectoryPasswordExpiry.Expiry, now)
		warnings = append(warnings, d.causes[0]+" "+offerCommandText("To rotate the directory's password", d.action))
	}

	d := ownConfigurationTrouble(s)
	return slices.Concat(warnings, d.causes, d.warnings)
}

// configurationTrouble returns the diagnosis for the reason configuration_trouble. The integration's own problems come first, because the
// directory's status reports the expiry of the directory's password too.
func (t messageInput) configurationTrouble() diagnosis {
	expiring := directoryExpiring(t.Mount, t.Integration.Directory, t.DirectoryPasswordExpiry.Expiry, t.now)
	switch {
	case t.OnlyDirectoryPasswordExpiring(t.verdict):
		return expiring
	case t.DirectoryPasswordExpiring(t.now):
		return ownConfigurationTrouble(t.Snapshot).note(expiring.causes...)
	}
	return ownConfigurationTrouble(t.Snapshot)
}

// ownConfigurationTrouble returns a diagnosis with a cause for each problem of the configuration that concerns only this integration.
func ownConfigurationTrouble(s account.Snapshot) diagnosis {
	var d diagnosis
	if cause := excludedByDirectoryText(s); cause != "" {
		d.causes = append(d.causes, cause)
	}
	for _, violation := range s.EntryValidationMessages {
		if strings.Contains(violation, commandPrefix) {
			d = d.warn(s.Mount.Fill(violation))
		} else {
			d.causes = append(d.causes, violation)
		}
	}

	if s.Token != nil && s.Token.StandbySignerAllowlistErr != nil {
		d.causes = append(d.causes, fmt.Sprintf("After the next rotation the standby account gets no tokens, because %v.", s.Token.StandbySignerAllowlistErr))
	}
	return d
}

// excludedByDirectoryText returns a sentence if the integration's directory no longer allows one of its accounts, and otherwise "".
func excludedByDirectoryText(s account.Snapshot) string {
	i, found := s.ExcludedByDirectory()
	if !found {
		return ""
	}
	if i.Watched {
		return fmt.Sprintf("The engine cannot watch %s through the directory %s, because %v.", i.Username, i.Directory, i.DirectoryAllowlistErr)
	}
	return fmt.Sprintf("The engine cannot look up %[2]s or set this user's password through the directory named %[1]s, because %[3]v.",
		i.Directory, i.Username, i.DirectoryAllowlistErr)
}
