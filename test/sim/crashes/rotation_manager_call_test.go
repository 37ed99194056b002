package crashes_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/helper/consts"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// managerCall sends the request with which Vault's rotation manager asks for the rotations of a policy.
func (tr *trial) managerCall(policy string) error {
	_, err := tr.Backend.HandleRequest(tr.T.Context(), &logical.Request{
		Operation: logical.RotationOperation, Path: "policies/" + policy, Storage: tr.Storage, MountPoint: "oracle-financials/",
	})
	return err
}

// mustManagerCall makes a call that must succeed, so that the manager does not repeat it, and waits for the work that it starts.
func (tr *trial) mustManagerCall(policy string) {
	tr.T.Helper()
	mounttest.Must(tr.T, tr.managerCall(policy))
	synctest.Wait()
	tr.advance(time.Minute)
}

// takeRequestCounts returns how many requests Oracle has received and how many of them set a password, and resets the logs.
func (tr *trial) takeRequestCounts() (requests, sets int) {
	tr.T.Helper()
	for _, request := range tr.pod().Requests() {
		requests++
		if request.Method == http.MethodPatch || strings.Contains(request.Path, "/UserPasswordChanger") {
			sets++
		}
	}
	tr.pod().ResetLogs()
	return requests, sets
}

// Whatever blocks a scheduled rotation also blocks the manager's call. The call still succeeds, so that the manager does not
// repeat it.
func TestRotationManagerCallRespectsGuard(t *testing.T) {
	t.Parallel()
	overdue := newSnapshot(t, mounttest.ThroughFusion, oraclesim.Switches{}, func(tr *trial) {
		rotateAll(tr)
		tr.Put("config", map[string]any{"disable_automated_sweep": true})
		tr.Put("policies/default", map[string]any{"check_period": "60d", "rotation_period": "4d"})
		tr.advance(5 * 24 * time.Hour)
	})

	for name, held := range map[string]func(*trial){
		"a refused login, whose hold lasts": func(tr *trial) {
			tr.setByHand(mounttest.User, handPassword)
			tr.Put("check/gl", nil)
			mounttest.AssertExactFields(tr.T, tr.Read("status/gl"), map[string]any{"held": true})
		},
		"a pause": func(tr *trial) {
			tr.Patch("integrations/gl", map[string]any{
				"paused_until": time.Now().Add(24 * time.Hour).Format(time.RFC3339), "pause_reason": "the books are closed",
			})
		},
		"no rotation by schedule, but a check that waits for a sweep": func(tr *trial) {
			tr.Put("policies/default", map[string]any{"disable_automated_rotation": true, "check_period": "1h"})
		},
		"a host that is no longer allowed": func(tr *trial) {
			tr.Put("config", map[string]any{"allowed_hosts": "elsewhere.oraclecloud.com", "force": true})
		},
	} {
		overdue.play(t, func(tr *trial) {
			held(tr)
			tr.pod().ResetLogs()
			for range 5 {
				tr.mustManagerCall("default")
			}
			if requests, _ := tr.takeRequestCounts(); requests != 0 {
				t.Errorf("%s: the calls asked Oracle %d times", name, requests)
			}
		})
	}

	// A failed rotation is retried after the engine's own delays, however often the manager calls.
	overdue.play(t, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().SetIdentityAdmin(mounttest.AdminUser, false))
		for range 20 {
			tr.mustManagerCall("default")
		}
		status := tr.Read("status/gl")
		if _, sets := tr.takeRequestCounts(); sets > 3 || status["last_rotation_error"] == nil {
			t.Errorf("in twenty minutes of a directory without its privilege it was asked %d times; status says %v", sets, status["last_rotation_error"])
		}
	})
}

// The manager should repeat a call only if the storage could not be read. A performance standby does not rotate.
func TestRotationManagerCallFailsOnUnreadableStorageOrStandby(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write()

	m.WrapStorage(func(op *mounttest.Op) error {
		if op.IsWrite() {
			return op.Do()
		}
		return mounttest.ErrStorage
	})

	call := func() error {
		_, err := m.Backend.HandleRequest(t.Context(), &logical.Request{Operation: logical.RotationOperation, Path: "policies/default", Storage: m.Storage})
		return err
	}
	if err := call(); !errors.Is(err, mounttest.ErrStorage) {
		t.Errorf("with a storage that cannot be read it answered %v", err)
	}

	view, _ := m.Config.System.(*logical.StaticSystemView)
	view.ReplicationStateVal = consts.ReplicationPerformanceStandby
	if err := call(); !errors.Is(err, logical.ErrReadOnly) {
		t.Errorf("a performance standby answered %v", err)
	}
}
