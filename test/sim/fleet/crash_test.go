//go:build sim

package fleet_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Storage fails permanently at each write of a rotation in turn. The next process then reads, changes or deletes the integration.
func TestCrashLosesNoRotationEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, crashAtEachWriteOfRotation)
}

func crashAtEachWriteOfRotation(t *testing.T) {
	mounttest.StartClock()
	for _, next := range []logical.Operation{read, patch, remove} {
		m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
		directory := m.Read("integrations/gl")["directory"]
		for n, reached := 1, true; reached; n++ {
			var before, after fields
			events := eventsCausedBy(m, func() {
				before = m.Read("creds/gl")
				crash := &mounttest.FailNth{N: n, Forever: true}
				m.Advance(time.Second) // events of different processes are sorted by their time
				failing := m.WrapStorage(crash.Hook)
				_, _ = m.Do(write, "rotate/gl", nil)

				m.Advance(time.Second)
				m.Storage, reached = failing.Inner, crash.Reached()
				m.SkipTime(10 * time.Minute)
				if m.Read("status/gl")["rotation_phase"] != "idle" {
					m.Put("rotate/gl", nil)
				}

				after = m.Read("creds/gl")
				m.Ok(next, "integrations/gl", map[logical.Operation]fields{patch: {"owner": fmt.Sprint(n)}, remove: {"force": true}}[next])
				if next == remove {
					m.Write(fields{"password": after["password"], "directory": directory})
				}
			})

			got := strings.Count(events, "rotated")
			want := after["credential_version"].(int) - before["credential_version"].(int)
			if got != want {
				t.Errorf("crash at write %d, then %s: %d rotations, but the events are %q", n, next, want, events)
			}
		}
	}
}

func TestResumedRotationKeepsItsEntity(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
	resumed := 0
	for n, reached := 1, true; reached; n++ {
		crash := &mounttest.FailNth{N: n, Forever: true}
		failing := m.WrapStorage(crash.Hook)
		first := childToken("carl")
		first.Operation, first.Path, first.Storage = write, "rotate/gl", failing
		_, _ = m.Backend.HandleRequest(t.Context(), &first)
		m.Storage, reached = failing.Inner, crash.Reached()
		m.SkipTime(10 * time.Minute)

		if m.Read("status/gl")["rotation_phase"] == "sent" {
			resumed++
			m.As(childToken("cora"), write, "check/gl", nil)
			mounttest.AssertFields(t, fmt.Sprint("crash at write ", n), lastEvent(m), fields{"kind": "rotation", "entity_id": "carl"})
		}
	}

	if resumed == 0 {
		t.Error("no rotation was interrupted")
	}
}

// After a crash, every password reset has an audit event, password_invalidated is never wrongly true, and a rerun works.
func TestInvalidationSurvivesCrashAtEachWrite(t *testing.T) {
	t.Parallel()
	for n, reached := 1, true; reached; n++ {
		reached = false
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Put("directories/idm", m.DirectoryKinds()["identity_domain"])
			m.Patch("integrations/gl", fields{"signer": "fin", "directory": "idm"})
			proveMoveToTokens(m)
			storage := m.Storage
			disk := mounttest.NewProcessStorage(storage, nil)
			m.Storage = disk
			m.Restart()
			m.Advance(time.Minute)
			disk.Arm(mounttest.CrashBeforeWrite, n)
			_, _ = m.Do(write, "retire/gl", fields{"invalidate": true}) // a dead process gives no answer
			reached = disk.Disarm()
			m.Storage = storage
			m.Restart()
			m.Advance(10 * time.Minute)

			changed := !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password)
			recorded := slices.ContainsFunc(auditEvents(m, nil), func(e fields) bool { return e["kind"] == "invalidation" })
			claimed := m.Read("status/gl")["password_invalidated"] == true
			if changed && !recorded {
				t.Errorf("crash at write %d: the password was reset without an audit event, want an invalidation event", n)
			}
			if claimed && !changed {
				t.Errorf("crash at write %d: password_invalidated = true, want false while Oracle has the password", n)
			}

			m.Put("retire/gl", fields{"invalidate": true})
			wantLogsIn(m, mounttest.User, mounttest.Password, false)
			wantInvalidated(m, true)
		})

		if !reached && n < 6 {
			t.Errorf("only %d writes were tried", n)
		}
	}
}
