package notify_test

import (
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// judged returns n integrations of the signer fin with the same verdict.
func judged(n int, reason account.Reason, severity account.Severity) []estate.Status {
	state, _ := reason.ShownAs()
	return many(n, state, 1, by("fin", reason, reason), func(s *estate.Status) { s.Severity = severity })
}

func TestACriticalProblemPagesOnceAndEndsWithTheRepair(t *testing.T) {
	t.Parallel()
	const critical, warning, year = account.SeverityCritical, account.SeverityWarning, 365 * day
	well := signed(account.SignerOK, year, many(20, ok, 1)...)
	for name, row := range map[string]struct{ working, broken estate.Snapshot }{
		"unreachable pod": {well, estateOf(judged(20, account.ReasonTimeout, critical)...)},
		"untrusted signer": {well, signed(account.SignerUnproven, year, slices.Concat(
			judged(1, account.ReasonSigner, critical),
			[]estate.Status{one("far", unreachable, 1, by("fin", account.ReasonSigner, account.ReasonSigner), on("https://far.example.com"),
				func(s *estate.Status) { s.Severity = critical })})...)},
		"unreachable signer": {
			signed(account.SignerUnreachable, year), signed(account.SignerUnreachable, year, judged(20, account.ReasonSigner, critical)...),
		},
		"same reason": {estateOf(judged(1, account.ReasonUnverified, warning)...), estateOf(judged(1, account.ReasonUnverified, critical)...)},
		"same reason in a group": {
			estateOf(judged(20, account.ReasonPasswordsEnded, warning)...), estateOf(judged(20, account.ReasonPasswordsEnded, critical)...),
		},
		"while a certificate expires": {
			signed(account.SignerOK, 9*day, judged(1, account.ReasonCertificateExpiring, warning)...),
			signed(account.SignerOK, 9*day, judged(1, account.ReasonTokenDenied, critical)...),
		},
	} {
		for _, minimum := range []account.Severity{warning, critical} {
			to := everything()
			to.MinSeverity = minimum
			var told notify.Ledger
			pages := map[string]bool{}
			for hour, snapshot := range []estate.Snapshot{row.working, row.broken, row.working} {
				now := start.Add(time.Duration(hour) * time.Hour)
				var messages []receiver.Message
				messages, told = notify.Next(told, notify.Look(snapshot, nil, now), to, now)
				for _, m := range messages {
					if delete(pages, m.Key); m.Kind == receiver.Trouble && m.Severity == critical {
						pages[m.Key] = true
					}
				}
				if want := hour % 2; len(pages) != want {
					t.Errorf("%s, min_severity %s, hour %d: open critical problems are %v, want %d", name, minimum, hour, pages, want)
				}
			}
		}
	}
}
