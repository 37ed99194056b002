package tokens

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Key renewal runs in steps. Each step is stored before the next starts, so that any process can resume the renewal. The old key is kept
// until the identity domain has issued a token for the new key.

// AdvanceKeyRenewal runs the steps of a signer's key renewal until no step is due. A newly imported key is therefore tried in the same call.
func (m *Manager) AdvanceKeyRenewal(ctx context.Context, name string) error {
	for range len(account.SignerSteps()) {
		signer, found := m.cache.Signer(name)
		if !found {
			return nil
		}

		now := clock.Now()
		step, at := signer.ToAccount().NextStep(now)
		if step == account.SignerIdle || at.After(now) {
			return nil
		}

		usesDirectory := step == account.ImportKey || step == account.DestroyKey
		if usesDirectory && !m.awaitDirectoryLoginEnd(ctx, signer.Signer.Directory) {
			return nil
		}

		limited, cancel := m.jobs.LoginContext(ctx) // each step gets its own timeout, so that a slow step cannot starve the next
		err := m.runStep(limited, name, step, now)
		cancel()
		if err != nil || ctx.Err() != nil {
			return err
		}
	}

	return nil
}

func (m *Manager) runStep(ctx context.Context, name string, step account.SignerStep, now time.Time) error {
	switch step {
	case account.MakeKey:
		return m.makeNextKey(ctx, name, now)
	case account.TryKey:
		_, err := m.testAndPromoteKeyAs(ctx, name, "", true)
		return err
	case account.DestroyKey:
		return m.destroyRetiredKeys(ctx, name, now)
	case account.ImportKey:
		return m.importNextCertificate(ctx, name, now)
	case account.SignerIdle:
	}

	return nil
}

// makeNextKey creates the key that will replace a signer's current key. It returns ErrSignerChanged if a usable next key already exists.
func (m *Manager) makeNextKey(ctx context.Context, name string, now time.Time) error {
	_, err := m.changeSigner(ctx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		next, hasNext := s.Key(account.KeyNext)
		if hasNext && !s.Signer.KeyExpiresTooSoon(next.SigningKey, now) {
			return s, ErrSignerChanged
		}

		if !next.ImportOrRemovalTriedAt.IsZero() { // the stale key's certificate may have been imported, so schedule its removal
			s = s.WithState(s.ToAccount().AfterKeyDiscard(next.Alias, now))
		}

		s.Keys = slices.DeleteFunc(slices.Clone(s.Keys), func(k store.SigningKey) bool { return k.Phase == account.KeyNext })
		m.vault.Logger().Info("next signing key generated", "signer", name)
		s, err := withNewKey(s, name, now)
		if err == nil && s.Signer.LostTrust() {
			s.Keys[len(s.Keys)-1].CreatedEarlyAt = now
		}
		return s, err
	})

	return err
}

// RenewSigner creates the signer's next key, unless there already is one. If discard is true, it replaces an existing next key in
// a single write and returns the discarded key's alias. That key's certificate is removed from the domain later.
func (m *Manager) RenewSigner(ctx context.Context, name string, discard bool) (discarded string, err error) {
	if err := m.cache.Load(ctx); err != nil {
		return "", err
	}

	now := clock.Now()
	if !discard {
		if err := m.makeNextKey(ctx, name, now); !errors.Is(err, ErrSignerChanged) {
			return "", err
		}
		return "", nil
	}

	_, err = m.changeSigner(ctx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		if next, hasNext := s.Key(account.KeyNext); hasNext {
			discarded = next.Alias
			s = s.WithState(s.ToAccount().AfterKeyDiscard(next.Alias, now))
		}
		m.vault.Logger().Info("next signing key generated at an operator's request", "signer", name, "discarded", discarded)
		return withNewKey(s, name, now)
	})
	return discarded, err
}

// destroyRetiredKeys destroys the retired keys whose tokens have expired, and removes their certificates from the domain through the
// signer's directory. If the signer has no directory, its status message asks an operator to remove the certificates.
func (m *Manager) destroyRetiredKeys(ctx context.Context, name string, now time.Time) error {
	// Destroy the private keys first, so that this does not depend on the domain.
	signer, err := m.changeSigner(ctx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		for i, k := range s.Keys {
			if k.Phase == account.KeyRetired && !s.ToAccount().DestroyAt(k.SigningKey).After(now) {
				s.Keys[i].Private = secret.Stored{}
				s.Keys[i].Destroyed = true
				s.Keys[i].ImportOrRemovalTriedAt = time.Time{} // for a destroyed key, ImportOrRemovalTriedAt is the last attempt to remove its certificate
			}
		}
		return s, nil
	})
	if err != nil {
		return err
	}

	forgettable, failures := m.removeDestroyedKeyCerts(ctx, name, signer, now)
	if len(forgettable) == 0 && len(failures) == 0 {
		return nil
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()
	_, err = m.changeSigner(saveCtx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		s.Keys = slices.DeleteFunc(s.Keys, func(k store.SigningKey) bool {
			return k.Destroyed && slices.Contains(forgettable, k.Alias)
		})

		// Store the failures, which delays the next attempt. Skip that if the step was canceled, so that it is retried at once.
		for i, k := range s.Keys {
			if failure, failed := failures[k.Alias]; failed && !interrupted(ctx) {
				s.Keys[i].ImportOrRemovalError = failure
				s.Keys[i].ImportOrRemovalTriedAt = now
			}
		}
		return s, nil
	})
	return err
}

// removeDestroyedKeyCerts removes the certificates of destroyed keys from the domain, if the signer has a directory. It returns the aliases
// of the keys that can be dropped from the signer's entry, and a map from alias to the reason why a removal failed.
func (m *Manager) removeDestroyedKeyCerts(
	ctx context.Context, name string, signer store.SignerEntry, now time.Time,
) (forgettable []string, failures map[string]string) {
	failures = map[string]string{}
	for _, k := range signer.Keys {
		if !k.Destroyed {
			continue
		}

		removed := false
		if signer.Signer.Directory != "" {
			answer := m.removeCertificate(ctx, signer, k)
			removed = answer.Outcome == oracle.OK
			if !removed {
				failures[k.Alias] = wording.CertificateUpdateFailureText(signer.Signer.Directory, answer)
				m.vault.Logger().Warn("failed to remove a retired key's certificate from the identity domain; will retry",
					"signer", name, "alias", k.Alias, "error", account.AnswerText(answer))
			}
		}

		if removed || signer.Signer.MayDropKeyMetadata(k.SigningKey, now) {
			forgettable = append(forgettable, k.Alias)
		}
	}
	return forgettable, failures
}

// interrupted reports whether a step was canceled, for example by a Vault failover. Such a step is retried without a delay.
func interrupted(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }

// SignerKeyTestResult is the result of TestAndPromoteKey, which requests a token to learn whether the identity domain trusts a signer's keys.
type SignerKeyTestResult struct {
	Warnings []string // why each failed key got no token, or why no request was sent
}

// TestAndPromoteKey requests a token with the signer's pending key (KeyNext), and promotes that key to KeyCurrent on success. If the pending
// key is missing or refused, TestAndPromoteKey tests the key that is already in use.
func (m *Manager) TestAndPromoteKey(ctx context.Context, name string) (SignerKeyTestResult, error) {
	return m.testAndPromoteKeyAs(ctx, name, "", false)
}

// testAndPromoteKeyAs tests a signer's next and current key by requesting a token, and promotes the next key if it works. If user is not empty,
// that user is tried first. Set scheduled for a test that the engine starts by itself.
func (m *Manager) testAndPromoteKeyAs(ctx context.Context, name, user string, scheduled bool) (SignerKeyTestResult, error) {
	signer, err := m.store.Signer(ctx, name)
	if err != nil || !signer.Signer.Configured() {
		return SignerKeyTestResult{}, err
	}

	trial := m.newKeyTrial(signer, account.KeyNext, account.KeyCurrent)
	users := trial.usersToTry(m.cache, name)
	if user != "" {
		users = slices.Insert(users, 0, user)
	}

	// Testing a key means requesting a token for a user, so without users the test is postponed.
	if len(users) == 0 {
		advice := wording.NoTrialUserAdvice(name) + "; to give an integration this signer, run `vault patch MOUNT/integrations/NAME signer=" + name + "`"
		return SignerKeyTestResult{[]string{advice}}, m.saveTrial(ctx, name, trial, func(s account.Signer) (account.Signer, bool) {
			return s.WithTrialPostponed(clock.Now()), true
		})
	}

	limited, cancel := context.WithTimeout(ctx, jobs.LoginTimeout)
	defer cancel()

	// If the trial cannot finish, nextTrial delays its retry. Otherwise the trial would be due again at once, in a busy loop.
	var result SignerKeyTestResult
	var paced PacedError
	var nextTrial time.Time
	switch err := trial.tryUsers(limited, users); {
	case errors.As(err, &paced):
		result.Warnings = []string{paced.Error()}
		nextTrial = clock.Wall(paced.RetryAt)
	case err != nil:
		nextTrial = clock.Now().Add(time.Minute)
	}

	if err := ctx.Err(); errors.Is(err, context.Canceled) && !trial.issued { // a canceled trial shows nothing about the signer's health
		return result, fmt.Errorf("try the signer's keys: %w", err)
	}

	if trial.issued { // a key works, so the cached failures of the signer's users may be outdated
		m.tokens.dropFailures(signer.Signer.ID)
	}

	trial.attributeRefusalsToLockout(scheduled)
	for _, key := range signer.Keys {
		if r, tried := trial.results[key.Alias]; tried && r.Answer.Outcome != oracle.OK {
			result.Warnings = slices.Compact(append(result.Warnings, wording.TokenRequestFailureWarning(r, key.Phase)))
		}
	}

	m.store.DetectAuditGapFromSigner(ctx, name, signer.ToAccount(), trial.results)
	return result, m.saveTrial(ctx, name, trial, func(s account.Signer) (account.Signer, bool) {
		s = s.AfterTrial(trial.results, clock.Now())
		s.Health.KeyTrialRetryAt = nextTrial
		return s, true
	})
}
