package oracle_test

import (
	"cmp"
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const firewallText = "W4S-402: Blocked by WAF4SaaS"

func TestOnlyFusions403ProvesLogin(t *testing.T) {
	t.Parallel()
	const json, adf = "application/json", "application/vnd.oracle.adf.error+json"
	tests := map[string]struct {
		media, body string
		want        oracle.Outcome
	}{
		"Oracle's media type":        {adf, `{"title":"Forbidden"}`, oracle.Forbidden},
		"ADF's details":              {json, `{"o:errorDetails":[{"detail":"No role."}]}`, oracle.Forbidden},
		"ADF's title and status":     {json, `{"title":"Forbidden","status":"403"}`, oracle.Forbidden},
		"Fusion's SCIM errors":       {json, `{"Errors":[{"description":"No role.","code":"403"}]}`, oracle.Forbidden},
		"SCIM's schema":              {json, `{"schemas":["urn:ietf:params:scim:api:messages:2.0:Error"]}`, oracle.Forbidden},
		"firewall as text":           {"text/plain", firewallText, oracle.Firewall},
		"firewall as HTML":           {"text/html", "<html><body>" + firewallText + "</body></html>", oracle.Firewall},
		"firewall as JSON":           {json, `{"message":"` + firewallText + `"}`, oracle.Firewall},
		"firewall in ADF's format":   {adf, `{"title":"` + firewallText + `","status":"403"}`, oracle.Firewall},
		"firewall's code alone":      {"text/plain", "W4S-1011", oracle.Firewall},
		"firewall's name alone":      {"", "Blocked by WAF4SaaS", oracle.Firewall},
		"gateway's message":          {json, `{"code":403,"message":"Forbidden"}`, oracle.Blocked},
		"gateway's problem details":  {"application/problem+json", `{"title":"Forbidden","status":403}`, oracle.Blocked},
		"gateway's schema":           {json, `{"schemas":["urn:example:error"]}`, oracle.Blocked},
		"empty":                      {"", "", oracle.Blocked},
		"empty, Oracle's media type": {adf, "", oracle.Blocked},
		"ADF's format as text":       {"text/plain", `{"title":"Forbidden","status":"403"}`, oracle.Blocked},
		"HTML":                       {"text/html", "<title>Forbidden</title>", oracle.UnexpectedContent},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startServer(t, body(http.StatusForbidden, test.media, test.body))
			plans := []oracle.ModuleProbes{oracle.ProbesFor(oracle.Payables, "")}
			got := newClient(t).Survey(within(t, patience), p.endpoint, login(), plans)
			login, requests := oracle.LoginUnproved, len(plans[0].Candidates)
			if test.want == oracle.Forbidden {
				login, requests = oracle.LoginAccepted, 1
			}

			if got.Cause.Outcome != test.want || got.Login != login || p.logins() != requests {
				t.Errorf("got %s and login %s after %d requests, want %s and %s after %d",
					got.Cause.Outcome, got.Login, p.logins(), test.want, login, requests)
			}
			if got.CauseProbe != plans[0].Candidates[0] {
				t.Errorf("Probe = %q, want the first resource", got.CauseProbe)
			}
		})
	}
}

func TestSurveyRepeatsOnlyA403ThatMayBeStray(t *testing.T) {
	t.Parallel()
	const ap, fa, gl = oracle.Payables, oracle.FixedAssets, oracle.GeneralLedger
	type fault = oraclesim.Fault

	stray := fault{Status: http.StatusForbidden, Count: 1}
	invoices := fault{Status: http.StatusForbidden, Path: oracle.ResourcesPath + "11.13.18.05/invoices"}
	for name, test := range map[string]struct {
		modules []oracle.Module
		faults  []fault
		want    surveyResult
	}{
		"a fallback proves the login": {
			[]oracle.Module{ap},
			[]fault{stray},
			surveyResult{"accepted", false, "rows", "AP accessible 200", "invoices payablesPayments invoices"},
		},
		"the next module proves the login": {
			[]oracle.Module{fa, gl},
			[]fault{stray},
			surveyResult{"accepted", false, "rows", "FA accessible 200, GL accessible 200", "fixedAssetBooksLOV ledgersLOV fixedAssetBooksLOV"},
		},
		"the only resource": {
			[]oracle.Module{fa},
			[]fault{stray},
			surveyResult{"accepted", false, "rows", "FA accessible 200", "fixedAssetBooksLOV fixedAssetBooksLOV"},
		},
		"the pod lacks the main resource": {
			[]oracle.Module{ap},
			[]fault{stray, {Status: http.StatusNotFound, Path: invoices.Path}},
			surveyResult{"accepted", false, "not_found", "AP accessible 200", "invoices payablesPayments invoices"},
		},
		"the main resource stays forbidden": {
			[]oracle.Module{ap, gl},
			[]fault{invoices},
			surveyResult{"accepted", false, "", "AP error 403, GL accessible 200", "invoices payablesPayments ledgersLOV invoices"},
		},
		"a 401 ends the survey": {
			[]oracle.Module{ap},
			[]fault{stray, {Status: http.StatusUnauthorized}},
			surveyResult{"refused", false, "refused", "", "invoices payablesPayments"},
		},
		"several 403s, and nothing proves the login": {
			[]oracle.Module{fa, "PA"},
			[]fault{{Status: http.StatusForbidden}},
			surveyResult{"unproved", false, "", "", "fixedAssetBooksLOV projects"},
		},
	} {
		for form, outcome := range map[oraclesim.BodyForm]oracle.Outcome{"empty": oracle.Blocked, "html": oracle.UnexpectedContent} {
			t.Run(name+"/"+string(form), func(t *testing.T) {
				t.Parallel()
				p := startSim(t)
				for _, f := range test.faults {
					f.Kind = oraclesim.FaultStatus
					f.Body = form
					must(t, p.sim.Pod().Inject(f))
				}
				var plans []oracle.ModuleProbes
				for _, m := range test.modules {
					plans = append(plans, oracle.ProbesFor(m, ""))
				}

				got := resultOf(newClient(t).Survey(within(t, patience), p.endpoint, login(), plans), p)

				want := test.want
				want.Cause = cmp.Or(want.Cause, outcome)
				if got != want {
					t.Errorf("got  %v\nwant %v", got, want)
				}
			})
		}
	}
}
