package notify_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func ownedBy(owner string) func(*estate.Status) {
	return func(s *estate.Status) { s.Owner, s.Description = owner, "Journals" }
}

func TestEveryMessageNamesTheOwner(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 60} {
		for _, c := range []struct {
			statuses        []estate.Status
			reminders, ends int
		}{
			{many(n, account.StateLocked, 1, ownedBy("Ann")), 1, 1},
			{many(n, account.StateUnreachable, 1, ownedBy("Ann")), 1, 1},
			{many(n, account.StateOK, 1, ownedBy("Ann"), expires(start.Add(20*day))), 0, 1},
			{many(n, account.StateOK, 1, ownedBy("Ann"), gains), 0, 0},
		} {
			expect := newRestartingPlanner(t, defaultReceiver())
			for _, m := range slices.Concat(expect(1, 0, c.statuses...), expect(c.reminders, day, c.statuses...), expect(c.ends, 2*day)) {
				if m.Owner != "Ann" || (m.Description == "Journals") != (n == 1) {
					t.Errorf("%s %q has %+v", m.Kind, m.Title, m.IntegrationInfo)
				}
			}
		}
	}
}

// The fields come from the type, so the test covers a new one as soon as it is declared.
func TestMessageHasEveryInfoField(t *testing.T) {
	t.Parallel()
	status := integration("gl", account.StateLocked, 1)
	for field := range reflect.TypeFor[receiver.IntegrationInfo]().Fields() {
		source := reflect.ValueOf(&status).Elem().FieldByName(field.Name)
		if !source.IsValid() {
			t.Fatalf("estate.Status has no field %s, which IntegrationInfo.%[1]s comes from", field.Name)
		}
		source.SetString("value of " + field.Name)
	}

	m := newRestartingPlanner(t, defaultReceiver())(1, 0, status)[0]
	for field, value := range reflect.ValueOf(m.IntegrationInfo).Fields() {
		if want := "value of " + field.Name; value.String() != want {
			t.Errorf("IntegrationInfo.%s is %q, want %q: copy it in integrationInfoOf", field.Name, value, want)
		}
	}
}

func TestGroupWithSeveralOwnersNamesThemByMember(t *testing.T) {
	t.Parallel()
	statuses := append(many(60, account.StateLocked, 1, ownedBy("Ann")), integration("z", account.StateLocked, 1, ownedBy("Bob")))
	if m := newRestartingPlanner(t, defaultReceiver())(1, 0, statuses...)[0]; m.Owner != "" || m.GroupMembers[0].Owner != "Ann" {
		t.Errorf("the group has %+v, its first member %+v", m.IntegrationInfo, m.GroupMembers[0])
	}
}

func TestNewOwnerIsNoNewProblem(t *testing.T) {
	t.Parallel()
	expect := newRestartingPlanner(t, defaultReceiver())
	expect(1, 0, integration("gl", account.StateLocked, 1, ownedBy("Ann")))
	expect(0, time.Hour, integration("gl", account.StateLocked, 1, ownedBy("Bob")))
	if m := expect(1, 2*time.Hour)[0]; m.Owner != "Bob" {
		t.Errorf("the end went to %q", m.Owner)
	}
}

func TestDisabledInVaultIsNotBlamedOnOracle(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 20} {
		expect := newRestartingPlanner(t, defaultReceiver())
		statuses := many(n, account.StateDisabled, 1, func(s *estate.Status) { s.Reason, s.Severity = account.ReasonDisabledInVault, account.SeverityCritical })
		for _, m := range slices.Concat(expect(1, 0, statuses...), expect(1, day, statuses...), expect(1, 2*day, many(n, account.StateOK, 2)...)) {
			if !strings.HasSuffix(shortTitle(m.Title), "disabled in Vault") {
				t.Errorf("%s: %q", m.Kind, m.Title)
			}
		}
	}
}
