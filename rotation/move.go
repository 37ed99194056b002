package rotation

import (
	"cmp"
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

var errNotOnPod = usererror.New(usererror.Conflict, "somebody changed its address at the same time: read it, then move again")

// Move switches an integration or fusion directory to the URL and certificate authority that an administrator has approved. Unlike
// a write, it keeps all passwords and their age. The entry is stored only if its logins work at the new URL.
//
// Move skips the login if an account's rotation is unfinished or its password is known not to work. The old URL may be gone, so
// the account needs the new URL before it can be repaired. The account's status continues to show the problem.
func (w *Writer) Move(ctx context.Context, move store.Move, ref store.Reference, actor string) error {
	users := w.movingUsers(move, ref)
	// Copy the failed logins to the new URL's ledger, because Oracle counts them per user, whichever URL was used.
	for _, user := range users {
		if err := w.copyCharges(ctx, account.IDOf(user, move.From), account.IDOf(user, move.To)); err != nil {
			return err
		}
	}
	err := w.writeMoved(ctx, move, ref, actor)
	ctx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	for _, user := range users {
		if err := w.leaveAddress(ctx, move, user, err == nil); err != nil {
			w.vault.Logger().Error("the login ledgers could not be updated after a move", "name", ref.Name, "error", err)
		}
	}
	return err
}

func (w *Writer) writeMoved(ctx context.Context, move store.Move, ref store.Reference, actor string) error {
	req := Write{Name: ref.Name, Actor: actor, Verify: true}
	if ref.Kind == store.KindDirectory {
		_, err := w.WriteDirectory(ctx, req, func(old store.DirectoryEntry, _ bool) (DirectoryChange, error) {
			return w.movedDirectory(move, ref.Name, old)
		})
		return err
	}
	change, err := w.WriteIntegration(ctx, req, func(old store.IntegrationEntry, _ bool) (IntegrationChange, error) {
		return w.movedIntegration(move, ref.Name, old)
	})
	if err == nil {
		w.tokens.MovePod(ctx, change.Entry.Signer, move)
	}
	return err
}

// CheckMove returns the error that Move would return before its first login. It changes nothing.
func (w *Writer) CheckMove(move store.Move, ref store.Reference) error {
	if ref.Kind == store.KindDirectory {
		old, _ := w.cache.Directory(ref.Name)
		change, err := w.movedDirectory(move, ref.Name, old.Entry)
		return cmp.Or(err, store.CheckEntry(w.cache, change.Entry))
	}
	old, _ := w.cache.EntryOf(ref.Name)
	change, err := w.movedIntegration(move, ref.Name, old)
	directory, _ := w.cache.Directory(old.Directory)
	if _, movesToo := move.Target(directory.Entry); movesToo {
		change.Entry.Directory = "" // the directory is moving too but still has the old URL, so do not validate against it
	}
	change.Entry.StrictAddress = old.StrictAddress || move.From != move.To
	return cmp.Or(err, store.CheckIntegration(w.cache, ref.Name, old, change.Entry))
}

func (w *Writer) movedIntegration(move store.Move, name string, old store.IntegrationEntry) (IntegrationChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return IntegrationChange{}, errNotOnPod
	}
	idle := old.Rotation.Phase() == account.PhaseIdle
	s, _ := w.cache.Snapshot(name)
	change := IntegrationChange{
		Entry:               old.Clone(),
		Verification:        !old.NoPassword && (idle || old.Standby != nil) && !s.PasswordUnusable(time.Now()), // a pair rotates its standby, so the current account can be tested meanwhile
		StandbyVerification: old.Standby != nil && s.Standby != nil && idle && !s.Standby.PasswordUnusable(time.Now()),
		TokenVerification:   old.Signer != "",
	}
	change.Entry.ServerURL, change.Entry.CACert, change.Entry.Rotation = target.URL, target.CACert, old.Rotation.Moved()
	return change, nil
}

func (w *Writer) movedDirectory(move store.Move, name string, old store.DirectoryEntry) (DirectoryChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return DirectoryChange{}, errNotOnPod
	}
	verify := old.Rotation.Phase() == account.PhaseIdle && !w.cache.DirectorySnapshot(name, store.CachedDirectory{Entry: old}).StoredRefused()
	change := DirectoryChange{Entry: old.Clone(), Changed: verify, Verification: verify}
	change.Entry.URL, change.Entry.CACert, change.Entry.Rotation = target.URL, target.CACert, old.Rotation.Moved()
	change.Entry.PasswordSetTime = old.PasswordSet()
	return change, nil
}

// movingUsers returns the user names of the entry being moved. It omits users that some entry already uses at the new URL.
func (w *Writer) movingUsers(move store.Move, ref store.Reference) (users []string) {
	integration, _ := w.cache.EntryOf(ref.Name)
	logins := integration.Logins()
	if directory, _ := w.cache.Directory(ref.Name); ref.Kind == store.KindDirectory {
		logins = directory.Entry.Logins()
	}
	for _, login := range logins {
		if !w.cache.UsesAccount(account.IDOf(login.Username, move.To)) {
			users = append(users, login.Username)
		}
	}
	return users
}

func (w *Writer) copyCharges(ctx context.Context, from, to account.ID) error {
	source := w.cache.LedgerOf(from)
	if len(source.Charges) == 0 {
		return nil
	}
	return w.verifier.update(ctx, to, func(l account.Ledger) account.Ledger { return l.WithChargesOf(source) })
}

// leaveAddress clears a user's failed logins from the ledger of the unused URL: the old URL after a successful move, or else the new URL.
// The ledger of the URL in use keeps a copy of those failures until a successful login or an operator clears them.
func (w *Writer) leaveAddress(ctx context.Context, move store.Move, user string, moved bool) error {
	left := account.IDOf(user, move.From)
	if !moved {
		if err := w.copyCharges(ctx, account.IDOf(user, move.To), left); err != nil {
			return err
		}
		left = account.IDOf(user, move.To)
	}
	if w.cache.UsesAccount(left) || len(w.cache.LedgerOf(left).Charges) == 0 {
		return nil
	}
	return w.verifier.update(ctx, left, func(l account.Ledger) account.Ledger {
		l.Charges = nil
		return l
	})
}
