package notify_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// postedAlert is an alert as Alertmanager receives it.
type postedAlert struct {
	Labels map[string]string
	EndsAt time.Time
}

// alertsByLabels keeps the last version of each alert. Like Alertmanager, it identifies an alert by all of its labels.
type alertsByLabels map[string]postedAlert

func (a alertsByLabels) RoundTrip(r *http.Request) (*http.Response, error) {
	var alerts []postedAlert
	if err := json.NewDecoder(r.Body).Decode(&alerts); err != nil {
		return nil, err
	}
	for _, alert := range alerts {
		a[fmt.Sprint(alert.Labels)] = alert
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Header: http.Header{}, Request: r}, nil
}

// alertsAfter returns Alertmanager's alerts after the messages and refreshes of the steps.
func alertsAfter(t *testing.T, steps []step) alertsByLabels {
	t.Helper()
	alerts := alertsByLabels{}
	_, to := newAlertmanager(t)
	am, err := receiver.New(to.Settings, &http.Client{Transport: alerts})
	if err != nil {
		t.Fatal(err)
	}
	refresher, refreshes := am.(receiver.Refresher)
	if !refreshes {
		t.Fatal("the receiver does not refresh its alerts")
	}

	var sentLog notify.SentLog
	down := notify.MountDownTimes{}
	for _, s := range steps {
		now := start.Add(s.at)
		down = down.After(s.now, now)
		findings := findingsOf(s.now, down, now)

		var messages []receiver.Message
		messages, sentLog = notify.NextMessages(sentLog, findings, to.Settings, now)
		for _, m := range messages {
			if err := am.Send(t.Context(), m); err != nil {
				t.Fatal(err)
			}
		}
		if err := refresher.Refresh(t.Context(), notify.RebuildAlertMessages(sentLog, findings, now)); err != nil {
			t.Fatal(err)
		}
	}
	return alerts
}

// If the announcement, a refresh, a reminder or the end had another server, Alertmanager would have a second alert.
func TestAlertKeepsServerLabelUntilItEnds(t *testing.T) {
	t.Parallel()
	const podHost, domainHost = "pod.example.com", "domain.example.com"
	soon := start.Add(60 * time.Hour)
	directory := func(url string, state account.DirectoryState, expiry *time.Time) estate.Snapshot {
		snapshot := snapshotOf()
		snapshot.Mounts[0].Directories = []estate.Directory{{Mount: "m", Name: "idm", URL: url, State: state, Expiry: expiry}}
		return snapshot
	}
	repaired := withSigner(account.SignerOK, 365*day, many(30, ok, 3)...)
	repaired.Mounts[0].Directories = directory(domain, account.DirectoryOK, nil).Mounts[0].Directories

	for name, row := range map[string]struct {
		problem estate.Snapshot
		server  string
	}{
		"integration":        {snapshotOf(many(1, locked, 2)...), podHost},
		"group":              {snapshotOf(many(30, rejected, 2)...), podHost},
		"outage of one":      {snapshotOf(many(1, unreachable, 2)...), podHost},
		"outage":             {snapshotOf(many(30, unreachable, 2)...), podHost},
		"expiry":             {snapshotOf(many(1, ok, 2, expires(soon))...), podHost},
		"group's expiry":     {snapshotOf(many(30, ok, 2, expires(soon))...), podHost},
		"directory":          {directory(domain, account.DirectoryRejected, nil), domainHost},
		"directory's outage": {directory(domain, account.DirectoryUnreachable, nil), domainHost},
		"directory's expiry": {directory(pod, account.DirectoryOK, &soon), podHost},
		"signer":             {withSigner(account.SignerRefused, 365*day), domainHost},
		"mount":              {estate.Snapshot{Mounts: []estate.Mount{{Path: "m", ReadFault: "sealed"}}}, ""},
	} {
		for ending, after := range map[string]estate.Snapshot{"repaired": repaired, "deleted": snapshotOf()} {
			t.Run(name+" "+ending, func(t *testing.T) {
				t.Parallel()
				alerts := alertsAfter(t, []step{
					{at: 0, now: row.problem},
					{at: time.Hour, now: row.problem},
					{at: 26 * time.Hour, now: row.problem},
					{at: 27 * time.Hour, now: after},
					{at: 28 * time.Hour, now: after},
				})

				if len(alerts) != 1 {
					t.Errorf("got the alerts %v, want one", alerts)
				}
				for _, alert := range alerts {
					if got := alert.Labels["server"]; got != row.server {
						t.Errorf("got the label server=%q, want %q", got, row.server)
					}
					if alert.EndsAt.After(time.Now()) {
						t.Errorf("the alert %v has not ended", alert.Labels)
					}
				}
			})
		}
	}
}

func TestGroupReminderKeepsServerLabelAfterMemberMoves(t *testing.T) {
	t.Parallel()
	before := many(11, ok, 2, expires(start.Add(60*time.Hour)))
	after := slices.Clone(before)
	after[0].ServerURL = "https://new.example.com"

	alerts := alertsAfter(t, []step{{at: 0, now: snapshotOf(before...)}, {at: time.Hour, now: snapshotOf(after...)}})

	if len(alerts) != 1 {
		t.Errorf("got the alerts %v, want one", alerts)
	}
}
