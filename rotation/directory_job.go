package rotation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// PasswordSet returns when the password of a fusion directory was set, or zero for an identity domain. Entries of earlier
// releases have no date, so their last rotation or write stands in.
func (e DirectoryEntry) PasswordSet() time.Time {
	switch {
	case e.Kind != oracle.FusionDirectory:
		return time.Time{}
	case !e.PasswordSetTime.IsZero():
		return e.PasswordSetTime
	case e.Own && !e.Rotation.LastRotation.IsZero():
		return e.Rotation.LastRotation
	}
	return e.Modified
}

// directoryPolicy returns the policy of a directory's own login. Only a policy that the directory names rotates it.
func (c *Cache) directoryPolicy(entry DirectoryEntry) account.Policy {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.directoryPolicyLocked(entry)
}

func (c *Cache) directoryPolicyLocked(entry DirectoryEntry) account.Policy {
	policy, found := c.policyLocked(cmp.Or(entry.Policy, DefaultPolicyName))
	if !found {
		policy = account.DefaultPolicy()
	}
	policy.DisableAutomatedRotation = policy.DisableAutomatedRotation || entry.Policy == ""
	return policy
}

// DirectorySnapshot returns a directory's own account as a snapshot, so that the rules of integrations apply to it.
func (e *Engine) DirectorySnapshot(name string, k CachedDirectory) account.Snapshot {
	entry := k.Entry
	state := entry.Rotation.state(entry.Passwords())
	if entry.Kind == oracle.FusionDirectory {
		state.Method, state.Shared = account.MethodSelf, e.shared(entry.Account())
	}
	return account.Snapshot{
		Integration: account.Integration{
			Name: name, ID: entry.ID, LoginRevision: entry.LoginRevision, Username: entry.User, ServerURL: entry.URL, Rotation: state,
			PasswordSet: entry.PasswordSet(), BecameCurrent: entry.PasswordSet(),
		},
		Policy: e.directoryPolicy(entry), Ledger: e.ledgerOf(entry.Account()), HostAllowed: oracle.HostAllowed(e.Settings().AllowedHosts, entry.URL),
	}
}

// directoryDue returns what a directory needs next, and when. Checks of integrations test most directories, but not a held
// one, or one that only renews certificates.
func (e *Engine) directoryDue(name string, now time.Time) (account.Action, time.Time) {
	known, found := e.Directory(name)
	if !found {
		return account.ActionSkip, time.Time{}
	}
	s := e.DirectorySnapshot(name, known)
	if known.Entry.Kind == oracle.FusionDirectory {
		return account.ActionRotate, s.DirectoryDue(now)
	}
	renews := slices.ContainsFunc(e.SignerNames(), func(signer string) bool {
		entry, _ := e.Signer(signer)
		return entry.Signer.Directory == name
	})
	if !renews && len(s.Ledger.Charges) == 0 {
		return account.ActionSkip, time.Time{}
	}
	return account.ActionCheck, account.ClientCheckAt(known.health, s.Ledger, s.Policy, known.Entry.Modified)
}

func (e *Engine) directoryTimes(name string, now time.Time) (sweep.Times, bool) {
	known, found := e.Directory(name)
	_, due := e.directoryDue(name, now)
	return sweep.Times{Host: known.Entry.URL, Due: due}, found
}

// sweepDirectory does what is due for a directory.
func (e *Engine) sweepDirectory(ctx context.Context, name string, result sweep.Result, permit sweep.Permit) sweep.Result {
	if err := permit.Take(ctx); err != nil {
		result.Reason = string(account.DenyInFlight)
		return result
	}
	action, due := e.directoryDue(name, time.Now())
	if due.IsZero() || due.After(time.Now()) {
		return result
	}
	ctx, cancel := e.rotationContext(ctx)
	defer cancel()
	snapshot := func() account.Snapshot {
		known, _ := e.Directory(name)
		return e.DirectorySnapshot(name, known)
	}
	owner := account.Owner{Kind: account.OwnerDirectory, Name: name}
	options := RotateOptions{By: account.ByEngine, Actor: account.ActorEngine}
	var err error
	switch s := snapshot(); {
	case action == account.ActionCheck:
		err = e.DirectoryClient.checkClient(ctx, name)
	case s.Integration.Rotation.Phase != account.PhaseIdle:
		_, err = e.Rotator.Resume(ctx, owner, options)
	case s.StoredRefused():
		_, err = e.Rotator.TryKept(ctx, owner, account.SideCurrent, func() bool { return snapshot().StoredRefused() })
	default:
		_, err = e.Rotator.Rotate(ctx, owner, options)
	}
	if result.Action = action; err != nil && !errors.Is(err, ErrRunning) && !errors.Is(err, ErrOvertaken) {
		result.Failed, result.Reason = true, "storage"
		e.vault.Logger().Error("the rotation or check of a directory could not go on", "directory", name, "error", err)
	}
	return result
}

// checkClient logs an identity domain's client in with its secret, even if it is held.
func (v *DirectoryClient) checkClient(ctx context.Context, name string) error {
	ctx, cancel := v.detach(ctx)
	defer cancel()
	d, target, _, err := v.directories.LoadDirectory(ctx, name)
	if err != nil {
		return err
	}
	unlock, err := v.verifier.locks.Lock(ctx, d.Account())
	if err != nil {
		return err
	}
	err = v.verifier.amend(ctx, d.Account(), func(l account.Ledger) account.Ledger {
		l.Charges = nil
		return l
	})
	if unlock(); err == nil {
		v.lookUps.ForgetToken(target)
		v.LogIn(ctx, name)
	}
	return err
}
