package backend

import (
	"cmp"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file has the warnings about the effect of a policy's write on the integrations that use the policy.

// unrotatedWarnings returns warnings about the integrations that the named policy's schedule does not rotate. Integrations with
// auto_rotate=false are excluded on purpose, so they are listed only if the schedule rotates no integration at all.
func unrotatedWarnings(cache *store.Cache, policy string) (warnings []string) {
	var noDirectory, forbidden, turnedOff []string
	rotatesAny := false
	for _, name := range cache.NamesWith(func(e store.IntegrationEntry) bool { return e.Policy == policy && !e.NoPassword }) {
		s, _ := cache.Snapshot(name)
		switch i := s.Integration; {
		case i.Rotation.Method == account.MethodNone:
			noDirectory = append(noDirectory, name)
		case i.Rotation.UserSharedWithDirectory || i.DirectoryPermissionError() != nil:
			forbidden = append(forbidden, name)
		case i.NoAutoRotate:
			turnedOff = append(turnedOff, name)
		default:
			rotatesAny = true
		}
	}

	warn := func(names []string, advice, command string) {
		if len(names) > 0 {
			warnings = append(warnings, "the schedule does not rotate "+usererror.SomeOf(names)+", because "+advice+", run `"+command+"`")
		}
	}
	warn(noDirectory, "the engine needs a directory to set a password. When you have created a directory",
		shell.AnyMount.Patch("integrations/"+soleNameOrPlaceholder(noDirectory), "directory=DIRECTORY"))
	warn(forbidden, "the directory may not set the password. To see why", shell.AnyMount.Read("status/"+soleNameOrPlaceholder(forbidden)))
	if !rotatesAny {
		warn(turnedOff, "auto_rotate is false. When all applications read the password from Vault",
			shell.AnyMount.Patch("integrations/"+soleNameOrPlaceholder(turnedOff), "auto_rotate=true"))
	}
	return warnings
}

// soleNameOrPlaceholder returns the name to put into a suggested command: the element of names if there is exactly one, and otherwise "NAME".
func soleNameOrPlaceholder(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return "NAME"
}

// lifetimeOverrideWarnings returns at most one warning, if an identity domain's password lifetime overrides password_max_age or
// rotate_before_expiry for an integration of the named policy. The argument next is the policy after the write.
func lifetimeOverrideWarnings(cache *store.Cache, policy string, next account.Policy) []string {
	now := clock.Now()
	next.Modified = now
	for _, name := range cache.NamesWith(func(e store.IntegrationEntry) bool { return e.Policy == policy }) {
		s, _ := cache.Snapshot(name)
		if warning := wording.LifetimeOverrideWarning(withPolicy(s, next), now); warning != "" {
			return []string{warning}
		}
	}
	return nil
}

// ineffectiveScheduleWarnings returns at most one warning, if the rotation schedule in next cannot keep an integration's password valid and
// the stored policy does not have the same problem. The argument next is the named policy after the write.
func ineffectiveScheduleWarnings(cache *store.Cache, policy string, next account.Policy) []string {
	now := clock.Now()
	first := ""
	var names []string
	for _, name := range cache.NamesWith(func(e store.IntegrationEntry) bool {
		return e.Policy == policy && !e.NoAutoRotate && e.RotationMethod() != account.MethodNone
	}) {
		s, _ := cache.Snapshot(name)
		s = s.WithMount(string(shell.AnyMount))
		if next.DisableAutomatedRotation && !s.Policy.DisableAutomatedRotation { // whoever begins a freeze needs no warning of it
			continue
		}
		if warning := wording.ScheduleWarning(withPolicy(s, next), now); warning != "" && warning != wording.ScheduleWarning(s, now) {
			first = cmp.Or(first, "for "+name+", "+warning)
			names = append(names, name)
		}
	}

	switch len(names) {
	case 0:
		return nil
	case 1:
		return []string{first}
	}
	return []string{first + ". The status of " + usererror.SomeOf(names[1:]) + " has such a warning too"}
}

// rotationsMadeDue returns the integrations whose rotation is not due under the named policy, but would be due at once if next replaced it.
func rotationsMadeDue(cache *store.Cache, policy string, next account.Policy) []string {
	now := clock.Now()
	names := cache.NamesWith(func(e store.IntegrationEntry) bool { return e.Policy == policy && !e.NoAutoRotate })
	return slices.DeleteFunc(names, func(name string) bool {
		s, _ := cache.Snapshot(name)
		return !next.RotationDue(withPolicy(s, next).NextRotation(now), now) || s.Policy.RotationDue(s.NextRotation(now), now)
	})
}

// singleAccountsGainingSchedule returns the single accounts that would get a rotation schedule if next replaced the named policy.
func singleAccountsGainingSchedule(cache *store.Cache, policy string, next account.Policy) []string {
	names := cache.NamesWith(func(e store.IntegrationEntry) bool { return e.Policy == policy && !e.NoAutoRotate })
	return slices.DeleteFunc(names, func(name string) bool {
		before, _ := cache.Snapshot(name)
		return before.RotatesInPlace() || !withPolicy(before, next).RotatesInPlace()
	})
}

// withPolicy returns a copy of s in which both accounts have the given policy.
func withPolicy(s account.Snapshot, p account.Policy) account.Snapshot {
	s.Policy = p
	if s.Standby != nil {
		s.Standby = new(withPolicy(*s.Standby, p))
	}
	return s
}
