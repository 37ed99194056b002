//go:build e2e

package prometheus_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// In these tests, two Vaults have the same mount and the same names. They differ only in the label site, which the dashboard cannot know.

// isTotal reports whether the panel adds up all Vaults.
func (p panel) isTotal() bool {
	return slices.Contains([]string{
		"Integrations", "Critical", "Warning", "Never verified", "Logins held", "Paused",
		"Integrations by state", "Access", "Passwords still needed", "Watched users",
	}, p.Title)
}

// countsEachAgent reports whether the panel shows the agents' own work or version, to which each replica adds.
func (p panel) countsEachAgent() bool {
	return slices.Contains([]string{"Version", "Notifications to receivers", "Requests to proxies", "Waiting requests and held paths"}, p.Title)
}

// vaultSeries returns the values of every metric of a Vault, by the series' name and labels without the closing brace.
// Another shift gives each name another problem, so that a join across Vaults changes the result.
func vaultSeries(shift int) map[string]string {
	const names = 12 // more than a list of the top ten holds
	series := map[string]string{}
	for n := range names {
		turn := n + shift
		pick := func(values ...string) string { return values[turn%len(values)] }
		labels := map[string]string{
			"mount":    "m",
			"state":    pick("ok", "locked", "unchecked", "paused"),
			"severity": pick("ok", "critical", "warning"),
			"reason":   pick("locked", "logged_in", "locked"),
		}

		for name, labelNames := range contract {
			key := name + "{"
			for _, label := range labelNames {
				value, fixed := labels[label]
				if !fixed {
					value = fmt.Sprint("n", n)
				}
				key += fmt.Sprintf("%s=%q,", label, value)
			}

			if values := valuesOf(name, turn); values != "" {
				series[key] = values
			}
		}
	}

	return series
}

// valuesOf returns two samples of a metric, or "" if it is absent at this turn.
func valuesOf(name string, turn int) string {
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(name, part) })
	}
	switch {
	case has("rotation_failed", "unenforced", "unknown", "directory_expiring", "planned_change") && turn%2 == 0:
		return ""
	case has("_total"):
		return fmt.Sprint("0 ", turn+1)
	case has("last_check"): // later than the last success
		return fmt.Sprint(turn+1, "x1")
	case has("_seconds"):
		return fmt.Sprint(turn, "x1")
	case has("source_up", "_held", "accessible", "successful", "stored"):
		return fmt.Sprint(turn%2, "x1")
	}

	return "1x1"
}

// agentInput returns promtool's input for one agent of a Vault.
func agentInput(site, replica string, series map[string]string) string {
	var input strings.Builder
	for key, values := range series {
		fmt.Fprintf(&input, "{series: '%ssite=%q,instance=%q,pod=%[3]q}', values: %q},", key, site, site+replica, values)
	}
	return input.String()
}

// restricted returns the query for only the series that also satisfy a matcher.
func restricted(query, match string) string {
	return metric.ReplaceAllString(query, "${1}{"+match+",${2}}")
}

// wantSame returns promtool's assertions that two queries have the same result, and that it is not empty.
func wantSame(got, want string) string {
	difference := fmt.Sprintf("((%[1]s) unless (%[2]s)) or ((%[2]s) unless (%[1]s)) or ((%[1]s) != (%[2]s))", got, want)
	return fmt.Sprintf("{expr: %q, eval_time: 1m}, {expr: %q, eval_time: 1m},", difference, "absent("+got+")")
}

func testQueries(t *testing.T, input, assertions string) {
	t.Helper()
	testRules(t, fmt.Sprintf("\ntests: [{interval: 1m, input_series: [%s], promql_expr_test: [%s]}]", input, assertions))
}

// Each panel shows for two Vaults what it shows for each alone, side by side or as a total. A second replica changes nothing.
func TestDashboardKeepsVaultsApart(t *testing.T) {
	t.Parallel()
	input := agentInput("prod", "1", vaultSeries(1)) + agentInput("prod", "2", vaultSeries(1)) + agentInput("test", "1", vaultSeries(0))

	for _, p := range readDashboard(t).Panels {
		for _, target := range p.Targets {
			t.Run(p.Title, func(t *testing.T) {
				t.Parallel()
				query := variable.ReplaceAllString(target.Expr, ".*")
				alone := func(site string) string {
					match := fmt.Sprintf("instance=%q", site+"1")
					if p.countsEachAgent() {
						match = fmt.Sprintf("site=%q", site)
					}
					return fmt.Sprintf(`label_replace(%s, "site", %q, "", "")`, restricted(query, match), site)
				}

				want := alone("prod") + " or " + alone("test")
				if p.isTotal() {
					want = "sum without (site) (" + want + ")"
				}
				testQueries(t, input, wantSame(query, want))
			})
		}
	}
}

// A count of zero is unknown while no agent of one Vault can be asked, whatever the other Vault reports.
func TestDashboardShowsUnreadVaultBesideHealthyOne(t *testing.T) {
	t.Parallel()
	const sourceUp = `oracle_financials_source_up{mount="m",`
	unread := map[string]string{sourceUp: "0 0"}
	stopped := map[string]string{sourceUp: "1 stale", "up{": "1 0"}
	healthy := map[string]string{
		sourceUp: "1 1",
		`oracle_financials_credential_held{mount="m",name="gl",`:                    "0 0",
		`oracle_financials_credential_state{mount="m",name="gl",state="unchecked",`: "0 0",
	}

	for name, row := range map[string]struct{ prod, lowestMount, counts string }{
		"the mount is unreadable": {agentInput("prod", "1", unread), "0", ""},
		"the agent has stopped":   {agentInput("prod", "1", stopped), "0", ""},
		"one replica is left":     {agentInput("prod", "1", stopped) + agentInput("prod", "2", healthy), "1", "{value: 0}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var assertions strings.Builder
			for _, p := range readDashboard(t).Panels {
				if p.Type != "stat" {
					continue
				}

				query := variable.ReplaceAllString(p.Targets[0].Expr, ".*")
				if p.Title == "Mounts" {
					fmt.Fprintf(&assertions, "{expr: %q, eval_time: 1m, exp_samples: [{value: %s}]},", "min("+query+")", row.lowestMount)
				} else if p.isTotal() {
					fmt.Fprintf(&assertions, "{expr: %q, eval_time: 1m, exp_samples: [%s]},", query, row.counts)
				}
			}

			testQueries(t, row.prod+agentInput("test", "1", healthy), assertions.String())
		})
	}
}

// Any target label can be the one that names a Vault, so tables show them all. Legends have room for only the usual two.
func TestDashboardNamesEachVault(t *testing.T) {
	t.Parallel()
	for _, p := range readDashboard(t).Panels {
		for _, target := range p.Targets {
			if p.Type != "table" && !p.isTotal() && !strings.HasSuffix(target.Legend, "{{job}} {{namespace}}") {
				t.Errorf("panel %q has the legend %q, want the job and the namespace", p.Title, target.Legend)
			}
		}

		for _, change := range p.Transformations {
			if change.ID != "organize" {
				t.Errorf("panel %q has the transformation %s, which may merge the rows of two Vaults", p.Title, change.ID)
			}
			for column := range change.Options.ExcludeByName {
				if !slices.Contains([]string{"Time", "Value", "__name__", "commit", "severity"}, column) {
					t.Errorf("panel %q hides the column %s", p.Title, column)
				}
			}
		}
	}
}
