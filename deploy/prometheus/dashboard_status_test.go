//go:build e2e

package prometheus_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// These tests run the panels' queries on the agent's own metrics, and compare the result with what package estate tells the other outputs.

// panelQuery returns the query of a panel, for all mounts and integrations.
func panelQuery(t *testing.T, title string) string {
	t.Helper()
	panels := readDashboard(t).Panels
	i := slices.IndexFunc(panels, func(p panel) bool { return p.Title == title })
	if i < 0 {
		t.Fatalf("the dashboard has no panel %q", title)
	}
	return variable.ReplaceAllString(panels[i].Targets[0].Expr, ".*")
}

// wantRows returns promtool's assertion that a query has exactly these samples at the first scrape.
func wantRows(query string, samples ...string) string {
	return fmt.Sprintf("{expr: %q, eval_time: 0m, exp_samples: [%s]},", query, strings.Join(samples, ","))
}

// Each verdict, and each state of a directory or signer, has its own mount.
func TestDashboardRanksRowsBySeverity(t *testing.T) {
	t.Parallel()
	var all mounts
	rows := map[string][]string{}
	expect := func(title string, severity account.Severity, labels string, values ...any) {
		rank := len(estate.Severities()) - 1 - slices.Index(estate.Severities(), severity)
		rows[title] = append(rows[title], fmt.Sprintf("{labels: '{%s}', value: %d}", fmt.Sprintf(labels, values...), rank))
	}

	for _, reason := range account.Reasons() {
		state, _ := reason.ShownAs()
		for _, severity := range reason.Severities() {
			path := fmt.Sprint(reason, "/", severity)
			all = append(all, estate.Mount{Path: path, Statuses: []estate.Status{{Name: "gl", State: state, Reason: reason, Severity: severity}}})
			if severity != account.SeverityOK {
				expect("Problems", severity, `mount=%q,name="gl",state=%q,reason=%q,severity=%q`, path, state, reason, severity)
			}
			if reason != account.ReasonLoggedIn && reason != account.ReasonNoRows {
				expect("Reasons", severity, `mount=%q,name="gl",reason=%q`, path, reason)
			}
		}
	}

	for _, state := range estate.DirectoryStates() {
		d := estate.Directory{Name: "d", State: state}
		path := fmt.Sprint("directory/", state)
		all = append(all, estate.Mount{Path: path, Directories: []estate.Directory{d}})
		expect("Directories", d.Severity(), `mount=%q,directory="d",state=%q`, path, state)
	}

	for _, state := range account.SignerStates() {
		for _, disabled := range []bool{false, true} {
			mount := estate.Mount{
				Path:    fmt.Sprint("signer/", state, "/", disabled),
				Signers: []estate.Signer{{Name: "fin", State: state, Disabled: disabled}},
			}
			all = append(all, mount)
			expect("Signers", mount.SignerSeverities(time.Now())["fin"], `mount=%q,signer="fin",state=%q`, mount.Path, state)
		}
	}

	r := recording{scrapes: []map[string]string{scrape(t, all)}}
	for _, p := range readDashboard(t).Panels {
		if p.listsStates() {
			t.Run(p.Title, func(t *testing.T) {
				t.Parallel()
				testQueries(t, r.input(), wantRows(panelQuery(t, p.Title), rows[p.Title]...))
			})
		}
	}
}
