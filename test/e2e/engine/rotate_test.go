//go:build e2e

package engine_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

func TestSmokeRotationServesVerifiedPassword(t *testing.T) {
	t.Parallel()
	for _, w := range e2etest.RotationModes() {
		t.Run(string(w), func(t *testing.T) {
			t.Parallel()
			m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
			pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})

			r := m.AddRotating(pod, "gl", w)
			before := m.Read("creds/gl").Want(http.StatusOK)
			for n := 1; n <= 3; n++ {
				answered := m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{
					"state": "ok", "rotation_phase": "idle", "credential_version": n + 1, "last_rotation_error": nil,
				})

				// Each rotation invalidates a password that was just read, except the first rotation of a pair.
				endsServed := n > 1 || w != e2etest.AsPair
				others := slices.DeleteFunc(slices.Clone(answered.Warnings), func(text string) bool { return strings.Contains(text, "with a ttl") })
				if warned := len(others) < len(answered.Warnings); warned != endsServed || len(others) > 0 && w != e2etest.SelfManaged {
					t.Errorf("rotation %d warns %q, want a warning about the ttl: %t", n, answered.Warnings, endsServed)
				}

				after := m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": n + 1})
				if fault := r.Problem(pod.Pod(), after); fault != "" || after.Text("password") == before.Text("password") {
					t.Fatalf("rotation %d: %s; the password is new: %t", n, fault, after.Text("password") != before.Text("password"))
				}
				if moved := after.Text("username") != before.Text("username"); moved != (w == e2etest.AsPair) {
					t.Errorf("rotation %d: the user name was %s and is %s", n, before.Text("username"), after.Text("username"))
				}
				if answered.Text("last_rotation_time") != after.Text("last_vault_rotation") {
					t.Errorf("status says rotated at %s, creds at %s", answered.Text("last_rotation_time"), after.Text("last_vault_rotation"))
				}

				before = after
			}

			wantRotationEvents(t, m, 3)
			if n := passwordChanges(pod, r); n != 3 {
				t.Errorf("three rotations changed passwords %d times", n)
			}
		})
	}
}

// wantRotationEvents checks that the history of "gl" has the given number of rotations.
func wantRotationEvents(t *testing.T, m e2etest.Mount, rotations int) {
	t.Helper()
	var versions []string
	events, _ := m.Read("history/gl").Want(http.StatusOK).Data["events"].([]any)
	for _, event := range events {
		if e := event.(map[string]any); e["kind"] == "rotation" {
			versions = append(versions, fmt.Sprint(e["credential_version"]))
			if e["actor"] == nil || e["actor"] == "" || e["to_state"] != "ok" {
				t.Errorf("the history has %v, want who rotated, and ok", e)
			}
		}
	}

	slices.Sort(versions)
	if len(versions) != rotations || versions[0] != "2" || versions[rotations-1] != fmt.Sprint(rotations+1) {
		t.Errorf("the history has rotations to the versions %v, want %d of them: %v", versions, rotations, events)
	}
}

// passwordChanges counts how often the passwords of an integration's users were changed in Oracle.
func passwordChanges(pod *oraclesim.Server, r e2etest.Rotating) (n int) {
	for _, user := range r.Users {
		n += len(pod.Pod().PasswordChanges(user))
	}
	return n
}

func TestRotateWithWrongCASIsRefused(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.ThroughDomain)
	m.Write("rotate/gl", e2etest.Fields{"cas": 2}).Want(http.StatusBadRequest).HasMessage("credential_version is now 1")
	m.Write("rotate/gl", e2etest.Fields{"cas": 1}).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})
	m.Write("rotate/gl", e2etest.Fields{"cas": 1}).Want(http.StatusBadRequest)
	m.Write("rotate/absent", nil).Want(http.StatusNotFound)
	if n := passwordChanges(pod, r); n != 1 {
		t.Errorf("one rotation was permitted, and the password was changed %d times", n)
	}
}

func TestRotationUsesVaultPasswordPolicy(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.ThroughFusion)
	m.PasswordPolicy("abcdefghij", 27)
	m.Write("policies/named", e2etest.Fields{"password_policy": m.Path}).Want(http.StatusNoContent)
	m.Patch("integrations/gl", e2etest.Fields{"policy": "named"}).Want(http.StatusOK)
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})
	if got := m.Read("creds/gl").Text("password"); !regexp.MustCompile(`^[a-jA-Z0-9]{27}$`).MatchString(got) {
		t.Errorf("the password is not what the policy makes: %d characters", len(got))
	}

	// Without a password policy, the built-in generator makes the next password.
	m.Write("policies/named", e2etest.Fields{"password_length": 40}).Want(http.StatusNoContent)
	m.Patch("policies/named", e2etest.Fields{"password_policy": nil}).Want(http.StatusNoContent)
	m.Write("rotate/gl", nil).Want(http.StatusOK)
	if got := m.Read("creds/gl").Text("password"); len(got) != 40 {
		t.Errorf("the built-in generator made %d characters, want password_length, 40", len(got))
	}

	// If the password policy has been deleted, the rotation fails without changing anything.
	m.Write("policies/named", e2etest.Fields{"password_policy": m.Path}).Want(http.StatusNoContent)
	if _, err := m.Client.Logical().DeleteWithContext(t.Context(), "sys/policies/password/"+m.Path); err != nil {
		t.Fatal(err)
	}

	m.Write("rotate/gl", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
	m.Read("status/gl").Has(e2etest.Fields{"credential_version": 3, "rotation_phase": "idle", "state": "ok"})
}

// The rotation of an old password is due at once, so a requested sweep runs it.
func TestRequestedSweepRunsDueRotation(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.Write("config", e2etest.Fields{"disable_automated_sweep": true}).Want(http.StatusNoContent)
	m.Write("policies/soon", e2etest.Fields{"rotate_before_expiry": "30d"}).Want(http.StatusNoContent)
	r := m.AddRotating(pod, "gl", e2etest.ThroughFusion)
	m.Patch("integrations/gl", e2etest.Fields{"policy": "soon"}).Want(http.StatusOK)
	m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Has(e2etest.Fields{"rotated": 0})
	old := time.Now().Add(-61 * e2etest.Day).UTC().Format(time.RFC3339)
	m.Patch("integrations/gl", e2etest.Fields{"password_set_time": old}).Want(http.StatusOK)

	wantSwept(m.Write("sweep", e2etest.Fields{"dry_run": true}).Want(http.StatusOK).Has(e2etest.Fields{"due": 1, "rotated": 0}), "gl", "rotate")
	m.Write("integrations/gl", e2etest.Fields{"paused_until": time.Now().Add(time.Hour).Format(time.RFC3339), "pause_reason": "month end"}).Want(http.StatusOK)
	m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Has(e2etest.Fields{"rotated": 0})
	m.Patch("integrations/gl", e2etest.Fields{"paused_until": nil, "pause_reason": nil}).Want(http.StatusOK)
	swept := m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK)
	swept.Has(e2etest.Fields{"due": 1, "failed": 0, "checked": 0})
	if swept.Text("remaining") == "0" { // on a busy machine, the rotation can outlast the longest wait
		wantSwept(swept.Has(e2etest.Fields{"rotated": 1}), "gl", "rotate")
	}
	e2etest.Await(t, "the sweep to end", func() bool {
		return m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Text("remaining") == "0"
	})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2, "rotation_phase": "idle", "password_set_source": "engine"})
	if fault := r.Problem(pod.Pod(), m.Read("creds/gl")); fault != "" {
		t.Error(fault)
	}
	m.Write("sweep", e2etest.Fields{"wait": 10}).Want(http.StatusOK).Has(e2etest.Fields{"due": 0, "rotated": 0})
}

// wantSwept checks that the sweep's only result has this name and action.
func wantSwept(a e2etest.Answer, name, action string) {
	a.T.Helper()
	rows, _ := a.Data["results"].([]any)
	if len(rows) != 1 || rows[0].(map[string]any)["name"] != name || rows[0].(map[string]any)["action"] != action {
		a.T.Errorf("the sweep has %v, want %s of %s", rows, action, name)
	}
}

// The engine's own sweep runs a due rotation in every mode, without a request.
func TestAutomatedSweepRunsDueRotations(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.Write("policies/soon", e2etest.Fields{"rotate_before_expiry": "30d"}).Want(http.StatusNoContent)

	old := time.Now().Add(-61 * e2etest.Day)
	for _, w := range e2etest.RotationModes() {
		m.AddAged(pod, string(w), w, old)
		m.Read("creds/" + string(w)).Want(http.StatusOK).Has(e2etest.Fields{"ttl": 60, "rotation_period": 90 * 86400})
		m.Patch("integrations/"+string(w), e2etest.Fields{"policy": "soon", "password_set_time": old.Format(time.RFC3339)}).Want(http.StatusOK)
	}

	for _, w := range e2etest.RotationModes() {
		e2etest.Await(t, "the sweep to rotate "+string(w), func() bool {
			return m.Read("creds/"+string(w)).Want(http.StatusOK).Text("credential_version") == "2"
		})

		creds := m.Read("creds/" + string(w)).Has(e2etest.Fields{"rotation_period": 60 * 86400, "ttl": 3600, "rotation_schedule": nil})
		if set, err := time.Parse(time.RFC3339, creds.Text("last_vault_rotation")); err != nil || time.Since(set).Abs() > e2etest.WaitLimit {
			t.Errorf("%s: last_vault_rotation is %s (%v), want now", w, creds.Text("last_vault_rotation"), err)
		}

		next, err := time.Parse(time.RFC3339, m.Read("status/"+string(w)).Text("next_rotation_time"))
		least, most := 50*e2etest.Day, 61*e2etest.Day
		if w == e2etest.AsPair { // half of the 29 days that its standby password has left
			least, most = 14*e2etest.Day, 15*e2etest.Day
		}

		if ahead := time.Until(next); err != nil || ahead < least || ahead > most {
			t.Errorf("%s: the next rotation is in %s (%v), want %s to %s", w, ahead, err, least, most)
		}
	}
}

func TestTTLFollowsRotationSchedule(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(pod, "gl", e2etest.AsPair)
	m.Write("policies/each", e2etest.Fields{"rotation_period": "30m"}).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"policy": "each"}).Want(http.StatusOK)

	creds := m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"rotation_period": 1800})
	if ttl, err := time.ParseDuration(creds.Text("ttl") + "s"); err != nil || ttl < 26*time.Minute || ttl > 30*time.Minute {
		t.Errorf("ttl is %s, want the half hour less up to a tenth", creds.Text("ttl"))
	}

	m.Patch("policies/each", e2etest.Fields{"rotation_period": nil, "rotation_schedule": "0 3 * * 0", "rotation_window": "2h"}).Want(http.StatusNoContent)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"rotation_period": 7 * 86400, "rotation_schedule": nil})

	m.Patch("policies/each", e2etest.Fields{"disable_automated_rotation": true}).Want(http.StatusNoContent)
	m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"rotation_period": 7 * 86400, "ttl": 60})
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"next_rotation_time": nil})
}

func TestDirectoryRotatesItsOwnPassword(t *testing.T) {
	t.Parallel()
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.ThroughFusion)
	m.AddRotating(pod, "other", e2etest.ThroughDomain)
	for range 2 {
		m.Write("directories/gl/rotate", nil).Want(http.StatusOK).
			Has(e2etest.Fields{"state": "ok", "rotation_phase": "idle", "password": nil, "last_rotation_error": nil})
	}
	if changes := pod.Pod().PasswordChanges("ADMIN_GL"); len(changes) != 2 {
		t.Errorf("the administrator's password was changed %d times, want 2", len(changes))
	}

	// The directory can still log in.
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2, "rotation_phase": "idle"})
	if fault := r.Problem(pod.Pod(), m.Read("creds/gl")); fault != "" {
		t.Error(fault)
	}

	adopted := e2etest.ChangeInOracle(t, pod, "ADMIN_GL")
	m.Write("directories/gl/reconcile", e2etest.Fields{"action": "adopt", "password": e2etest.NewPassword()}).
		Want(http.StatusBadRequest).HasMessage("Oracle rejected this password")
	m.Write("directories/gl/reconcile", e2etest.Fields{"action": "adopt", "password": adopted}).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 3})
	m.Write("directories/other/rotate", nil).Want(http.StatusBadRequest).HasMessage("this directory has no password to rotate")
	m.Write("directories/absent/rotate", nil).Want(http.StatusNotFound)
}
