package rotation

import (
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A WritePlan says which logins a write sends as the integration's users, in the order of the fields. It sends no others. If the
// integration has a directory, as every pair does, each login with a password follows a lookup of its user there. A login with a token uses
// the cached token or requests one, and a signer whose key is not trusted yet first requests one more, to test the key.
//
// A write sends fewer logins than planned in these cases:
//   - It brings back a password that a rotation has replaced, as a repeated deployment script does, and has no cas to confirm that.
//     Writer.requireReusedPasswordLogin refuses the write before the first login. Any other earlier password is tried once, and if
//     Oracle rejects it, later writes of it are refused in the same way.
//   - A required login fails, or the lockout guard denies it. The write ends there, and leaves the integration as it was.
//     plannedWrite.attemptKind selects the guard's rules, such as not to send a password that Oracle has just refused.
//   - It is a dry run, which asks the guard about each planned login, and sends none.
type WritePlan struct {
	CurrentPasswordLogin LoginRequirement // the password of the account that applications use
	StandbyPasswordLogin LoginRequirement // the password of a pair's other account
	CurrentTokenLogin    LoginRequirement // a token for the current account
	StandbyTokenLogin    LoginRequirement // a token for the standby account
	// LookUpInNewDirectory means that the write names a new directory, and looks up there each account whose password it has not sent. For
	// any lookup, the directory may log in as its own user.
	LookUpInNewDirectory bool
	// WatchedLookup is the only request for a watched user. It is a lookup and no login, but can be required or deferred like one.
	WatchedLookup LoginRequirement
}

// loginCount returns how many passwords and tokens the write sends to the pod at most.
func (p WritePlan) loginCount() (count int) {
	for _, requirement := range []LoginRequirement{p.CurrentPasswordLogin, p.StandbyPasswordLogin, p.CurrentTokenLogin, p.StandbyTokenLogin} {
		if requirement == LoginRequired || requirement == LoginOptional {
			count++
		}
	}
	return count
}

// leavesUntested reports whether the write asks for verification, and has a password or client secret for which the plan has no login,
// because it is the stored one, or repeats a watched user. An import only compares passwords, and must not reveal whether one is
// equal.
func (p WritePlan) leavesUntested(write patch.Integration) bool {
	repeats := (write.Password.HasValue() && p.CurrentPasswordLogin == NoLogin) ||
		(write.StandbyPassword.HasValue() && p.StandbyPasswordLogin == NoLogin) ||
		(write.Client.Secret.HasValue() && p.CurrentTokenLogin == NoLogin) ||
		(write.WatchOnly.Value && p.WatchedLookup == NoLogin)
	return repeats && write.Verify && !write.DryRun && !write.ReplaceOnlyIfRefused
}

// A LoginRequirement says whether a write must verify one password or token with a login.
type LoginRequirement int

const (
	// NoLogin sends nothing, and keeps the results of earlier checks.
	NoLogin LoginRequirement = iota
	// LoginAfterRotation sends nothing, because a rotation is unfinished. The first check after the rotation tests the write's new modules
	// or probes.
	LoginAfterRotation
	// LoginDeferred sends nothing, because the operator asked for no verification. The account is unverified until a check logs in.
	// For an earlier password, Writer.requireReusedPasswordLogin changes it to LoginRequired.
	LoginDeferred
	// LoginRequired sends one login, and the write fails unless Oracle accepts it.
	LoginRequired
	// LoginOptional sends one login, unless the password is by then known not to work. A failure is only a warning.
	LoginOptional
)

// NeedsVerification reports whether the write invalidates the results of earlier checks, so that a login must verify the credential, either
// during the write or later.
func (r LoginRequirement) NeedsVerification() bool { return r == LoginRequired || r == LoginDeferred }

// planWrite returns the plan for replacing old with change.Entry. The snapshot is that of old. For a new integration, both are zero. In each
// switch the first case that matches decides, and an empty case leaves NoLogin.
func planWrite(
	options patch.Options, change patch.IntegrationChange, old store.IntegrationEntry, stored account.Snapshot, now time.Time,
) WritePlan {
	next := change.Entry
	newEndpoint := next.ServerURL != old.ServerURL || next.CACert != old.CACert
	newProbes := !sameModules(next.Modules, old.Modules) || !maps.Equal(next.Probes, old.Probes)
	// Earlier checks say nothing about a new address, CA, module, probe or user.
	newTarget := newEndpoint || newProbes || next.Username != old.Username
	rotating := next.Rotation.Phase() != account.PhaseIdle

	requiredOrDeferred := LoginRequired
	if !options.Verify {
		requiredOrDeferred = LoginDeferred
	}

	var plan WritePlan
	if next.Watched() {
		if next.Account() != old.Account() || next.Directory != old.Directory {
			plan.WatchedLookup = requiredOrDeferred
		}
		return plan
	}

	switch {
	case change.SideToRetry == account.SideCurrent:
		plan.CurrentPasswordLogin = requiredOrDeferred
	case next.NoPassword:
	case !change.HasNewPassword && !newTarget: // for example another description, or the stored password again
	case change.IsPodMove && stored.PasswordUnusable(now): // the account needs the new address before it can be repaired
	case change.IsPodMove && rotating && next.Standby == nil: // a pair rotates only its standby
	case !change.IsPodMove && rotating:
		// Only modules and probes can have changed, because package patch refuses other changes during a rotation.
		plan.CurrentPasswordLogin = LoginAfterRotation
	default:
		plan.CurrentPasswordLogin = requiredOrDeferred
	}

	switch {
	case change.SideToRetry == account.SideStandby:
		plan.StandbyPasswordLogin = requiredOrDeferred
	case next.Standby == nil:
	case change.IsPodMove && (rotating || stored.Standby == nil || stored.Standby.PasswordUnusable(now)):
		// The standby is being rotated, or its password is known not to work, so it moves without a login.
	case change.HasNewStandbyLogin || newEndpoint:
		plan.StandbyPasswordLogin = requiredOrDeferred
	case newProbes && plan.CurrentPasswordLogin == LoginRequired:
		// The standby need not pass for the write to succeed: applications do not use it, and no scheduled rotation makes it current while
		// it lacks access to a module.
		plan.StandbyPasswordLogin = LoginOptional
	}

	switch {
	case !next.HasTokens():
	case change.RestoresOldClientSecret && !next.Disabled:
		plan.CurrentTokenLogin = LoginRequired
	case next.Signer != old.Signer || newTarget, next.Client != nil && next.Client.Revision == "":
		plan.CurrentTokenLogin = requiredOrDeferred
	case change.RepeatsSecret && options.Verify && stored.ClientSecretRefused():
		// The write repeats a client secret that the domain has refused. Somebody may have repaired the OAuth application since.
		plan.CurrentTokenLogin = LoginRequired
	case change.RemovesPassword && options.Verify && stored.TokenAccessedModule():
		// Removing a password cannot be undone, so a token that worked before is verified again.
		plan.CurrentTokenLogin = LoginRequired
	}

	if options.Verify && next.Standby != nil && store.AddsSignedUser(old, next, next.Standby.Username) {
		plan.StandbyTokenLogin = LoginRequired
	}
	plan.LookUpInNewDirectory = options.Verify && next.Directory != "" && next.Directory != old.Directory
	return plan
}

// sameModules reports whether a and b contain the same modules in any order.
func sameModules(a, b []oracle.Module) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
