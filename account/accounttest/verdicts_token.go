package accounttest

import (
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

var verdictsOnTokens = map[string]VerdictCase{
	"a token opens every module": {[]Change{TokenOnly()}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"a token and a password":     {[]Change{WithToken()}, account.Day, "ok", "ok", "logged_in", "confirmed"},
	"only tokens, which nothing tests at the last attempt": {
		[]Change{TokenOnly(), WithView(Counted(4))}, account.Day, "ok", "warning", "foreign_failed_logins", "inferred",
	},
	"only tokens, which nothing tests after four failed logins": {
		[]Change{TokenOnly(), WithOthersRefused(lockout.ByOperator, 4)}, account.Day, "ok", "warning", "logins_held", "inferred",
	},
	"a token without a check": {
		[]Change{TokenOnly(func(t *account.TokenAccess) { t.Record = account.Record{} })},
		account.Day,
		"unchecked", "unknown", "never_checked", "none",
	},
	"a token of another signer": {
		[]Change{TokenOnly(func(t *account.TokenAccess) { t.Signer.ID = "another" })},
		account.Day,
		"unchecked", "unknown", "never_checked", "none",
	},
	"a token whose user lacks a module": {[]Change{TokenOnly(func(t *account.TokenAccess) {
		t.Record.Modules = Findings(oracle.NoPrivilege, oracle.Accessible)
	})}, account.Day, "limited", "warning", "module_forbidden", "confirmed"},
	"the pod refuses the token": {[]Change{TokenOnly(TokenRefused)}, account.Day, "rejected", "critical", "token_refused", "confirmed"},
	"the domain gives none for this user": {
		[]Change{TokenOnly(TokenDenied)},
		account.Day, "rejected", "critical",
		"token_denied", "confirmed",
	},
	"the signer is refused: one trouble": {
		[]Change{TokenOnly(TokenDenied, signerRefused)},
		account.Day, "unreachable", "critical",
		"signer_trouble", "confirmed",
	},
	"the signer does not permit the user": {
		[]Change{TokenOnly(func(t *account.TokenAccess) { t.SignerAllowlistErr = errors.New("no") })},
		account.Day,
		"rejected", "critical", "not_signed", "confirmed",
	},
	"the signer is disabled": {
		[]Change{TokenOnly(func(t *account.TokenAccess) { t.Signer.Disabled = true })},
		account.Day,
		"rejected", "critical", "signer_disabled", "confirmed",
	},
	"the integration is disabled": {
		[]Change{func(s *account.Snapshot) { s.Integration.Disabled = true }},
		account.Day, "disabled", "critical",
		"disabled_in_vault", "confirmed",
	},
	"the pod is down for tokens, too": {
		[]Change{
			TokenOnly(func(t *account.TokenAccess) {
				t.Record.InconclusiveCheckCount, t.Record.FailureReason = 3, account.ReasonTimeout
			}),
		},
		account.Day, "unreachable", "critical", "timeout", "confirmed",
	},
	"the domain of a client secret is silent": {
		[]Change{ClientSecret(domainSilent)},
		account.Day, "unreachable", "critical", "domain_unreachable", "confirmed",
	},
	"a client secret without a limit": {[]Change{ClientSecret()}, 900 * account.Day, "ok", "ok", "logged_in", "confirmed"},
	"a client secret before its warning": {
		[]Change{ClientSecret(), yearlySecrets},
		350 * account.Day, "ok", "ok", "logged_in", "confirmed",
	},
	"a client secret near its limit": {
		[]Change{ClientSecret(), yearlySecrets},
		351 * account.Day, "ok", "warning", "client_secret_old", "confirmed",
	},
	"a client secret past its limit": {
		[]Change{ClientSecret(), yearlySecrets},
		400 * account.Day, "ok", "warning", "client_secret_old", "confirmed",
	},
	"the next certificate is not trusted yet": {
		[]Change{TokenOnly()},
		340 * account.Day, "expiring", "warning",
		"certificate_expiring", "confirmed",
	},
	"the certificate has ended": {[]Change{TokenOnly()}, 365 * account.Day, "expired", "critical", "certificate_expired", "confirmed"},
	"the signer does not allow the standby": {
		[]Change{
			WithToken(func(t *account.TokenAccess) { t.StandbySignerAllowlistErr = account.ErrUserNotSigned }),
		},
		account.Day, "ok", "warning", "configuration_trouble", "confirmed",
	},
	"tokens fail while they are read": {
		[]Change{WithToken(TokenRefused), TokensRead},
		34 * account.Day, "rejected", "critical",
		"token_refused", "confirmed",
	},
	"tokens fail, and were last read long ago": {
		[]Change{WithToken(TokenRefused), TokensRead},
		35 * account.Day, "ok", "warning",
		"token_trouble", "confirmed",
	},
	"only the unread password fails": {
		[]Change{WithToken(), MovedToTokens, WithLogin(account.LoginRefused)},
		account.Day, "ok",
		"warning", "password_trouble", "confirmed",
	},
	"the unread password fails after one read of a token": {
		[]Change{WithToken(), TokensRead, WithLogin(account.LoginRefused)},
		account.Day, "rejected",
		"critical", "login_refused", "confirmed",
	},
	"logs in by password, and not by token": {
		[]Change{WithToken(TokenRefused)}, account.Day, "ok", "warning", "token_trouble", "confirmed",
	},
	"by password, and the signer is refused": {
		[]Change{WithToken(signerRefused)}, account.Day, "ok", "warning", "token_trouble", "confirmed",
	},
	"the password is refused, the token is not": {
		[]Change{WithToken(), PasswordRefused},
		account.Day, "rejected", "critical",
		"password_logins_ended", "inferred",
	},
	"the password is refused after a proved move": {
		[]Change{WithToken(), MovedToTokens, PasswordRefused},
		account.Day, "rejected", "warning",
		"password_logins_ended", "inferred",
	},
	"both are refused": {
		[]Change{WithToken(TokenRefused), PasswordRefused},
		account.Day, "rejected", "critical",
		"login_refused", "confirmed",
	},
}

// TokenRefused records that the pod rejected the last token.
func TokenRefused(t *account.TokenAccess) {
	t.Record.LastLoginResult, t.Record.Modules = account.LoginRefused, nil
}

// TokenDenied records that the identity domain issued no token for the user.
func TokenDenied(t *account.TokenAccess) {
	t.Record.LastLoginResult, t.Record.Modules, t.Record.FailureReason = account.LoginNever, nil, account.ReasonTokenDenied
}

func signerRefused(t *account.TokenAccess) { t.Signer.Health.State = account.SignerRefused }

func domainSilent(t *account.TokenAccess) {
	t.Record.InconclusiveCheckCount = 3
	t.Record.FailureReason = account.ReasonTimeout
	t.Record.FailedAtDomain = true
}

func yearlySecrets(s *account.Snapshot) { s.Policy.ClientSecretMaxAge = 365 * account.Day }

// PasswordRefused charges a refused login with the stored password.
func PasswordRefused(s *account.Snapshot) {
	refused := lockout.Charge{By: lockout.ByEngine, State: lockout.ChargeRefused, Subject: s.Integration.Subject(), Time: Start}
	s.Ledger = Spent()
	s.Ledger.Charges = []lockout.Charge{refused}
}

// TokensRead records that an application read a token at Start.
func TokensRead(s *account.Snapshot) {
	s.Usage.TokenReads = OneRead(Start)
}

// MovedToTokens records that applications have read tokens for 35 days up to Start.
func MovedToTokens(s *account.Snapshot) {
	s.Usage.TokenReads = account.ReadSeries{First: Start.Add(-account.UsageWindow), Last: Start}
}

// OneRead returns the series of a single read.
func OneRead(at time.Time) account.ReadSeries { return account.ReadSeries{First: at, Last: at} }
