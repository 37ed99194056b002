package tokens

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// CertificateKeeper imports and removes certificates with a directory's cached token.
type CertificateKeeper interface {
	ImportCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
	RemoveCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
}

// importKey uploads the certificate of the signer's next key to the identity domain. A failed import is retried after an hour.
func (m *Manager) importKey(ctx context.Context, name string, now time.Time) error {
	signer, err := m.store.Signer(ctx, name)
	if err != nil {
		return err
	}

	key, found := signer.Key(account.KeyNext)
	if !found {
		return nil
	}

	answer := m.withDirectoryToken(ctx, signer, key, m.oracle.ImportCertificate)
	done := answer.Outcome == oracle.OK
	if !done && interrupted(ctx) {
		return nil
	}

	failure := ""
	if !done {
		failure = account.DirectoryFailure(signer.Signer.Directory, answer)
		m.vault.Logger().Warn("a certificate could not be imported into the identity domain",
			"signer", name, "alias", key.Alias, "error", account.AnswerText(answer))
	}

	saveCtx, cancel := jobs.SaveContext(ctx)
	defer cancel()

	_, err = m.changeSigner(saveCtx, name, func(s store.SignerEntry) (store.SignerEntry, error) {
		for i, k := range s.Keys {
			if k.Alias == key.Alias {
				s.Keys[i].Imported = done || k.Imported
				s.Keys[i].ImportTried = now
				s.Keys[i].Tried = time.Time{}
				s.Keys[i].DirectoryError = failure
			}
		}
		return s, nil
	})
	if usererror.Is(err) && done { // the signer was deleted during the import, so do not leave its certificate behind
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
	asks := signer.Signer.Directory != ""
	for _, key := range signer.Keys {
		if asks {
			answer := m.removeCertificate(limited, signer, key)
			if answer.Outcome == oracle.OK {
				continue
			}
			result.Why = account.AnswerText(answer)
			asks = answer.Delivery == oracle.Answered // stop if the domain does not answer
		}
		result.Left = append(result.Left, key.Alias)
	}

	return result
}

func (m *Manager) removeCertificate(ctx context.Context, signer store.SignerEntry, key store.SigningKey) oracle.Answer {
	return m.withDirectoryToken(ctx, signer, key, m.oracle.RemoveCertificate)
}

// withDirectoryToken calls do with the signer's directory and the key's certificate. If do returns false, the directory has no cached
// token, so withDirectoryToken logs in and calls do again.
func (m *Manager) withDirectoryToken(ctx context.Context, signer store.SignerEntry, key store.SigningKey,
	do func(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool),
) oracle.Answer {
	certificate := oracle.Certificate{ClientID: signer.Signer.ClientID, Alias: key.Alias, DER: key.Certificate}
	stored, directory, _, err := m.store.LoadDirectory(ctx, signer.Signer.Directory)
	if err == nil {
		err = store.CheckSameDomain(signer, stored)
	}

	if err != nil {
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: usererror.Cause(err)}
	}
	if answer, done := do(ctx, directory, certificate); done {
		return answer
	}
	if answer := m.directories.LogIn(ctx, signer.Signer.Directory); answer.Outcome != oracle.OK && answer.Outcome != oracle.NoRows {
		return answer
	}

	answer, _ := do(ctx, directory, certificate)
	if answer.Outcome == "" {
		return oracle.Answer{
			Outcome:  oracle.Timeout,
			Delivery: oracle.NotSent,
			Detail:   "the directory got no token in time",
		}
	}
	return answer
}
