package rotation

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// DirectoryChange holds a directory as a write would store it, and says whether a login must succeed first.
type DirectoryChange struct {
	// Unconfirmed is non-nil if the write replaces the user without the operator's confirmation. The write then fails with this error.
	Unconfirmed  error
	Entry        store.DirectoryEntry
	Changed      bool // a field that affects the login has changed
	Verification bool // a check is needed: Changed is true, or the operator resent the secret to lift a hold
	OtherDomain  bool // the write gave an identity domain another host or port, and so made it forget its pods
	Warnings     []string
}

// WriteDirectory applies change to a directory, verifies the result, and stores it.
func (w *Writer) WriteDirectory(
	ctx context.Context, req Write, change func(old store.DirectoryEntry, found bool) (DirectoryChange, error),
) (DirectoryChange, error) {
	if err := w.cache.Load(ctx); err != nil {
		return DirectoryChange{}, err
	}

	old, found, err := store.Optional(w.store.Directory(ctx, req.Name))
	if err != nil {
		return DirectoryChange{}, err
	}

	m, err := change(old, found)
	if err != nil {
		return DirectoryChange{}, err
	}
	if err := cmp.Or(store.CheckEntry(w.cache, m.Entry), m.Unconfirmed); err != nil {
		return DirectoryChange{}, err
	}
	if req.DryRun {
		return m, nil
	}

	if m.Entry.ID == "" {
		m.Entry.ID = rand.Text()
	}
	if m.Changed {
		m.Entry.LoginRevision = old.LoginRevision + 1
	}

	look, err := w.verifyDirectory(ctx, req, old, &m)
	if err != nil {
		return DirectoryChange{}, err
	}

	if look != nil && look.Login == oracle.LoginAccepted && m.Entry.Kind == oracle.FusionDirectory {
		m.Entry.LoggedIn = true
		m.Entry.KnownUser = true
	}

	if err := w.commitDirectory(ctx, req.Name, old, &m, look); err != nil {
		return DirectoryChange{}, err
	}
	return m, nil
}

// verifyDirectory tests the directory's login by looking up a user. It returns nil if the test was skipped.
func (w *Writer) verifyDirectory(ctx context.Context, req Write, old store.DirectoryEntry, m *DirectoryChange) (*oracle.LookUp, error) {
	if !m.Verification {
		return nil, nil
	}
	if err := w.checkSecretNotReplaced(ctx, req, old, m); err != nil {
		return nil, err
	}

	if !req.Verify {
		if !m.Changed {
			return nil, nil
		}
		m.Warnings = append(m.Warnings, "stored without a login: the state is unchecked until the next check of an integration with this directory")
		return nil, nil
	}

	ctx, cancel := w.jobs.LoginContext(ctx)
	defer cancel()

	policy := w.cache.DirectoryPolicy(m.Entry)
	directory := m.Entry.ToAccount(req.Name)
	// Verify uses the fingerprint to recognize and skip a recently refused secret. Omit the fingerprint if the login is unchanged, so
	// that an operator can resend the same secret to retest it and lift a hold.
	if m.Changed {
		var err error
		if directory, err = w.store.Fingerprinted(ctx, req.Name, m.Entry); err != nil {
			return nil, err
		}
		directory.Written = !m.Entry.Secret.Equal(old.Secret) || m.Entry.Account() != old.Account()
		if req.Retry && w.cache.LedgerOf(m.Entry.Account()).RejectedSince(directory.Fingerprint, time.Time{}) {
			directory.Fingerprint = ""
		}
	}

	look, decision, err := w.directories.Verify(ctx, directory, w.cache.DirectoryLogin(m.Entry), policy, store.ProbeUser(m.Entry))
	if err != nil {
		return nil, err
	}

	switch decision.Denial {
	case lockout.Allowed:
	case lockout.DenyRejected:
		return nil, usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent: Oracle refused this secret before, "+
			"and the engine does not try it again until %s: write the right one; if this one is right and the user was unlocked since, "+
			"store it with verify_connection=false, then send it once more", clock.Stamp(decision.Until))
	default:
		owner := account.Owner{Kind: account.OwnerDirectory, Name: directory.Name}
		text := owner.DeniedNew(decision, account.SideCurrent)
		if stored, _ := w.cache.Directory(directory.Name); stored.Entry.User == m.Entry.User && stored.Entry.Secret.Equal(m.Entry.Secret) {
			text = owner.Denied(decision, account.SideCurrent)
		}
		return nil, usererror.New(usererror.LoginHeld, "nothing was stored and no login was sent: %s", text)
	}

	if look.Login == oracle.LoginRefused && directory.Written && directory.Fingerprint != "" {
		w.noteRefusal(ctx, store.IntegrationEntry{}, m.Entry.Passwords(), m.Entry.URL, directory.Fingerprint)
	}
	return &look, directoryRefusal(m.Entry, look)
}

// directoryRefusal returns an error if the look-up's result prevents the write.
func directoryRefusal(entry store.DirectoryEntry, look oracle.LookUp) error {
	userField, secretField := store.SecretOf(entry.Kind)
	switch {
	case look.Answered():
		return nil
	case look.Login == oracle.LoginRefused && entry.Kind == oracle.IdentityDomain:
		return usererror.New(usererror.LoginRefused, "nothing was stored, because %s and %s were refused (HTTP %d): "+
			"compare both with the application in the domain, and check that it is active and that url is the domain's, not the pod's",
			userField, secretField, look.Answer.HTTPStatus)
	case look.Login == oracle.LoginRefused:
		return usererror.New(usererror.LoginRefused, "nothing was stored, because %s and %s were refused (HTTP %d): "+
			"look at the user in Oracle before you try again, because about five failed logins lock it",
			userField, secretField, look.Answer.HTTPStatus)
	case look.Answer.Outcome.MayLackPrivilege() && entry.Kind == oracle.FusionDirectory:
		return usererror.New(usererror.NoPrivilege, "nothing was stored: the user is not allowed to look users up (%s): %s",
			account.AnswerText(look.Answer), account.RightsAdvice(entry.Kind))
	case look.Answer.Outcome.MayLackPrivilege():
		return usererror.New(usererror.NoPrivilege, "nothing was stored: the client is not allowed to look users up (%s): %s; "+
			"if it only renews the certificates of signers, send verify_connection=false", account.AnswerText(look.Answer), account.RightsAdvice(entry.Kind))
	}

	return usererror.New(usererror.Unreachable, "nothing was stored: %s To store it anyway, send verify_connection=false.",
		account.DirectoryCouldNotAsk(look.Answer, entry.URL))
}

func (w *Writer) commitDirectory(ctx context.Context, name string, seen store.DirectoryEntry, m *DirectoryChange, look *oracle.LookUp) error {
	return w.store.UpdateEntry(ctx, store.DirectoryRef(name), m.Entry, func(tx *store.Tx) error {
		stored, _, err := store.Optional(w.store.Directory(ctx, name))
		if err != nil {
			return err
		}
		if stored.ID != seen.ID || stored.Revision != seen.Revision {
			return usererror.New(usererror.Conflict,
				"nothing was stored, because somebody else wrote this directory at the same time: "+
					"run `vault read MOUNT/directories/%s`, then write again", name)
		}

		if err := store.CheckEntry(w.cache, m.Entry); err != nil {
			return err
		}

		m.Entry.Pods = stored.Pods // the engine may have added one meanwhile
		switch {
		case m.Entry.Kind != oracle.IdentityDomain:
		case seen.ID == "":
			m.Entry.Pods = []string{}
		case oracle.Host(m.Entry.URL) != oracle.Host(seen.URL): // the pods of another domain may have users of the same names
			m.Entry.Pods = []string{store.NoFirstPod}
			m.OtherDomain = true
		}

		now := time.Now().UTC()
		m.Entry.Modified = now
		m.Entry.Revision = seen.Revision + 1
		if err := tx.PutDirectory(ctx, name, m.Entry); err != nil {
			return err
		}
		if look == nil {
			if m.Changed {
				tx.AfterUnlock(func() { w.permitDirectory(ctx, name, m) })
			}
			return nil
		}

		if err := tx.PutHealth(ctx, name, *look, now); err != nil {
			m.Warnings = append(m.Warnings, "the directory was stored, but not the result of its check, so it may show as unchecked until the next one")
			w.vault.Logger().Error("the health of a written directory could not be stored", "directory", name, "error", err)
		}
		return nil
	})
}

// permitDirectory lets the next check try an untested secret once, even if the directory's logins are on hold.
func (w *Writer) permitDirectory(ctx context.Context, name string, m *DirectoryChange) {
	policy := w.cache.DirectoryPolicy(m.Entry)
	tried := true
	directory, err := w.store.Fingerprinted(ctx, name, m.Entry)
	if err == nil {
		tried, err = w.verifier.PasswordWritten(ctx, directory.Account(), directory.Fingerprint, policy)
	}

	switch {
	case err != nil:
		m.Warnings = append(m.Warnings, "the lockout guard could not store the new secret: if the directory shows a hold, send the secret once more")
		w.vault.Logger().Error("a new secret could not be noted on its login ledger", "directory", name, "error", err)
	case !tried:
		m.Warnings = append(m.Warnings, "Oracle refused this secret before, so the engine does not try it by itself: "+
			"if it is right and the user was unlocked since, send it once more")
	}
}
