package tokens

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// ErrSignerChanged means that a change was dropped because the signer was written meanwhile.
var ErrSignerChanged = errors.New("the signer was written meanwhile")

// WriteSigner applies p to a signer, stores the result, and returns the warnings. A new signer gets its first key. Changing the URL
// replaces all keys.
func (m *Manager) WriteSigner(ctx context.Context, p patch.Signer) (warnings []string, err error) {
	if err := m.cache.Load(ctx); err != nil {
		return nil, err
	}

	return store.UpdateWithResult(ctx, m.store, store.SignerRef(p.Name), func(tx *store.EntryWriter) ([]string, error) {
		old, _, err := store.Optional(m.store.Signer(ctx, p.Name))
		if err != nil {
			return nil, err
		}

		next, warnings, err := p.Apply(old)
		if err != nil {
			return nil, err
		}
		if next.Signer.ID == "" {
			next.Signer.ID = rand.Text()
		}
		if err := validateSignerEntry(m.cache, next); err != nil && !store.OnlyDisables(&old, &next) {
			return nil, err
		}
		if err := store.CheckCrossPodOverwrite(m.cache, store.SignerRef(p.Name), old, next); err != nil {
			return nil, err
		}
		if err := p.CheckConfirmed(old, next, m.cache.IntegrationsUsingSigner(p.Name)); err != nil {
			return nil, err
		}
		if err := store.CheckNoneExcluded(m.cache, store.SignerRef(p.Name), old, next); err != nil && !p.Force {
			return nil, err
		}

		if next.Signer.URL != old.Signer.URL {
			// Replace the keys, which the old domain still trusts. Otherwise the new server could replay signed token requests there.
			next.Keys = nil
		}
		if len(next.Keys) == 0 {
			if next, err = withNewKey(next, p.Name, clock.Now()); err != nil {
				return nil, err
			}
		}

		next.Modified = clock.Now()
		return warnings, tx.PutSigner(ctx, p.Name, next)
	})
}

// validateSignerEntry returns an error if a signer's host is not allowed, or if its directory is missing or manages another identity domain.
func validateSignerEntry(c *store.Cache, s store.SignerEntry) error {
	if err := store.CheckHostAndReferences(c, s); err != nil || s.Signer.Directory == "" {
		return err
	}
	directory, _ := c.Directory(s.Signer.Directory)
	return store.CheckSameDomain(s, directory.Entry.ToAccount(s.Signer.Directory))
}

// LeftoverCertificates lists the certificates that a deleted signer leaves in its identity domain.
type LeftoverCertificates struct {
	Aliases []string // the aliases of certificates that the domain may still trust
	Why     string   // why the directory could not remove the certificates; empty if the signer has no directory
}

// DeleteSigner tries to remove a signer's certificates from its identity domain, and then deletes the signer even if the removal failed. A
// crash between the two steps is harmless: the signer still exists, and its directory can import a new certificate.
func (m *Manager) DeleteSigner(ctx context.Context, name string) (LeftoverCertificates, error) {
	if err := m.cache.Load(ctx); err != nil {
		return LeftoverCertificates{}, err
	}

	var left LeftoverCertificates
	err := m.store.Update(ctx, store.SignerRef(name), func(tx *store.EntryWriter) error {
		if err := store.CheckUnreferenced(m.cache, store.SignerRef(name)); err != nil {
			return err
		}
		signer, err := m.store.Signer(ctx, name)
		if err != nil && !usererror.Is(err) && m.cache.CheckReadable(store.SignerRef(name)) == nil { // a missing or unreadable signer can be deleted
			return err
		}
		left = m.removeCertificates(ctx, signer)
		return tx.Delete(ctx, store.SignerRef(name))
	})

	return left, err
}

// BindSignerPod records in Signer.FirstAcceptingPodURL the first pod that accepted the signer's tokens. It finds that pod in the check results of
// the signer's integrations. Call it also before writing or deleting an integration: either may discard those results, and a crash or
// upgrade may have left FirstAcceptingPodURL empty.
func (m *Manager) BindSignerPod(ctx context.Context, name string) error {
	if signer, found := m.cache.Signer(name); !found || signer.Signer.FirstAcceptingPodURL != "" {
		return nil
	}

	for _, integration := range m.cache.IntegrationsUsingSigner(name) {
		if snapshot, _ := m.cache.Snapshot(integration); !snapshot.TokenRecord().LastSuccess.IsZero() {
			_, err := m.changeSigner(ctx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
				s.Signer.FirstAcceptingPodURL = cmp.Or(s.Signer.FirstAcceptingPodURL, snapshot.Integration.ServerURL)
				return s, nil
			})
			return err
		}
	}

	return nil
}

// TryBindSignerPod calls BindSignerPod to record which pod a signer serves, and only logs a failure. The next check or write tries again.
func (m *Manager) TryBindSignerPod(ctx context.Context, name string) {
	if err := m.BindSignerPod(ctx, name); err != nil {
		m.vault.Logger().Error("failed to store which pod the signer serves", "signer", name, "error", err)
	}
}

// UpdateSignerPodURL sets a signer's FirstAcceptingPodURL to the pod's new URL, once none of the signer's integrations uses the old URL. A
// failure is only logged, because the signer may serve the new URL anyway: a move requires its allowed_server_hosts to list the exact new
// host.
func (m *Manager) UpdateSignerPodURL(ctx context.Context, name string, move store.MoveApproval) {
	notMoved := func(e store.IntegrationEntry) bool { return e.Signer == name && e.ServerURL == move.From }
	if signer, _ := m.cache.Signer(name); signer.Signer.FirstAcceptingPodURL != move.From || len(m.cache.NamesWith(notMoved)) > 0 {
		return
	}

	_, err := m.changeSigner(ctx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		s.Signer.FirstAcceptingPodURL = move.To
		return s, nil
	})
	if err != nil {
		m.vault.Logger().Error("failed to store which pod the signer serves", "signer", name, "error", err)
	}
}

// changeSigner applies change to a stored signer, and stores the result unless change returns an error.
func (m *Manager) changeSigner(
	ctx context.Context, name string, change func(store.SignerEntry) (store.SignerEntry, error),
) (entry store.SignerEntry, err error) {
	err = m.store.Update(ctx, store.SignerRef(name), func(tx *store.EntryWriter) error {
		if entry, err = m.store.Signer(ctx, name); err != nil {
			return err
		}
		if entry, err = change(entry); err != nil {
			return err
		}
		return tx.PutSigner(ctx, name, entry)
	})
	return entry, err
}
