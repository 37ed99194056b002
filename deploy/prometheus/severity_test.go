//go:build e2e

package prometheus_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	client "github.com/prometheus/client_golang/prometheus"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

// mounts is a metrics.Source without receivers.
type mounts []estate.Mount

func (m mounts) Snapshot() estate.Snapshot {
	return estatetest.JudgedSnapshot(estate.Snapshot{Mounts: m}, time.Now())
}

func (mounts) ReloadedOK() bool                      { return true }
func (mounts) TokenExpiry() (time.Time, bool)        { return time.Time{}, false }
func (mounts) Notifications() []notify.DeliveryCount { return nil }
func (mounts) Waiting() []notify.Backlog             { return nil }
func (mounts) Stored() bool                          { return true }

// mountWith returns a mount with two integrations that have the same verdict and signer. promtool's clock starts in 1970.
func mountWith(path string, reason account.Reason, severity account.Severity, signer account.SignerState) estate.Mount {
	mount := estate.Mount{Path: path, Up: true, Signers: []estate.Signer{{Name: "fin", State: signer, Disabled: reason == account.ReasonSignerDisabled}}}
	past, expiry := time.Unix(1, 0), time.Unix(0, 0).Add(100*account.Day)
	expiredUnchecked := reason == account.ReasonNeverChecked && severity == account.SeverityCritical
	if reason == account.ReasonPastExpiry || reason == account.ReasonPastMaxAge || expiredUnchecked {
		expiry = past
	}
	if reason == account.ReasonCertificateExpired {
		mount.Signers[0].Certificates = []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: &past}}
	}

	state, _ := reason.ShownAs()
	for _, name := range []string{"ap", "gl"} {
		mount.Statuses = append(mount.Statuses, estate.Status{
			Name: name, State: state, Reason: reason, Severity: severity, Expiry: &expiry, Token: &estate.TokenAccessStatus{Signer: "fin", Reason: reason},
		})
	}
	return mount
}

// scrape returns the agent's series with their values.
func scrape(t *testing.T, source metrics.Source) map[string]string {
	t.Helper()
	registry := client.NewRegistry()
	registry.MustRegister(metrics.New(source, metrics.BuildInfo{}))

	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := map[string]string{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			var labels []string
			for _, pair := range m.GetLabel() {
				labels = append(labels, fmt.Sprintf("%s=%q", pair.GetName(), pair.GetValue()))
			}
			series[family.GetName()+"{"+strings.Join(labels, ",")+"}"] = fmt.Sprintf("%.0f", m.GetGauge().GetValue())
		}
	}

	return series
}

// The identity domain sets no password expiry in these mounts. Each mount is named after the case that it tests.
func TestUnenforcedMaxAgePagesNobody(t *testing.T) {
	t.Parallel()
	mount := func(path string, reason account.Reason, expiry time.Duration) estate.Mount {
		m := mountWith(path, reason, account.SeverityWarning, account.SignerOK)
		m.Statuses = m.Statuses[:1]
		m.Statuses[0].Rules.MaxAgeEnforced, m.Statuses[0].Expiry = new(false), new(time.Unix(0, 0).Add(expiry))
		return m
	}

	var input strings.Builder
	for series, value := range scrape(t, mounts{
		mount("last-day", account.ReasonExpiring, account.Day),
		mount("past-and-limited", account.ReasonModuleForbidden, time.Second),
	}) {
		fmt.Fprintf(&input, "{series: '%s', values: '%sx6'},", series, value)
	}

	testRules(t, fmt.Sprintf(unenforcedTest, &input))
}

const unenforcedTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%s]
    promql_expr_test:
      - expr: count by (alertname, mount) (ALERTS{alertname=~"OracleFinancialsPasswordExpire.*",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="OracleFinancialsPasswordExpiresSoon",mount="last-day"}', value: 1}]
    alert_rule_test:
      - eval_time: 20m
        alertname: OracleFinancialsPasswordExpiresSoon
        exp_alerts:
          - exp_labels: {mount: last-day, name: ap, severity: warning}
            exp_annotations:
              summary: "last-day/ap: the password reaches its maximum age within 23h 40m 0s"
              description: >-
                Applications can still use the password of ap, but it reaches its maximum age within 23h 40m 0s. Change nothing in Fusion
                before you have read the status, because applications with the old password can lock the account.
                Start with: vault read last-day/status/ap
              runbook_url: https://example.com/oracle-financials/runbook/expiry.md#the-password-expires-soon
`

// A failing directory or signer causes one alert, with the severity that the agent reports elsewhere. Each case has its own mount.
func TestAlertsAgreeWithDirectoriesAndSigners(t *testing.T) {
	t.Parallel()
	var all mounts
	for _, d := range estatetest.DirectoryOfEachReason() {
		all = append(all, estate.Mount{Path: "directory/" + string(d.Reason), Up: true, Directories: []estate.Directory{d}})
	}

	for _, state := range account.SignerStates() {
		for _, disabled := range []bool{false, true} {
			s := estate.Signer{Name: "fin", State: state, Disabled: disabled}
			all = append(all, estate.Mount{Path: fmt.Sprint("signer/", state, "/", disabled), Up: true, Signers: []estate.Signer{s}})
			s.Certificates = []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: new(time.Unix(1, 0))}}
			all = append(all, estate.Mount{Path: fmt.Sprint("expired/", state, "/", disabled), Up: true, Signers: []estate.Signer{s}})
		}
	}

	var input, want strings.Builder
	for series, value := range scrape(t, all) {
		fmt.Fprintf(&input, "{series: '%s', values: '%sx6'},", series, value)
	}

	for _, mount := range all.Snapshot().Mounts {
		for _, service := range mount.ServicesInTrouble() {
			fmt.Fprintf(&want, `{labels: '{mount=%q,severity=%q}', value: 1},`, mount.Path, service.Severity)
		}
	}

	testRules(t, fmt.Sprintf(servicesTest, &input, &want))
}

const servicesTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%s]
    promql_expr_test:
      - expr: count by (mount, severity) (ALERTS{alertstate="firing",mount!=""})
        eval_time: 20m
        exp_samples: [%s]
`

// Each case has its own mount. Another integration's failing signer neither hides nor repeats the alert of a client secret.
func TestProblemOfClientSecretHasOneAlert(t *testing.T) {
	t.Parallel()
	var all mounts
	var input, want strings.Builder
	for reason, alert := range map[account.Reason]string{
		account.ReasonDomainUnreachable: "PodUnreachable",
		account.ReasonTokenDenied:       "TokenRefused",
		account.ReasonTokenRefused:      "TokenRefused",
		account.ReasonClientSecretOld:   "ClientSecretOld",
	} {
		state, severity := reason.ShownAs()
		status := estate.Status{Name: "connector", ClientID: "4f5a6b", State: state, Severity: severity, Reason: reason}
		status.Token = &estate.TokenAccessStatus{State: state, Severity: severity, Reason: reason}
		expect := func(path, alert string, severity account.Severity) {
			fmt.Fprintf(&want, `{labels: '{mount=%q,alertname=%q,severity=%q}', value: 1},`, path, prefix+alert, severity)
		}

		all = append(all, estate.Mount{Path: string(reason), Up: true, Statuses: []estate.Status{status}})
		expect(string(reason), alert, severity)

		for signer, signersAlert := range map[account.SignerState]string{
			account.SignerRefused:     "SignerRefused",
			account.SignerUnreachable: "SignerFailing",
		} {
			mount := mountWith(fmt.Sprint(reason, "/", signer), account.ReasonSignerTrouble, account.SeverityCritical, signer)
			mount.Statuses = append(mount.Statuses, status)
			all = append(all, mount)
			expect(mount.Path, alert, severity)
			expect(mount.Path, signersAlert, account.SeverityCritical)
		}
	}

	for series, value := range scrape(t, all) {
		fmt.Fprintf(&input, "{series: '%s', values: '%sx6'},", series, value)
	}
	testRules(t, fmt.Sprintf(clientSecretTest, &input, &want))
}

const clientSecretTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%s]
    promql_expr_test:
      - expr: count by (mount, alertname, severity) (ALERTS{mount!=""})
        eval_time: 20m
        exp_samples: [%s]
`

// Each verdict lasts for two hours in a mount of its own, and is then repaired. Only the alert about failed logins outlasts that.
func TestAlertsAgreeWithStatus(t *testing.T) {
	t.Parallel()
	var broken, repaired mounts
	var want, input strings.Builder
	for _, reason := range account.Reasons() {
		signers := []account.SignerState{account.SignerOK}
		if reason == account.ReasonSignerTrouble { // the engine never gives this reason beside a signer that is ok
			signers = []account.SignerState{account.SignerUnproven, account.SignerRefused, account.SignerUnreachable}
		}
		count := 2
		if state, _ := reason.ShownAs(); state == account.StateUnreachable ||
			slices.Contains([]account.Reason{account.ReasonPasswordLoginsEnded, account.ReasonCertificateExpired, account.ReasonSignerDisabled}, reason) {
			count = 1
		}

		for _, severity := range reason.Severities() {
			for _, signer := range signers {
				path := fmt.Sprintf("%s/%s/%s", severity, reason, signer)
				broken = append(broken, mountWith(path, reason, severity, signer))
				repaired = append(repaired, mountWith(path, account.ReasonLoggedIn, account.SeverityOK, account.SignerOK))
				if severity == account.SeverityCritical {
					fmt.Fprintf(&want, `{labels: '{mount=%q}', value: %d},`, path, count)
				}
			}
		}
	}

	before, after := scrape(t, broken), scrape(t, repaired)
	for series := range after {
		before[series] = cmp.Or(before[series], "_")
	}

	for series, value := range before {
		fmt.Fprintf(&input, "{series: '%s', values: '%s%s'},", series, strings.Repeat(value+" ", 24), cmp.Or(after[series], "stale"))
	}
	testRules(t, fmt.Sprintf(agreementTest, &input, &want))
}

// Each critical verdict is followed by a planned change from the minute 10, whose pause ends in the minute 40.
func TestOpenCriticalAlertStaysDuringPlannedChange(t *testing.T) {
	t.Parallel()
	var broken, changing, abandoned mounts
	for _, reason := range account.Reasons() {
		state, _ := reason.ShownAs()
		alertIsShared := state == account.StateUnreachable || slices.Contains([]account.Reason{
			account.ReasonPasswordLoginsEnded, account.ReasonCertificateExpired, account.ReasonSignerDisabled, account.ReasonSignerTrouble,
		}, reason)
		showsDespiteChange := reason == account.ReasonStorageUnreadable
		if alertIsShared || showsDespiteChange || !slices.Contains(reason.Severities(), account.SeverityCritical) {
			continue
		}

		disabled := func() estate.Mount {
			return mountWith(string(reason), account.ReasonDisabledInVault, account.SeverityCritical, account.SignerOK)
		}
		paused := disabled()
		for i := range paused.Statuses {
			paused.Statuses[i].Disabled = true
			paused.Statuses[i].PausedUntil = new(time.Now().Add(account.Day))
			paused.Statuses[i].StateSince = new(time.Unix(600, 0))
		}

		broken = append(broken, mountWith(string(reason), reason, account.SeverityCritical, account.SignerOK))
		changing = append(changing, paused)
		abandoned = append(abandoned, disabled())
	}

	var r recording
	r.scrapes = slices.Repeat([]map[string]string{scrape(t, broken)}, 2)
	r.scrapes = append(r.scrapes, slices.Repeat([]map[string]string{scrape(t, changing)}, 6)...)
	r.scrapes = append(r.scrapes, scrape(t, abandoned))
	testRules(t, fmt.Sprintf(staysOpenTest, r.input(), 2*len(broken)))
}

// The first query counts the alerts that fired at every evaluation from the minute 5 to the end of the pause, and the second finds
// any others.
const staysOpenTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%[1]s]
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{severity="critical"}[32m]) == 7)
        eval_time: 35m
        exp_samples: [{value: %[2]d}]
      - expr: count_over_time(ALERTS{severity="critical"}[32m]) != 7
        eval_time: 35m
      - expr: count by (alertname) (ALERTS{severity="critical"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="OracleFinancialsAccountDisabled"}', value: %[2]d}]
`

// testRules runs the tests of a promtool file against the shipped rules.
func testRules(t *testing.T, tests string) {
	t.Helper()
	rules, err := filepath.Abs(rulesFile)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "test.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "rule_files: [%q]%s", rules, tests), 0o600); err != nil {
		t.Fatal(err)
	}
	succeeds(t, exec.CommandContext(t.Context(), promtool(t), "test", "rules", file))
}

const agreementTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%s]
    promql_expr_test:
      - expr: count by (mount) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 10m
        exp_samples: [%s]
      - expr: ALERTS{severity="warning",mount=~"(critical|ok)/.*"}
        eval_time: 115m
      - expr: ALERTS{alertname="OracleFinancialsPasswordExpiresSoon",mount=~".*/certificate_expiring/.*"}
        eval_time: 115m
      - expr: ALERTS{severity!="none",alertname!="OracleFinancialsForeignFailedLogins"}
        eval_time: 120m
`
