package export

import (
	"reflect"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
)

func TestSummaryCountsEachVerdict(t *testing.T) {
	created := event("create", 150, 0)
	undated := event("rotation", 160, 150)
	undated.Before.Users[0].SetSource = "assumed"

	for want, events := range map[[3]int][]Event{
		{1, 0, 0}: {created},
		{0, 1, 0}: {event("rotation", 150, 0)},
		{0, 0, 1}: {created, undated},
	} {
		d, _ := write(t, exportOf(t, fakeEngine{events: events}, Period{To: day(190)}, 150, ""))
		if s := d.Summary[0]; [3]int{s.Compliant, s.NotCompliant, s.Unknown} != want {
			t.Errorf("got %+v, want %v", s, want)
		}
	}
}

func TestInventoryCountsEventsOfPeriod(t *testing.T) {
	failed := event("rotation", 140, 70)
	failed.Result = account.ResultFailed
	events := []Event{event("rotation", 70, 0), failed, failed, event("rotation", 150, 70), event("roles", 160, 150)}
	d, _ := write(t, exportOf(t, fakeEngine{events: events}, Period{From: day(100)}, 150, ""))

	u := d.Inventory[0]
	if u.Rotations != 1 {
		t.Errorf("Rotations = %v, want 1", u.Rotations)
	}
	if u.FailedRotations != 2 {
		t.Errorf("FailedRotations = %v, want 2", u.FailedRotations)
	}
	if u.RoleChanges != 1 {
		t.Errorf("RoleChanges = %v, want 1", u.RoleChanges)
	}
	if u.OldestPasswordDays != 80 {
		t.Errorf("OldestPasswordDays = %v, want 80", u.OldestPasswordDays)
	}
}

// The columns come from the types, so the test covers a new one as soon as it is declared.
func TestInventoryCopiesEachTextThatItSharesWithStatus(t *testing.T) {
	x := exportOf(t, fakeEngine{}, Period{}, 150, "")
	status := reflect.ValueOf(&x.Mounts[0].Statuses[0]).Elem()
	want := map[string]string{}
	for column := range reflect.TypeFor[User]().Fields() {
		source := status.FieldByName(column.Name)
		if !source.IsValid() || source.Type() != reflect.TypeFor[string]() {
			continue
		}
		if source.IsZero() {
			source.SetString("value of " + column.Name)
		}
		want[column.Name] = source.String()
	}

	d, _ := write(t, x)
	for column, value := range want {
		if got := reflect.ValueOf(d.Inventory[0]).FieldByName(column).String(); got != value {
			t.Errorf("User.%s is %q, want %q: copy it in inventory.addStatus", column, got, value)
		}
	}
}

func TestCompliantNeedsJudgement(t *testing.T) {
	const tokens, invalidated = `,"access":"token"`, `,"access":"token","password_invalidated":true`
	withoutPassword := func(kind account.AuditKind, result account.AuditResult, fields ...string) Event {
		e := event(kind, 80, 0, fields...)
		e.Before.Users = []account.UserAuditFacts{{}}
		e.Result = result
		return e
	}
	proof := withoutPassword(account.AuditInvalidation, account.ResultVerified)
	flag := withoutPassword(account.AuditChange, "", "password_invalidated")

	for name, c := range map[string]struct {
		events []Event
		status string
		want   Verdict
	}{
		"no limit":                         {status: `,"rules":{"password_max_age":0}`, want: Unknown},
		"only tokens":                      {status: tokens, want: Unknown},
		"proved":                           {events: []Event{proof, flag}, status: invalidated, want: Compliant},
		"proved before the record":         {status: invalidated, want: Compliant},
		"claimed without a login":          {events: []Event{flag}, status: invalidated, want: Unknown},
		"contradicted by the status alone": {events: []Event{proof, flag}, status: tokens, want: Unknown},
	} {
		d, _ := write(t, exportOf(t, fakeEngine{events: c.events}, Period{}, 150, c.status))
		if got := d.Inventory[0].Compliance; got != c.want || (d.Summary[0].Compliant == 1) != (c.want == Compliant) {
			t.Errorf("%s: got %s and %+v, want %s", name, got, d.Summary[0], c.want)
		}
	}
}
