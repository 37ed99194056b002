package fleet_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// mountReader lets an export read a mount without Vault.
type mountReader struct{ m *mounttest.Mount }

func (r mountReader) Read(_ context.Context, _, path string, query url.Values, out any) error {
	data := fields{}
	for name := range query {
		data[name] = query.Get(name)
	}
	text, err := json.Marshal(r.m.ReadWith(path, data)) //nolint:contextcheck // the mount uses the test's context
	if err != nil {
		return err
	}
	return json.Unmarshal(text, out)
}

func (r mountReader) List(_ context.Context, _, path string) ([]string, error) {
	names, _ := r.m.List(path + "/")["keys"].([]string) //nolint:contextcheck // as in Read
	return names, nil
}

type exported struct {
	Events    []export.Event
	Inventory []export.User
	Summary   []export.Summary
}

// exportOf exports a period. A zero time leaves that end open.
func exportOf(m *mounttest.Mount, from, to time.Time, pods ...string) (result exported) {
	m.T.Helper()
	text, err := json.Marshal(m.Read("report"))
	mounttest.Must(m.T, err)
	report, err := estate.ParseReportPage("m", text)
	mounttest.Must(m.T, err)
	x := export.Exporter{
		Engine: mountReader{m}, Mounts: []estate.Mount{estate.Mount{Path: "m"}.WithReport(report)}, Period: export.Period{From: from, To: to},
		Pods: pods, Progress: func(int, int, string) {},
	}

	var document bytes.Buffer
	_, err = x.Write(m.T.Context(), func(name string) io.Writer {
		if name == "export.json" {
			return &document
		}
		return io.Discard
	})
	mounttest.Must(m.T, err)

	mounttest.Must(m.T, json.Unmarshal(document.Bytes(), &result))
	return result
}

// wantVerdicts compares the integrations' users in the inventory of a period with rows of the form "user reason oldest_password_days".
func wantVerdicts(m *mounttest.Mount, from, to time.Time, want ...string) {
	m.T.Helper()
	var got []string
	for _, u := range exportOf(m, from, to).Inventory {
		if !strings.HasPrefix(u.Name, "directories/") {
			got = append(got, fmt.Sprint(u.Username, " ", u.ComplianceReason, " ", u.OldestPasswordDays))
		}
	}
	if strings.Join(got, "; ") != strings.Join(want, "; ") {
		m.T.Errorf("from %s to %s: got %q, want %q", from, to, got, want)
	}
}

var open time.Time

func ago(d time.Duration) string { return mounttest.FormatTime(time.Now().Add(-d)) }

// withAuditedMount runs body in fake time, with the sweep disabled. The password of gl is new, its policy allows an age of 90 days,
// and it does not expire at the pod.
func withAuditedMount(t *testing.T, body func(m *mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": true, "password_end_date": ""})
		m.Patch("integrations/gl", fields{"password_set_time": ago(time.Second)})
		body(m)
	})
}

// setByHand sets a user's password at the pod, and returns the fields with which an operator stores it.
func setByHand(m *mounttest.Mount, user, password string) fields {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().SetPassword(user, password))
	return fields{"username": user, "password": password, "password_set_time": ago(0), "replace_user": true}
}

func addStandby(m *mounttest.Mount) {
	m.T.Helper()
	m.Put("directories/f", m.FusionFields(nil))
	m.Patch("integrations/gl", fields{
		"directory": "f", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
	})
}

func TestNewPasswordResetsAge(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.Advance(60 * day)
		m.Patch("integrations/gl", setByHand(m, mounttest.User, "By-Hand-1234"))
		m.Advance(40 * day)
		wantVerdicts(m, open, open, mounttest.User+" within_policy 60")
	})
}

func TestCorrectedDate(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		years, days int
		after       time.Duration
		want        string
	}{
		"year at once":       {years: 1, after: time.Minute, want: " within_policy 10"},
		"year too late":      {years: 1, after: 2 * time.Hour, want: " password_too_old 375"},
		"old date at once":   {days: 200, after: time.Minute, want: " age_corrected 10"},
		"old date too late":  {days: 200, after: 2 * time.Hour, want: " password_too_old 210"},
		"young date at once": {days: 30, after: time.Minute, want: " within_policy 10"},
	} {
		t.Run(name, func(t *testing.T) {
			withAuditedMount(t, func(m *mounttest.Mount) {
				stored, right := setByHand(m, mounttest.User, "By-Hand-1234"), time.Now()
				stored["password_set_time"] = mounttest.FormatTime(right.AddDate(-c.years, 0, -c.days))
				m.Patch("integrations/gl", stored)
				m.Advance(c.after)
				m.Patch("integrations/gl", fields{"owner": "Ledger"})
				m.Patch("integrations/gl", fields{"password_set_time": mounttest.FormatTime(right)})
				m.Advance(10 * day)

				got := exportOf(m, open, open).Inventory[0]
				if want := strings.Fields(c.want); string(got.ComplianceReason) != want[0] || fmt.Sprint(got.OldestPasswordDays) != want[1] {
					t.Errorf("got %s after %d days, want%s", got.ComplianceReason, got.OldestPasswordDays, c.want)
				}
			})
		})
	}
}

func TestDomainDateIsKeptForReplacedPassword(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.Delete("integrations/gl")
		stored := setByHand(m, mounttest.User, "By-Hand-1234")
		m.Advance(50 * day)
		from := time.Now()
		m.Write(stored, fields{"password_set_time": ago(0)})
		m.Put("directories/d", m.DomainFields(nil))
		m.Patch("integrations/gl", fields{"directory": "d"})
		m.Check()
		m.Advance(10 * day)
		m.Patch("integrations/gl", setByHand(m, mounttest.User, "By-Hand-5678"))
		wantVerdicts(m, from, open, mounttest.User+" within_policy 60")
	})
}

func TestUnverifiedPasswordIsReported(t *testing.T) {
	t.Parallel()
	for stays, want := range map[time.Duration]string{time.Minute: " within_policy 0", 5 * day: " password_unverified 5"} {
		withAuditedMount(t, func(m *mounttest.Mount) {
			m.Patch("integrations/gl", fields{"password": "Wrong-1234", "password_set_time": ago(0), "verify_connection": false})
			m.Advance(stays)
			m.Patch("integrations/gl", setByHand(m, mounttest.User, "By-Hand-1234"))
			wantVerdicts(m, open, open, mounttest.User+want)
		})
	}
}

func TestWrongPasswordsDoNotHideOldPassword(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.Advance(90*day - time.Hour)
		for i := range 4 {
			m.Patch("integrations/gl", fields{"password": fmt.Sprint("Wrong-", i), "password_set_time": ago(0), "verify_connection": false})
			m.Advance(50 * time.Minute)
		}
		m.Patch("integrations/gl", setByHand(m, mounttest.User, "By-Hand-1234"))
		wantVerdicts(m, open, open, mounttest.User+" password_unverified 89")
	})
}

func TestMovedUserKeepsItsRowAndItsAge(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	m.SkipTime(60 * day)
	to := permitMove(m)
	wantMove(m, nil, "moved")

	m.Patch("integrations/gl", fields{"password_set_time": ago(0)})
	m.SkipTime(40 * day)
	from := time.Now().Add(-99 * day)
	whole := exportOf(m, from, open)
	if users := whole.Inventory; len(users) != 1 || users[0].ComplianceReason != export.PasswordTooOld || users[0].ServerURL != to {
		t.Errorf("got %+v", users)
	}
	if u := exportOf(m, from, from.Add(day)).Inventory[0]; u.ServerURL != m.Sim.URL() {
		t.Errorf("the address before the move is %s", u.ServerURL)
	}
	if !slices.ContainsFunc(whole.Events, func(e export.Event) bool { return e.Kind == "move" && e.Values["new_server_url"] == to }) {
		t.Errorf("the move is not among the events: %+v", whole.Events)
	}
}

func TestPairRowCountsRotationsOfBothUsers(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		addStandby(m)
		for range 3 {
			m.Put("rotate/gl", nil)
			m.Advance(day)
		}

		rotations := map[string]int{}
		for _, u := range exportOf(m, open, open).Inventory {
			rotations[u.StandbyUsername] = u.Rotations
		}

		if rotations[mounttest.User] != 3 || rotations[""] != 1 {
			t.Errorf("rotations by standby_username = %v, want 3 for the pair and 1 for its standby", rotations)
		}
	})
}
