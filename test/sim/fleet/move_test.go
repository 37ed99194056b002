package fleet_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// permitMove permits the move to another address of the same pod, and returns that address.
func permitMove(m *mounttest.Mount) string {
	to := mounttest.Alias(m.Sim.URL())
	if directory, found := m.Read("integrations/gl")["directory"].(string); found && m.Read("directories/" + directory)["type"] == "identity_domain" {
		m.Patch("directories/"+directory, fields{"allowed_server_hosts": "localhost,127.0.0.1"})
	}
	m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_server_url": to})
	return to
}

func wantMove(m *mounttest.Mount, sent fields, result string) {
	m.T.Helper()
	for after := any(""); after != nil; {
		answer := m.Put("move/pod", mounttest.Merge(fields{"after": after}, sent)).Data
		rows := answer["results"].([]any)
		if len(rows) == 0 || slices.ContainsFunc(rows, func(row any) bool { return row.(fields)["result"] != result }) {
			m.T.Fatalf("results %v, want %s", rows, result)
		}
		after = answer["next"]
	}
}

func TestMoveKeepsPasswordsAndTheirAge(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, mode := range mounttest.RotationModes() {
			m := mounttest.NewRotatingMount(t, mode, oraclesim.Switches{})
			m.Rotate()
			m.SkipTime(50 * account.Day)
			m.RefusedAs(usererror.NotFound, write, "move/pod", nil)
			before, to := m.Read("integrations/gl"), permitMove(m)
			m.RefusedAs(usererror.SecretRequired, patch, "integrations/gl", fields{"server_url": to})
			m.RefusedAs(usererror.CASMismatch, write, "move/pod", fields{"id": "earlier"})

			stored := m.Stored()
			m.Sim.Pod().ResetLogs()
			wantMove(m, fields{"dry_run": true}, "would_move")
			if !maps.Equal(stored, m.Stored()) || len(m.Sim.Pod().Requests()) > 0 {
				t.Errorf("%s: the dry run wrote or logged in", mode)
			}
			wantMove(m, fields{"id": m.Read("moves/pod")["id"]}, "moved")
			mounttest.AssertFields(t, string(mode), m.Read("integrations/gl"), mounttest.Merge(before, fields{"server_url": to}))
			mounttest.AssertFields(t, "again", m.Put("move/pod", nil).Data, fields{"results": "[]"})
			m.Rotate()
			m.SkipTime(8 * account.Day)
			m.RefusedAs(usererror.NotPermitted, write, "move/pod", nil)
		}
	})
}

func TestMoveToAnotherCA(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	m.Write()
	m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": ""})
	wantMove(m, nil, "failed")
	m.CheckAndAssert("not moved", fields{"state": "ok"})
	bundle := strings.TrimSpace(strings.Repeat(string(m.Sim.CACertPEM()), 2))
	m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": bundle})
	wantMove(m, fields{"id": m.Read("moves/pod")["id"]}, "moved")
	mounttest.AssertFields(t, "moved", m.Read("integrations/gl"), fields{"ca_cert": bundle})
}

func TestRepeatedMovesLockNoAccount(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))

	for range 8 {
		permitMove(m)
		wantMove(m, nil, "failed")
		m.SkipTime(25 * time.Hour)
	}

	m.Check() // the old address still answers
	if state, _ := m.Sim.Pod().State(mounttest.User); state.Locks > 0 {
		t.Error("the account was locked")
	}
}

func TestRefusedPasswordMovesAndIsRepairedThere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
		m.Check()
		permitMove(m)
		wantMove(m, nil, "moved")
		mounttest.AssertFields(t, "moved", m.Read("status/gl"), fields{"severity": "critical", "held": true, "refused_logins": 1})
		m.Rotate()
	})
}

func TestRefusedPasswordMovesOnlyToRightCA(t *testing.T) {
	t.Parallel()
	m := mounttest.NewTLSMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
	m.Check()
	m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": ""})
	wantMove(m, nil, "failed")
	m.Put("moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": strings.Repeat(string(m.Sim.CACertPEM()), 2)})
	wantMove(m, fields{"id": m.Read("moves/pod")["id"]}, "moved")
}

func TestRewrittenMoveRequiresItsID(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	permit := func(sent fields, targetChanged, caChanged bool) {
		t.Helper()
		m.Put("moves/pod", mounttest.Merge(fields{"server_url": m.Sim.URL()}, sent))
		m.Restart()
		mounttest.AssertFields(t, "the move", m.Read("moves/pod"), fields{"target_changed": targetChanged, "ca_changed": caChanged})
		if targetChanged {
			m.RefusedAs(usererror.CASMismatch, write, "move/pod", nil)
		} else {
			wantMove(m, fields{"dry_run": true}, "would_move")
		}
	}

	first := fields{"new_server_url": "https://localhost:1"}
	second := fields{"new_server_url": "https://localhost:2"}
	withCA := fields{"new_server_url": "https://localhost:2", "new_ca_cert": string(m.Sim.CACertPEM())}
	permit(first, false, false)
	permit(first, false, false)
	m.Delete("moves/pod")
	permit(withCA, true, false)
	m.SkipTime(6 * account.Day)
	permit(withCA, true, false)
	m.SkipTime(2 * account.Day)
	permit(withCA, false, false)
	m.SkipTime(13 * account.Day) // that permission ended six days ago
	permit(second, true, false)
	permit(withCA, true, true)
	wantMove(m, fields{"id": m.Read("moves/pod")["id"], "dry_run": true}, "would_move")
}

// moveEvents returns the kind, result, user and address of each audit event about moves.
func moveEvents(m *mounttest.Mount) (events []string) {
	for _, row := range m.Read("audit")["events"].([]any) {
		if e := row.(fields); e["entry_type"] == "move" {
			events = append(events, strings.ReplaceAll(fmt.Sprint(e["kind"], " ", e["result"], " ", e["account"], " ", e["server_url"]), "<nil> ", ""))
		}
	}
	return events
}

func TestRefusedMoveIsRecordedAndCanBeRepeated(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{mounttest.ThroughFusion, mounttest.ThroughDomain, mounttest.SelfManaged} {
		m := mounttest.NewRotatingMount(t, mode, oraclesim.Switches{})
		to := permitMove(m)
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Put("move/pod", nil)
		if mode != mounttest.SelfManaged { // the directory shows the problem, so these spend no login
			wantMove(m, nil, "failed")
			wantMove(m, nil, "failed")
		}

		mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
		wantMove(m, fields{"dry_run": true}, "would_move")
		wantMove(m, nil, "moved")
		mounttest.AssertFields(t, string(mode), m.Read("creds/gl"), fields{"server_url": to})

		m.Delete("moves/pod")
		events, target := moveEvents(m), mounttest.User+" "+to
		for _, want := range []string{"create " + to, "move failed " + target, "move moved " + target, "delete deleted " + to} {
			if !slices.Contains(events, want) {
				t.Errorf("%s: the record lacks %q: %q", mode, want, events)
			}
		}
	}
}

func TestConcurrentMovesStayWithinLoginBudget(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	permitMove(m)
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
	m.Sim.Pod().ResetLogs()
	var moves sync.WaitGroup
	for range 8 {
		moves.Go(func() { _, _ = m.Do(write, "move/pod", nil) })
	}
	moves.Wait()

	if logins := len(m.Sim.Pod().Logins(mounttest.User)); logins != lockout.MaxLoginBudget {
		t.Errorf("the pod saw %d logins, want %d", logins, lockout.MaxLoginBudget)
	}
	wantMove(m, fields{"dry_run": true}, "failed")
}

func TestMoveDryRunDetectsTakenUser(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	to := permitMove(m)
	m.Put("integrations/other", fields{"server_url": to, "username": mounttest.User, "password": "Any-Password-1", "verify_connection": false})
	wantMove(m, fields{"dry_run": true}, "failed")
	wantMove(m, nil, "failed")
}

func TestMoveSendsNothingThatItCannotRecord(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	storage := m.WrapStorage(nil)
	m.Write()
	permitMove(m)
	m.Sim.Pod().ResetLogs()
	storage.SetHook(mounttest.FailPuts("audit/"))
	wantMove(m, nil, "failed")
	if len(m.Sim.Pod().Requests()) > 0 {
		t.Error("the pod got a request")
	}
}

func TestRefusedDirectoryMovesAfterRepair(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	permitMove(m)
	mounttest.Must(t, m.Sim.Pod().Disable(mounttest.AdminUser))
	wantMove(m, nil, "failed")
	mounttest.Must(t, m.Sim.Pod().Enable(mounttest.AdminUser))
	wantMove(m, nil, "moved")
	m.Rotate()
}

func TestMoveAfterFourRefusalsNeedsCountReset(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Put("config", fields{"disable_automated_sweep": true}) // no check at the old address resets the count
	permitMove(m)
	mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
	for range 4 {
		wantMove(m, nil, "failed")
		m.SkipTime(2 * time.Hour)
	}

	mounttest.Must(t, m.Sim.Pod().Enable(mounttest.User))
	wantMove(m, nil, "failed")
	mounttest.AssertFields(t, "status", m.Read("status/gl"), fields{"held": true})

	m.Put("reconcile/gl", fields{"action": "release", "count_reset": true})
	wantMove(m, nil, "moved")
}

func TestMoveKeepsFailedLoginsOfFormerStandby(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		endPair(m)
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainNotLoginStore: true}))

		invalidateOften := func() {
			for range 5 {
				wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.StandbyUser: "unverified false"})
				m.Advance(2 * time.Hour)
			}
		}

		invalidateOften()
		m.Patch("integrations/gl", fields{"signer": nil})
		permitMove(m)
		wantMove(m, nil, "moved")

		invalidateOften()
		if state, err := m.Sim.Pod().State(mounttest.StandbyUser); err != nil || state.Locks > 0 || state.RefusedInARowMax > 4 {
			t.Errorf("the former standby had %d locks and %d failed logins in a row (%v), want none and at most 4",
				state.Locks, state.RefusedInARowMax, err)
		}
	})
}
