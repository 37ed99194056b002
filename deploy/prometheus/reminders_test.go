//go:build e2e

package prometheus_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

// remindedAt is the time at which remindersTest evaluates the rules. promtool's clock starts in 1970.
var remindedAt = time.Unix(0, 0).Add(20 * time.Minute)

// expiringMounts returns a mount for each combination of a reason, a time until the expiry and a rotation.
func expiringMounts() (all mounts) {
	rotations := map[string]func(*estate.Status){
		"none":    func(*estate.Status) {},
		"timely":  func(s *estate.Status) { s.NextRotation = new(s.Expiry.Add(-time.Hour)) },
		"running": func(s *estate.Status) { s.NextRotation = new(remindedAt.Add(-account.OverdueDelay)) },
		"overdue": func(s *estate.Status) { s.NextRotation = new(remindedAt.Add(-time.Hour)) },
		"close":   func(s *estate.Status) { s.NextRotation = new(s.Expiry.Add(-5 * time.Second)) },
		"after":   func(s *estate.Status) { s.NextRotation = new(s.Expiry.Add(time.Hour)) },
		"failed": func(s *estate.Status) {
			s.NextRotation = new(s.Expiry.Add(-time.Hour))
			s.RotationError = "throttled: later"
		},
	}

	for _, reason := range account.Reasons() {
		for _, hours := range []time.Duration{12, 48, 240} {
			for name, rotate := range rotations {
				if reason != account.ReasonExpiring && (name != "none" || hours != 48) {
					continue
				}
				_, severity := reason.ShownAs()
				m := mountWith(fmt.Sprintf("%s/%d/%s", reason, hours, name), reason, severity, account.SignerOK)
				m.Statuses = m.Statuses[:1]
				m.Statuses[0].Expiry = new(remindedAt.Add(hours * time.Hour))
				rotate(&m.Statuses[0])
				all = append(all, m)
			}
		}
	}

	return all
}

// expiringSigners returns a mount for each state of a signer whose certificate has some days left.
func expiringSigners() (all mounts) {
	for _, state := range account.SignerStates() {
		for _, days := range []time.Duration{2, 10} {
			all = append(all, estate.Mount{Path: fmt.Sprintf("signer/%s/%d", state, days), Up: true, Signers: []estate.Signer{{
				Name: "fin", State: state, RenewBefore: 30 * 86400,
				Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: new(remindedAt.Add(days * account.Day))}},
			}}})
		}
	}
	return all
}

func TestAlertsAgreeWithReminders(t *testing.T) {
	t.Parallel()
	all := append(expiringMounts(), expiringSigners()...)
	var input, want strings.Builder
	for series, value := range scrape(t, all) {
		fmt.Fprintf(&input, "{series: '%s', values: '%sx6'},", series, value)
	}

	expect := func(mount estate.Mount, severity account.Severity) {
		fmt.Fprintf(&want, `{labels: '{mount=%q,severity=%q}', value: 1},`, mount.Path, severity)
	}
	for _, mount := range all {
		for _, due := range notify.FindingsOf(estate.Snapshot{Mounts: []estate.Mount{mount}}, nil, remindedAt).Expiries {
			if !due.NeedsNoReminder {
				expect(mount, due.Severity)
			}
		}

		switch {
		case len(mount.Statuses) > 0:
		case mount.Signers[0].CertificateUrgent(remindedAt):
			expect(mount, account.SeverityCritical)
		default:
			expect(mount, account.SeverityWarning)
		}
	}

	testRules(t, fmt.Sprintf(remindersTest, &input, &want))
}

const remindersTest = `
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series: [%s]
    promql_expr_test:
      - expr: count by (mount, severity) (ALERTS{alertname=~".*(PasswordExpires.*|CertificateExpiring)",alertstate="firing"})
        eval_time: 20m
        exp_samples: [%s]
`
