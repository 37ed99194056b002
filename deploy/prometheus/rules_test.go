package prometheus_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

const (
	rulesFile = "rules.yaml"
	// prefix separates these alerts from others in the same Alertmanager.
	prefix   = "OracleFinancials"
	watchdog = prefix + "Watchdog"
)

// rule is one alert in rules.yaml.
type rule struct {
	Alert       string            `yaml:"alert"`
	Expr        string            `yaml:"expr"`
	For         *string           `yaml:"for"`
	Labels      map[string]string `yaml:"labels"`
	Annotations map[string]string `yaml:"annotations"`
}

func (r rule) key() string { return r.Alert + " " + r.Labels["severity"] }

// alertNames returns the set of the alerts' names.
func alertNames(t *testing.T) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	for _, r := range alerts(t) {
		names[r.Alert] = true
	}
	return names
}

// alerts returns the alerts of rules.yaml, by name and severity.
func alerts(t *testing.T) map[string]rule {
	t.Helper()
	var file struct {
		Groups []struct{ Rules []rule }
	}
	read(t, rulesFile, &file)

	all := map[string]rule{}
	for _, group := range file.Groups {
		for _, r := range group.Rules {
			if _, twice := all[r.key()]; twice {
				t.Errorf("there are two alerts %q", r.key())
			}
			all[r.key()] = r
		}
	}

	if len(all) == 0 {
		t.Fatal("there is no alert, so nothing was checked")
	}
	return all
}

func read(t *testing.T, file string, into any) {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(content, into); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

func TestAlertsHaveRequiredFields(t *testing.T) {
	t.Parallel()
	for _, r := range alerts(t) {
		name := r.Alert
		if !strings.HasPrefix(name, prefix) {
			t.Errorf("%q is an alert without %s before it", name, prefix)
		}
		if r.For == nil {
			t.Errorf("%s says nothing of for", name)
		} else if wait, err := time.ParseDuration(*r.For); err != nil || wait < 0 {
			t.Errorf("%s waits for %q", name, *r.For)
		}

		severities := []string{"critical", "warning"}
		if name == watchdog {
			severities = []string{"none"}
		}

		if got := r.Labels["severity"]; !slices.Contains(severities, got) {
			t.Errorf("%s has the severity %q, want one of %q", name, got, severities)
		}
		for _, annotation := range []string{"summary", "description", "runbook_url"} {
			if r.Annotations[annotation] == "" {
				t.Errorf("%s has no %s", name, annotation)
			}
		}
		if name != watchdog && !strings.Contains(r.Annotations["description"], "Start with: ") {
			t.Errorf("%s does not say what to start with", name)
		}
	}
}

// Every state except ok and paused has its own alert. Matchers with =~ do not count, because they only suppress other alerts.
func TestEveryBadStateHasAlert(t *testing.T) {
	t.Parallel()
	var told []string
	for _, r := range alerts(t) {
		for _, found := range regexp.MustCompile(`credential_state\{state="(\w+)"`).FindAllStringSubmatch(r.Expr, -1) {
			told = append(told, found[1])
		}
	}

	for _, state := range account.States() {
		if state == account.StateOK || state == account.StatePaused {
			continue
		}
		if !slices.Contains(told, string(state)) {
			t.Errorf("no alert tells of the state %s", state)
		}
	}
}

// A problem of an integration in the state ok needs an alert for its reason. Every state of a directory or signer that needs
// action also has an alert.
func TestWarningsDirectoriesAndSignersHaveAlerts(t *testing.T) {
	t.Parallel()
	told := map[string]bool{}
	for _, r := range alerts(t) {
		for _, found := range regexp.MustCompile(`(credential_reason|directory_state|signer_state)\{\w+=~?"([\w|]+)"`).FindAllStringSubmatch(r.Expr, -1) {
			for value := range strings.SplitSeq(found[2], "|") {
				told[found[1]+" "+value] = true
			}
		}
		if strings.Contains(r.Expr, "credential_held == 1") { // equivalent to this reason
			told["credential_reason "+string(account.ReasonLoginsHeld)] = true
		}
		if strings.Contains(r.Expr, "credential_password_expiry_unknown") { // also set while another reason hides this one
			told["credential_reason "+string(account.ReasonExpiryUnknown)] = true
		}
	}

	for _, reason := range account.Reasons() {
		if state, severity := reason.ShownAs(); state == account.StateOK && severity != account.SeverityOK && !told["credential_reason "+string(reason)] {
			t.Errorf("no alert tells of the reason %s", reason)
		}
	}
	for _, state := range estate.DirectoryStates() {
		if state != account.DirectoryOK && state != account.DirectoryUnchecked && !told["directory_state "+string(state)] {
			t.Errorf("no alert tells of a directory that is %s", state)
		}
	}
	for _, state := range account.SignerStates() {
		if state != account.SignerOK && state != account.SignerUnproven && !told["signer_state "+string(state)] {
			t.Errorf("no alert tells of a signer that is %s", state)
		}
	}
}

// unitTestFiles returns the files with promtool's unit tests.
func unitTestFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("*_test.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no unit tests of the rules: %v", err)
	}
	return files
}

// promtool runs the unit tests; this test only checks that they exist.
func TestEachAlertHasAUnitTest(t *testing.T) {
	t.Parallel()
	fires, silent := map[string]bool{}, map[string]bool{}
	for _, name := range unitTestFiles(t) {
		var file struct {
			Tests []struct {
				Cases []struct {
					Alert    string `yaml:"alertname"`
					Expected []any  `yaml:"exp_alerts"`
				} `yaml:"alert_rule_test"`
			}
		}

		read(t, name, &file)
		for _, test := range file.Tests {
			for _, c := range test.Cases {
				fires[c.Alert] = fires[c.Alert] || len(c.Expected) > 0
				silent[c.Alert] = silent[c.Alert] || len(c.Expected) == 0
			}
		}
	}

	all := alertNames(t)
	for name := range all {
		if !fires[name] {
			t.Errorf("no unit test has %s fire", name)
		}
		if !silent[name] && name != watchdog { // the watchdog always fires
			t.Errorf("no unit test has %s not fire", name)
		}
	}

	for name := range fires {
		if _, found := all[name]; !found {
			t.Errorf("a unit test is about %s, and there is no such alert", name)
		}
	}
}
