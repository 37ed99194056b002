package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// CertificateKeeper lets identity domains trust certificates, with a directory's token in hand.
type CertificateKeeper interface {
	ImportCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
	RemoveCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
}

// importKey lets the signer's directory put the next certificate into the identity domain. One that it could not is left to a
// person, and tried again an hour later.
func (e *Engine) importKey(ctx context.Context, name string, now time.Time) error {
	signer, err := e.loadSigner(ctx, name)
	if err != nil {
		return err
	}
	key, found := signer.key(account.KeyNext)
	if !found {
		return nil
	}
	answer := e.certify(ctx, signer, key, e.oracle.ImportCertificate)
	done := answer.Outcome == oracle.Rows
	failure := ""
	if !done {
		failure = account.DirectoryFailure(signer.Signer.Directory, answer)
		e.vault.Logger().Warn("a certificate could not be imported into the identity domain", "signer", name, "alias", key.Alias, "error", account.AnswerWords(answer))
	}
	late, cancel := context.WithTimeout(context.WithoutCancel(ctx), settleTime)
	defer cancel()
	_, err = e.changeSigner(late, name, func(s SignerEntry) (SignerEntry, error) {
		for i, k := range s.Keys {
			if k.Alias == key.Alias {
				s.Keys[i].Imported, s.Keys[i].ImportTried, s.Keys[i].Tried = done || k.Imported, now, time.Time{}
				s.Keys[i].DirectoryError = failure
			}
		}
		return s, nil
	})
	if usererror.Is(err) && done { // the signer was deleted meanwhile, and nobody else knows of this certificate
		e.withdraw(ctx, signer, key)
	}
	return err
}

// distrustLimit bounds what a domain that hangs can hold up.
const distrustLimit = 20 * time.Second

// distrust takes every certificate of a signer out of its domain, as far as its directory can.
func (e *Engine) distrust(ctx context.Context, signer SignerEntry) Distrust {
	limited, cancel := context.WithTimeout(ctx, distrustLimit)
	defer cancel()
	var result Distrust
	asks := signer.Signer.Directory != ""
	for _, key := range signer.Keys {
		if asks {
			answer := e.withdraw(limited, signer, key)
			if answer.Outcome == oracle.Rows {
				continue
			}
			result.Why = account.AnswerWords(answer)
			asks = answer.Delivery == oracle.Answered // else the next one would only wait as long
		}
		result.Left = append(result.Left, key.Alias)
	}
	return result
}

// withdraw takes the certificate of a key out of the domain.
func (e *Engine) withdraw(ctx context.Context, signer SignerEntry, key SigningKey) oracle.Answer {
	return e.certify(ctx, signer, key, e.oracle.RemoveCertificate)
}

// certify does something with a certificate by the token of the signer's directory, and logs that in where it has none.
func (e *Engine) certify(ctx context.Context, signer SignerEntry, key SigningKey,
	do func(context.Context, oracle.Directory, oracle.Certificate) (oracle.Answer, bool),
) oracle.Answer {
	certificate := oracle.Certificate{ClientID: signer.Signer.ClientID, Alias: key.Alias, DER: key.Certificate}
	stored, directory, _, err := e.LoadDirectory(ctx, signer.Signer.Directory)
	if err == nil {
		err = checkSameDomain(signer, stored)
	}
	if err != nil {
		return oracle.Answer{Outcome: oracle.UnexpectedContent, Delivery: oracle.NotSent, Detail: err.Error()}
	}
	if answer, done := do(ctx, directory, certificate); done {
		return answer
	}
	if answer := e.DirectoryClient.LogIn(ctx, signer.Signer.Directory); answer.Outcome != oracle.Rows && answer.Outcome != oracle.NoRows {
		return answer
	}
	answer, _ := do(ctx, directory, certificate)
	if answer.Outcome == "" {
		return oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.NotSent, Detail: "the directory got no token in time"}
	}
	return answer
}
