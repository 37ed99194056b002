package rotation

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	// lookLimit bounds asking a directory, so that one that hangs leaves time for the login.
	lookLimit = 8 * time.Second
	// justStored is for how long a write shows that this process may write: letting another one takes Vault as long.
	justStored = 5 * time.Second
)

// Look asks a directory about the attempt's user, and says whether it answered.
type Look func(ctx context.Context) (Seen, bool)

// Seen is what a directory showed of a user, and when its answer came: what it is stored with may come much later, in a
// process that was stopped in between.
type Seen struct {
	Status oracle.UserStatus
	At     time.Time
}

// lookOnly asks the directory and takes over what it says. The caller holds the account's lock.
func (v *Verifier) lookOnly(ctx context.Context, user account.ID, a Attempt) error {
	stored, err := v.open(ctx, user)
	if err != nil {
		return err
	}
	ledger, _, err := v.firstLook(ctx, user, a, stored)
	if err != nil {
		return err
	}
	return v.note(ctx, user, ledger)
}

// firstLook asks the directory before a login. Like any request it leaves only after a write of storage, so that a
// backend that may not write any more falls silent. What it gives is not stored yet.
func (v *Verifier) firstLook(ctx context.Context, user account.ID, a Attempt, stored account.Ledger) (ledger account.Ledger, answered bool, err error) {
	if clock.Now().Sub(a.Stored) > justStored {
		if err := v.ledgers.StoreLedger(ctx, user, stored); err != nil {
			return stored, false, fmt.Errorf("note on the login ledger that the directory is asked: %w", err)
		}
	}
	return v.look(ctx, user, a, a.applicable(stored), nil)
}

// secondLook asks the directory after a login, right after that was settled. Without it, what the login said still holds.
func (v *Verifier) secondLook(ctx context.Context, user account.ID, a Attempt, verification *account.Verification, saw func(account.Ledger, oracle.UserStatus) account.Ledger) {
	a.PasswordSet = false // noted with the charge
	after, _, err := v.look(ctx, user, a, verification.Ledger, saw)
	if err == nil && v.note(ctx, user, after) == nil {
		verification.Ledger = after
	}
}

// note stores what a directory said.
func (v *Verifier) note(ctx context.Context, user account.ID, ledger account.Ledger) error {
	if err := v.ledgers.StoreLedger(ctx, user, ledger); err != nil {
		return fmt.Errorf("note what the directory said on the login ledger: %w", err)
	}
	return nil
}

// look asks the directory and takes over what it says; saw, where there is one, notes whether it saw the login
// before it. Without an answer its last word holds no more. seen is the ledger from before; what is stored by then
// is what counts.
func (v *Verifier) look(ctx context.Context, user account.ID, a Attempt, seen account.Ledger, saw func(account.Ledger, oracle.UserStatus) account.Ledger) (ledger account.Ledger, answered bool, err error) {
	limited, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	found, answered := a.Look(limited)
	stored, err := v.ledgers.LoadLedger(ctx, user)
	if err != nil {
		return seen, false, fmt.Errorf("read the login ledger: %w", err)
	}
	ledger = a.applicable(stored)
	if answered {
		if saw != nil {
			ledger = saw(ledger, found.Status)
		}
		ledger = ledger.Observed(account.Observation{
			Directory: a.Directory, IntegrationID: a.IntegrationID, CredentialVersion: a.CredentialVersion,
			Observed: found.At, LedgerRevision: seen.Revision, Status: found.Status,
		}, a.Policy, found.At)
	} else {
		ledger = ledger.NotAnswered()
	}
	return ledger, answered, nil
}

// applicable is a ledger as far as it holds for this attempt.
func (a Attempt) applicable(l account.Ledger) account.Ledger {
	if a.PasswordSet {
		l = l.PasswordSet()
	}
	return l.ObservedBy(a.Directory)
}
