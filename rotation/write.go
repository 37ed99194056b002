package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Writer verifies and stores an operator's changes to integrations and directories.
type Writer struct {
	dependencies
	tokenChecker *tokenChecker
	podMoveLocks keylock.Locks[store.Reference]
}

// An IntegrationWriteResult describes a successful write. For a dry run, it describes the write as if Oracle had accepted every login.
type IntegrationWriteResult struct {
	Change                 patch.IntegrationChange // what the write asked for, before its logins
	LoginPlan              WritePlan
	Entry                  store.IntegrationEntry
	Snapshot               account.Snapshot
	NextRotation           time.Time // when the next rotation is due; that rotation may start before the write returns
	EnablesInPlaceRotation bool      // the write makes a schedule rotate the password that applications use
	RepeatsUntestedSecret  bool      // the write asks to verify a password or client secret that was already stored, and has not sent it
	Warnings               []string  // the warnings of Change, then those from the logins and from storing the entry
}

// A plannedWrite is a valid change with its plan. The steps of the write get it by value, and change nothing in it.
type plannedWrite struct {
	patch.Options
	patch.IntegrationChange
	old                      store.IntegrationEntry // the stored entry; zero for a new integration
	plan                     WritePlan
	usersWithEarlierPassword []string // the users for whom the write brings back an earlier password
}

// WriteIntegration applies p to the stored integration, verifies the result, and stores it. A failed verification is recorded in the
// login ledger, and leaves the integration's fields unchanged.
func (w *Writer) WriteIntegration(ctx context.Context, p patch.Integration) (IntegrationWriteResult, error) {
	old, err := w.storedIntegrationOrZero(ctx, p.Name)
	if err != nil {
		return IntegrationWriteResult{}, err
	}

	stored, _ := w.cache.Snapshot(p.Name)
	change, err := p.Apply(old, stored, clock.Now(), secret.NewStored(rand.Text()))
	if err != nil {
		return IntegrationWriteResult{}, err
	}

	// A dry run must not confirm a guess of a password that Vault has held.
	if !p.DryRun && !p.PasswordSetTime.Null {
		if err := w.applyKnownPasswordDates(ctx, p.Name, old, &change); err != nil {
			return IntegrationWriteResult{}, err
		}
	}
	if err := w.detectReusedClientSecret(ctx, p, old, &change); err != nil {
		return IntegrationWriteResult{}, err
	}

	result, err := w.writeIntegration(ctx, p.Options, old, change)
	result.RepeatsUntestedSecret = result.LoginPlan.leavesUntested(p)
	return result, err
}

// applyKnownPasswordDates sets the date of a password that is written without one, for a new integration or a new standby, to the date
// known to the audit record. Otherwise, storing the same password under another integration's name would reset its age.
func (w *Writer) applyKnownPasswordDates(ctx context.Context, name string, old store.IntegrationEntry, change *patch.IntegrationChange) error {
	recall := func(isNew bool, password *store.PasswordsEntry, remark *account.DateRemark) error {
		if !isNew || *remark != account.AgeAssumed {
			return nil
		}

		age, err := w.store.RecallPasswordAuditAge(ctx, name, old, *password)
		if date := age.DateIfStoredAgain(); !date.SetAt.IsZero() {
			password.PasswordSetTime = date.SetAt
			password.PasswordSetSource = date.Source
			*remark = account.AgeRecalled
		}
		return err
	}

	return cmp.Or(
		recall(old.ID == "", &change.Entry.PasswordsEntry, &change.PasswordDateRemark),
		recall(old.Standby == nil, change.Entry.Standby, &change.StandbyDateRemark),
	)
}

// storedIntegrationOrZero returns an integration with its passwords, or the zero entry if there is none. It also loads the cache.
func (w *Writer) storedIntegrationOrZero(ctx context.Context, name string) (store.IntegrationEntry, error) {
	if err := w.cache.Load(ctx); err != nil {
		return store.IntegrationEntry{}, err
	}
	entry, _, err := store.Optional(w.store.Integration(ctx, name))
	return entry, err
}

// writeIntegration replaces old with change.Entry. It checks the entry against the other entries, plans the logins, sends them, and stores
// the entry. It holds no lock of the entry during the logins, so commit repeats the checks.
func (w *Writer) writeIntegration(
	ctx context.Context, options patch.Options, old store.IntegrationEntry, change patch.IntegrationChange,
) (IntegrationWriteResult, error) {
	if !options.DryRun {
		if err := cmp.Or(w.bindSignerAndDirectoryPods(ctx, old), w.bindSignerAndDirectoryPods(ctx, change.Entry)); err != nil {
			return IntegrationWriteResult{}, err
		}
	}

	// Ask for a confirmation only if the write is otherwise valid.
	change.Entry.MustMatchSignerPod = mustEnforceSignerPod(old, change.Entry)
	if err := cmp.Or(
		store.CheckIntegration(w.cache, options.Name, old, change.Entry),
		store.CheckMayWatch(w.cache, options.Name, old, change.Entry, change.IsPodMove),
		change.MissingConfirmationErr,
	); err != nil {
		return IntegrationWriteResult{}, err
	}

	// Reserve the accounts for this write. When the write ends, ReleaseUnusedAccountClaims frees those that the stored entry does not use.
	if !options.DryRun {
		defer w.cache.ReleaseUnusedAccountClaims(options.Name, old, change.Entry)
	}
	if err := w.claimAccounts(options, change.Entry); err != nil {
		return IntegrationWriteResult{}, err
	}

	if change.Entry.ID == "" {
		change.Entry.ID = rand.Text()
	}
	stored, _ := w.cache.Snapshot(options.Name)
	p, err := w.requireReusedPasswordLogin(ctx, plannedWrite{
		Options:           options,
		IntegrationChange: change,
		old:               old,
		plan:              planWrite(options, change, old, stored, clock.Now()),
	})
	if err != nil {
		return IntegrationWriteResult{}, err
	}

	p.Entry = p.withClientSecretRevision()

	var logins loginResults
	if err := w.verifyPasswords(ctx, p, &logins); err != nil {
		return IntegrationWriteResult{}, err
	}
	if err := w.verifyTokens(ctx, p, &logins); err != nil {
		return IntegrationWriteResult{}, err
	}
	if p.plan.WatchedLookup == LoginDeferred {
		logins.warnings = append(logins.warnings, "stored without a lookup: the user is unchecked until the identity domain has been asked")
	}

	if p.DryRun {
		return w.preview(p, logins), nil
	}
	if p.plan.WatchedLookup == LoginRequired {
		if err := w.lookUpWatched(ctx, p); err != nil {
			return IntegrationWriteResult{}, err
		}
	}
	if p.plan.LookUpInNewDirectory {
		w.lookUpInNewDirectory(ctx, p, logins)
	}
	return w.commit(ctx, p, logins)
}

// mustEnforceSignerPod reports whether next may get tokens only for its signer's pod, and so returns its MustMatchSignerPod. An entry from
// an earlier release of the plugin is exempt until a write changes its signer, user or pod.
func mustEnforceSignerPod(old, next store.IntegrationEntry) bool {
	if next.Signer != "" && old.MustMatchSignerPod {
		return true
	}
	return slices.ContainsFunc(next.Logins(), func(l store.LoginWithFieldNames) bool { return store.AddsSignedUser(old, next, l.Username) })
}

// bindSignerAndDirectoryPods makes an integration's signer and directory store which pods they serve, unless they have done so. They derive
// those pods from their integrations, so a write or deletion of one could otherwise change the result. A watched user has no part in that.
func (w *Writer) bindSignerAndDirectoryPods(ctx context.Context, entry store.IntegrationEntry) error {
	if entry.Watched() {
		return nil
	}
	return cmp.Or(w.tokens.BindSignerPod(ctx, entry.Signer), w.store.BindDirectoryPods(ctx, entry.Directory))
}

// claimAccounts reserves an integration's accounts during a write, so that no other integration can take them. A dry run reserves none.
func (w *Writer) claimAccounts(options patch.Options, entry store.IntegrationEntry) error {
	claim := w.cache.Claim
	if options.DryRun {
		claim = w.cache.MayClaim
	}
	for _, user := range entry.Accounts() {
		if owner, claimed := claim(user, options.Name); !claimed {
			return errAccountTaken(owner)
		}
	}
	return nil
}

// errAccountTaken returns the error for an account that another integration uses. Sharing an account is refused because the integrations
// would use up each other's login budget.
func errAccountTaken(owner string) error {
	return usererror.New(usererror.UserTaken, "integration %q already has this user on this pod: change that integration, or use another user", owner)
}
