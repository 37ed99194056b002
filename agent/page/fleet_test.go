package page

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func wantText(t *testing.T, n *html.Node, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text(n), part) {
			t.Errorf("%q lacks %q", text(n), part)
		}
	}
}

// follow opens the last link in n, and returns the line that counts the matches.
func (f fixture) follow(t *testing.T, n *html.Node) *html.Node {
	t.Helper()
	links := elements(n, "a")
	target, _, _ := strings.Cut(attr(links[len(links)-1], "href"), "#")
	return byClass(f.page(t, "/"+target), "range")[0]
}

func TestEveryReasonIsGroupedByPod(t *testing.T) {
	for _, reason := range account.Reasons() {
		state, severity := reason.ShownAs()
		if severity != account.SeverityCritical && severity != account.SeverityWarning {
			continue
		}

		all := []fields{pagetest.OK("fine")}
		for i := range 12 {
			all = append(all, fields{
				"name": fmt.Sprint("u", i), "state": state, "severity": severity, "reason": reason, "message": fmt.Sprint("Repair u", i),
				"owner": "Treasury", "server_url": "https://test.example",
			})
		}

		f := fixtureOf(pagetest.Mount(t, "m", nil, all...))
		problems := byClass(f.page(t, "/"), "trouble")
		if len(problems) != 1 {
			t.Fatalf("%s: got %d problems, want 1", reason, len(problems))
		}
		wantText(t, problems[0], "12 integrations on test.example", "Treasury")
		if _, ofPod := (estate.CausesByIntegration{}).PodAdvice(reason, make([]estate.Symptom, 2)); !ofPod {
			wantText(t, problems[0], "For u0")
		}
		wantText(t, f.follow(t, problems[0]), "of 12 that match")
	}
}

func TestImportedUserCanBeFound(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("other"), pagetest.OK("gl").With(fields{
		"owner": "Zoë <R&D>", "description": "Nightly journals", "auto_rotate": false, "auto_rotate_available": true, "next_rotation_time": nil,
		"roles_change": fields{"time": pagetest.In(-time.Hour), "account": "GL_B", "added": []string{"Auditor"}},
	})))
	for _, search := range []string{"ZO%C3%8B", "journals+nightly", keywordRotationOff, keywordRoles} {
		wantText(t, byClass(f.page(t, "/?q="+search), "list")[0], "of 1 that match", "Zoë <R&D>", "Nightly journals", "not rotating yet")
	}
	wantText(t, f.follow(t, byClass(f.page(t, "/"), "aside")[0]), "of 1 that match")
	wantText(t, f.page(t, "/integrations/m/gl"), "Zoë <R&D>", "Nightly journals", "auto_rotate=true", "roles of GL_B", "added Auditor")
}

func TestStepDoneNeedsWorkingToken(t *testing.T) {
	for reason, want := range map[account.Reason]estate.MigrationStep{
		account.ReasonLoggedIn: estate.StepDone, account.ReasonCertificateExpiring: estate.StepDone,
		account.ReasonSignerTrouble: estate.StepToken, account.ReasonTokenDenied: estate.StepToken, account.ReasonTokenRefused: estate.StepToken,
		account.ReasonSignerDisabled: estate.StepToken, account.ReasonNotSigned: estate.StepToken, account.ReasonCertificateExpired: estate.StepToken,
		account.ReasonTimeout: estate.StepVerify, account.ReasonHostNotAllowed: estate.StepVerify,
	} {
		state, severity := reason.ShownAs()
		f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(pagetest.Signed("token")).With(fields{
			"token": fields{"state": state, "severity": severity, "reason": reason, "last_success_time": pagetest.In(-time.Hour)},
		})))
		wantText(t, byClass(f.page(t, "/"), "steps")[0], stepLabel(want))
		wantText(t, f.page(t, "/integrations/m/gl"), stepLabel(want), "The integration has no password.")
	}
}

func TestReadersWithSameNameAreListedSeparately(t *testing.T) {
	var all []fields
	for i := range 10 {
		reader := fields{"display_name": "approle", "entity_id": fmt.Sprint("entity-", i), "time": pagetest.In(-31 * day24)}
		all = append(all, pagetest.OK(fmt.Sprint("u", i)).With(pagetest.Signed("both")).With(fields{"usage": fields{"password_readers": []fields{reader}}}))
	}
	f := fixtureOf(pagetest.Mount(t, "m", nil, all...))
	move := byClass(f.page(t, "/"), "move")[0]
	wantText(t, move, "entity-0", "entity-9")
	wantText(t, f.follow(t, move), "of 1 that match")
}

func TestDisabledEntriesAreNotBlamedOnOracle(t *testing.T) {
	stopped := fields{"state": "disabled", "severity": "critical", "reason": "signer_disabled"}
	f := fixtureOf(pagetest.MountWith(t, "m", fields{"signers": []fields{pagetest.Signer("fin").With(fields{"disabled": true})}},
		pagetest.OK("ap").With(stopped).With(fields{"access": "token", "token": stopped.With(fields{"signer": "fin"})}),
		pagetest.OK("gl").With(stopped).With(fields{"access": "password", "disabled": true, "reason": "disabled_in_vault"}).
			With(fields{"action": "vault patch m/integrations/gl disabled=false"}),
		pagetest.OK("new").With(fields{"access": "password"}),
	))

	problems := byClass(f.page(t, "/"), "trouble")
	if len(problems) != 2 {
		t.Fatalf("got %d problems, want the signer and gl", len(problems))
	}
	wantText(t, problems[0], "Disabled in Vault (critical) Signer fin")
	wantText(t, f.page(t, "/integrations/m/ap"), "signer is disabled in Vault")
	wantText(t, f.page(t, "/integrations/m/gl"), "disabled in Vault", "vault patch m/integrations/gl disabled=false")
	wantText(t, f.page(t, "/integrations/m/new"), "is disabled")
}

func TestHistoryShowsResultsAccountsAndRoles(t *testing.T) {
	events, err := estate.ParseHistory("m", "gl", []byte(`{"events":[
		{"seq":2,"kind":"rotation","from_state":"ok","to_state":"ok","result":"failed","account":"GL_B"},
		{"seq":1,"kind":"roles","from_state":"ok","to_state":"ok","roles_added":["A","B"],"roles_removed":["C"]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl")))
	f.Events = events

	page := f.page(t, "/integrations/m/gl")
	wantText(t, byClass(page, "timeline")[0], "failed", "account GL_B", "added A, B; removed C")
	if got := attr(byClass(page, "knot")[0], "class"); got != "knot warning" {
		t.Errorf("the icon of a failed rotation has the class %q", got)
	}
}

func TestInvalidationIsAdvisedFromTheProvedMoveUntilDone(t *testing.T) {
	for _, tc := range []struct{ proved, invalidated, want bool }{{false, false, false}, {true, false, true}, {true, true, false}} {
		gl := pagetest.OK("gl").With(pagetest.Signed("token")).
			With(fields{"directory": "d", "token_move_proved": tc.proved, "password_invalidated": tc.invalidated})

		page := fixtureOf(pagetest.Mount(t, "m", directoryD(), gl)).page(t, "/integrations/m/gl")

		if advised := strings.Contains(text(page), "retire/gl"); advised != tc.want {
			t.Errorf("%+v: the invalidation is advised: %t", tc, advised)
		}
	}
}

func TestAdviceForAPodQuotesOracle(t *testing.T) {
	var all []fields
	for i := range estate.MinProblemsPerCause {
		all = append(all, pagetest.OK(fmt.Sprint("u", i)).With(pagetest.Because(account.ReasonLoginRefused)))
	}
	all[1]["oracle_message"] = "<b>Suspended</b>"
	all[2]["oracle_message"] = "Expired"

	problem := byClass(fixtureOf(pagetest.Mount(t, "m", nil, all...)).page(t, "/"), "trouble")[0]

	wantText(t, problem, "m/release", "For u1", "<b>Suspended</b>", "other explanations")
}

func TestRotationIsNotOfferedIfNothingWouldRotate(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(fields{"auto_rotate": false})))

	wantAbsent(t, f.page(t, "/integrations/m/gl"), "auto_rotate=true")
}
