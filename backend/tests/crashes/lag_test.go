package crashes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// playsWatched plays a story on one integration, in each of some ways, from its first check on.
func playsWatched(t *testing.T, switches oraclesim.Switches, over []mounttest.RotationMode, act func(*trial)) {
	t.Helper()
	t.Parallel()
	for _, w := range over {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			newScene(t, mounttest.NewSharedPod(t, string(w)), w, switches, func(tr *trial) {
				tr.locked = true // people lock accounts here
				tr.Ok(logical.UpdateOperation, "check/gl", nil)
				tr.pod().ResetLogs()
				act(tr)
			})
		})
	}
}

// Locked, unlocked, and released at once: Oracle's API refuses the right password for an hour yet. Nobody is told that it is
// wrong, the engine logs in when that hour is over, and the history tells what was, in order.
func TestAReleaseRightAfterAnUnlock(t *testing.T) {
	playsWatched(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.ThroughFusion, mounttest.SelfManaged}, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().Lock(mounttest.User))
		time.Sleep(time.Minute)
		tr.Ok(logical.UpdateOperation, "check/gl", nil)
		time.Sleep(time.Minute)
		mounttest.Must(tr.T, tr.pod().Unlock(mounttest.User))
		status := tr.Ok(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"}).Data
		mounttest.AssertFields(tr.T, "released too early", status, map[string]any{"state": "rejected", "reason": "unlocked_waiting", "held": true})
		message, tries := status["message"].(string), mounttest.FormatTime(time.Now().Add(time.Hour))
		if !strings.Contains(message, tries[:16]) {
			tr.T.Errorf("it is told %q, want when the engine tries, about %s", message, tries)
		}
		tr.ConsistentEvents("released too early")
		tr.passes(time.Hour + 2*time.Minute)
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

// The right password, written again within the lag, is not called wrong either.
func TestAWriteRightAfterAnUnlock(t *testing.T) {
	playsWatched(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().Lock(mounttest.User))
		tr.Ok(logical.UpdateOperation, "check/gl", nil)
		mounttest.Must(tr.T, tr.pod().Unlock(mounttest.User))
		tr.tick()
		text := tr.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", map[string]any{"password": mounttest.Password, "username": mounttest.User, "modules": "GL,AP"})
		if !strings.Contains(text, "may refuse it until") || strings.Contains(text, "so the password is probably wrong") {
			tr.T.Errorf("it is told %q", text)
		}
		tr.passes(time.Hour + 2*time.Minute)
		mounttest.AssertFields(tr.T, "when the lag is over", tr.Read("status/gl"), map[string]any{"state": "ok", "held": false})
	})
}

// A domain that shows a lock until somebody logs in: the engine does, when it is over by the domain's own rules.
func TestALockThatEndsAtTheNextLogin(t *testing.T) {
	switches := oraclesim.Switches{LockEndsAtLogin: true, LockDuration: 30 * time.Minute, LagAfterTimedUnlock: true}
	playsWatched(t, switches, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		for range 5 {
			tr.stage.SignIn(mounttest.User, "Foreign-Horse-0")
		}
		began := time.Now()
		tr.pod().ResetLogs()
		status := tr.Ok(logical.UpdateOperation, "check/gl", nil).Data
		mounttest.AssertFields(tr.T, "locked", status, map[string]any{"state": "locked"})
		if text := status["message"].(string); !strings.Contains(text, "the lock ends on "+mounttest.FormatTime(began.Add(35 * time.Minute))[:15]) {
			tr.T.Errorf("it is told %q", text)
		}
		tr.passes(80 * time.Minute)
		mounttest.AssertFields(tr.T, "over, and shown yet", tr.Read("status/gl"), map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
		tr.mustLogin("before unlock_delay is over", mounttest.User, "")
		tr.passes(17 * time.Minute)
		mounttest.AssertFields(tr.T, "unlock_delay later", tr.Read("status/gl"), map[string]any{"state": "ok", "held": false})
		tr.mustLogin("in all", mounttest.User, "+")
		tr.ConsistentEvents("in all")
	})
}

// With a wrong password that one login is refused, and the engine stays within its budget.
func TestALockThatEndsAtALoginWithAWrongPassword(t *testing.T) {
	switches := oraclesim.Switches{LockEndsAtLogin: true, LockDuration: 30 * time.Minute}
	playsWatched(t, switches, []mounttest.RotationMode{mounttest.ThroughDomain}, func(tr *trial) {
		tr.setsByHand(mounttest.User, handPassword)
		for range 5 {
			tr.stage.SignIn(mounttest.User, "Foreign-Horse-0")
		}
		tr.pod().ResetLogs()
		tr.Ok(logical.UpdateOperation, "check/gl", nil)
		tr.passes(30 * 24 * time.Hour)
		tr.mustLogin("in a month", mounttest.User, "--")
		if state, _ := tr.pod().State(mounttest.User); state.Locked {
			tr.T.Error("the engine locked it again")
		}
	})
}

// A fault at the environment refuses everybody for half an hour: an hour later the engine asks again, where a directory
// shows that the account can bear it.
func TestHalfAnHourOfRefusalsIsOverAnHourLater(t *testing.T) {
	playsWatched(t, oraclesim.Switches{}, []mounttest.RotationMode{mounttest.ThroughDomain, mounttest.ThroughFusion}, func(tr *trial) {
		mounttest.Must(tr.T, tr.pod().SetFederated(mounttest.User, true)) // refused and counted, whatever the password
		tr.Ok(logical.UpdateOperation, "check/gl", nil)
		tr.passes(30 * time.Minute)
		mounttest.Must(tr.T, tr.pod().SetFederated(mounttest.User, false))
		tr.passes(32 * time.Minute)
		want := map[mounttest.RotationMode]string{mounttest.ThroughDomain: "ok", mounttest.ThroughFusion: "rejected"}[tr.way]
		mounttest.AssertFields(tr.T, "an hour later", tr.Read("status/gl"), map[string]any{"state": want})
		tr.passes(30 * time.Hour) // a check period after the hold
		mounttest.AssertFields(tr.T, "a day later", tr.Read("status/gl"), map[string]any{"state": "ok"})
	})
}
