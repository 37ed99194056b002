package rotation

import (
	"context"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

var errNotOnPod = usererror.New(usererror.Conflict, "somebody changed its address at the same time: if it still has to move, repeat the move")

// Move switches an integration or fusion directory to the URL and certificate authority that an administrator has approved. Unlike
// a write, it keeps all passwords and their age. The entry is stored only if its logins work at the new URL.
//
// Move skips the login if an account's rotation is unfinished or its password is known not to work. The old URL may be gone, so
// the account needs the new URL before it can be repaired. The account's status continues to show the problem.
//
// The attempt is in the audit record before anything is sent. A password that the new URL has refused is tried again, within the
// operator's login budget.
func (w *Writer) Move(ctx context.Context, move store.MoveApproval, ref store.Reference, actor string) error {
	// Run one move of the entry at a time. A move transfers failed logins between two ledgers, and a concurrent one could miss them.
	unlock, err := w.podMoveLocks.Lock(ctx, ref)
	if err != nil {
		return err
	}
	defer unlock()

	finish, err := w.store.AuditMove(ctx, move, ref, w.entryOf(ref).Logins())
	if err != nil {
		return err
	}

	err = w.moveWithLedgers(ctx, move, ref, actor)
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	if err := finish(ctx, err); err != nil {
		w.vault.Logger().Error("failed to add the result of a pod move to the audit record", ref.Noun(), ref.Name, "error", err)
	}
	return err
}

func (w *Writer) moveWithLedgers(ctx context.Context, move store.MoveApproval, ref store.Reference, actor string) error {
	if err := w.pingTarget(ctx, move, ref); err != nil {
		return err
	}

	users := w.usersNewAtTargetURL(move, ref)
	// Copy the failed logins to the new URL's ledger, because Oracle counts them per user, whichever URL was used.
	for _, user := range users {
		if err := w.copyCharges(ctx, account.IDOf(user, move.From), account.IDOf(user, move.To)); err != nil {
			return err
		}
	}

	err := w.writeMoved(ctx, move, ref, patch.Options{Actor: actor})
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	for _, user := range users {
		if err := w.clearUnusedURLCharges(ctx, move, user, err == nil); err != nil {
			w.vault.Logger().Error("failed to update a user's failed logins after a pod move", ref.Noun(), ref.Name, "user", user, "error", err)
		}
	}
	return err
}

// pingTarget returns an error if an account would move without a login to an address that does not answer, or with a wrong CA.
func (w *Writer) pingTarget(ctx context.Context, move store.MoveApproval, ref store.Reference) error {
	integration, _ := w.entryOf(ref).(store.IntegrationEntry)
	if len(w.UntestedUsers(move, ref)) == 0 && !integration.Watched() {
		return nil
	}

	target, _ := move.Target(w.entryOf(ref))
	limited, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	answer := w.oracle.Ping(limited, oracle.Endpoint{
		ServerURL:    target.URL,
		CACert:       target.CACert,
		Timeout:      target.Timeout,
		AllowedHosts: w.cache.Config().AllowedHosts,
	})
	if answer.Delivery == oracle.Answered {
		return nil
	}

	return usererror.New(usererror.Unreachable, "nothing was stored, because %s Then repeat the move.",
		wording.PodUnreachableMessage(oracle.SurveyResult{Login: oracle.LoginUnproved, Cause: answer}, target.URL))
}

// UntestedUsers returns the users whose passwords Move would take to the new URL without a login.
func (w *Writer) UntestedUsers(move store.MoveApproval, ref store.Reference) (users []string) {
	if ref.Kind == store.KindDirectory {
		old, _ := w.cache.Directory(ref.Name)
		if change, err := w.movedDirectory(move, ref.Name, old.Entry); err == nil && !change.NeedsCheck {
			users = append(users, old.Entry.UserOrClientID)
		}
		return users
	}

	old, _ := w.cache.EntryOf(ref.Name)
	change, err := movedIntegration(move, old)
	if err != nil {
		return nil
	}

	stored, _ := w.cache.Snapshot(ref.Name)
	plan := planWrite(patch.Options{Verify: true}, change, old, stored, clock.Now())
	if !old.NoPassword && plan.CurrentPasswordLogin != LoginRequired {
		users = append(users, old.Username)
	}
	if old.Standby != nil && plan.StandbyPasswordLogin != LoginRequired {
		users = append(users, old.Standby.Username)
	}
	return users
}

// DryRunMove is the dry run of Move. It returns an error if the entry could not be moved, and sends no login and stores nothing.
func (w *Writer) DryRunMove(ctx context.Context, move store.MoveApproval, ref store.Reference) error {
	return w.writeMoved(ctx, move, ref, patch.Options{DryRun: true})
}

// writeMoved writes the new address to one integration or directory, and verifies it there. A dry run sends no login, so it
// checks instead that the lockout guard would allow those that the write needs.
func (w *Writer) writeMoved(ctx context.Context, move store.MoveApproval, ref store.Reference, options patch.Options) error {
	options.Name = ref.Name
	options.Verify = true
	options.RetryRefused = true
	if ref.Kind == store.KindDirectory {
		return w.writeMovedDirectory(ctx, move, options)
	}
	return w.writeMovedIntegration(ctx, move, options)
}

func (w *Writer) writeMovedDirectory(ctx context.Context, move store.MoveApproval, options patch.Options) error {
	old, err := w.storedDirectoryOrZero(ctx, options.Name)
	if err != nil {
		return err
	}
	change, err := w.movedDirectory(move, options.Name, old)
	if err != nil {
		return err
	}

	if _, err := w.writeDirectory(ctx, options, old, change); err != nil {
		return err
	}
	if options.DryRun && change.NeedsCheck {
		return w.checkMoveLoginAllowed(move, store.DirectoryRef(options.Name), old.UserOrClientID, w.cache.DirectoryPolicy(change.Entry))
	}
	return nil
}

func (w *Writer) writeMovedIntegration(ctx context.Context, move store.MoveApproval, options patch.Options) error {
	old, err := w.storedIntegrationOrZero(ctx, options.Name)
	if err != nil {
		return err
	}
	change, err := movedIntegration(move, old)
	if err != nil {
		return err
	}

	// In a real run, the pod's directory has moved by now. In a dry run it still has the old URL, so do not validate against it.
	if options.DryRun && old.Directory != "" && w.DryRunMove(ctx, move, store.DirectoryRef(old.Directory)) == nil {
		change.Entry.Directory = ""
	}

	result, err := w.writeIntegration(ctx, options, old, change)
	if err != nil {
		return err
	}
	if !options.DryRun {
		w.tokens.UpdateSignerPodURL(ctx, result.Entry.Signer, move)
		return nil
	}

	// The dry run of the write has asked the guard without the failed logins at the old URL, which a real run copies to the new one. Ask
	// again with them.
	ref := store.IntegrationRef(options.Name)
	policy, _ := w.cache.Policy(result.Entry.Policy)
	if result.LoginPlan.CurrentPasswordLogin == LoginRequired {
		err = w.checkMoveLoginAllowed(move, ref, result.Entry.Username, policy)
	}
	if err == nil && result.LoginPlan.StandbyPasswordLogin == LoginRequired {
		err = withStandbyAccountPrefix(w.checkMoveLoginAllowed(move, ref, result.Entry.Standby.Username, policy))
	}
	return err
}

// checkMoveLoginAllowed asks the lockout guard about a login at the new URL. It counts the failed logins that a real run would copy there.
func (w *Writer) checkMoveLoginAllowed(move store.MoveApproval, ref store.Reference, user string, policy account.Policy) error {
	ledger := w.cache.LedgerOf(account.IDOf(user, move.To)).WithChargesOf(w.cache.LedgerOf(account.IDOf(user, move.From)))
	decision := lockout.Allow(ledger, policy.Limits, lockout.ByOperator, clock.Now())
	if decision.Denial == lockout.Allowed || decision.Denial == lockout.DenyInFlight { // a real run would wait for a login in flight
		return nil
	}
	owner := account.PasswordOwner{Kind: account.OwnerIntegration, Name: ref.Name}
	if ref.Kind == store.KindDirectory {
		owner.Kind = account.OwnerDirectory
	}
	return usererror.LoginDenied(decision.Denial, "no login would be sent, because %s", wording.DenialTextFor(owner, decision, ""))
}

// entryOf returns the cached integration or directory.
func (w *Writer) entryOf(ref store.Reference) store.Entry {
	if directory, _ := w.cache.Directory(ref.Name); ref.Kind == store.KindDirectory {
		return directory.Entry
	}
	integration, _ := w.cache.EntryOf(ref.Name)
	return integration
}

// movedIntegration returns the change that gives an integration the move's URL and certificate authority.
func movedIntegration(move store.MoveApproval, old store.IntegrationEntry) (patch.IntegrationChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return patch.IntegrationChange{}, errNotOnPod
	}
	change := patch.IntegrationChange{Entry: old.Clone(), IsPodMove: true}
	change.Entry.ServerURL = target.URL
	change.Entry.CACert = target.CACert
	change.Entry.Rotation = old.Rotation.AfterPodMove()
	return change, nil
}

func (w *Writer) movedDirectory(move store.MoveApproval, name string, old store.DirectoryEntry) (patch.DirectoryChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return patch.DirectoryChange{}, errNotOnPod
	}

	verify := old.Rotation.Phase() == account.PhaseIdle && !w.cache.DirectorySnapshot(name, store.CachedDirectory{Entry: old}).Refusal().Charged
	change := patch.DirectoryChange{Entry: old.Clone(), ChangesLogin: verify, NeedsCheck: verify}
	change.Entry.URL = target.URL
	change.Entry.CACert = target.CACert
	change.Entry.Rotation = old.Rotation.AfterPodMove()
	return change, nil
}

// usersNewAtTargetURL returns the user names of the entry being moved. It omits users that some entry already uses at the new URL.
func (w *Writer) usersNewAtTargetURL(move store.MoveApproval, ref store.Reference) (users []string) {
	entry := w.entryOf(ref)
	for _, login := range entry.Logins() {
		users = append(users, login.Username)
	}

	if integration, ok := entry.(store.IntegrationEntry); ok {
		for _, former := range integration.Former {
			// A former standby counts too, because an invalidation may still log in as that user.
			if former.ReplacedOnServerURL == "" {
				users = append(users, former.Username)
			}
		}
	}
	return slices.DeleteFunc(users, func(user string) bool { return w.cache.UsesAccount(account.IDOf(user, move.To)) })
}

func (w *Writer) copyCharges(ctx context.Context, from, to account.ID) error {
	source := w.cache.LedgerOf(from)
	if len(source.Charges) == 0 {
		return nil
	}
	return w.verifier.lockAndUpdateLedger(ctx, to, func(l lockout.Ledger) lockout.Ledger { return l.WithChargesOf(source) })
}

// clearUnusedURLCharges clears a user's failed logins from the ledger of the unused URL: the old URL after a successful move, or else the
// new URL. The ledger of the URL in use keeps a copy of those failures until a successful login or an operator clears them.
func (w *Writer) clearUnusedURLCharges(ctx context.Context, move store.MoveApproval, user string, moved bool) error {
	left := account.IDOf(user, move.From)
	if !moved {
		if err := w.copyCharges(ctx, account.IDOf(user, move.To), left); err != nil {
			return err
		}
		left = account.IDOf(user, move.To)
	}

	ledger := w.cache.LedgerOf(left)
	nothingToClear := len(ledger.Charges) == 0 && (moved || ledger.Observation == nil)
	if w.cache.UsesAccount(left) || nothingToClear {
		return nil
	}

	return w.verifier.lockAndUpdateLedger(ctx, left, func(l lockout.Ledger) lockout.Ledger {
		l.Charges = nil
		return l.AfterFailedLookup() // mark the directory's last answer as outdated, because no check updates this ledger
	})
}
