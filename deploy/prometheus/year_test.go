//go:build e2e

package prometheus_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A year has yearSteps scrapes, yearStep apart. promtool evaluates every rule at every step, so they cannot be much closer.
const (
	yearStep  = 18 * time.Hour
	yearSteps = int(365 * account.Day / yearStep)
)

// addHealthyIntegrations gives the mount an integration for each way to rotate in time, and a signer that renews its certificate.
func addHealthyIntegrations(m *mounttest.Mount) {
	type fields = map[string]any
	m.Put("config", fields{"password_end_date": ""}) // reading passwords near that date has an alert
	m.Put("directories/idm", m.DomainFields(nil))
	m.AddSigner(fields{"certificate_ttl": "180d"}) // with a directory, the engine and AddSigner would both import the certificate
	m.Patch("signers/fin", fields{"directory": "idm"})
	m.Patch("policies/default", fields{"rotate_before_expiry": "7d"})
	m.Write(fields{"directory": "idm", "signer": "fin", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})

	for name, schedule := range map[string]fields{
		"early": {"rotate_before_expiry": "21d"}, "late": {"rotate_before_expiry": "2d"}, "period": {"rotation_period": "85d"},
	} {
		mounttest.Must(m.T, m.Sim.Pod().AddUser(oraclesim.User{Name: "API_" + name, Password: mounttest.Password}))
		m.Put("policies/"+name, mounttest.Merge(fields{"check_period": "1d"}, schedule))
		m.Put("integrations/"+name, m.Fields(fields{"username": "API_" + name, "directory": "idm", "policy": name}))
	}
}

func TestHealthyYearSendsNothingAndFiresNoAlert(t *testing.T) {
	t.Parallel()
	var year recording
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addHealthyIntegrations(m)

		var ledger notify.SentLog
		for range yearSteps {
			seen := notify.FindingsOf(year.add(m).Snapshot(), nil, time.Now())
			sent, next := notify.NextMessages(ledger, seen, config.Receiver{MinSeverity: account.SeverityWarning}, time.Now())
			if len(sent) > 0 {
				m.T.Fatalf("after %s: %s: %s", time.Since(year.began), sent[0].Title, sent[0].Text)
			}
			ledger = next
			m.Advance(yearStep)
		}
	})

	testRules(t, fmt.Sprintf(yearTest, int(yearStep.Hours()), year.input(), (yearSteps-1)*int(yearStep.Hours()), yearSteps))
}

// The first query also finds alerts that were only pending. The others show that the rules ran, and that an expiry came near.
const yearTest = `
evaluation_interval: %[1]dh
tests:
  - interval: %[1]dh
    input_series: [%[2]s]
    promql_expr_test:
      - expr: count_over_time(ALERTS{severity!="none"}[1y])
        eval_time: %[3]dh
      - expr: sum(count_over_time(ALERTS{severity="none"}[1y]))
        eval_time: %[3]dh
        exp_samples: [{value: %[4]d}]
      - expr: count(min_over_time((oracle_financials_credential_password_expiry_timestamp_seconds{name="late"} - time())[1y:%[1]dh]) < 3 * 86400)
        eval_time: %[3]dh
        exp_samples: [{value: 1}]
`
