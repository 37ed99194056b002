//go:build sim

package inbox_test

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestOldSecretOfDirectoryIsToldOnceAMonth(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		wantMails := func(when string, want int) {
			t.Helper()
			if got := s.received(); len(got) != want {
				t.Fatalf("%s: got %d mails, want %d: %+v", when, len(got), want, got)
			}
		}

		s.Put("directories/domain", s.DomainFields(fields{"client_secret_set_time": clock.Stamp(time.Now().Add(-400 * day))}))
		s.add(1, 1, 0, fields{"directory": "domain"})
		s.pass(time.Hour)
		wantMails("without a limit", 0)

		s.Put("policies/default", fields{"client_secret_max_age": "365d"})
		s.pass(time.Hour)
		wantMails("with a limit", 1)
		warning := s.lastMail()
		if warning.Reason != string(account.ReasonClientSecretOld) || warning.Severity != account.SeverityWarning {
			t.Errorf("got %+v, want the warning client_secret_old", warning)
		}

		s.must(s.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, Domain: true}))
		s.Put("check/"+nameOf(1), nil)
		s.pass(90 * time.Second)
		s.pod.ClearFaults()
		s.pass(29 * day)
		wantMails("after a short fault and 29 days", 1)
		s.pass(2 * day)
		wantMails("after 31 days", 2)

		s.must(s.pod.Domain.SetClientSecret(s.Read("directories/domain")["client_id"].(string), "Second-Secret-2"))
		s.enterSecret(warning.RepairCommand, "Second-Secret-2")
		s.pass(time.Hour)
		wantMails("after the repair", 3)
		if end := s.received()[2]; end.Kind != receiver.Resolved {
			t.Errorf("the last mail is %+v, want the end", end)
		}
	})
}
