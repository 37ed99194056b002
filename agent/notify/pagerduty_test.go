package notify_test

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

// PagerDuty calls somebody only for an event that opens an alert.
func TestEachCriticalProblemOpensAPagerDutyAlert(t *testing.T) {
	t.Parallel()
	fake := &receiverfake.Fake{Type: "pagerduty", RoutingKey: strings.Repeat("0", 32)}
	server := httptest.NewServer(fake)
	defer server.Close()
	to := defaultReceiver()
	to.Type, to.URL, to.RoutingKeyFile = config.ReceiverPagerDuty, server.URL, filepath.Join(t.TempDir(), "key")
	pagerDuty, err := receiver.New(to, nil)
	if err = errors.Join(err, os.WriteFile(to.RoutingKeyFile, []byte(fake.RoutingKey), 0o600)); err != nil {
		t.Fatal(err)
	}

	soon := expires(start.Add(2 * day))
	var sentLog notify.SentLog
	open, read := map[string]bool{}, 0
	for i, step := range []struct {
		status estate.Status
		opens  string // the severity of the new alert
	}{
		{integration("gl", limited, 1), "warning"},
		{integration("gl", locked, 2), "critical"},
		{integration("gl", rejected, 3), ""},
		{integration("gl", limited, 4), "warning"},
		{integration("gl", locked, 5), "critical"},
		{integration("gl", limited, 6), "warning"},
		{integration("gl", expiring, 7, soon), "critical"},
		{integration("gl", rejected, 8, soon), "critical"},
		{integration("gl", ok, 9), ""},
	} {
		now := start.Add(time.Duration(i) * 5 * time.Hour)
		var messages []receiver.Message
		messages, sentLog = notify.NextMessages(sentLog, notify.FindingsOf(snapshotOf(step.status), nil, now), to, now)
		for _, m := range messages {
			if err := pagerDuty.Send(t.Context(), m); err != nil {
				t.Fatal(err)
			}
		}

		var opened []string
		for _, event := range fake.Delivered()[read:] {
			if read++; event.Resolved {
				delete(open, event.Key)
			} else if !open[event.Key] {
				open[event.Key], opened = true, append(opened, event.Severity)
			}
		}

		if strings.Join(opened, " ") != step.opens || len(open) > 1 || (len(open) == 0) != (step.status.Severity == account.SeverityOK) {
			t.Errorf("step %d, %s: opened %q, want %q; %d alerts are open", i, step.status.State, opened, step.opens, len(open))
		}
	}
}
