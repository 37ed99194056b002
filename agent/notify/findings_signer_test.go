package notify_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// domain is the URL of every signer.
const domain = "https://domain.example.com"

// withSigner returns a snapshot with the signer fin in the given state, whose certificate expires after left.
func withSigner(state account.SignerState, left time.Duration, all ...estate.Status) estate.Snapshot {
	ends := start.Add(left)
	snapshot := snapshotOf(all...)
	snapshot.Mounts[0].Signers = []estate.Signer{{
		Mount: "m", Name: "fin", URL: domain, State: state, Message: "Do this.", RenewBefore: 30 * 86400,
		Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: &ends}},
	}}
	return snapshot
}

// usesSigner gives an integration a signer, with the reasons for its token and for its overall state.
func usesSigner(signer string, token, reason account.Reason) func(*estate.Status) {
	return func(s *estate.Status) {
		s.Token, s.Reason = &estate.TokenAccessStatus{Signer: signer, Reason: token}, reason
		if reason == account.ReasonTokenTrouble {
			s.Severity = account.SeverityWarning
		}
	}
}

func TestFailingSignerIsOneIncident(t *testing.T) {
	t.Parallel()
	const year = 365 * day
	own := integration("denied", account.StateRejected, 1, usesSigner("fin", account.ReasonTokenDenied, account.ReasonTokenDenied))

	users := []estate.Status{
		integration("gl", unreachable, 1, usesSigner("fin", account.ReasonSignerTrouble, account.ReasonSignerTrouble)),
		integration("ap", ok, 1, usesSigner("fin", account.ReasonSignerTrouble, account.ReasonTokenTrouble)),
		integration("ar", account.StateExpired, 1, usesSigner("fin", account.ReasonCertificateExpired, account.ReasonCertificateExpired)),
	}

	for name, row := range map[string]struct {
		snapshot estate.Snapshot
		want     map[string]string // title to severity
	}{
		"well":                 {withSigner(account.SignerOK, year), map[string]string{}},
		"being set up":         {withSigner(account.SignerUnproven, year), map[string]string{}},
		"refused":              {withSigner(account.SignerRefused, year, users...), map[string]string{"signers/fin: refused": "critical"}},
		"unreachable":          {withSigner(account.SignerUnreachable, year, users...), map[string]string{"signers/fin: unreachable": "critical"}},
		"its certificate ends": {withSigner(account.SignerOK, 9*day), map[string]string{"signers/fin: certificate expiring": "warning"}},
		"its certificate has ended": {
			withSigner(account.SignerRefused, 0, users...), map[string]string{"signers/fin: certificate expired": "critical"},
		},
		"a user's own incident is separate": {
			withSigner(account.SignerRefused, year, own),
			map[string]string{"signers/fin: refused": "critical", "denied: rejected": "critical"},
		},
		"a signer that nobody reports": {snapshotOf(users[0]), map[string]string{"gl: unreachable": "warning"}},
	} {
		got := map[string]string{}
		for _, i := range findingsOf(row.snapshot, nil, start).AllIncidents() {
			got[shortTitle(i.Title)] = string(i.Severity)
		}
		if diff := cmp.Diff(row.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}

	refused := findingsOf(withSigner(account.SignerRefused, year, users...), nil, start).AllIncidents()[0]
	if want := "Do this. Integrations that use this signer: 3."; refused.Text != want || refused.Name != "signers/fin" || refused.ServerURL != domain {
		t.Errorf("got %+v", refused)
	}
}

// The start is when the problem began, not when the agent first saw it.
func TestSignerIncidentStartTime(t *testing.T) {
	t.Parallel()
	began := start.Add(-5 * time.Hour)
	for name, row := range map[string]struct {
		state account.SignerState
		left  time.Duration
		want  time.Time
	}{
		"refused":                   {account.SignerRefused, 365 * day, began},
		"unreachable":               {account.SignerUnreachable, 365 * day, began},
		"its certificate ends":      {account.SignerOK, 9 * day, start.Add(-20 * day)}, // a day after the next key was made
		"its certificate has ended": {account.SignerRefused, -time.Hour, start.Add(-time.Hour)},
	} {
		snapshot := withSigner(row.state, row.left)
		snapshot.Mounts[0].Signers[0].StateSince = &began
		if got := findingsOf(snapshot, nil, start).AllIncidents()[0].Since; !got.Equal(row.want) {
			t.Errorf("%s: since %v, want %v", name, got, row.want)
		}
	}
}

func TestSignerIncidentIsSentOnceAndResolved(t *testing.T) {
	t.Parallel()
	to := config.Receiver{Name: "ops", MinSeverity: account.SeverityWarning, SendResolved: true}
	var told notify.SentLog
	var got []string
	for minute, state := range []account.SignerState{
		account.SignerOK, account.SignerRefused, account.SignerRefused, account.SignerRefused, account.SignerOK, account.SignerOK,
	} {
		now := start.Add(time.Duration(minute) * time.Minute)
		var messages []receiver.Message
		messages, told = notify.NextMessages(told, findingsOf(withSigner(state, 365*day), nil, now), to, now)
		for _, m := range messages {
			got = append(got, string(m.Kind)+" "+shortTitle(m.Title)+": "+m.Text)
		}
	}

	want := []string{
		"trouble signers/fin: refused: Do this. Integrations that use this signer: 0.",
		"resolved signers/fin: refused: The problem (refused) is over.",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
