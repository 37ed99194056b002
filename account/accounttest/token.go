package accounttest

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// Signer returns a healthy signer whose current certificate expires a year after Start.
func Signer() account.Signer {
	return account.Signer{
		ID: "signer", URL: "https://domain.example", ClientID: "app", Scope: "scope",
		AllowedUsernames: []string{"API_*"}, AllowedServerHosts: []string{"pod.example"},
		TokenTTL: 15 * time.Minute, CertificateTTL: 365 * account.Day, RenewBefore: 30 * account.Day,
		Keys:   []account.SigningKey{{Alias: "one", Phase: account.KeyCurrent, NotAfter: Start.Add(365 * account.Day)}},
		Health: account.SignerHealth{State: account.SignerOK, LastSuccess: Start},
	}
}

// WithToken adds token access to the integration's password. The last check with a token had the same module results.
func WithToken(changes ...func(*account.TokenAccess)) Change {
	return func(s *account.Snapshot) {
		s.Token = &account.TokenAccess{SignerName: "fin", Signer: Signer()}
		s.Token.Record = account.Record{
			Subject: s.TokenSubject(), LastLoginResult: account.LoginAccepted, LastCheck: Start, LastSuccess: Start, Modules: s.Record.Modules,
		}
		for _, change := range changes {
			change(s.Token)
		}
	}
}

// ClientSecret is like TokenOnly, but the tokens come from a client secret that was generated at Start.
func ClientSecret(changes ...func(*account.TokenAccess)) Change {
	return func(s *account.Snapshot) {
		s.Integration.Client = &account.ClientSecretInfo{ConfigRevision: "one", DomainURL: "https://idcs.example", SecretSetAt: Start, FirstStoredAt: Start}
		s.Integration.PasswordSetAt = time.Time{}
		TokenOnly(changes...)(s)
		s.Token = &account.TokenAccess{Record: s.Token.Record}
	}
}

// TokenOnly is like WithToken, but removes the password.
func TokenOnly(changes ...func(*account.TokenAccess)) Change {
	return func(s *account.Snapshot) {
		WithToken(changes...)(s)
		s.Integration.NoPassword = true
	}
}
