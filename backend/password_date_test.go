package backend_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A datedEntry is an integration or a fusion directory, whose password has a date.
type datedEntry struct {
	*mounttest.Mount
	user, path, rotate, reconcile string
	fields                        func(more map[string]any) map[string]any
}

// forEachDatedEntry runs test for an integration and for a directory.
func forEachDatedEntry(t *testing.T, test func(*testing.T, datedEntry)) {
	t.Helper()
	t.Run("integration", func(t *testing.T) {
		t.Parallel()
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		fields := func(more map[string]any) map[string]any { return m.Fields(more) }
		test(t, datedEntry{m, mounttest.User, "integrations/gl", "rotate/gl", "reconcile/gl", fields})
	})

	t.Run("directory", func(t *testing.T) {
		t.Parallel()
		m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
		test(t, datedEntry{m, mounttest.AdminUser, "directories/idm", "directories/idm/rotate", "directories/idm/reconcile", m.FusionFields})
	})
}

func TestMessageQualifiesAnAssumedExpiry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewMount(t)
		m.Patch("policies/default", map[string]any{"password_max_age": "2h", "expiry_warning": "90m"})
		m.Write()
		m.Advance(time.Hour)

		assumed, _ := m.Read("status/gl")["message"].(string)
		m.Patch("integrations/gl", map[string]any{"password_set_time": time.Now().Add(-90 * time.Minute).Format(time.RFC3339)})
		stated, _ := m.Read("status/gl")["message"].(string)

		if !strings.Contains(assumed, "or earlier") {
			t.Errorf("without a date, the message is %q, want an expiry that may be earlier", assumed)
		}
		if !strings.Contains(stated, "expires on") || strings.Contains(stated, "or earlier") {
			t.Errorf("with a date, the message is %q, want a certain expiry", stated)
		}
	})
}

func daysAgo(n int) string { return time.Now().UTC().AddDate(0, 0, -n).Format(time.RFC3339) }

// want checks the age of the entry's password in days, and that the answer warns of its date exactly if warning is not empty.
func (e datedEntry) want(step string, answer *logical.Response, days int, warning string) {
	e.T.Helper()
	set, err := time.Parse(time.RFC3339, e.Read(e.path)["password_set_time"].(string))
	mounttest.Must(e.T, err)
	about := strings.Join(slices.DeleteFunc(answer.Warnings, func(w string) bool {
		return !strings.Contains(w, "password_set_time") || strings.Contains(w, "this is the stored password")
	}), "\n")
	if got := int(time.Since(set).Hours() / 24); got != days || (about == "") != (warning == "") || !strings.Contains(about, warning) {
		e.T.Errorf("%s: the password is %d days old, want %d; the warnings are %q, want %q", step, got, days, about, warning)
	}
}

func TestRepeatedWriteGivesNoNewPasswordAnOldDate(t *testing.T) {
	t.Parallel()
	forEachDatedEntry(t, func(t *testing.T, e datedEntry) {
		job := e.fields(map[string]any{"password_set_time": daysAgo(88)})
		e.want("the first write", e.Put(e.path, job), 88, "")

		for _, password := range []string{"Second-Horse-2", "Third-Horse-3", "Fourth-Horse-4"} {
			mounttest.Must(t, e.Sim.Pod().SetPassword(e.user, password))
			job["password"] = password
			e.want(password, e.Put(e.path, job), 0, "ignored")
			e.want(password+" again", e.Put(e.path, job), 0, "ignored")
		}

		e.want("only the date", e.Patch(e.path, map[string]any{"password_set_time": daysAgo(84)}), 84, "refresh")
	})
}

func TestPlaybookKeepsTheDateOfARotationAndOfARepair(t *testing.T) {
	t.Parallel()
	forEachDatedEntry(t, func(t *testing.T, e datedEntry) {
		playbook := map[string]any{"timeout": "20s", "password_set_time": daysAgo(70)}
		e.want("the first run", e.Put(e.path, playbook), 70, "")
		e.Put(e.rotate, nil)
		e.want("after a rotation", e.Put(e.path, playbook), 0, "the engine has set")
		mounttest.Must(t, e.Sim.Pod().SetPassword(e.user, "Second-Horse-2"))
		e.want("adopt", e.Put(e.reconcile, map[string]any{"action": "adopt", "password": "Second-Horse-2"}), 0, "counted from now")
		e.want("after a repair", e.Put(e.path, playbook), 0, "ignored")
	})
}

func TestEmptyDateKeepsTheKnownOneAndNullResetsIt(t *testing.T) {
	t.Parallel()
	forEachDatedEntry(t, func(_ *testing.T, e datedEntry) {
		e.Patch(e.path, map[string]any{"password_set_time": daysAgo(85)})
		e.want("empty", e.Put(e.path, e.fields(map[string]any{"password_set_time": ""})), 85, "")
		same := map[string]any{"action": "adopt", "password": e.fields(nil)["password"]}
		e.want("adopt", e.Put(e.reconcile, same), 85, "")
		e.Patch(e.path, map[string]any{"password": "Mistyped-1", "verify_connection": false})
		e.want("after a typo", e.Put(e.path, e.fields(nil)), 85, "")
		e.want("null", e.Patch(e.path, map[string]any{"password_set_time": nil}), 0, "counted from now")
	})
}

func TestRepeatedWriteForAnotherUserIgnoresTheOldDate(t *testing.T) {
	t.Parallel()
	e := datedEntry{Mount: mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{}), path: "integrations/gl"}
	date := map[string]any{"password_set_time": daysAgo(88), "replace_user": true}
	e.Write(date)
	other := map[string]any{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}
	for _, user := range []map[string]any{other, other, nil, nil} {
		e.want("alternating users", e.Write(date, user), 0, "ignored")
	}
}

func TestAssumedAgeIsSaidUnlessADomainShowsTheDate(t *testing.T) {
	t.Parallel()
	for mode, says := range map[mounttest.RotationMode]bool{mounttest.ThroughFusion: true, mounttest.ThroughDomain: false} {
		m := mounttest.NewRotatingMount(t, mode, oraclesim.Switches{})
		check := func(what string, answer *logical.Response) {
			if strings.Contains(strings.Join(answer.Warnings, " "), "counted from now") != says {
				t.Errorf("%s, %s: the warnings are %q", mode, what, answer.Warnings)
			}
		}

		check("a standby", m.Write(map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword}))
		for side, user := range map[string]string{"current": mounttest.User, "standby": mounttest.StandbyUser} {
			mounttest.Must(t, m.Sim.Pod().SetPassword(user, "Second-Horse-2"))
			check(side, m.Put("reconcile/gl", map[string]any{"action": "adopt", "account": side, "password": "Second-Horse-2"}))
		}
	}
}

func TestDomainThatCancelsALimitOfThePolicyIsNamed(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughDomain, oraclesim.Switches{})
	for _, step := range []struct {
		policy map[string]any
		warns  bool
	}{{map[string]any{"password_max_age": "30d"}, true}, {map[string]any{"rotation_period": "28d"}, false}} {
		ofPolicy := m.Put("policies/default", step.policy).Warnings
		ofStatus, _ := m.Read("status/gl")["warnings"].([]string)
		for _, warnings := range [][]string{ofPolicy, m.Write().Warnings, ofStatus} {
			if strings.Contains(strings.Join(warnings, " "), "has no effect") != step.warns {
				t.Errorf("with %v: the warnings are %q", step.policy, warnings)
			}
		}
	}
}

func TestPasswordKeepsItsDateAtAnotherAddressAndAsTheStandby(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": "localhost,127.0.0.1"}))
	m.SetPasswordAge(83)
	first := m.Read("status/gl")["password_expiry_time"]
	accounts := func(user, password, standby, standbyPassword string) map[string]any {
		return map[string]any{
			"username": user, "password": password, "standby_username": standby, "standby_password": standbyPassword,
			"directory": "domain", "replace_user": true, "verify_connection": false,
		}
	}
	inOrder := accounts(mounttest.User, mounttest.Password, mounttest.StandbyUser, mounttest.StandbyPassword)
	exchanged := accounts(mounttest.StandbyUser, mounttest.StandbyPassword, mounttest.User, mounttest.Password)

	for i, step := range []struct {
		accounts map[string]any
		address  string
	}{
		{inOrder, mounttest.Alias(m.Sim.URL())},
		{exchanged, mounttest.Alias(m.Sim.URL())},
		{exchanged, m.Sim.URL()},
		{mounttest.Merge(inOrder, map[string]any{"password_set_time": ""}), m.Sim.URL()},
	} {
		m.Write(step.accounts, map[string]any{"server_url": step.address})
		status := m.Read("status/gl")
		if status["username"] != mounttest.User {
			status = status["standby"].(map[string]any)
		}
		if status["password_expiry_time"] != first {
			t.Errorf("after write %d the password expires on %v, and not on %v", i+1, status["password_expiry_time"], first)
		}
	}

	m.Patch("integrations/gl", mounttest.Merge(inOrder, map[string]any{
		"server_url": mounttest.Alias(m.Sim.URL()), "password_set_time": nil,
	}))
	if m.Read("status/gl")["password_expiry_time"] == first {
		t.Error("null has not reset the date")
	}
}

func TestOnlyAPersonsPasswordShortensThePeriod(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	m.SetPasswordAge(65)
	m.Put("policies/default", map[string]any{"rotation_period": "200d"})
	wantRotationIn := func(from, to int, what string) {
		t.Helper()
		if next := m.Read("status/gl")["next_rotation_time"].(string); next < daysAgo(-from) || next > daysAgo(-to) {
			t.Errorf("%s: the next rotation is on %s, want it in %d to %d days", what, next, from, to)
		}
	}
	wantRotationIn(21, 22, "the person's password is current")
	m.Put("rotate/gl", nil)
	wantRotationIn(21, 22, "it is the standby's")
	m.Put("rotate/gl", nil)
	wantRotationIn(180, 200, "the engine has set both")

	m.ChangePassword("Second-Horse-2")
	m.Patch("integrations/gl", map[string]any{"password": "Second-Horse-2"})
	wantRotationIn(86, 87, "a person has replaced the current one")
}
