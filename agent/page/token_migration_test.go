package page

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// moving returns an agent with an integration at each step of the move from passwords to tokens.
func moving(t testing.TB) fixture {
	return fixtureOf(pagetest.MountWith(t, "oracle-financials", fields{
		"signers": []fields{pagetest.Signer("fin")}, "access": fields{"password": 2, "both": 4, "token": 1}, "password_end_time": "2027-03-31T00:00:00Z",
	},
		pagetest.OK("a-signer").With(pagetest.ReadBy("approle", "kubernetes-erp")),
		pagetest.OK("a-stranger").With(fields{"username": "O'Hara", "server_url": "https://fa-us2.fa.ocs.oraclecloud.com:8443"}),
		pagetest.OK("b-token").With(pagetest.Signed("both")).With(fields{
			"reason": "token_trouble", "severity": "warning",
			"token": fields{
				"signer": "fin", "severity": "critical", "reason": "token_denied",
				"message": "The identity domain gives no token.", "action": "vault write -f oracle-financials/check/b-token",
				"warnings": []string{"Ask its administrator."},
			},
		}),
		pagetest.OK("c-readers").With(pagetest.Signed("both")).With(pagetest.ReadBy("approle", "ldap-jo", "oidc-ann", "cron")),
		pagetest.OK("d-wait").With(pagetest.Signed("both")).With(fields{"usage": fields{"since": pagetest.In(-day24)}}),
		pagetest.OK("e-remove").With(pagetest.Signed("both")).With(fields{
			"password_retirement": "possible",
			"usage":               fields{"since": pagetest.In(-9 * day24), "password_last_read_time": pagetest.In(-36 * day24)},
		}),
		pagetest.OK("f-done").With(pagetest.Signed("token")).With(fields{"password_expiry_time": nil}),
	))
}

func TestEachIntegrationShowsNextStep(t *testing.T) {
	page := moving(t).page(t, "/?step=open")
	got := map[string]string{}
	for _, row := range elements(byClass(page, "onward")[0], "tr")[1:] {
		cells := elements(row, "td")
		got[text(elements(row, "th")[0])] = text(cells[len(cells)-1])
	}

	for name, parts := range map[string][]string{
		"a-signer":   {"Needs a signer", "The signer fin can get tokens for its user", "vault patch oracle-financials/integrations/a-signer signer=fin"},
		"a-stranger": {"Needs a signer", "no signer can get tokens for its user"},
		"b-token": {
			"Token does not work", "The identity domain gives no token.", "vault write -f oracle-financials/check/b-token", "Ask its administrator.",
		},
		"c-readers": {"Password recently read", "let it read oracle-financials/token/c-readers"},
		"d-wait":    {"Wait 35 days"},
		"e-remove":  {"Remove the password", `vault write -f oracle-financials/retire/e-remove`},
	} {
		for _, part := range parts {
			if !strings.Contains(got[name], part) {
				t.Errorf("%s is told %q, without %q", name, got[name], part)
			}
		}
	}

	if len(got) != 6 {
		t.Errorf("there are %d rows: what is done has nothing left to do", len(got))
	}

	done := text(byClass(moving(t).page(t, "/?step=done"), "onward")[0])
	if !strings.Contains(done, "f-done") || strings.Contains(done, "e-remove") {
		t.Errorf("done are %q", done)
	}
}

func TestPasswordReadersAreNamed(t *testing.T) {
	row := text(byClass(moving(t).page(t, "/?step=readers"), "onward")[0])
	for _, part := range []string{"approle", "ldap-jo", "oidc-ann", "and 1 more"} {
		if !strings.Contains(row, part) {
			t.Errorf("%q lacks %q", row, part)
		}
	}

	one := text(byClass(moving(t).page(t, "/integrations/oracle-financials/c-readers"), "onward")[0])
	for _, part := range []string{"Password recently read", "password or token", "cron", "7d2f1c9e", "let it read oracle-financials/token/c-readers"} {
		if !strings.Contains(one, part) {
			t.Errorf("its own page says %q, without %q", one, part)
		}
	}
}

func TestMoveProgress(t *testing.T) {
	v := indexViewOf(moving(t).Snapshot())
	m, deadline := v.Migration, v.Deadlines[0]
	if got := []string{m.Figures[0].Count, m.Figures[1].Count, m.Figures[1].Total, m.Figures[2].Count}; strings.Join(got, " ") != "4 6 6 1" {
		t.Errorf("with a working token, still needed, of those with a password, done: %v", got)
	}
	if want := "127 days until the reported deadline for password logins, on 31 March 2027."; deadline.Text != want || deadline.Tone != toneQuiet {
		t.Errorf("got %+v", deadline)
	}
	if m.Readers[0].Name != "approle" || m.Readers[0].PasswordsReadText != "2 passwords" || len(m.Readers) != 5 {
		t.Errorf("they are read by %v", m.Readers)
	}

	width := 0.0
	for _, each := range m.ProgressSegments {
		width += each.Width
	}

	if len(m.ProgressSegments) != 3 || width < 99.9 || width > 100.1 {
		t.Errorf("the bar is %v", m.ProgressSegments)
	}
}

func TestFailingSignerIsOneProblem(t *testing.T) {
	var all []fields
	for _, name := range []string{"a", "b", "c"} {
		all = append(all, pagetest.OK(name).With(pagetest.Signed("both")).With(fields{
			"reason": "token_trouble", "severity": "warning", "message": "The login works by password, but not by token.",
			"token": fields{"signer": "fin", "severity": "warning", "reason": "signer_trouble"},
		}))
	}

	refused := pagetest.Signer("fin").With(fields{"state": "refused", "message": "The identity domain gives no tokens."})
	s := fixtureOf(pagetest.MountWith(t, "m", fields{"signers": []fields{refused, pagetest.Signer("hr")}}, all...))
	v := indexViewOf(s.Snapshot())
	if len(v.Problems) != 1 || v.Problems[0].Signer == nil || v.Problems[0].Signer.IntegrationCount != 3 {
		t.Errorf("the troubles are %+v", v.Problems)
	}

	page := s.page(t, "/")
	if got := text(byClass(page, "trouble")[0]); !strings.Contains(got, "Refused (critical) Signer fin") || !strings.Contains(got, "gives no tokens") {
		t.Errorf("got %q", got)
	}

	found := false
	for _, table := range elements(page, "table") {
		found = found || strings.Contains(text(table), "Certificate expiry") && strings.Contains(text(table), "in 11 months")
	}
	if !found {
		t.Error("no table shows the signers with the end of their certificates")
	}

	alone := indexViewOf(snapshotOf(pagetest.MountWith(t, "m", fields{"signers": []fields{refused}}, pagetest.OK("a"))))
	if alone.Headline != "1 signer has a problem." {
		t.Errorf("the headline is %q", alone.Headline)
	}
}

func TestEndedPasswordLoginsAreOneProblemPerPod(t *testing.T) {
	ended := fields{"access": "both", "state": "rejected", "severity": "warning", "reason": "password_logins_ended", "message": "Oracle refused the password."}
	v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a").With(ended), pagetest.OK("b").With(ended))))
	const want = "?mount=m&q=fa-eqxz-prod.fa.ocs.oraclecloud.com+password_logins_ended&severity=warning&state=rejected#integrations"
	if len(v.Problems) != 1 || v.Problems[0].IntegrationProblem.AllAffectedLink != want {
		t.Errorf("the troubles are %+v", v.Problems)
	}
}

func TestIntegrationWithoutPasswordHasNoExpiry(t *testing.T) {
	v := indexViewOf(moving(t).Snapshot())
	if v.Expiries.NoDate != 0 {
		t.Errorf("%d are without a date", v.Expiries.NoDate)
	}
	page := text(moving(t).page(t, "/integrations/oracle-financials/f-done"))
	for _, part := range []string{"The integration has no password.", "none: Vault serves no password", "Signer fin", "Access: token."} {
		if !strings.Contains(page, part) {
			t.Errorf("its page is without %q", part)
		}
	}
}

func TestEveryTokenReasonHasVerdictText(t *testing.T) {
	for _, reason := range []account.Reason{
		account.ReasonPasswordLoginsEnded, account.ReasonTokenRefused, account.ReasonTokenDenied, account.ReasonNotSigned, account.ReasonSignerTrouble,
		account.ReasonCertificateExpiring, account.ReasonCertificateExpired,
	} {
		state, severity := reason.ShownAs()
		words := verdictText(statusWithMount{Status: &estate.Status{State: state, Severity: severity, Reason: reason}})
		general := verdictText(statusWithMount{Status: &estate.Status{State: state, Severity: severity}})

		if words == "" || words == general {
			t.Errorf("verdict of %s = %q, want a sentence of its own", reason, words)
		}
		if strings.Contains(words, "password has expired") || strings.Contains(words, "pod is unreachable") {
			t.Errorf("verdict of %s = %q, want it to blame neither the password's age nor the connection", reason, words)
		}
	}
}

func TestRepairBeforeASignerCountsAsNoWorkingToken(t *testing.T) {
	refused := pagetest.Signer("fin").With(fields{"state": "refused"})
	expired := withPassword("gl").With(pagetest.Because(account.ReasonExpired))

	move := indexViewOf(snapshotOf(pagetest.MountWith(t, "m", fields{"signers": []fields{refused}}, expired))).Migration

	if got, want := move.Steps[0].Label, stepLabel(stepRepair); got != want {
		t.Errorf("the step is %q, want %q", got, want)
	}
	if got := move.Figures[0].Count; got != "0" {
		t.Errorf("%s integrations have a working token, want 0", got)
	}
}
