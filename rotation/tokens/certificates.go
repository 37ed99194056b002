package tokens

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// importNextCertificate uploads the certificate of the signer's next key to the identity domain. A failed import is retried after an hour.
func (m *Manager) importNextCertificate(ctx context.Context, name string, now time.Time) error {
	signer, err := m.store.Signer(ctx, name)
	if err != nil {
		return err
	}

	key, found := signer.Key(account.KeyNext)
	if !found {
		return nil
	}

	answer := m.sendCertificateRequest(ctx, signer, key, m.oracle.ImportCertificate)
	imported := answer.Outcome == oracle.OK
	failure := ""
	if !imported {
		if interrupted(ctx) {
			return nil // store no attempt, so that the import is repeated without a delay
		}
		failure = wording.CertificateUpdateFailureText(signer.Signer.Directory, answer)
		m.vault.Logger().Warn("failed to import a certificate into the identity domain",
			"signer", name, "alias", key.Alias, "error", account.AnswerText(answer))
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	_, err = m.changeSigner(saveCtx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		for i, k := range s.Keys {
			if k.Alias == key.Alias {
				k.CertificateImported = k.CertificateImported || imported
				k.ImportOrRemovalTriedAt = now
				k.ImportOrRemovalError = failure
				k.TrialFailedAt = time.Time{} // the import may have made the domain trust the key, so allow its next test at once
				s.Keys[i] = k
			}
		}
		return s, nil
	})

	// changeSigner returns a usererror if the signer was deleted during the import. Remove the certificate that was just imported.
	if imported && usererror.Is(err) {
		m.removeCertificate(ctx, signer, key)
	}
	return err
}

const certRemovalTimeout = 20 * time.Second

// removeCertificates tries to remove all of a signer's certificates from its domain, and returns those that remain.
func (m *Manager) removeCertificates(ctx context.Context, signer store.SignerEntry) LeftoverCertificates {
	limited, cancel := context.WithTimeout(ctx, certRemovalTimeout)
	defer cancel()

	var result LeftoverCertificates
	canRemove := signer.Signer.Directory != ""
	for _, key := range signer.Keys {
		if canRemove {
			answer := m.removeCertificate(limited, signer, key)
			if answer.Outcome == oracle.OK {
				continue
			}
			result.Why = account.AnswerText(answer)
			canRemove = answer.Delivery == oracle.Answered // stop if the domain does not answer
		}
		result.Aliases = append(result.Aliases, key.Alias)
	}

	return result
}

func (m *Manager) removeCertificate(ctx context.Context, signer store.SignerEntry, key store.SigningKey) oracle.Answer {
	return m.sendCertificateRequest(ctx, signer, key, m.oracle.RemoveCertificate)
}

// awaitDirectoryLoginEnd waits until a directory's last login can no longer reach Oracle, and returns false if ctx ends first. After a
// failover, the previous node's login may still be in flight. Until it ends, the lockout guard denies further logins, and a renewal step
// whose login is denied is not retried for an hour.
func (m *Manager) awaitDirectoryLoginEnd(ctx context.Context, name string) bool {
	directory, found := m.cache.Directory(name)
	if !found {
		return true
	}

	client := directory.Entry.ToAccount(name).Account()
	inFlightUntil := func() time.Time { return m.cache.LedgerOf(client).InFlightUntil(clock.Now()) }

	// Wait at most until the deadline of the login that is in flight now. Its answer ends the wait early, and a later login does not extend
	// it.
	limit := inFlightUntil()
	for clock.Now().Before(limit) && clock.Now().Before(inFlightUntil()) {
		if !clock.Sleep(ctx, time.Second) {
			return false
		}
	}
	return true
}

// sendCertificateRequest sends a request about the key's certificate through the signer's directory. If send reports that the
// directory has no cached token, sendCertificateRequest logs in and calls send again.
func (m *Manager) sendCertificateRequest(ctx context.Context, signer store.SignerEntry, key store.SigningKey,
	send func(context.Context, oracle.Directory, oracle.Certificate) (answer oracle.Answer, hasToken bool),
) oracle.Answer {
	directory, target, _, err := m.store.LoadDirectory(ctx, signer.Signer.Directory)
	if err == nil {
		err = store.CheckSameDomain(signer, directory)
	}
	if err != nil {
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: usererror.Cause(err)}
	}

	certificate := oracle.Certificate{ClientID: signer.Signer.ClientID, Alias: key.Alias, DER: key.CertificateBase64}
	if answer, hasToken := send(ctx, target, certificate); hasToken {
		return answer
	}

	// LogInToCacheToken logs in by looking up a user. NoRows only means that this user does not exist, so the directory has a token then too.
	login := m.directoryAuth.LogInToCacheToken(ctx, signer.Signer.Directory)
	if login.Outcome != oracle.OK && login.Outcome != oracle.NoRows {
		return login
	}

	answer, _ := send(ctx, target, certificate)
	if answer.Outcome == "" {
		return oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.NotSent, Detail: "the directory got no token in time"}
	}
	return answer
}
