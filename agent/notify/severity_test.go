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

// withVerdict returns n integrations of the signer fin with the same verdict.
func withVerdict(n int, reason account.Reason, severity account.Severity) []estate.Status {
	state, _ := reason.ShownAs()
	return many(n, state, 1, usesSigner("fin", reason, reason), func(s *estate.Status) { s.Severity = severity })
}

func TestCriticalProblemPagesOnceAndIsResolved(t *testing.T) {
	t.Parallel()
	const critical, warning, year = account.SeverityCritical, account.SeverityWarning, 365 * day
	well := withSigner(account.SignerOK, year, many(20, ok, 1)...)
	for name, row := range map[string]struct{ working, broken estate.Snapshot }{
		"unreachable pod": {well, snapshotOf(withVerdict(20, account.ReasonTimeout, critical)...)},
		"untrusted signer": {well, withSigner(account.SignerUnproven, year, slices.Concat(
			withVerdict(1, account.ReasonSignerTrouble, critical),
			[]estate.Status{integration("far", unreachable, 1, usesSigner("fin", account.ReasonSignerTrouble, account.ReasonSignerTrouble),
				on("https://far.example.com"), func(s *estate.Status) { s.Severity = critical })})...)},
		"unreachable signer": {
			withSigner(account.SignerUnreachable, year), withSigner(account.SignerUnreachable, year, withVerdict(20, account.ReasonSignerTrouble, critical)...),
		},
		"same reason": {snapshotOf(withVerdict(1, account.ReasonUnverified, warning)...), snapshotOf(withVerdict(1, account.ReasonUnverified, critical)...)},
		"same reason in a group": {
			snapshotOf(withVerdict(20, account.ReasonPasswordLoginsEnded, warning)...),
			snapshotOf(withVerdict(20, account.ReasonPasswordLoginsEnded, critical)...),
		},
		"while a certificate expires": {
			withSigner(account.SignerOK, 9*day, withVerdict(1, account.ReasonCertificateExpiring, warning)...),
			withSigner(account.SignerOK, 9*day, withVerdict(1, account.ReasonTokenDenied, critical)...),
		},
	} {
		for _, minimum := range []account.Severity{warning, critical} {
			to := defaultReceiver()
			to.MinSeverity = minimum

			var told notify.SentLog
			pages := map[string]bool{}
			for hour, snapshot := range []estate.Snapshot{row.working, row.broken, row.working} {
				now := start.Add(time.Duration(hour) * time.Hour)
				var messages []receiver.Message
				messages, told = notify.NextMessages(told, findingsOf(snapshot, nil, now), to, now)
				for _, m := range messages {
					delete(pages, m.ProblemKey)
					if m.Kind == receiver.Trouble && m.Severity == critical {
						pages[m.ProblemKey] = true
					}
				}

				if want := hour % 2; len(pages) != want {
					t.Errorf("%s, min_severity %s, hour %d: open critical problems are %v, want %d", name, minimum, hour, pages, want)
				}
			}
		}
	}
}
