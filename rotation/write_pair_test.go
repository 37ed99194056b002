package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// These tests play a playbook that was written before a rotation exchanged the accounts of its pair.

func newRotatedPair(t *testing.T, rotations int) *mounttest.Mount {
	t.Helper()
	m := mounttest.NewRotatingMount(t, mounttest.AsPair, oraclesim.Switches{})
	for range rotations {
		m.Rotate()
	}
	return m
}

func TestUnverifiedWriteGivesNoAccountThePasswordOfTheOther(t *testing.T) {
	t.Parallel()
	for rotations := 1; rotations <= 4; rotations++ {
		m := newRotatedPair(t, rotations)
		for field, password := range map[string]string{"password": mounttest.Password, "standby_password": mounttest.StandbyPassword} {
			m.RefusedAs(usererror.PasswordReplaced, logical.PatchOperation, "integrations/gl", mounttest.Merge(fields{field: password}, noLogin), "cas=")
		}
		current := fields{"standby_password": m.Read("creds/gl")["password"]}
		m.RefusedAs(usererror.PasswordReplaced, logical.PatchOperation, "integrations/gl", mounttest.Merge(current, noLogin))
		m.CheckAndAssert("after the playbook", fields{"state": "ok", "credential_version": rotations + 1})
	}
}

func TestVerifiedWriteTriesThePasswordOfTheOtherAccountOnce(t *testing.T) {
	t.Parallel()
	m := newRotatedPair(t, 1)
	first := fields{"password": mounttest.Password}
	m.RefusedAs(usererror.LoginRefused, logical.PatchOperation, "integrations/gl", first)
	m.SkipTime(2 * account.Day)
	m.CheckAndAssert("after the refusal", fields{"state": "ok"})

	m.Sim.Pod().ResetLogs()
	m.RefusedAs(usererror.PasswordReplaced, logical.PatchOperation, "integrations/gl", first, "other account")
	if logins := m.Sim.Pod().Logins(mounttest.StandbyUser); len(logins) > 0 {
		t.Errorf("the second write sent %v", logins)
	}
}

func TestBothAccountsOfAPairMayGetTheSamePassword(t *testing.T) {
	t.Parallel()
	const same = "Same-Horse-8"
	for name, test := range map[string]struct {
		password string
		writes   []fields
	}{
		"a new one in one write":  {same, []fields{{"password": same, "standby_password": same, "verify_connection": false}}},
		"a new one in two writes": {same, []fields{{"standby_password": same}, {"password": same, "verify_connection": false}}},
		"the other's, verified":   {mounttest.Password, []fields{{"password": mounttest.Password}}},
		"the other's, with cas":   {mounttest.Password, []fields{{"password": mounttest.Password, "verify_connection": false, "cas": 2}}},
	} {
		m := newRotatedPair(t, 1)
		m.SetPasswordAsAdmin(mounttest.StandbyUser, test.password)
		if test.password == same {
			m.SetPasswordAsAdmin(mounttest.User, same)
		}
		for _, write := range test.writes {
			m.Patch("integrations/gl", write)
		}
		m.CheckAndAssert(name, fields{"state": "ok", "credential_version": 3})
	}
}

func TestWriteOfExchangedUsersIsToldToOmitThem(t *testing.T) {
	t.Parallel()
	m := newRotatedPair(t, 1)
	users := fields{"username": mounttest.User, "standby_username": mounttest.StandbyUser}
	text := m.RefusedAs(usererror.SecretRequired, logical.PatchOperation, "integrations/gl", users, "omit both user names")
	if strings.Contains(text, "in Oracle") {
		t.Errorf("it advises a change in Oracle: %s", text)
	}
}
