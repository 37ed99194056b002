//go:build e2e

package prometheus_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/account"
)

func TestRulesAreWellFormed(t *testing.T) {
	t.Parallel()
	succeeds(t, exec.CommandContext(t.Context(), promtool(t), "check", "rules", "--lint=all", "--lint-fatal", rulesFile))
}

// unitTests is a file of tests for promtool.
type unitTests struct {
	RuleFiles []string             `yaml:"rule_files"`
	Tests     []unitTest           `yaml:"tests"`
	Rest      map[string]yaml.Node `yaml:",inline"`
}

type unitTest struct {
	Name    string               `yaml:"name"`
	Alerts  []assertion          `yaml:"alert_rule_test"`
	Queries []assertion          `yaml:"promql_expr_test"`
	Rest    map[string]yaml.Node `yaml:",inline"`
}

// assertion holds the fields of a check of one alert or of a query.
type assertion map[string]yaml.Node

// With SOAK set, the files run unchanged. Otherwise each test is shortened, because promtool evaluates every rule at every step.
func TestAlertUnitTestsPass(t *testing.T) {
	t.Parallel()
	program, all := promtool(t), alerts(t)
	for _, name := range unitTestFiles(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if os.Getenv("SOAK") != "" {
				succeeds(t, exec.CommandContext(t.Context(), program, "test", "rules", name))
				return
			}
			var file unitTests
			read(t, name, &file)

			args := []string{"test", "rules"}
			for _, test := range file.Tests {
				short, rules := shorten(test, all)
				type group struct {
					Name  string
					Rules []rule
				}
				path := writeYAML(t, map[string][]group{"groups": {{"all", rules}}})
				args = append(args, writeYAML(t, unitTests{[]string{path}, []unitTest{short}, file.Rest}))
			}

			succeeds(t, exec.CommandContext(t.Context(), program, args...))
		})
	}
}

// shorten returns the test without the queries that list all alerts after more than an hour, and the rules that it still needs.
func shorten(test unitTest, all map[string]rule) (unitTest, []rule) {
	test.Queries = slices.DeleteFunc(test.Queries, func(query assertion) bool {
		at, err := time.ParseDuration(query["eval_time"].Value)
		return err == nil && at > time.Hour && strings.Contains(query["expr"].Value, watchdog) && len(test.Alerts) > 0
	})
	var rules []rule
	for _, r := range all {
		if len(test.Queries) > 0 || slices.ContainsFunc(test.Alerts, func(a assertion) bool { return a["alertname"].Value == r.Alert }) {
			rules = append(rules, r)
		}
	}
	return test, rules
}

// writeYAML writes value to a temporary file and returns its path.
func writeYAML(t *testing.T, value any) string {
	t.Helper()
	text, err := yaml.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// promtool returns the path of promtool, which it downloads if necessary.
func promtool(t *testing.T) string {
	t.Helper()
	return strings.TrimSpace(succeeds(t, exec.CommandContext(t.Context(), "../../scripts/tool.sh", "promtool")))
}

// succeeds runs a command that must succeed, and returns its standard output.
func succeeds(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(cmd.Args, " "), err, &stdout, &stderr)
	}
	return stdout.String()
}

// promtool parses each query as a recording rule.
func TestDashboardQueriesParse(t *testing.T) {
	t.Parallel()
	type recordingRule struct {
		Record string `yaml:"record"`
		Expr   string `yaml:"expr"`
	}
	type group struct {
		Name  string          `yaml:"name"`
		Rules []recordingRule `yaml:"rules"`
	}

	rules := group{Name: "dashboard"}
	for n, query := range queries(readDashboard(t)) {
		rules.Rules = append(rules.Rules, recordingRule{fmt.Sprintf("dashboard:query:%d", n), variable.ReplaceAllString(query, "any")})
	}

	content, err := yaml.Marshal(map[string][]group{"groups": {rules}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "dashboard.yaml")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}

	out := succeeds(t, exec.CommandContext(t.Context(), promtool(t), "check", "rules", file))
	if want := fmt.Sprintf("%d rules found", len(rules.Rules)); !strings.Contains(out, want) {
		t.Errorf("promtool said %q, want %q in it", out, want)
	}
}

// Two integrations have no problem, and their agent stops after ten minutes. A green panel would then claim what nobody knows.
func TestDashboardShowsNoNumberWithoutAgent(t *testing.T) {
	t.Parallel()
	healthy := mountWith("m", account.ReasonLoggedIn, account.SeverityOK, account.SignerOK)
	r := recording{scrapes: []map[string]string{scrape(t, mounts{healthy}), nil}}

	var tests strings.Builder
	for _, p := range readDashboard(t).Panels {
		if p.Type != "stat" {
			continue
		}

		query := variable.ReplaceAllString(p.Targets[0].Expr, ".*")
		fmt.Fprintf(&tests, "{expr: %q, eval_time: 10m},", query)
		if p.colourWithoutData() == "green" {
			t.Errorf("the panel %q is green without data", p.Title)
		}
		if p.baseColour() == "green" {
			fmt.Fprintf(&tests, "{expr: %q, eval_time: 0m, exp_samples: [{value: 0}]},", query)
		}
	}
	testRules(t, fmt.Sprintf("\ntests: [{interval: 10m, input_series: [%s], promql_expr_test: [%s]}]", r.input(), &tests))
}
