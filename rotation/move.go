package rotation

import (
	"cmp"
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

var errNotOnPod = usererror.New(usererror.Conflict, "somebody changed its address at the same time: read it, then move again")

// Move gives an integration or fusion directory the address and certificate authority that an administrator has permitted.
// Unlike a write, it keeps all passwords and their age. The entry is stored only if its logins work at the new address.
//
// An entry with an unfinished rotation is moved without a login, because the valid password is unknown and the old address may
// be gone. The rotation then continues at the new address, and verifies the password there.
func (w *Writer) Move(ctx context.Context, move store.Move, ref store.Reference, actor string) error {
	req := Write{Name: ref.Name, Actor: actor, Verify: true}
	if ref.Kind == store.KindDirectory {
		_, err := w.WriteDirectory(ctx, req, func(old store.DirectoryEntry, _ bool) (DirectoryChange, error) {
			change, err := movedDirectory(move, old)
			if err == nil {
				err = w.copyCharges(ctx, move, old)
			}
			return change, err
		})
		return err
	}
	change, err := w.WriteIntegration(ctx, req, func(old store.IntegrationEntry, _ bool) (IntegrationChange, error) {
		change, err := movedIntegration(move, old)
		if err == nil {
			err = w.copyCharges(ctx, move, old)
		}
		return change, err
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
		change, err := movedDirectory(move, old.Entry)
		return cmp.Or(err, store.CheckEntry(w.cache, change.Entry))
	}
	old, _ := w.cache.EntryOf(ref.Name)
	change, err := movedIntegration(move, old)
	directory, _ := w.cache.Directory(old.Directory)
	if _, movesToo := move.Target(directory.Entry); movesToo {
		change.Entry.Directory = "" // it serves the new address only after its own move
	}
	change.Entry.StrictAddress = old.StrictAddress || move.From != move.To
	return cmp.Or(err, store.CheckIntegration(w.cache, ref.Name, old, change.Entry))
}

func movedIntegration(move store.Move, old store.IntegrationEntry) (IntegrationChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return IntegrationChange{}, errNotOnPod
	}
	idle := old.Rotation.Phase() == account.PhaseIdle
	change := IntegrationChange{
		Entry:               old.Clone(),
		Verification:        !old.NoPassword && (idle || old.Standby != nil), // a pair's rotation affects only the standby
		StandbyVerification: old.Standby != nil && idle,
		TokenVerification:   old.Signer != "",
	}
	change.Entry.ServerURL, change.Entry.CACert, change.Entry.Rotation = target.URL, target.CACert, old.Rotation.Moved()
	return change, nil
}

func movedDirectory(move store.Move, old store.DirectoryEntry) (DirectoryChange, error) {
	target, changed := move.Target(old)
	if !changed {
		return DirectoryChange{}, errNotOnPod
	}
	idle := old.Rotation.Phase() == account.PhaseIdle
	change := DirectoryChange{Entry: old.Clone(), Changed: idle, Verification: idle}
	change.Entry.URL, change.Entry.CACert, change.Entry.Rotation = target.URL, target.CACert, old.Rotation.Moved()
	change.Entry.PasswordSetTime = old.PasswordSet()
	return change, nil
}

// copyCharges copies the failed logins of an entry's users to their ledgers at the new address, because Oracle still counts them.
func (w *Writer) copyCharges(ctx context.Context, move store.Move, entry store.Entry) error {
	for _, login := range entry.Logins() {
		from, to := account.IDOf(login.Username, move.From), account.IDOf(login.Username, move.To)
		old := w.cache.LedgerOf(from)
		if from == to || len(old.Charges) == 0 {
			continue
		}
		// Refuse here, while reconcile can still reset the count: it only reaches the ledger of the stored address.
		if decision := account.Allow(old, account.DefaultPolicy(), account.ByPerson, time.Now()); decision.Denial == account.DenyInARow {
			return usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent: %s", account.Denied(decision))
		}
		if err := w.verifier.update(ctx, to, func(l account.Ledger) account.Ledger { return l.WithChargesOf(old) }); err != nil {
			return err
		}
	}
	return nil
}
