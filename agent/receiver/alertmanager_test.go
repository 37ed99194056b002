package receiver_test

import (
	"encoding/json"
	"maps"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

type alert struct {
	Labels           map[string]string
	StartsAt, EndsAt time.Time
}

// lastAlerts returns the alerts of the last delivery, and its time.
func lastAlerts(t *testing.T, fake *receiverfake.Fake) ([]alert, time.Time) {
	t.Helper()
	all := fake.Delivered()
	var alerts []alert
	if err := json.Unmarshal(all[len(all)-1].Body, &alerts); err != nil {
		t.Fatal(err)
	}
	return alerts, all[len(all)-1].At
}

// The alert keeps its labels until the severity changes or the incident is resolved.
func TestIncidentIsOneAlertmanagerAlert(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverAlertmanager)
	send := func(m receiver.Message) ([]alert, time.Time) {
		t.Helper()
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}
		return lastAlerts(t, fake)
	}

	m := locked()
	first, now := send(m)
	if len(first) != 1 {
		t.Fatalf("alerts = %+v, want 1", first)
	}
	if got := first[0].StartsAt; !got.Equal(began) {
		t.Errorf("StartsAt = %s, want %s", got, began)
	}
	if left := first[0].EndsAt.Sub(now); left < 3*receiver.RefreshEvery || left > receiver.FiresFor {
		t.Errorf("the alert ends in %s, want %s to %s", left, 3*receiver.RefreshEvery, receiver.FiresFor)
	}

	m.ID = "x/18"
	m.Kind = receiver.Reminder
	m.State = "expired"
	m.Reason = "expired"
	m.Text = "Something else."
	m.Time = m.Time.Add(time.Hour)
	if again, _ := send(m); len(again) != 1 || !maps.Equal(again[0].Labels, first[0].Labels) {
		t.Errorf("the same trouble has the labels %v, and had %v", again[0].Labels, first[0].Labels)
	}

	m.Severity = account.SeverityWarning
	eased, now := send(m)
	if len(eased) != 2 {
		t.Fatalf("alerts after a change of severity = %+v, want 2", eased)
	}
	if got := eased[0].Labels["severity"]; got != "warning" {
		t.Errorf("severity of the new alert = %q, want warning", got)
	}
	if got, want := eased[1].Labels, first[0].Labels; !maps.Equal(got, want) {
		t.Errorf("labels of the old alert = %v, want %v", got, want)
	}
	if got := eased[1].EndsAt; got.After(now) {
		t.Errorf("the old alert ends at %s, want %s at the latest", got, now)
	}

	m.Kind, m.Severity = receiver.Resolved, account.SeverityOK
	over, now := send(m)
	if len(over) != 1 || !maps.Equal(over[0].Labels, eased[0].Labels) || over[0].EndsAt.After(now) {
		t.Errorf("resolved, it is %+v", over)
	}
	if unknown, _ := send(m); len(unknown) != 3 {
		t.Errorf("who does not remember the severity ends %d", len(unknown))
	}

	m.ProblemKey = "another"
	m.Kind, m.Severity = receiver.Trouble, account.SeverityWarning
	if other, _ := send(m); maps.Equal(other[0].Labels, eased[0].Labels) {
		t.Error("another trouble of the same place is the same alert")
	}
}

// Each alert must keep its labels, so that it continues to fire.
func TestRefreshSendsOpenAlertsInOneRequest(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverAlertmanager)
	again, ok := to.(receiver.Refresher)
	if !ok {
		t.Fatal("it does not want to hear again of what stands")
	}
	one, two := locked(), locked()
	two.ProblemKey, two.Name = "another", "another"

	var first []alert
	for _, m := range []receiver.Message{one, two} {
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}
		alerts, _ := lastAlerts(t, fake)
		first = append(first, alerts...)
	}

	requests := len(fake.Delivered())
	if err := again.Refresh(t.Context(), []receiver.Message{one, two}); err != nil {
		t.Fatal(err)
	}

	alerts, now := lastAlerts(t, fake)
	if got := len(fake.Delivered()) - requests; got != 1 {
		t.Errorf("the refresh took %d requests, want 1", got)
	}
	if len(alerts) != 2 {
		t.Fatalf("alerts = %+v, want 2", alerts)
	}
	for i, a := range alerts {
		if !maps.Equal(a.Labels, first[i].Labels) {
			t.Errorf("labels of alert %d = %v, want %v", i, a.Labels, first[i].Labels)
		}
		if left := a.EndsAt.Sub(now); left < 3*receiver.RefreshEvery {
			t.Errorf("alert %d ends in %s, want at least %s", i, left, 3*receiver.RefreshEvery)
		}
	}

	two.Severity = account.SeverityWarning
	if err := again.Refresh(t.Context(), []receiver.Message{one, two}); err != nil {
		t.Fatal(err)
	}

	alerts, now = lastAlerts(t, fake)
	if len(alerts) != 3 || !maps.Equal(alerts[2].Labels, first[1].Labels) || alerts[2].EndsAt.After(now) {
		t.Errorf("less severe, one is %+v", alerts)
	}

	fake.Fail(receiverfake.Status(503))
	two.Severity = account.SeverityCritical
	if err := again.Refresh(t.Context(), []receiver.Message{two}); err == nil {
		t.Error("an error is not told")
	}

	two.Severity = account.SeverityWarning
	if err := again.Refresh(t.Context(), []receiver.Message{two}); err != nil {
		t.Fatal(err)
	}

	alerts, _ = lastAlerts(t, fake)
	if len(alerts) != 1 {
		t.Errorf("what was not taken is remembered: %+v", alerts)
	}
}

// No later message is sure to end these alerts.
func TestExpiryAndTestAlertsEndByThemselves(t *testing.T) {
	t.Parallel()
	for _, kind := range []receiver.MessageKind{receiver.Expiry, receiver.Test} {
		to, fake := withFake(t, config.ReceiverAlertmanager)
		m := locked()
		m.Kind = kind
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}

		alerts, now := lastAlerts(t, fake)
		if len(alerts) != 1 {
			t.Fatalf("%s: alerts = %+v, want 1", kind, alerts)
		}
		if got := alerts[0].StartsAt; !got.Equal(m.Time) {
			t.Errorf("%s: StartsAt = %s, want %s", kind, got, m.Time)
		}
		if left := alerts[0].EndsAt.Sub(now); left > time.Hour {
			t.Errorf("%s: the alert ends in %s, want at most 1h", kind, left)
		}
		if got := alerts[0].Labels["alertname"]; got == "OracleFinancialsTrouble" {
			t.Errorf("%s: alertname = %s, want another name than an incident's", kind, got)
		}

		m.Kind, m.Severity = receiver.Trouble, account.SeverityWarning
		if err := to.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}

		if alerts, _ := lastAlerts(t, fake); len(alerts) != 1 {
			t.Errorf("%s is remembered as a trouble: %+v", kind, alerts)
		}
	}
}

// Otherwise the agent would later end an alert that Alertmanager never had.
func TestRejectedAlertIsNotRemembered(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverAlertmanager)
	m := locked()
	fake.Fail(receiverfake.Status(503))
	if err := to.Send(t.Context(), m); err == nil {
		t.Fatal("it was taken")
	}

	m.Severity = account.SeverityWarning
	if err := to.Send(t.Context(), m); err != nil {
		t.Fatal(err)
	}

	if alerts, _ := lastAlerts(t, fake); len(alerts) != 1 {
		t.Errorf("%+v", alerts)
	}
}

// Alertmanager rejects an alert that starts after its end.
func TestFutureTimestampsYieldValidAlerts(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverAlertmanager)
	m := locked()
	m.Since, m.Time = time.Now().Add(time.Hour), time.Now().Add(time.Hour)
	for _, m.Kind = range receiver.Kinds() {
		if err := to.Send(t.Context(), m); err != nil {
			t.Errorf("%s: %v %v", m.Kind, err, fake.Problems())
		}
	}
}

// The path is appended to a reverse proxy's prefix, but not twice.
func TestAlertmanagerAPIPathIsAppended(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{
		"":                            "/api/v2/alerts",
		"/":                           "/api/v2/alerts",
		"/alertmanager":               "/alertmanager/api/v2/alerts",
		"/alertmanager/":              "/alertmanager/api/v2/alerts",
		"/alertmanager/api/v2/alerts": "/alertmanager/api/v2/alerts",
	} {
		fake := &receiverfake.Fake{Type: "alertmanager"}
		seen := ""
		cfg := settings(t, config.ReceiverAlertmanager, serve(t, fake, &seen)+path)
		if err := newReceiver(t, cfg, nil).Send(t.Context(), locked()); err != nil {
			t.Errorf("%q: %v", path, err)
		}

		if seen != want {
			t.Errorf("%q: path = %q, want %q", path, seen, want)
		}
	}
}

func TestAlertHasHostAsServerLabel(t *testing.T) {
	t.Parallel()
	to, fake := withFake(t, config.ReceiverAlertmanager)
	for serverURL, want := range map[string]string{
		"https://pod.example.com":      "pod.example.com",
		"https://POD.Example.com:443/": "pod.example.com",
		"https://pod.example.com:8443": "pod.example.com:8443",
		"https://[2001:db8::443]:443":  "[2001:db8::443]",
		"https://not a host":           "",
		"":                             "",
	} {
		for _, kind := range []receiver.MessageKind{receiver.Trouble, receiver.Reminder, receiver.Resolved, receiver.Expiry, receiver.Roles} {
			m := locked()
			m.Kind = kind
			m.ServerURL = serverURL
			if err := to.Send(t.Context(), m); err != nil {
				t.Fatal(err)
			}

			alerts, _ := lastAlerts(t, fake)
			if got := alerts[0].Labels["server"]; got != want {
				t.Errorf("%s for %q has the label server=%q, want %q", kind, serverURL, got, want)
			}
		}
	}
}
