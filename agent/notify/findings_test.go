package notify_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

func TestLookFindsIncidents(t *testing.T) {
	t.Parallel()
	left := 2
	mount := func(change func(*estate.Mount)) estate.Snapshot {
		m := estate.Mount{Path: "m", Revision: "r", Up: true}
		change(&m)
		return estate.Snapshot{Mounts: []estate.Mount{m}}
	}

	directory := func(state account.DirectoryState, phase account.RotationPhase) estate.Snapshot {
		return mount(func(m *estate.Mount) {
			m.Directories = []estate.Directory{{Mount: "m", Name: "idm", URL: pod, State: state, RotationPhase: phase, Message: "Do this."}}
		})
	}

	for name, row := range map[string]struct {
		snapshot estate.Snapshot
		down     time.Duration // how long the mount has been down
		title    string        // empty: nothing is wrong
		severity account.Severity
		text     string
	}{
		"all is well": {snapshot: snapshotOf(integration("gl", ok, 1))},
		"locked":      {snapshotOf(integration("gl", locked, 1)), 0, "gl: locked", account.SeverityCritical, "What to do about gl."},
		"never checked": {
			snapshotOf(integration("gl", account.StateUnchecked, 1)), 0, "gl: unchecked", account.SeverityUnknown,
			"What to do about gl.",
		},
		"paused":                     {snapshot: snapshotOf(integration("gl", paused, 1))},
		"one that cannot be reached": {snapshotOf(integration("gl", unreachable, 1)), 0, "gl: unreachable", account.SeverityWarning, "What to do about gl."},
		"two that cannot be reached": {
			snapshotOf(many(2, unreachable, 1)...), 0, "pod.example.com: unreachable", account.SeverityWarning,
			"What to do about i000.",
		},
		"somebody else's logins": {
			snapshotOf(integration("gl", ok, 1, func(s *estate.Status) {
				s.Severity, s.Reason, s.AttemptsBeforeLockout = account.SeverityWarning, account.ReasonForeignFailedLogins, &left
			})), 0, "gl: foreign failed logins", account.SeverityWarning,
			"What to do about gl.",
		},
		"a directory that is well":         {snapshot: directory(account.DirectoryOK, account.PhaseIdle)},
		"a directory that was never asked": {snapshot: directory(account.DirectoryUnchecked, account.PhaseIdle)},
		"a directory on hold": {
			directory(account.DirectoryHeld, account.PhaseIdle), 0, "directories/idm: held", account.SeverityWarning, "Do this.",
		},
		"a directory that cannot be reached": {
			directory(account.DirectoryUnreachable, account.PhaseIdle), 0, "directories/idm: unreachable", account.SeverityWarning,
			"Do this.",
		},
		"a directory whose password is lost": {
			directory(account.DirectoryOK, account.PhaseUnresolved), 0, "directories/idm: unresolved", account.SeverityCritical,
			"Do this.",
		},
		"a directory whose rotation failed": {snapshot: mount(func(m *estate.Mount) {
			m.Directories = []estate.Directory{{
				Mount: "m", Name: "idm", URL: pod, State: account.DirectoryOK, Message: "Rotate it again.",
				RotationError: "policy_refused: Oracle refused it: adjust the policy",
			}}
		}), title: "directories/idm: rotation failed", severity: account.SeverityWarning, text: "Rotate it again."},
		"a mount that is away for a moment": {snapshot: mount(func(m *estate.Mount) { m.Up = false }), down: 5*time.Minute - 1},
		"a mount that stays away": {
			mount(func(m *estate.Mount) { m.Up, m.ReadFault = false, "Unseal it." }), 5 * time.Minute, "m: cannot be read",
			account.SeverityCritical, "Applications may get no credentials, and a lock would go unnoticed, because the agent cannot read the mount. Unseal it.",
		},
		"a sweep that is late by little": {snapshot: mount(func(m *estate.Mount) { m.Sweep.LagSeconds = 900 })},
		"a sweep that is late": {
			mount(func(m *estate.Mount) { m.Sweep.LagSeconds, m.SweepStartFault = 901, "Allow it." }), 0, "m: checks are late",
			account.SeverityWarning,
			"Problems with logins may go unnoticed, because a check or rotation has been waiting for 15m1s. The agent cannot start a sweep: Allow it.",
		},
		"a late sweep of a mount that is away": {snapshot: mount(func(m *estate.Mount) { m.Sweep.LagSeconds, m.Up = 901, false })},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seen := findingsOf(row.snapshot, notify.MountDownTimes{"m": start.Add(-row.down)}, start)
			if row.title == "" {
				if len(seen.AllIncidents()) > 0 {
					t.Errorf("got %+v", seen.AllIncidents())
				}
				return
			}

			if len(seen.AllIncidents()) != 1 {
				t.Fatalf("got %d incidents", len(seen.AllIncidents()))
			}

			got := seen.AllIncidents()[0]
			want := []string{row.title, string(row.severity), row.text}
			if diff := cmp.Diff(want, []string{shortTitle(got.Title), string(got.Severity), got.Text}); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestOutageIsOneIncidentPerMountAndHost(t *testing.T) {
	t.Parallel()
	snapshot := snapshotOf(
		integration("a", unreachable, 1), integration("b", unreachable, 1, on("https://POD.example.com/")),
		integration("c", unreachable, 1, on("https://pod.example.com:8443")),
		integration("d", unreachable, 1, on("::no address")), integration("e", locked, 1),
	)

	snapshot.Mounts[0].Directories = []estate.Directory{{Mount: "m", Name: "idm", URL: pod, State: account.DirectoryUnreachable}}
	snapshot.Mounts = append(snapshot.Mounts, estate.Mount{
		Path: "n", Up: true, Revision: "r",
		Statuses: []estate.Status{integration("a", unreachable, 1, func(s *estate.Status) { s.Mount = "n" })},
	})
	got := map[string]int{}
	for _, i := range findingsOf(snapshot, nil, start).AllIncidents() {
		got[i.Key] = len(i.Members)
	}

	want := map[string]int{
		"host/m/pod.example.com": 3, "host/m/pod.example.com:8443": 1,
		"host/m/::no address": 1, "integration/m/e": 0, "host/n/pod.example.com": 1,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("members by key (-want +got):\n%s", diff)
	}
}

func TestExpiryThresholds(t *testing.T) {
	t.Parallel()
	for left, want := range map[time.Duration]int{
		31 * day: 0, 30*day + 1: 0, 30 * day: 30, 14*day + 1: 30, 14 * day: 14, 7*day + 1: 14, 7 * day: 7, 3 * day: 3, 3*day - 1: 3, day + 1: 3,
		day: 1, 1: 1, 0: 0, -day: 0,
	} {
		got := 0
		for _, e := range findingsOf(snapshotOf(integration("gl", ok, 1, expires(start.Add(left)))), nil, start).Expiries {
			got = e.ThresholdDays
		}
		if got != want {
			t.Errorf("%s left: the threshold is %d, want %d", left, got, want)
		}
	}
}

func TestOutageStartsWhenFirstSeen(t *testing.T) {
	t.Parallel()
	up, away := snapshotOf(), snapshotOf()
	away.Mounts[0].Up = false

	o := notify.MountDownTimes{}.After(away, start).After(away, start.Add(time.Hour))
	if !o["m"].Equal(start) {
		t.Errorf("since %s", o["m"])
	}

	o = o.After(up, start)
	if len(o) != 0 {
		t.Errorf("an outage is left: %v", o)
	}

	o = (notify.MountDownTimes{"m": start.Add(day)}).After(away, start)
	if !o["m"].Equal(start) {
		t.Errorf("a clock that was put back makes it begin in the future, at %s", o["m"])
	}
}
