package crashes_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRotationIsVerifiedAndServed(t *testing.T) {
	t.Parallel()
	for _, w := range mounttest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := mounttest.NewRotatingMount(t, w, oraclesim.Switches{})
				for n := range 3 {
					before := m.Read("creds/gl")
					answer := m.Put("rotate/gl", nil)

					if got := answer.Data["state"]; got != "ok" {
						t.Fatalf("rotation %d: state = %v (%v), want ok", n, got, answer.Data["message"])
					}
					if got := answer.Data["rotation_phase"]; got != "idle" {
						t.Fatalf("rotation %d: rotation_phase = %v, want idle", n, got)
					}

					warnings := 1 // the rotation ends a password whose ttl is still running
					if w == mounttest.AsPair && n == 0 {
						warnings = 0 // the standby has not been served yet
					}
					if len(answer.Warnings) != warnings {
						t.Fatalf("rotation %d: warnings = %q, want %d", n, answer.Warnings, warnings)
					}
					if warnings > 0 && !strings.Contains(answer.Warnings[0], "ttl") {
						t.Fatalf("rotation %d: warning = %q, want one about the ttl", n, answer.Warnings[0])
					}

					after := m.Read("creds/gl")
					if after["password"] == before["password"] || after["credential_version"] != before["credential_version"].(int)+1 {
						t.Fatalf("creds were %v and are %v", before, after)
					}
					if (after["username"] != before["username"]) != (w == mounttest.AsPair) {
						t.Errorf("the user name was %v and is %v", before["username"], after["username"])
					}
					if !m.Sim.Pod().HasPassword(after["username"].(string), after["password"].(string)) {
						t.Error("what is served is not the live password")
					}
				}
			})
		})
	}
}

// The first request to set a password is delayed, and the second succeeds. Two rotations later, Oracle applies the first request.
// That password is then valid again, so the engine must still know it.
func TestResentPasswordStaysCandidate(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughFusion}, func(t *testing.T, tr *trial) {
		tr.failChanges(oraclesim.FaultLate, 1)
		tr.rotate()
		tr.wantStatus("the request is lost", map[string]any{"rotation_phase": "sent"})

		tr.advance(time.Minute)
		tr.wantHealthy("sent again")

		late := tr.target().Password
		for range 2 {
			tr.Put("rotate/gl", nil)
			tr.advance(time.Minute)
		}

		tr.pod().ReleaseLate()
		if tr.target().Password == late || tr.live(mounttest.User) != late {
			t.Fatal("the first request was not carried out after the rotations")
		}

		tr.Put("check/gl", nil)
		synctest.Wait() // the sweep may have begun to try the candidate before the check could
		tr.wantServed("carried out late", late)
		tr.wantHealthy("carried out late")
	})
}
