package notify

import (
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// addReceiver adds an incident if the receiver has been failing for some time. It is critical, so that every other receiver is told.
func (f *Findings) addReceiver(r estate.Receiver, now time.Time) {
	key := receiverIncidentKey(r.Name)
	f.StatesByKey[key] = string(account.StateOK)
	switch {
	case r.FailingTooLong(now):
		f.Incidents = append(f.Incidents, Incident{
			Key:      key,
			State:    StateReceiverFailing,
			Severity: account.SeverityCritical,
			Since:    r.FailingSince,
			Title:    "receiver " + r.Name + ": gets no notifications",
			Text:     fmt.Sprintf("Notifications do not reach the receiver %s. The agent keeps the notifications, and tries again.\n%s", r.Name, r.Fault),
		})
	case r.Waiting > 0, r.Untested, r.Failing(): // after a restart, only a delivery or a probe shows whether the receiver works again
		f.IncidentKeysToKeepOpen[key] = true
	}
}
