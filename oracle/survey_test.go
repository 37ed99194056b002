package oracle_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A surveyResult is the part of a survey that the test compares. The modules and the requests are one string each.
type surveyResult struct {
	Login          oracle.LoginResult
	LastUnanswered bool
	Cause          oracle.Outcome
	Modules        string
	Asked          string // the resources in the order of their arrival
}

func TestSurvey(t *testing.T) {
	t.Parallel()
	const (
		gl, ap, ar = oracle.GeneralLedger, oracle.Payables, oracle.Receivables
		skipped    = "error 0"
	)
	type fault = oraclesim.Fault

	tests := map[string]struct {
		modules []oracle.Module
		own     map[oracle.Module]string
		setUp   func(*oraclesim.Pod) error
		faults  []fault
		wrong   bool // send a wrong password
		want    surveyResult
	}{
		"every module in the order asked": {
			modules: []oracle.Module{"PA", "CM", "FA", "AR", "AP", "GL"},
			want: surveyResult{
				"accepted", false, "rows",
				"PA accessible 200, CM accessible 200, FA accessible 200, AR accessible 200, AP accessible 200, GL accessible 200",
				"projects cashBankAccounts fixedAssetBooksLOV receivablesInvoices invoices ledgersLOV",
			},
		},
		"nothing to ask": {want: surveyResult{Login: "unproved"}},
		"no rows": {
			modules: []oracle.Module{gl}, setUp: access(oraclesim.AccessNoData),
			want: surveyResult{"accepted", false, "no_rows", "GL empty 200", "ledgersLOV"},
		},
		"forbidden verifies the login, and the next module is asked": {
			modules: []oracle.Module{gl, ap}, setUp: access(oraclesim.AccessDenied),
			want: surveyResult{"accepted", false, "rows", "GL forbidden 403, AP accessible 200", "ledgersLOV invoices"},
		},
		"403 pages prove nothing, and every resource is tried": {
			modules: []oracle.Module{ap, "FA"}, faults: []fault{{Kind: "status", Status: 403, Body: "html"}},
			want: surveyResult{"unproved", false, "unexpected_content", "", "invoices payablesPayments suppliers suppliers fixedAssetBooksLOV"},
		},
		"an empty 403, then 401": {
			modules: []oracle.Module{ap, gl}, faults: []fault{{Kind: "status", Status: 403, Count: 1}}, wrong: true,
			want: surveyResult{"refused", false, "refused", "", "invoices payablesPayments"},
		},
		"404 walks to the next resource": {
			modules: []oracle.Module{gl}, setUp: without("ledgersLOV"),
			want: surveyResult{"accepted", false, "rows", "GL accessible 200", "ledgersLOV chartOfAccountsLOV"},
		},
		"400 walks to the next resource": {
			modules: []oracle.Module{ap}, faults: []fault{{Kind: "status", Status: 400, Count: 1}},
			want: surveyResult{"accepted", false, "rows", "AP accessible 200", "invoices payablesPayments"},
		},
		"400 on every resource says nothing about the login": {
			modules: []oracle.Module{ap, gl}, faults: []fault{{Kind: "status", Status: 400, Count: 4}},
			want: surveyResult{"accepted", false, "rows", "AP error 400, GL accessible 200", "invoices payablesPayments suppliers suppliers ledgersLOV"},
		},
		"a 400 says more than the 404s before it": {
			modules: []oracle.Module{ap, gl}, faults: []fault{{Kind: "status", Status: 404, Count: 3}, {Kind: "status", Status: 400, Count: 1}},
			want: surveyResult{"accepted", false, "rows", "AP error 400, GL accessible 200", "invoices payablesPayments suppliers suppliers ledgersLOV"},
		},
		"a missing module does not end it": {
			modules: []oracle.Module{"FA", gl}, setUp: func(p *oraclesim.Pod) error { return p.RemoveModule(oraclesim.FixedAssets) },
			want: surveyResult{"accepted", false, "rows", "FA not_found 404, GL accessible 200", "fixedAssetBooksLOV ledgersLOV"},
		},
		"all missing": {
			modules: []oracle.Module{gl, "FA"}, faults: []fault{{Kind: "status", Status: 404}},
			want: surveyResult{
				"unproved", false, "not_found", "GL not_found 404, FA not_found 404",
				"ledgersLOV chartOfAccountsLOV chartOfAccounts ledgerBalances chartOfAccounts ledgerBalances fixedAssetBooksLOV",
			},
		},
		"the first 401 ends it": {
			modules: []oracle.Module{gl, ap, ar}, wrong: true,
			want: surveyResult{"refused", false, "refused", "", "ledgersLOV"},
		},
		"a 401 after a 404 ends it": {
			modules: []oracle.Module{gl, ap}, setUp: without("ledgersLOV"),
			faults: []fault{{Kind: "status", Status: 401, Path: oracle.ResourcesPath + "11.13.18.05/chartOfAccountsLOV"}},
			want:   surveyResult{"refused", false, "refused", "", "ledgersLOV chartOfAccountsLOV"},
		},
		"accepted, then 401": {
			modules: []oracle.Module{gl, ap, ar}, faults: []fault{{Kind: "status", Status: 401, Skip: 1}},
			want: surveyResult{"refused", false, "refused", "", "ledgersLOV invoices"},
		},
		"not answered": {
			modules: []oracle.Module{gl, ap}, faults: []fault{{Kind: "lost_reply"}},
			want: surveyResult{"unanswered", false, "no_connection", "", "ledgersLOV"},
		},
		"not answered after a 404": {
			modules: []oracle.Module{gl, ap}, setUp: without("ledgersLOV"), faults: []fault{{Kind: "reset", Skip: 1}},
			want: surveyResult{"unanswered", false, "no_connection", "", "ledgersLOV chartOfAccountsLOV"},
		},
		"accepted, then not answered": {
			modules: []oracle.Module{gl, ap, ar, "FA"}, faults: []fault{{Kind: "reset", Skip: 1}},
			want: surveyResult{
				"accepted", true, "no_connection", "GL accessible 200, AP error 0, AR " + skipped + ", FA " + skipped, "ledgersLOV invoices",
			},
		},
		"accepted, then nothing sent, then on": {
			modules: []oracle.Module{gl, ap, ar}, faults: []fault{{Kind: "drop", Skip: 1, Count: 2}},
			want: surveyResult{"accepted", false, "rows", "GL accessible 200, AP error 0, AR accessible 200", "ledgersLOV receivablesInvoices"},
		},
		"a sign-in page ends it": {
			modules: []oracle.Module{gl, ap}, faults: []fault{{Kind: "sso_page"}},
			want: surveyResult{"unproved", false, "unexpected_content", "", "ledgersLOV"},
		},
		"unavailable ends it": {
			modules: []oracle.Module{gl, ap}, faults: []fault{{Kind: "status", Status: 501}},
			want: surveyResult{"unproved", false, "unavailable", "", "ledgersLOV"},
		},
		"accepted, then a sign-in page, then on": {
			modules: []oracle.Module{gl, ap, ar}, faults: []fault{{Kind: "sso_page", Skip: 1, Count: 1}},
			want: surveyResult{"accepted", false, "rows", "GL accessible 200, AP error 200, AR accessible 200", "ledgersLOV invoices receivablesInvoices"},
		},
		"accepted, then throttled, then on": {
			modules: []oracle.Module{gl, ap, ar}, faults: []fault{{Kind: "status", Status: 429, RetryAfter: "99", Skip: 1, Count: 1}},
			want: surveyResult{"accepted", false, "rows", "GL accessible 200, AP error 429, AR accessible 200", "ledgersLOV invoices receivablesInvoices"},
		},
		"nothing sent": {
			modules: []oracle.Module{gl, ap}, faults: []fault{{Kind: "drop"}}, want: surveyResult{"unproved", false, "no_connection", "", ""},
		},
		"an own probe replaces the module's": {
			modules: []oracle.Module{gl, ap}, own: map[oracle.Module]string{gl: "latest/businessUnitsLOV?limit=1"},
			want: surveyResult{"accepted", false, "rows", "GL accessible 200, AP accessible 200", "businessUnitsLOV invoices"},
		},
		"an own probe that the pod does not have": {
			modules: []oracle.Module{gl, ap}, own: map[oracle.Module]string{gl: "latest/none"},
			want: surveyResult{"accepted", false, "rows", "GL not_found 404, AP accessible 200", "none invoices"},
		},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startSim(t, test.faults...)
			if test.setUp != nil {
				must(t, test.setUp(p.sim.Pod()))
			}
			plans := make([]oracle.ModuleProbes, len(test.modules))
			for i, m := range test.modules {
				plans[i] = oracle.ProbesFor(m, test.own[m])
			}

			key := login()
			if test.wrong {
				key.Password = secret.New("wrong")
			}

			findings := newClient(t).Survey(within(t, patience), p.endpoint, key, plans)
			if diff := cmp.Diff(test.want, resultOf(findings, p)); diff != "" {
				t.Error(diff)
			}
			wantProbes(t, findings, plans)
		})
	}
}

func resultOf(f oracle.SurveyResult, p pod) surveyResult {
	var modules, asked []string
	for _, m := range f.Modules {
		modules = append(modules, fmt.Sprintf("%s %s %d", m.Module, m.Result, m.HTTPStatus))
	}
	for _, r := range p.sim.Pod().Requests() {
		resource := strings.TrimPrefix(r.Path, oracle.ResourcesPath)
		_, resource, _ = strings.Cut(resource, "/")
		asked = append(asked, resource)
	}
	return surveyResult{f.Login, f.LastUnanswered, f.Cause.Outcome, strings.Join(modules, ", "), strings.Join(asked, " ")}
}

// wantProbes checks that each finding names one of its module's probes, or names none and says that it was not queried.
func wantProbes(t *testing.T, f oracle.SurveyResult, plans []oracle.ModuleProbes) {
	t.Helper()
	for i, m := range f.Modules {
		asked := false
		for _, candidate := range plans[i].Candidates {
			asked = asked || m.Probe == candidate
		}

		switch {
		case !asked && m.Probe != "":
			t.Errorf("%s: probe %q is none of %q", m.Module, m.Probe, plans[i].Candidates)
		case !asked && !strings.Contains(m.Detail, "not queried"):
			t.Errorf("%s: detail %q does not say that it was not queried", m.Module, m.Detail)
		}
	}
}

// BenchmarkSurvey measures one login, including its connection, at a pod that answers at once. To compare two versions:
//
//	go test -run '^$' -bench . -count 10 ./oracle | tee new.txt; benchstat old.txt new.txt
func BenchmarkSurvey(b *testing.B) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, envelope)
	}))
	b.Cleanup(server.Close)
	client := oracle.NewClient()
	b.Cleanup(client.Close)
	endpoint := endpointAt(server.URL, certificateOf(server))
	b.ReportAllocs()

	for b.Loop() {
		if answer := ask(b.Context(), client, endpoint, login()); answer.Outcome != oracle.OK {
			b.Fatalf("the answer is %+v", answer)
		}
	}
}

func TestSimulatorServesEveryModule(t *testing.T) {
	t.Parallel()
	for _, m := range oracle.Modules() {
		p := startSim(t)

		findings := newClient(t).Survey(within(t, patience), p.endpoint, login(), []oracle.ModuleProbes{oracle.ProbesFor(m, "")})

		if got, want := resultOf(findings, p).Modules, string(m)+" accessible 200"; got != want {
			t.Errorf("result = %q, want %q", got, want)
		}
	}
}
