package backend_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func rotateConfirmed(m *mounttest.Mount) { m.Put("rotate/gl", map[string]any{"force": true}) }
func readPassword(m *mounttest.Mount)    { m.Read("creds/gl") }
func restart(m *mounttest.Mount)         { m.Restart() }

func TestRotationAsksBeforeItEndsAPasswordInUse(t *testing.T) {
	t.Parallel()
	copied := patchWith(map[string]any{"auto_rotate": false})
	disabled := patchWith(map[string]any{"disabled": true})
	pair := patchWith(map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
	scheduled := func(m *mounttest.Mount) { m.Put("policies/default", map[string]any{"rotation_period": "30d"}) }
	cachedAnd := func(more ...mountStep) []mountStep {
		return append([]mountStep{scheduled, pair, readPassword, rotateConfirmed}, more...)
	}

	for name, tc := range map[string]struct {
		steps []mountStep
		asks  bool
	}{
		"a first rotation with copies":    {[]mountStep{copied}, true},
		"a second rotation with copies":   {[]mountStep{copied, rotateConfirmed}, true},
		"an expired password with copies": {[]mountStep{copied, expireInOracle, checkNow}, true},
		"a first rotation without copies": {nil, false},
		"a disabled integration":          {[]mountStep{copied, disabled}, false},
		"a single account's ttl":          {[]mountStep{scheduled, readPassword}, false},

		"a pair's first rotation":       {[]mountStep{scheduled, pair, readPassword}, false},
		"a pair with copies":            {[]mountStep{copied, pair}, true},
		"a pair with copies, again":     {[]mountStep{copied, pair, readPassword, rotateConfirmed}, true},
		"a cached password":             {cachedAnd(), true},
		"a cached password, restarted":  {cachedAnd(restart), true},
		"two minutes of the ttl left":   {cachedAnd(wait(58 * time.Minute)), true},
		"one minute of the ttl left":    {cachedAnd(wait(59 * time.Minute)), false},
		"a cached password, disabled":   {cachedAnd(disabled), false},
		"a cached password has expired": {cachedAnd(expireInOracle, checkNow), false},
		"later reads, and a restart":    {cachedAnd(wait(2*time.Hour), readPassword, checkNow, wait(time.Minute), restart), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddDirectories("domain")
				m.Check()
				for _, step := range tc.steps {
					step(m)
					m.Advance(time.Second)
				}

				confirmed := mounttest.Command{Operation: logical.UpdateOperation, Path: "rotate/gl"}
				if tc.asks {
					m.Sim.Pod().ResetLogs()
					m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "rotate/gl", map[string]any{"dry_run": true})
					confirmed = mounttest.CommandsIn(m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "rotate/gl", nil))[0]
					m.AssertLogins(0)
				}

				mounttest.AssertFields(t, "the rotation", m.Ok(confirmed.Operation, confirmed.Path, confirmed.Fields).Data, map[string]any{"rotated": true})
			})
		})
	}
}

// The agent of the last release sends cas with replace, and so does the job for copies.
func TestCASConfirmsARotation(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		mounttest.AssertFields(t, "the rotation", m.Put("rotate/gl", map[string]any{"cas": 1}).Data, map[string]any{"rotated": true})
	})
}

func TestImpossibleRotationAsksForNoConfirmation(t *testing.T) {
	t.Parallel()
	m := mounttest.NewMount(t)
	m.Write(map[string]any{"auto_rotate": false})

	if text := m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil); strings.Contains(text, "force") {
		t.Errorf("got %q, want no word of force", text)
	}
}

func TestOfferedFirstRotationIsConfirmed(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		m.Advance(80 * account.Day)

		for _, offered := range mounttest.CommandsIn(mounttest.AdviceOf(m.Read("status/gl"))) {
			if offered.Path == "rotate/gl" {
				mounttest.AssertFields(t, offered.Line, m.Ok(offered.Operation, offered.Path, offered.Fields).Data, map[string]any{"rotated": true})
				return
			}
		}
		t.Error("the status offers no rotation")
	})
}

func TestOpenRotationIsFinishedWithoutConfirmation(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		m.FailLogins(mounttest.User, 5)
		m.Put("rotate/gl", map[string]any{"force": true})
		mounttest.AssertFields(t, "while the user is locked", m.Read("status/gl"), map[string]any{"rotation_phase": "unverified"})

		m.Put("rotate/gl", nil)
	})
}

func TestPairsCommandWorksOnlyOnce(t *testing.T) {
	t.Parallel()
	for name, offer := range map[string]func(*mounttest.Mount) string{
		"the action": func(m *mounttest.Mount) string { return fmt.Sprintf("`%s`", m.Read("status/gl")["action"]) },
		"the error": func(m *mounttest.Mount) string {
			return m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "rotate/gl", nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				m.Patch("integrations/gl", map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
				m.Idle(80 * account.Day)
				offered := mounttest.CommandsIn(offer(m))[0]

				mounttest.AssertFields(t, offered.Line, m.Ok(offered.Operation, offered.Path, offered.Fields).Data, map[string]any{"rotated": true})
				m.Advance(2 * time.Hour)
				m.RefusedAs(usererror.CASMismatch, offered.Operation, offered.Path, offered.Fields)

				if !m.OracleAccepts(map[string]any{"username": mounttest.User, "password": mounttest.Password}) {
					t.Error("the application's copy no longer logs in")
				}
			})
		})
	}
}

func TestActionWaitsForAPairsCachedPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("fusion")
		m.Put("policies/default", map[string]any{"rotation_period": "30d"})
		m.Patch("integrations/gl", map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword})
		m.Read("creds/gl")
		m.Rotate()

		// Under this policy, the new password is expiring at once, and no schedule replaces it.
		m.Put("policies/short", map[string]any{"password_max_age": "10d", "expiry_warning": "239h59m"})
		m.Patch("integrations/gl", map[string]any{"policy": "short"})
		m.Advance(2 * time.Minute)
		mounttest.AssertFields(t, "within the ttl", m.Read("status/gl"), map[string]any{
			"reason": "password_expiring", "action": "vault read oracle-financials/status/gl",
		})

		m.Advance(time.Hour)
		mounttest.AssertFields(t, "after the ttl", m.Read("status/gl"), map[string]any{"action": "vault write oracle-financials/rotate/gl cas=2"})
		m.Rotate()
	})
}
