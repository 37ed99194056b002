package notify_test

import (
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func warnsOf(reason account.Reason) func(*estate.Status) {
	return func(s *estate.Status) { s.Reason, s.Severity = reason, account.SeverityWarning }
}

// The engine records no event for failing storage, so the sequence numbers stay the same.
func TestFailingStorageIsOneMessageForAMount(t *testing.T) {
	t.Parallel()
	poll := newRestartingPlanner(t, defaultReceiver())
	poll(0, 0, many(3, account.StateOK, 1)...)
	failing := many(3, account.StateUnchecked, 1, warnsOf(account.ReasonStorageFailing))
	failing[0].ServerURL = "https://other.example.com"
	got := poll(1, time.Minute, failing...)
	if len(got) != 1 || got[0].Reason != string(failing[0].Reason) || got[0].Name != "" {
		t.Errorf("got %+v, want one message about the mount", got)
	}
}

func TestBriefUnconfirmedRotationIsNoIncident(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	status := integration("gl", account.StateUnverified, 1, warnsOf(account.ReasonUnconfirmed))
	status.StateSince = &began
	for age, want := range map[time.Duration]int{time.Minute: 0, 2 * time.Minute: 1} {
		if got := findingsOf(snapshotOf(status), nil, began.Add(age)).Incidents; len(got) != want {
			t.Errorf("after %s: %d incidents, want %d", age, len(got), want)
		}
	}
}
