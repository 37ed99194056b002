package notify_test

import (
	"fmt"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

func TestEmptiedMountIsToldOnce(t *testing.T) {
	t.Parallel()
	empty := estate.Snapshot{Mounts: []estate.Mount{{Path: "m", Revision: "r", Up: true}}}
	unread := estate.Snapshot{Mounts: []estate.Mount{{Path: "m"}}}

	filled := snapshotOf(integration("gl", ok, 1))
	id := fmt.Sprintf("empty/m/%d", start.Add(time.Hour).Unix())
	emptied := []step{
		{0, empty, nil}, // a new mount
		{time.Minute, filled, nil},
		{2 * time.Minute, unread, nil}, // the agent has restarted
		{time.Hour, empty, []string{"trouble " + id}},
		{3 * day, empty, nil},
	}

	_, sentLog := runSteps(t, onlyCritical(), emptied)
	if open := notify.RebuildAlertMessages(sentLog, notify.FindingsOf(empty, nil, start), start); len(open) != 1 || open[0].Text == "" {
		t.Errorf("Alertmanager is sent %+v", open)
	}

	for _, end := range []estate.Snapshot{filled, {}} {
		runSteps(t, onlyCritical(), append(emptied, step{4 * day, end, []string{"resolved " + id + "/resolved"}}))
	}
}
