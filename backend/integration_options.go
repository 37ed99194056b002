package backend

import (
	"crypto/rand"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// hidePasswords returns old with a random value in place of each password that the request sends. A dry run merges the request into the
// result, so that its answer does not tell whether a guess is the stored password.
func hidePasswords(old store.IntegrationEntry, f fields) store.IntegrationEntry {
	old = old.Clone()
	if f["password"] != nil && !old.NoPassword {
		old.Password = secret.NewStored(rand.Text())
		old.Previous = hidden(old.Previous)
	}

	// A write that ends a pair may send the standby's password as the current one.
	name, sent := f["standby_username"]
	endsPair := sent && (name == nil || name == "")
	if old.Standby != nil && (f["standby_password"] != nil || endsPair) {
		old.Standby.Password = secret.NewStored(rand.Text())
		old.Standby.Previous = hidden(old.Standby.Previous)
	}
	return old
}

// hidden returns a random value in place of a password that is not empty.
func hidden(password secret.Stored) secret.Stored {
	if password.IsZero() {
		return password
	}
	return secret.NewStored(rand.Text())
}

// standbyRefused reports whether the integration is a pair whose standby password Oracle refuses.
func standbyRefused(s account.Snapshot) bool { return s.Standby != nil && s.Standby.Refusal().Refused }

// checkRefused returns an error unless a write with if_refused sends one password, for an account whose stored password Oracle refuses.
func checkRefused(s account.Snapshot, f fields) error {
	current := f["password"] != nil
	standby := f["standby_password"] != nil
	switch {
	case current == standby, f["standby_password"] == "":
		return usererror.BadRequest("if_refused needs either password or standby_password: send one of them")
	case current && !s.Refusal().Refused, standby && !standbyRefused(s):
		return usererror.New(usererror.Conflict, "nothing was stored, because Oracle did not refuse the stored password at its last login: "+
			"to see the state, run `vault read MOUNT/status/%s`", s.Integration.Name)
	case s.Integration.Rotation.Phase != account.PhaseIdle:
		return errRotationOpen(s.Integration.Name, s.Integration.Rotation.Phase)
	}

	return nil
}

// mergeRequest applies a write to old, with the rules of dry_run and if_refused.
func (b *backend) mergeRequest(req request, old store.IntegrationEntry, found bool, now time.Time) (integrationDraft, error) {
	options := writeOf(req)
	f := req.fields
	if options.DryRun && (f["password"] != nil || f["standby_password"] != nil) {
		// The answer tells whether this is a refused or replaced password, and a dry run leaves no audit event.
		b.Logger().Info("a dry run tests a password against the login ledger", "integration", req.name, "actor", req.actor)
	}

	if !options.IfRefused {
		if options.DryRun {
			old = hidePasswords(old, f)
		}
		return mergeIntegration(req.name, old, found, f, now)
	}

	snapshot, _ := b.cache.Snapshot(req.name)
	if err := checkRefused(snapshot, f); err != nil {
		return integrationDraft{}, err
	}

	m, err := mergeIntegration(req.name, old, found, f, now)
	if err != nil || m.NewPassword || m.NewStandby {
		return m, err
	}
	if !options.Retry {
		return integrationDraft{}, rotation.ErrRefusedBefore
	}

	m.Retried = account.SideStandby
	if f["password"] != nil { // checkRefused allows exactly one of the two passwords
		m.Retried = account.SideCurrent
	}
	return m, nil
}
