package notify_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func repairedBy(command string) func(*estate.Status) {
	return func(s *estate.Status) { s.RepairCommand = strings.ReplaceAll(command, "NAME", s.Name) }
}

func TestNewActionIsNoNewProblem(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	first := expect(1, 0, integration("gl", locked, 1, repairedBy("old")))[0]
	expect(0, time.Hour, integration("gl", locked, 1, repairedBy("new")))
	reminder := expect(1, day, integration("gl", locked, 1, repairedBy("new")))[0]
	end := expect(1, day+time.Hour, integration("gl", ok, 2))[0]
	if first.RepairCommand != "old" || reminder.RepairCommand != "new" || end.RepairCommand != "" {
		t.Errorf("the actions are %q, %q and %q", first.RepairCommand, reminder.RepairCommand, end.RepairCommand)
	}
}

func TestGroupHasActionOnlyIfAllMembersShareIt(t *testing.T) {
	t.Parallel()
	for _, state := range []account.State{locked, unreachable} {
		for last, want := range map[string]string{"release": "release", "another": ""} {
			statuses := append(many(60, state, 1, repairedBy("release")), integration("z", state, 1, repairedBy(last)))
			expect := newRestartingPlanner(t, defaultReceiver())
			for _, m := range append(expect(1, 0, statuses...), expect(1, day, statuses...)...) {
				if m.RepairCommand != want || m.GroupMembers[0].RepairCommand != "release" {
					t.Errorf("%s %s: the group has %q, and its first member %q", m.Kind, state, m.RepairCommand, m.GroupMembers[0].RepairCommand)
				}
			}
		}
	}
}

// A requested rotation would swap a pair to a standby that lacks something.
func TestExpiryReminderOffersRepairBeforeRotation(t *testing.T) {
	t.Parallel()
	pair := many(1, ok, 1, expires(start.Add(15*day)), func(s *estate.Status) {
		s.Directory, s.LastRotation = "idm", new(start)
		s.Severity, s.Reason, s.RepairCommand = "warning", "standby_trouble", "the repair"
	})
	plan := newRestartingPlanner(t, defaultReceiver())
	plan(1, 0, pair...)
	if m := plan(2, 36*time.Hour, pair...)[1]; m.Kind != receiver.Expiry || m.RepairCommand != "the repair" {
		t.Errorf("got %+v", m)
	}
}

func TestExpiryReminderHasCommandThatRenews(t *testing.T) {
	t.Parallel()
	const store, rotate = "change-password i000 --mount m", "vault write -f m/rotate/i000"
	const byVault = "| vault patch m/integrations/i000 password=-)"
	pair := func(s *estate.Status) { s.Standby, s.AutoRotate = &estate.Status{Username: "B"}, new(false) }

	for name, row := range map[string]struct {
		change func(*estate.Status)
		want   string // the end of the command
	}{
		"no directory":               {func(*estate.Status) {}, store},
		"never rotated":              {func(s *estate.Status) { s.Directory = "idm" }, store},
		"rotated before":             {func(s *estate.Status) { s.Directory, s.LastRotation = "idm", new(start) }, rotate},
		"copies are in use":          {func(s *estate.Status) { s.Directory, s.LastRotation, s.AutoRotate = "idm", new(start), new(false) }, store},
		"a rotation in time":         {func(s *estate.Status) { s.Expiry, s.NextRotation = new(start.Add(day)), new(start.Add(time.Hour)) }, ""},
		"a rotation too late":        {func(s *estate.Status) { s.Directory, s.NextRotation = "idm", new(start.Add(40*day)) }, rotate},
		"the engine has a say":       {func(s *estate.Status) { s.Reason, s.RepairCommand = account.ReasonExpiring, "the engine's" }, "the engine's"},
		"a pair with copies":         {func(s *estate.Status) { pair(s); s.Directory, s.CredentialVersion = "idm", 4 }, "m/rotate/i000 cas=4"},
		"a pair without a directory": {pair, byVault},
		"only tokens are read":       {func(s *estate.Status) { s.Token = &estate.TokenAccessStatus{} }, byVault},
	} {
		for _, n := range []int{1, 12} {
			m := newRestartingPlanner(t, defaultReceiver())(1, 0, many(n, ok, 1, expires(start.Add(20*day)), row.change)...)[0]

			got := m.RepairCommand
			if n > 1 {
				got = m.GroupMembers[0].RepairCommand
			}
			if !strings.HasSuffix(got, row.want) || (got == "") != (row.want == "") {
				t.Errorf("%s, %d users: %q", name, n, got)
			}
		}
	}
}

func TestIncidentsOfSignersDirectoriesAndMountsHaveActions(t *testing.T) {
	t.Parallel()
	snapshot := withSigner(account.SignerRefused, 365*day)
	mount := &snapshot.Mounts[0]
	mount.Signers[0].RepairCommand = "the signer's"
	mount.Sweep.LagSeconds = 3600
	mount.Directories = []estate.Directory{
		{Mount: "m", Name: "a", State: account.DirectoryRejected, RepairCommand: "the directory's"},
		{Mount: "m", Name: "b", State: account.DirectoryOK, RotationError: "rejected: no", RepairCommand: "the rotation's"},
	}

	var got []string
	for _, incident := range findingsOf(snapshot, nil, start).Incidents {
		got = append(got, incident.RepairCommand)
	}

	if strings.Join(got, ", ") != "the directory's, the rotation's, the signer's, vault write -f m/sweep" {
		t.Errorf("got %q", got)
	}
}
