package account

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file has the decisions about an integration that requests its own tokens with an OAuth client's secret. Its Oracle user is named
// like the client ID. The engine never regenerates a secret, because that stops every copy at once.

// A ClientSecretInfo describes an integration's client secret, without the secret itself.
type ClientSecretInfo struct {
	// ConfigRevision is new with each secret, and with each change of where it is sent. A check's result applies to one revision only.
	ConfigRevision string
	DomainURL      string
	SecretSetAt    time.Time // when the secret was generated, as stated by an operator or assumed
	FirstStoredAt  time.Time // when Vault first stored the secret
}

// ClientSecretExpiry returns when the client secret reaches the policy's client_secret_max_age. It is zero without a secret or without a limit.
func (s Snapshot) ClientSecretExpiry() ExpiryTimes {
	if s.Integration.Client == nil {
		return ExpiryTimes{}
	}
	return s.Policy.ClientSecretExpiry(s.Integration.Client.SecretSetAt)
}

// ClientSecretExpiry returns when a client secret with the given date reaches client_secret_max_age. It is zero without a date or a limit.
func (p Policy) ClientSecretExpiry(set time.Time) ExpiryTimes {
	if set.IsZero() || p.ClientSecretMaxAge == 0 {
		return ExpiryTimes{}
	}

	expiry := set.Add(p.ClientSecretMaxAge)
	return ExpiryTimes{Expiry: expiry, WarnFrom: expiry.Add(-clampWarningPeriod(p.ExpiryWarning, p.ClientSecretMaxAge))}
}

// secretOld returns a verdict if tokens work, but the client secret is near or past the policy's limit.
func secretOld(s Snapshot, r Record, now time.Time) (Verdict, bool) {
	return Verdict{Reason: ReasonClientSecretOld}, r.loggedInAndProbed(s.Integration) && s.ClientSecretExpiry().InWarningPeriod(now)
}

// ClientSecretRefused reports whether the identity domain has refused the stored client secret, and has issued no token for it since.
func (s Snapshot) ClientSecretRefused() bool {
	return s.Integration.Client != nil && s.TokenRecord().FailureReason == ReasonTokenDenied
}

// SecretWorked reports whether the pod has accepted a token of the stored client secret.
func (s Snapshot) SecretWorked() bool { return !s.TokenRecord().LastSuccess.IsZero() }

// UnreachableDomainURL returns the URL of the client's identity domain if the last check got no answer there, and otherwise "".
func (s Snapshot) UnreachableDomainURL() string {
	if r := s.TokenRecord(); s.Integration.Client == nil || !r.FailedAtDomain || r.InconclusiveCheckCount == 0 {
		return ""
	}
	return s.Integration.Client.DomainURL
}

// TokenRecordWithRetry returns the token record after the identity domain did not answer a request with a client secret that it had
// refused earlier. It only schedules a retry, so that the outage does not hide the refusal.
func TokenRecordWithRetry(s Snapshot, now time.Time) Record {
	r := s.TokenRecord()
	r.TokenRetryAt = now.Add(keyRetryDelay)
	return r
}

// ClientSecretResetReports reports, for the stored client secret and for each one removed from the integration, whether a copy made before
// the cutoff may still work. An OAuth client has only one secret at a time. So its earlier secrets are known to be invalid if the stored
// secret has worked, and neither its date nor its arrival in Vault is before the cutoff.
func ClientSecretResetReports(s Snapshot, former []FormerUser, cutoff time.Time) (resets []PasswordResetReport) {
	add := func(clientID string, result ResetResult, message string) {
		resets = append(resets, PasswordResetReport{
			Username: clientID, Result: result, Complete: result == ResetAlreadyInvalidated, Message: message, ClientSecret: true,
		})
	}

	entry := "integrations/" + s.Integration.Name
	regenerate := "regenerate it in the identity domain, run `" + s.Mount.Patch(entry, "client_secret=@FILE") + "`, and repeat the command"
	switch i := s.Integration; {
	case i.Client == nil:
	case i.Client.FirstStoredAt.Before(cutoff):
		add(i.Username, ResetSkipped, fmt.Sprintf("the client secret of %s was already stored at %s, and the engine cannot replace it: %s; "+
			"if it was generated after the leak was closed, repeat the command with the time of that closing instead",
			i.Username, clock.Stamp(i.Client.FirstStoredAt), regenerate))
	case certainlyBefore(i.Client.SecretSetAt, cutoff):
		add(i.Username, ResetSkipped, fmt.Sprintf("the client secret of %s is dated %s, so it may have leaked before it was stored: %s; "+
			"if that date is wrong, run `%s` instead", i.Username, clock.Stamp(i.Client.SecretSetAt), regenerate,
			s.Mount.Patch(entry, "client_secret_set_time=TIME")))
	case !s.SecretWorked():
		add(i.Username, ResetSkipped, fmt.Sprintf("the new client secret of %s has not worked yet, so the old one may still be valid: "+
			"run `%s`, and repeat the command", i.Username, s.Mount.Write("check/"+s.Integration.Name)))
	default:
		add(i.Username, ResetAlreadyInvalidated, "a new client secret was stored at "+clock.Stamp(i.Client.FirstStoredAt)+", and has worked")
	}

	for _, user := range former {
		if user.IsOAuthClient {
			add(user.Username, ResetSkipped, user.RemovedSecretWarning(s.Integration.Name))
		}
	}
	return resets
}

// certainlyBefore reports whether a secret dated set was certainly generated before the cutoff. Stated dates are imprecise, so midnight UTC
// stands for that whole day in any time zone, and any other time stands for its whole minute.
func certainlyBefore(set, cutoff time.Time) bool {
	const longestDay = 36 * time.Hour // from midnight in UTC to the end of that day in UTC-12

	end := set.Truncate(time.Minute).Add(time.Minute)
	if set.Equal(set.Truncate(Day)) {
		end = set.Add(longestDay)
	}
	return !end.After(cutoff)
}

// RemovedSecretWarning returns the warning that u's client secret was removed from the named integration, but that its copies still work.
func (u FormerUser) RemovedSecretWarning(integration string) string {
	return fmt.Sprintf("the client secret of %s was removed from this integration, but its copies still work: "+
		"regenerate it in the identity domain, then %s", u.Username, forgetAdvice(integration, u.Username))
}
