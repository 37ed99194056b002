package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// A DirectoryWriteResult describes a successful write to a directory.
type DirectoryWriteResult struct {
	Entry             store.DirectoryEntry
	DomainHostChanged bool // the write gave an identity domain another host or port, and so made it forget its pods
	Warnings          []string
}

// WriteDirectory applies p to the stored directory, verifies the result, and stores it.
func (w *Writer) WriteDirectory(ctx context.Context, p patch.Directory) (DirectoryWriteResult, error) {
	old, err := w.storedDirectoryOrZero(ctx, p.Name)
	if err != nil {
		return DirectoryWriteResult{}, err
	}

	change, err := p.Apply(old, clock.Now())
	if err != nil {
		return DirectoryWriteResult{}, err
	}

	ref := store.DirectoryRef(p.Name)
	if err := store.CheckCrossPodOverwrite(w.cache, ref, old, change.Entry); err != nil {
		return DirectoryWriteResult{}, err
	}
	if !p.Force {
		change.MissingConfirmationErr = cmp.Or(change.MissingConfirmationErr, store.CheckNoneExcluded(w.cache, ref, old, change.Entry))
	}
	return w.writeDirectory(ctx, p.Options, old, change)
}

// storedDirectoryOrZero returns a directory with its secret, or the zero entry if there is none. It also loads the cache.
func (w *Writer) storedDirectoryOrZero(ctx context.Context, name string) (store.DirectoryEntry, error) {
	if err := w.cache.Load(ctx); err != nil {
		return store.DirectoryEntry{}, err
	}
	entry, _, err := store.Optional(w.store.Directory(ctx, name))
	return entry, err
}

// writeDirectory replaces old with change.Entry. It checks the entry against the other entries, tests its login, and stores it.
func (w *Writer) writeDirectory(
	ctx context.Context, options patch.Options, old store.DirectoryEntry, change patch.DirectoryChange,
) (DirectoryWriteResult, error) {
	// Ask for a confirmation only if the write is otherwise valid.
	if err := cmp.Or(w.checkDirectoryChange(old, change.Entry), change.MissingConfirmationErr); err != nil {
		return DirectoryWriteResult{}, err
	}
	if options.DryRun {
		return DirectoryWriteResult{Entry: change.Entry, Warnings: change.Warnings}, nil
	}

	if change.Entry.ID == "" {
		change.Entry.ID = rand.Text()
	}
	if change.ChangesLogin {
		change.Entry.LoginRevision = old.LoginRevision + 1
	}

	restores, err := w.checkEarlierDirectorySecret(ctx, options, old, change.Entry)
	if err != nil {
		return DirectoryWriteResult{}, err
	}

	var look *oracle.LookupResult // nil if the login is not tested
	switch {
	case change.NeedsCheck && options.Verify, restores:
		result, err := w.verifyDirectory(ctx, options, old, change, restores)
		if err != nil {
			return DirectoryWriteResult{}, err
		}
		look = &result
		if !options.Verify {
			change.Warnings = append(change.Warnings, loginAnywayWarning)
		}

		// A rotation of a fusion directory's own password needs to know that the password has worked. Client secrets are not rotated.
		if look.Login == oracle.LoginAccepted && change.Entry.Kind == oracle.FusionDirectory {
			change.Entry.StoredPasswordEverWorked = true
			change.Entry.AnyPasswordEverWorked = true
		}
		// The lookup failed, but the write required only an accepted login, as for a client that just renews certificates. Do not store the
		// failure as the directory's health.
		if !look.Answered() {
			look = nil
		}
	case change.ChangesLogin: // the operator has asked for no test
		change.Warnings = append(change.Warnings,
			"stored without a login: the state is unchecked until the next check of an integration with this directory")
	}

	return w.commitDirectory(ctx, options.Name, old, change, look)
}

// checkDirectoryChange returns an error if the other entries or the settings forbid changing a directory from old to next.
func (w *Writer) checkDirectoryChange(old, next store.DirectoryEntry) error {
	return cmp.Or(store.CheckHostAndReferences(w.cache, next), store.CheckClientNotShared(w.cache, old, next))
}

// verifyDirectory tests the directory's login by looking up a user. It returns an error if the write must be rejected. Set restores if the
// write brings back a secret that the directory had earlier.
func (w *Writer) verifyDirectory(
	ctx context.Context, options patch.Options, old store.DirectoryEntry, change patch.DirectoryChange, restores bool,
) (oracle.LookupResult, error) {
	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()

	next := change.Entry
	policy := w.cache.DirectoryPolicy(next)
	directory := next.ToAccount(options.Name)

	// Verify uses the fingerprint to recognize and skip a recently refused secret. Omit the fingerprint if the login is unchanged, so
	// that an operator can resend the same secret to retest it and lift a hold. With retry_refused, omit it for a refused secret too.
	if change.ChangesLogin {
		var err error
		if directory, err = w.store.DirectoryWithFingerprint(ctx, options.Name, next); err != nil {
			return oracle.LookupResult{}, err
		}

		// Tell Verify whether the secret differs from the one stored for this account. If so, a refusal says nothing about the stored secret.
		directory.SecretBeingWritten = !next.Secret.Equal(old.Secret) || next.Account() != old.Account()
		if options.RetryRefused && w.cache.LedgerOf(next.Account()).RejectedSince(directory.Fingerprint, time.Time{}) {
			directory.Fingerprint = ""
		}
	}

	look, decision, err := w.directories.Verify(ctx, directory, w.cache.DirectoryLogin(next), policy, store.ProbeUser(next))
	if err != nil {
		return oracle.LookupResult{}, err
	}
	look.Answer = withoutNewUser(look.Answer, old, next.UserOrClientID)

	if restores && look.Login == oracle.LoginRefused && directory.Fingerprint != "" {
		w.noteEarlierPasswordRefused(ctx, next.Account(), directory.Fingerprint)
	}
	switch {
	case restores && look.Login != oracle.LoginAccepted:
		const otherwise = "write it with retry_refused=true when Oracle accepts logins, or set a new one and write that"
		return look, errEarlierPasswordUnverified(decision, oracle.SurveyResult{Login: look.Login, Cause: look.Answer}, next.URL, otherwise)
	case decision.Denial != lockout.Allowed:
		return look, errDirectoryDenied(options.Name, decision)
	case !options.Verify:
		return look, nil
	}
	return look, directoryLookupError(next, look)
}

// errDirectoryDenied returns the error for a write whose login the lockout guard has denied.
func errDirectoryDenied(name string, decision lockout.Decision) error {
	if decision.Denial == lockout.DenyPasswordRefused {
		return usererror.LoginDenied(decision.Denial, "nothing was stored and no login was sent, because Oracle rejected this secret before, and "+
			"the engine does not try it again until %s. Write the right secret. If this secret is right and the user was unlocked since, store "+
			"it with verify_connection=false, then send it once more", clock.Stamp(decision.Until))
	}

	owner := account.PasswordOwner{Kind: account.OwnerDirectory, Name: name}
	return usererror.LoginDenied(decision.Denial, "nothing was stored and no login was sent, because %s",
		wording.NewPasswordDenialText(owner, decision, account.SideCurrent))
}

// directoryLookupError returns an error if the look-up's result prevents the write.
func directoryLookupError(entry store.DirectoryEntry, look oracle.LookupResult) error {
	userField, secretField := store.DirectoryLoginFieldNames(entry.Kind)
	switch {
	case look.Answered():
		return nil
	case look.Login == oracle.LoginRefused && entry.Kind == oracle.IdentityDomain:
		return usererror.New(usererror.LoginRefused, "nothing was stored, because Oracle rejected %s and %s (%s). Compare both with the "+
			"application in the domain. Check that the application is active, and that url is the domain's URL and not the pod's",
			userField, secretField, account.AnswerText(look.Answer))
	case look.Login == oracle.LoginRefused:
		return usererror.New(usererror.LoginRefused, "nothing was stored, because Oracle rejected %s and %s (%s). Look at the user in Oracle "+
			"before you try again, because about five failed logins lock the account",
			userField, secretField, account.AnswerText(look.Answer))
	case look.Answer.Outcome.MayLackPrivilege() && entry.Kind == oracle.FusionDirectory:
		return usererror.New(usererror.NoPrivilege, "nothing was stored, because the user is not allowed to look users up (%s): %s",
			account.AnswerText(look.Answer), wording.RightsAdvice(entry.Kind))
	case look.Answer.Outcome.MayLackPrivilege():
		return usererror.New(usererror.NoPrivilege, "nothing was stored, because the client is not allowed to look users up (%s): %s. If the "+
			"client only renews the certificates of signers, send verify_connection=false", account.AnswerText(look.Answer), wording.RightsAdvice(entry.Kind))
	}

	return usererror.New(usererror.Unreachable, "nothing was stored, because %s "+usererror.SkipLoginHint,
		wording.DirectoryUnreachableMessage(look.Answer, entry.URL))
}

// commitDirectory locks the directory and stores it with look, the result of its login, which is nil if none was sent.
func (w *Writer) commitDirectory(
	ctx context.Context, name string, old store.DirectoryEntry, change patch.DirectoryChange, look *oracle.LookupResult,
) (DirectoryWriteResult, error) {
	put := func(tx *store.EntryWriter) (DirectoryWriteResult, error) {
		return w.putDirectory(ctx, tx, name, old, change, look)
	}
	afterUnlock := func(result DirectoryWriteResult) DirectoryWriteResult {
		if look == nil && change.ChangesLogin {
			result.Warnings = append(result.Warnings, w.allowOneDirectoryLogin(ctx, name, result.Entry)...)
		}
		return result
	}
	return store.UpdateEntry(ctx, w.store, store.DirectoryRef(name), change.Entry, put, afterUnlock)
}

// putDirectory stores the entry and then its health, unless the directory was written concurrently or is no longer valid.
func (w *Writer) putDirectory(
	ctx context.Context, tx *store.EntryWriter, name string, old store.DirectoryEntry, change patch.DirectoryChange, look *oracle.LookupResult,
) (DirectoryWriteResult, error) {
	stored, _, err := store.Optional(w.store.Directory(ctx, name))
	if err != nil {
		return DirectoryWriteResult{}, err
	}
	if stored.ID != old.ID || stored.Revision != old.Revision {
		return DirectoryWriteResult{}, usererror.New(usererror.Conflict,
			"nothing was stored, because somebody else wrote this directory at the same time. Run `vault read MOUNT/directories/%s`, then write again", name)
	}
	if err := w.checkDirectoryChange(old, change.Entry); err != nil {
		return DirectoryWriteResult{}, err
	}

	result := DirectoryWriteResult{Entry: change.Entry, Warnings: change.Warnings}
	entry := &result.Entry
	entry.BoundPodURLs = stored.BoundPodURLs // the engine may have added one meanwhile
	switch {
	case entry.Kind != oracle.IdentityDomain:
	case old.ID == "":
		entry.BoundPodURLs = []string{} // empty but not nil, because nil marks an entry from an earlier release of the plugin
	case oracle.Host(entry.URL) != oracle.Host(old.URL):
		// The URL names another domain, so forget the old domain's pods. The two domains may have different users with the same names.
		entry.BoundPodURLs = []string{store.NoFirstPod}
		result.DomainHostChanged = true
	}

	if entry.SecretAge, err = w.store.RecallDirectorySecretAge(ctx, stored, *entry); err != nil {
		return DirectoryWriteResult{}, err
	}

	now := clock.Now()
	entry.Modified = now
	entry.Revision = old.Revision + 1
	if err := tx.PutDirectory(ctx, name, *entry); err != nil {
		return DirectoryWriteResult{}, err
	}
	if look == nil {
		return result, nil
	}

	// The write has taken effect, so a later failure is only a warning.
	if err := tx.PutHealth(ctx, name, *look, now); err != nil {
		result.Warnings = append(result.Warnings,
			"the directory was stored, but not the result of its check, so it may show as unchecked until the next one")
		w.vault.Logger().Error("directory stored, but failed to store its health", "directory", name, "error", err)
	}
	return result, nil
}

// allowOneDirectoryLogin lets the next check try an untested secret once, even if the directory's logins are on hold. It returns a warning if no
// check will try the secret.
func (w *Writer) allowOneDirectoryLogin(ctx context.Context, name string, entry store.DirectoryEntry) []string {
	policy := w.cache.DirectoryPolicy(entry)
	permitted := false
	directory, err := w.store.DirectoryWithFingerprint(ctx, name, entry)
	if err == nil {
		permitted, err = w.verifier.RecordUnverifiedPassword(ctx, directory.Account(), directory.Fingerprint, policy)
	}

	switch {
	case err != nil:
		w.vault.Logger().Error("failed to record the new secret for lockout protection", "directory", name, "error", err)
		return []string{"the lockout guard could not store the new secret: if the directory shows a hold, send the secret once more"}
	case !permitted:
		return []string{"Oracle rejected this secret before, so the engine does not try it by itself. If the secret is right and the user was " +
			"unlocked since, send it once more"}
	}
	return nil
}
