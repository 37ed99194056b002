package crashes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Processes die between charging a login and storing its result, until the budgets are spent. The guard then allows no login, and
// the status must not stay ok.
func TestTrap07CrashesDuringLoginsSpendBudget(t *testing.T) {
	runAfterRotation(t, oraclesim.Switches{}, mounttest.RotationModes(), func(t *testing.T, tr *trial) {
		name, deaths := tr.target().Username, 0
		tr.setHooks(nil, func(disk *mounttest.ProcessStorage, call *mounttest.Call) {
			if call.Is(mounttest.CallLogin) && call.Username == name && (tr.way != mounttest.ThroughDomain || deaths < 4) {
				deaths++
				disk.Kill()
			}
		})

		tr.rotate()
		for range 6 {
			tr.revive()
			tr.advance(2 * time.Minute)
		}

		tr.setHooks(nil, nil)
		if deaths < 2 || deaths > 4 { // the engine's budget, plus that of the operator who rotated
			t.Fatalf("%d processes died", deaths)
		}

		if tr.way == mounttest.ThroughDomain {
			tr.wantHealthy("the domain has counted no refused login")
			return
		}
		status := tr.Read("status/gl")
		phase, repair := "unverified", "release" // a single account stores Oracle's confirmation before it logs in
		if tr.way == mounttest.AsPair {
			phase, repair = "unresolved", "use_pending"
		}
		if status["rotation_phase"] != phase || status["state"] == "ok" && tr.way != mounttest.AsPair {
			t.Errorf("rotation_phase %v, %v (%v)", status["rotation_phase"], status["state"], status["message"])
		}

		tr.advance(time.Hour)
		if did := tr.follow(); did != repair {
			t.Errorf("a person does %q", did)
		}
		tr.wantHealthy("stated")
		if got := tr.logins(name); strings.Contains(got, "-") {
			t.Errorf("the logins were %q", got)
		}
	})
}

// This is the only exception to the budget. A self-managed user's password change is refused because somebody else has just
// changed the password, and that answer is lost.
func TestTrap14RefusedChangeWithLostAnswer(t *testing.T) {
	for threshold, locks := range map[int]int{3: 1, 5: 0} {
		t.Run(fmt.Sprintf("it locks after %d", threshold), func(t *testing.T) {
			runAfterRotation(t, oraclesim.Switches{LockThreshold: threshold}, []mounttest.RotationMode{mounttest.SelfManaged}, func(t *testing.T, tr *trial) {
				tr.locked = true
				tr.failChanges(oraclesim.FaultLostReply, 1)

				tr.setHooks(func(_ *mounttest.ProcessStorage, call *mounttest.Call) {
					if setsPassword(call) {
						tr.setByHand(mounttest.User, handPassword)
					}
				}, nil)

				tr.rotate()
				tr.setHooks(nil, nil)
				tr.advance(3 * 24 * time.Hour)

				state, err := tr.pod().State(mounttest.User)
				mounttest.Must(t, err)
				tr.wantLogins("verification, change, and each once", mounttest.User, "+---")
				if state.Locks != locks {
					t.Errorf("it was locked %d times", state.Locks)
				}

				tr.wantStatus("three refused", map[string]any{"state": "unresolved", "rotation_phase": "unresolved"})
				if did := tr.follow(); locks == 0 && did != "adopt" {
					t.Errorf("a person does %q", did)
				}
				if locks == 0 {
					tr.wantHealthy("adopted")
				}
			})
		})
	}
}
