package fleet_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// permitMove permits the move to another address of the same pod, and returns that address.
func permitMove(m *mounttest.Mount) string {
	to := strings.Replace(m.Sim.URL(), "localhost", "127.0.0.1", 1)
	if directory, found := m.Read("integrations/gl")["directory"].(string); found && m.Read("directories/" + directory)["type"] == "identity_domain" {
		m.Ok(patch, "directories/"+directory, fields{"allowed_server_hosts": "localhost,127.0.0.1"})
	}
	m.Ok(write, "moves/pod", fields{"server_url": m.Sim.URL(), "new_server_url": to})
	return to
}

func wantMove(m *mounttest.Mount, sent fields, result string) {
	m.T.Helper()
	for after := any(""); after != nil; {
		answer := m.Ok(write, "move/pod", mounttest.Laid(fields{"after": after}, sent)).Data
		rows := answer["results"].([]any)
		if len(rows) == 0 || slices.ContainsFunc(rows, func(row any) bool { return row.(fields)["result"] != result }) {
			m.T.Fatalf("results %v, want %s", rows, result)
		}
		after = answer["next"]
	}
}

func TestMoveKeepsPasswordsAndTheirAge(t *testing.T) {
	t.Parallel()
	for _, way := range mounttest.Ways() {
		m := mounttest.NewRotatingMount(t, way, oraclesim.Switches{})
		m.Rotates()
		m.Later(50 * account.Day)
		m.RefusedAs(usererror.NotFound, write, "move/pod", nil)
		before, to := m.Read("integrations/gl"), permitMove(m)
		m.RefusedAs(usererror.SecretRequired, patch, "integrations/gl", fields{"server_url": to})
		m.RefusedAs(usererror.CASMismatch, write, "move/pod", fields{"id": "earlier"})

		stored := m.Stored()
		m.Sim.Pod().ResetLogs()
		if wantMove(m, fields{"dry_run": true}, "would_move"); !maps.Equal(stored, m.Stored()) || len(m.Sim.Pod().Requests()) > 0 {
			t.Errorf("%s: the dry run wrote or logged in", way)
		}
		wantMove(m, fields{"id": m.Read("moves/pod")["id"]}, "moved")
		mounttest.Shows(t, string(way), m.Read("integrations/gl"), mounttest.Laid(before, fields{"server_url": to}))
		mounttest.Shows(t, "again", m.Ok(write, "move/pod", nil).Data, fields{"results": "[]"})
		m.Rotates()
		m.Later(8 * account.Day)
		m.RefusedAs(usererror.NotPermitted, write, "move/pod", nil)
	}
}

func TestMoveToAnotherAuthority(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	m.Ok(write, "moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": ""})
	wantMove(m, nil, "failed")
	m.Is("not moved", fields{"state": "ok"})
	bundle := strings.TrimSpace(strings.Repeat(string(m.Sim.CACertPEM()), 2))
	m.Ok(write, "moves/pod", fields{"server_url": m.Sim.URL(), "new_ca_cert": bundle})
	wantMove(m, nil, "moved")
	mounttest.Shows(t, "moved", m.Read("integrations/gl"), fields{"ca_cert": bundle})
}

func TestRepeatedMovesLockNoAccount(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
	for range 8 {
		permitMove(m)
		wantMove(m, nil, "failed")
		m.Later(25 * time.Hour)
	}
	m.Checks() // the old address still answers
	if state, _ := m.Sim.Pod().State(mounttest.User); state.Locks > 0 {
		t.Error("the account was locked")
	}
}

func TestRefusedPasswordMovesAndIsRepairedThere(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "Somebody-Elses-1"))
	m.Checks()
	permitMove(m)
	wantMove(m, nil, "moved")
	mounttest.Shows(t, "moved", m.Read("status/gl"), fields{"severity": "critical", "held": true, "refused_logins": 1})
	m.Rotates()
}
