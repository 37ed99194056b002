package crashes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// runAfterCheck runs act in a parallel subtest for each way of setting a password, after the integration's first check.
func runAfterCheck(t *testing.T, switches oraclesim.Switches, over []mounttest.RotationMode, act func(*trial)) {
	t.Helper()
	t.Parallel()
	for _, w := range over {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			newSnapshot(t, w, switches, func(tr *trial) {
				tr.locked = true // the test locks accounts on purpose
				tr.Put("check/gl", nil)
				tr.pod().ResetLogs()
				act(tr)
			})
		})
	}
}

// An account is locked, unlocked and released at once, so Oracle's API refuses the right password for another hour. The status
// must not call the password wrong, the engine must log in after that hour, and the history must show the events in order.
func TestReleaseAfterUnlockWaitsForUnlockDelay(t *testing.T) {
	runAfterCheck(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.ThroughFusion, mounttest.SelfManaged}, func(tr *trial) {
		// A round of look-ups runs each full minute. A step at the same instant would race with it for the history's next event.
		mounttest.Must(tr.T, tr.pod().Lock(mounttest.User))
		time.Sleep(70 * time.Second)
		tr.Put("check/gl", nil)
		time.Sleep(time.Minute)
		mounttest.Must(tr.T, tr.pod().Unlock(mounttest.User))

		status := tr.Put("reconcile/gl", map[string]any{"action": "release"}).Data
		mounttest.AssertFields(tr.T, "released too early", status, map[string]any{"state": "rejected", "reason": "unlocked_waiting", "held": true})

		message, tries := mounttest.AdviceOf(status), mounttest.FormatTime(time.Now().Add(time.Hour))
		if !strings.Contains(message, tries[:16]) {
			tr.T.Errorf("it is told %q, want when the engine tries, about %s", message, tries)
		}

		tr.ConsistentEvents("released too early")
		tr.advance(time.Hour + 2*time.Minute)
		mounttest.AssertFields(tr.T, "when the lag is over", tr.Read("status/gl"), map[string]any{"state": "ok", "held": false, "refused_logins": 0})

		kinds := ""
		for _, event := range tr.ConsistentEvents("when the lag is over") {
			kinds += fmt.Sprintf("%v %v, ", event["kind"], event["to_state"])
		}

		want := map[mounttest.RotationMode]string{
			mounttest.ThroughDomain: "write ok, check locked, release rejected, check ok, ",
			mounttest.ThroughFusion: "write ok, hold rejected, release rejected, check ok, ",
			mounttest.SelfManaged:   "write ok, hold rejected, release rejected, check ok, ",
		}[tr.way]
		if kinds != want {
			tr.T.Errorf("the history tells %q, want %q", kinds, want)
		}
	})
}

// A write of the right password within the hour after an unlock is refused, but the error must not call the password wrong.
func TestWriteAfterUnlockDoesNotBlamePassword(t *testing.T) {
	runAfterCheck(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().Lock(mounttest.User))
		tr.Put("check/gl", nil)
		mounttest.Must(tr.T, tr.pod().Unlock(mounttest.User))

		text := tr.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl",
			map[string]any{"password": mounttest.Password, "username": mounttest.User, "modules": "GL,AP"})
		if !strings.Contains(text, "may reject the right password until") || strings.Contains(text, "so the password is probably wrong") {
			tr.T.Errorf("it is told %q", text)
		}

		tr.advance(time.Hour + 2*time.Minute)
		mounttest.AssertFields(tr.T, "when the lag is over", tr.Read("status/gl"), map[string]any{"state": "ok", "held": false})
	})
}

// Some domains show a lock until the next login. The engine logs in once the lock has expired by the domain's own rules.
func TestExpiredLockIsEndedByLogin(t *testing.T) {
	switches := oraclesim.Switches{LockEndsAtLogin: true, LockDuration: 30 * time.Minute, LagAfterTimedUnlock: true}
	runAfterCheck(t, switches, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		tr.FailLogins(mounttest.User, 5)
		began := time.Now()
		tr.pod().ResetLogs()

		status := tr.Put("check/gl", nil).Data
		mounttest.AssertFields(tr.T, "locked", status, map[string]any{"state": "locked"})
		if text := mounttest.AdviceOf(status); !strings.Contains(text, "the lock ends on "+mounttest.FormatTime(began.Add(35 * time.Minute))[:15]) {
			tr.T.Errorf("it is told %q", text)
		}

		tr.advance(80 * time.Minute)
		mounttest.AssertFields(tr.T, "over, and shown yet", tr.Read("status/gl"), map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		tr.wantLogins("before unlock_delay is over", mounttest.User, "")

		tr.advance(17 * time.Minute)
		mounttest.AssertFields(tr.T, "unlock_delay later", tr.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		tr.wantLogins("in all", mounttest.User, "+")
		tr.ConsistentEvents("in all")
	})
}

// The pod refuses every login for half an hour. The engine tries again after an hour, if a directory shows that this cannot lock
// the account.
func TestRecoveryAfterTemporaryRefusals(t *testing.T) {
	runAfterCheck(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.ThroughFusion}, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().SetFederated(mounttest.User, true)) // logins are refused and counted, whatever the password
		tr.Put("check/gl", nil)
		tr.advance(30 * time.Minute)
		mounttest.Must(tr.T, tr.pod().SetFederated(mounttest.User, false))
		tr.advance(32 * time.Minute)
		want := map[mounttest.RotationMode]string{mounttest.ThroughDomain: "ok", mounttest.ThroughFusion: "rejected"}[tr.way]
		mounttest.AssertFields(tr.T, "an hour later", tr.Read("status/gl"), map[string]any{"state": want})
		tr.advance(30 * time.Hour) // a check period after the hold
		mounttest.AssertFields(tr.T, "a day later", tr.Read("status/gl"), map[string]any{"state": "ok"})
	})
}
