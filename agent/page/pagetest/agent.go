package pagetest

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/estate/estatetest"
)

// Agent is a fake agent with fixed data. It implements page.Source, page.History and web.Agent.
type Agent struct {
	Mounts     []estate.Mount
	Events     []estate.Event // the history of every integration
	HistoryErr error

	Notifications *estate.NotifierStatus
}

// ErrTimeout is a typical value for Agent.HistoryErr.
//
//nolint:staticcheck // it names Vault
var ErrTimeout = errors.New("Vault did not answer in time: check whether it is overloaded, and whether this machine can reach it")

// Snapshot returns a.Mounts, as read at Now.
func (a Agent) Snapshot() estate.Snapshot {
	return estate.Snapshot{Mounts: a.Mounts, Taken: Now(), Notifications: a.Notifications}
}

// History returns a.Events and a.HistoryErr.
func (a Agent) History(context.Context, string, string) ([]estate.Event, error) {
	return a.Events, a.HistoryErr
}

// Healthy returns true.
func (Agent) Healthy() bool { return true }

// Ready returns true.
func (Agent) Ready() bool { return true }

// Reload returns an error.
func (Agent) Reload() error { return errors.New("the fake agent has no configuration") }

// Mount returns a mount that was read half a minute before Now.
func Mount(t testing.TB, path string, directories []Fields, integrations ...Fields) estate.Mount {
	t.Helper()
	return MountWith(t, path, Fields{"directories": directories}, integrations...)
}

// MountWith is like Mount, but adds more to the top-level fields of the report.
func MountWith(t testing.TB, path string, more Fields, integrations ...Fields) estate.Mount {
	t.Helper()
	data, err := json.Marshal(Fields{
		"generated_time": In(-31 * time.Second), "revision": "4FQZ7K2M-17", "full": true, "integrations": integrations,
		"version": "v1.4.0",
		"sweep":   Fields{"last_started_time": In(-40 * time.Second), "last_finished_time": In(-33 * time.Second), "lag_seconds": 0, "due": 0},
	}.With(more))
	if err != nil {
		t.Fatal(err)
	}

	report, err := estate.ParseReportPage(path, data)
	if err != nil {
		t.Fatal(err)
	}
	return estatetest.Judged(estate.Mount{Path: path}.WithReport(report), Now())
}
