package export

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

const daySeconds = 86400

type schedule = account.RotationSchedule

// day returns a time relative to the start of the record. Exports are made on day 200.
func day(n int) time.Time { return time.Date(2026, 1, 1+n, 0, 0, 0, 0, time.UTC) }

// fakeEngine serves one event on each page, and the policy "p".
type fakeEngine struct {
	events   []Event
	schedule schedule
	damaged  int
	since    int // the day from which the record is complete
	fail     func(query url.Values) error
}

func (fakeEngine) List(context.Context, string, string) ([]string, error) { return []string{"p"}, nil }

func (f fakeEngine) Read(_ context.Context, _, _ string, query url.Values, out any) error {
	switch out := out.(type) {
	case *schedule:
		*out = f.schedule

	case *auditEventPage:
		i, _ := strconv.Atoi(query.Get("after"))
		*out = auditEventPage{CompleteSince: day(f.since), Damaged: f.damaged}
		if i < len(f.events) {
			out.Events, out.Next = f.events[i:i+1], strconv.Itoa(i+1)
		}
		if f.fail != nil {
			return f.fail(query)
		}
	}

	return nil
}

// exportOf returns an export of the integration "gl", whose password was set on a day. more overrides members of its status.
func exportOf(t *testing.T, f fakeEngine, period Period, set int, more string) Exporter {
	t.Helper()
	status, err := estate.ParseStatus("m", "gl", fmt.Appendf(nil, `{"state":"ok","policy":"p","password_set_time":%q,"rules":{"password_max_age":%d}%s}`,
		day(set).Format(time.RFC3339), 90*daySeconds, more))
	if err != nil {
		t.Fatal(err)
	}
	if status.Users == nil {
		status.Users = auditUsersOf(status)
	}

	mount := estate.Mount{Path: "m", ReportGeneratedAt: day(200), Statuses: []estate.Status{status}}
	return Exporter{Engine: f, Mounts: []estate.Mount{mount}, Period: period, Progress: func(int, int, string) {}}
}

// auditUsersOf returns the audit_users of a status whose passwords were stored when they were set.
func auditUsersOf(status estate.Status) (users []account.UserAuditFacts) {
	for _, a := range status.Accounts() {
		user := account.UserAuditFacts{Username: a.Username, MaxAgeSeconds: a.Rules.MaxAgeSeconds, MaxAgeFromDirectory: a.Rules.Source == "directory"}
		if status.Access != account.AccessToken {
			user.SetTime = *a.PasswordSet
			user.FirstStoredAt = *a.PasswordSet
			user.SetSource = a.PasswordSetSource
		}
		users = append(users, user)
	}
	return users
}

type document struct {
	Events    []Event
	Inventory []User
	Summary   []Summary
}

func write(t *testing.T, x Exporter) (d document, files map[string]*bytes.Buffer) {
	t.Helper()
	files = map[string]*bytes.Buffer{}
	_, err := x.Write(t.Context(), func(name string) io.Writer {
		files[name] = new(bytes.Buffer)
		return files[name]
	})
	if err := cmp.Or(err, json.Unmarshal(files[jsonFile].Bytes(), &d)); err != nil {
		t.Fatal(err)
	}
	return d, files
}

// event returns an event of "gl" on the day on. Before the event, the password was one from the day set.
func event(kind account.AuditKind, on, set int, fields ...string) Event {
	e := Event{Time: day(on), Kind: kind, EntryType: "integration", EntryName: "gl", Fields: fields}
	e.Before = &account.PasswordAuditFacts{Policy: "p", MaxAgeSeconds: 90 * daySeconds, SetTime: day(set)}
	e.Before.Users = []account.UserAuditFacts{{MaxAgeSeconds: 90 * daySeconds, SetTime: day(set), FirstStoredAt: day(set)}}
	if kind == account.AuditRotation {
		e.Result = account.ResultRotated
	}
	return e
}

// early returns the events as the first builds stored them, without facts about each user.
func early(events ...Event) (stored []Event) {
	for _, e := range events {
		before := *e.Before
		before.SetTime = before.Users[0].SetTime
		before.SetSource = before.Users[0].SetSource
		before.Users = nil
		e.Before = &before
		stored = append(stored, e)
	}
	return stored
}

func TestCompliance(t *testing.T) {
	rotated := func(on, set int) Event { return event("rotation", on, set) }
	policy := func(on int, earlierDays int64, earlier schedule) Event {
		before := &account.PasswordAuditFacts{MaxAgeSeconds: earlierDays * daySeconds, RotationSchedule: earlier}
		return Event{Time: day(on), Kind: "change", EntryType: "policy", EntryName: "p", Before: before}
	}
	created := event("create", 150, 0)
	failed := rotated(180, 150)
	bare := rotated(180, 150)
	corrected := event("change", 160, 150, "password_set_time")
	failed.Result, bare.Before, corrected.Before.Users[0].SetSource = account.ResultFailed, nil, "assumed"
	invalidated := event("change", 81, 0, "password_invalidated")
	invalidated.Before.Users[0].SetTime = time.Time{}
	replaced := rotated(160, 150)
	replaced.Before = corrected.Before
	backdated := rotated(170, 60)
	backdated.Before.Users[0].FirstStoredAt = day(150)

	inTime, late := []Event{rotated(70, -10), rotated(150, 70)}, []Event{rotated(150, 0)}
	monthly := schedule{PeriodSeconds: 30 * daySeconds}
	for name, c := range map[string]struct {
		events            []Event
		from, to, damaged int
		schedule          schedule
		status            string
		want              ComplianceReason
	}{
		"in time":                           {events: inTime, want: WithinPolicy},
		"late, though fine today":           {events: late, want: PasswordTooOld},
		"late after the period":             {events: late, to: 90, want: WithinPolicy},
		"late on the last day":              {events: late, to: 91, want: PasswordTooOld},
		"late before the period":            {events: late, from: 151, want: WithinPolicy},
		"period starts before the record":   {events: inTime, from: -1, want: RecordIncomplete},
		"period ends before the record":     {events: late, from: -9, to: -1, want: RecordIncomplete},
		"breach in an incomplete record":    {events: late, from: -1, want: PasswordTooOld},
		"created within the record":         {events: []Event{created}, from: -1, want: WithinPolicy},
		"damaged record":                    {events: inTime, damaged: 1, want: RecordIncomplete},
		"event without earlier state":       {events: []Event{created, bare}, want: RecordIncomplete},
		"assumed age":                       {events: []Event{created}, status: `,"password_set_source":"assumed"`, want: AgeAssumed},
		"corrected age":                     {events: []Event{created, corrected}, want: WithinPolicy},
		"corrected age was too old":         {events: []Event{created, corrected, backdated}, to: 155, want: PasswordTooOld},
		"replaced before its age was known": {events: []Event{created, replaced}, want: AgeAssumed},
		"old standby": {
			events: inTime,
			status: `,"standby":{"username":"B","rules":{"password_max_age":7776000},"password_set_time":"2026-03-12T00:00:00Z"}`,
			want:   PasswordTooOld,
		},
		"standby of assumed age": {
			events: inTime,
			status: `,"standby":{"username":"B","rules":{"password_max_age":7776000},` +
				`"password_set_time":"2026-07-01T00:00:00Z","password_set_source":"assumed"}`,
			want: AgeAssumed,
		},
		"stated age was wrong": {
			events: []Event{created, event("change", 160, 150, "directory"), backdated}, to: 155, want: PasswordTooOld,
		},
		"early events, in time":                           {events: early(inTime...), want: WithinPolicy},
		"early events, late":                              {events: early(late...), want: PasswordTooOld},
		"early events, replaced before its age was known": {events: early(created, replaced), want: AgeAssumed},
		"early events, failed rotation":                   {events: early(created, failed), schedule: monthly, want: RotationOverdue},
		"early events, retired and not invalidated": {
			events: early(event("change", 80, 0, "password")), status: `,"access":"token"`, want: NotInvalidated,
		},
		"early events, new date for the same password": {
			events: early(event("create", 50, 0), event("change", 130, 50, "password_set_time"), rotated(150, 130)), from: 140,
			want: PasswordTooOld,
		},
		"retired and not invalidated": {
			events: []Event{event("change", 80, 0, "password")},
			status: `,"access":"token","audit_users":[{"password_max_age":7776000,"password_retired":true,` +
				`"password_set_time":"2026-01-01T00:00:00Z","password_held_since":"2026-01-01T00:00:00Z"}]`,
			want: NotInvalidated,
		},
		"early events, retired and invalidated": {
			events: early(event("change", 80, 0, "password"), invalidated), from: 90, status: `,"access":"token"`,
			want: NoPassword,
		},
		"never expires":         {events: []Event{created}, status: `,"rules":{"password_max_age":0}`, want: NoLimit},
		"only tokens":           {status: `,"access":"token"`, want: NoPassword},
		"retired too late":      {events: []Event{event("change", 100, 0, "password")}, status: `,"access":"token"`, want: PasswordTooOld},
		"limit raised in time":  {events: []Event{created, policy(160, 30, schedule{})}, want: WithinPolicy},
		"limit raised too late": {events: []Event{created, policy(190, 30, schedule{})}, want: PasswordTooOld},
		"limit of a directory": {
			events: []Event{created, policy(190, 30, schedule{})}, status: `,"rules":{"source":"directory"}`, want: WithinPolicy,
		},
		"limit lowered after the period": {events: []Event{policy(120, 180, schedule{}), late[0]}, to: 100, want: WithinPolicy},
		"schedule removed too late":      {events: []Event{created, policy(190, 90, monthly)}, want: RotationOverdue},
		"slots before a new schedule":    {events: []Event{created, policy(195, 90, schedule{})}, schedule: schedule{Cron: "0 2 1 * *"}, want: WithinPolicy},
		"on schedule": {
			events: []Event{created, rotated(181, 150)}, schedule: monthly, status: `,"password_set_time":"2026-07-01T00:00:00Z"`,
			want: WithinPolicy,
		},
		"failed rotation":                 {events: []Event{created, failed}, schedule: monthly, want: RotationOverdue},
		"missed slot":                     {events: []Event{created}, schedule: schedule{Cron: "0 2 1 * *"}, want: RotationOverdue},
		"schedule added later":            {events: []Event{created, policy(195, 90, schedule{})}, to: 190, schedule: monthly, want: WithinPolicy},
		"last rotation before the record": {events: inTime, to: 25, schedule: monthly, want: RecordIncomplete},
	} {
		t.Run(name, func(t *testing.T) {
			for _, e := range c.events {
				if e.EntryType == "integration" && e.Before != nil {
					e.Before.RotationSchedule = c.schedule
				}
			}

			f := fakeEngine{events: c.events, schedule: c.schedule, damaged: c.damaged}
			d, _ := write(t, exportOf(t, f, Period{day(c.from), day(cmp.Or(c.to, 365))}, 150, c.status))
			rows := 1 + strings.Count(c.status, "standby")
			if len(d.Inventory) != rows || d.Inventory[0].ComplianceReason != c.want || d.Inventory[0].Compliance != c.want.Verdict() {
				t.Errorf("got %+v, want %s", d.Inventory, c.want)
			}
			if d.Summary[0].Complete != (c.from >= 0 && c.damaged == 0) {
				t.Errorf("summary: %+v", d.Summary)
			}
		})
	}
}

func TestInventoryListsUsersOfPeriod(t *testing.T) {
	f := fakeEngine{events: []Event{event("delete", 100, 0), event("create", 150, 0), event("delete", 160, 150)}} // the last was interrupted
	for period, want := range map[Period]string{
		{}: "3 [not_compliant compliant]", {To: day(150)}: "1 [not_compliant]", {From: day(170)}: "0 [compliant]", {day(101), day(150)}: "0 []",
	} {
		d, _ := write(t, exportOf(t, f, period, 150, ""))
		var verdicts []Verdict
		for _, u := range d.Inventory {
			verdicts = append(verdicts, u.Compliance)
		}
		if got := fmt.Sprint(len(d.Events), verdicts); got != want {
			t.Errorf("%v: got %s, want %s", period, got, want)
		}
	}
}

func TestUnexplainedVersionIsReportedAsGap(t *testing.T) {
	created, rotated := event("create", 150, 0), event("rotation", 170, 150)
	created.CredentialVersion = "1"

	for _, c := range []struct {
		event, status int
		want          string
	}{
		{2, 2, ""},
		{3, 3, "2026-05-31T00:00:00Z to 2026-06-20T00:00:00Z (events_missing)"},
		{2, 3, "2026-06-20T00:00:00Z to 2026-07-20T00:00:01Z (events_missing)"},
	} {
		rotated.CredentialVersion = json.Number(strconv.Itoa(c.event))
		f := fakeEngine{events: []Event{created, rotated}}
		d, _ := write(t, exportOf(t, f, Period{}, 170, fmt.Sprintf(`,"credential_version":%d`, c.status)))
		if s, complete := d.Summary[0], c.want == ""; s.Gaps.String() != c.want || s.Complete != complete || (s.Compliant == 1) != complete {
			t.Errorf("%+v: got %+v", c, s)
		}
	}
}

func TestCSVEscapesFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(A1)": "'@SUM(A1)", " =1": " '=1", "\t=1": "\t'=1", "＝1": "'＝1",
		"a;=1": "a;'=1", "a\n=1": "a\n'=1", `a",b`: `a",b`, "jürgen-m@example.com": "jürgen-m@example.com",
	} {
		d, files := write(t, exportOf(t, fakeEngine{events: []Event{{Time: day(1), Actor: text}}}, Period{}, 0, fmt.Sprintf(`,"owner":%q`, text)))
		for file, column := range map[string]string{eventsFile: "actor", inventoryFile: "owner"} {
			rows, err := csv.NewReader(files[file]).ReadAll()
			if err != nil || rows[1][slices.Index(rows[0], column)] != want || d.Events[0].Actor != text {
				t.Errorf("%s for %q: %q, %v", file, text, rows, err)
			}
		}
	}
}

func TestInterruptedExportKeepsPreviousFiles(t *testing.T) {
	dir, f := t.TempDir(), fakeEngine{events: []Event{event("create", 150, 0)}}
	if _, err := exportOf(t, f, Period{}, 150, "").WriteFolder(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	f.fail = func(query url.Values) error { return map[string]error{"1": context.Canceled}[query.Get("after")] }
	_, err := exportOf(t, f, Period{}, 150, "").WriteFolder(t.Context(), dir)
	entries, _ := os.ReadDir(dir)
	data, _ := os.ReadFile(filepath.Join(dir, jsonFile))
	if !errors.Is(err, context.Canceled) || len(entries) != len(Files()) || !json.Valid(data) {
		t.Errorf("error %v, files %v, JSON %s", err, entries, data)
	}
}

func TestPagesShrinkForSmallAuditDevices(t *testing.T) {
	write(t, exportOf(t, fakeEngine{fail: func(query url.Values) error {
		return map[string]error{"1000": &engine.Fault{Kind: engine.Broken}}[query.Get("limit")]
	}}, Period{}, 150, ""))
}

func TestPlainDatesAreWholeDays(t *testing.T) {
	if got, err := ParsePeriod("2026-01-01", "2026-01-01"); err != nil || got != (Period{day(0), day(1)}) {
		t.Error(got, err)
	}
	if _, err := ParsePeriod("01/02/2026", ""); err == nil {
		t.Error("an ambiguous date was accepted")
	}
}
