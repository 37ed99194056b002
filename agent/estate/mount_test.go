package estate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

func statuses(names ...string) []estate.Status {
	var all []estate.Status
	for _, name := range names {
		all = append(all, estate.Status{Mount: "m", Name: name})
	}
	return all
}

func namesOf(all []estate.Status) []string {
	names := []string{}
	for _, status := range all {
		names = append(names, status.Name)
	}
	return names
}

func TestMountWithAppliesReportPages(t *testing.T) {
	t.Parallel()
	known := estate.Mount{Path: "m", Revision: "p-1", Statuses: statuses("a", "b", "c")}

	for name, row := range map[string]struct {
		from  estate.Mount
		pages []estate.ReportPage
		names []string
		since string
	}{
		"the first report, in pages": {
			estate.Mount{Path: "m"},
			[]estate.ReportPage{{Full: true, Revision: "p-1", Statuses: statuses("a", "b")}, {Full: true, Revision: "p-3", Statuses: statuses("c")}},
			[]string{"a", "b", "c"},
			"p-1",
		},
		"nothing changed": {known, []estate.ReportPage{{Revision: "p-1"}}, []string{"a", "b", "c"}, "p-1"},
		"one added and one deleted": {
			known,
			[]estate.ReportPage{{Revision: "p-3", Statuses: statuses("bb"), Deleted: []string{"a"}}},
			[]string{"b", "bb", "c"},
			"p-3",
		},
		"unknown one deleted": {known, []estate.ReportPage{{Revision: "p-2", Deleted: []string{"x"}}}, []string{"a", "b", "c"}, "p-2"},
		"one deleted and created again": {
			known,
			[]estate.ReportPage{{Revision: "p-2", Deleted: []string{"b"}}, {Revision: "p-3", Statuses: statuses("b")}},
			[]string{"a", "b", "c"},
			"p-2",
		},
		"one deleted between two pages": {
			known,
			[]estate.ReportPage{{Revision: "p-2", Statuses: statuses("a")}, {Revision: "p-3", Statuses: statuses("c"), Deleted: []string{"a"}}},
			[]string{"b", "c"},
			"p-2",
		},
		"full report drops what it does not list": {
			known, []estate.ReportPage{{Full: true, Revision: "q-1", Statuses: statuses("c", "d")}}, []string{"c", "d"}, "q-1",
		},
		"empty full report": {known, []estate.ReportPage{{Full: true, Revision: "q-1"}}, []string{}, "q-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := slices.Clone(row.from.Statuses)

			got := row.from.WithReport(row.pages...)

			if diff := cmp.Diff(row.names, namesOf(got.Statuses)); diff != "" || got.Revision != row.since {
				t.Errorf("revision %q, names (-want +got):\n%s", got.Revision, diff)
			}
			if diff := cmp.Diff(before, row.from.Statuses); diff != "" {
				t.Errorf("the mount before was changed:\n%s", diff)
			}
		})
	}
}

func TestLastPageSetsMountWideFields(t *testing.T) {
	t.Parallel()
	first := estate.ReportPage{Revision: "p-1", Full: true, Statuses: statuses("a"), EngineVersion: "v1", Counts: map[account.State]int{account.StateOK: 1}}
	last := estate.ReportPage{
		Revision: "p-2", Full: true, EngineVersion: "v2", Counts: map[account.State]int{account.StateLocked: 1},
		Directories: []estate.Directory{{Name: "idm"}}, Sweep: estate.Sweep{LagSeconds: 7}, Generated: time.Unix(9, 0),
		Signers: []estate.Signer{{Name: "fin"}}, IntegrationCountByAccess: map[account.AccessKind]int{account.AccessBoth: 1},
		PasswordLoginDeadline: at("2027-03-31T00:00:00Z"),
	}

	got := estate.Mount{Path: "m", ReadFault: "sealed", Directories: []estate.Directory{{Name: "old"}}}.WithReport(first, last)
	want := estate.Mount{
		Path: "m", Statuses: statuses("a"), Directories: last.Directories, Counts: last.Counts, Sweep: last.Sweep,
		Revision: "p-1", Version: "v2", ReportGeneratedAt: last.Generated, Up: true,
		Signers: last.Signers, IntegrationCountByAccess: last.IntegrationCountByAccess, PasswordLoginDeadline: last.PasswordLoginDeadline,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDownMountKeepsLastData(t *testing.T) {
	t.Parallel()
	before := estate.Mount{Path: "m"}.WithReport(estate.ReportPage{Full: true, Revision: "p-1", Statuses: statuses("a"), Sweep: estate.Sweep{LagSeconds: 3}})
	got := before.WithReadFault("Vault is sealed: unseal it.")
	want := before
	want.Up, want.ReadFault = false, "Vault is sealed: unseal it."
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSnapshotIsReadOnceEveryMountWasRead(t *testing.T) {
	t.Parallel()
	read, never := estate.Mount{Path: "a", Revision: "p-1"}, estate.Mount{Path: "b"}
	for name, row := range map[string]struct {
		mounts []estate.Mount
		want   bool
	}{
		"no mount":                  {nil, false},
		"one read":                  {[]estate.Mount{read}, true},
		"one never read":            {[]estate.Mount{never}, false},
		"one of two":                {[]estate.Mount{read, never}, false},
		"one read, then down":       {[]estate.Mount{read.WithReadFault("gone")}, true},
		"one that was always down":  {[]estate.Mount{never.WithReadFault("gone")}, false},
		"two, and one of them down": {[]estate.Mount{read, read.WithReadFault("gone")}, true},
	} {
		if got := (estate.Snapshot{Mounts: row.mounts}).AllMountsEverRead(); got != row.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAllKeepsMountOrder(t *testing.T) {
	t.Parallel()
	known := estate.Snapshot{Mounts: []estate.Mount{{Path: "z", Statuses: statuses("b", "c")}, {Path: "a", Statuses: statuses("a")}}}
	if diff := cmp.Diff([]string{"b", "c", "a"}, namesOf(known.Statuses())); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestWorst(t *testing.T) {
	t.Parallel()
	of := func(severities ...account.Severity) []estate.Status {
		var all []estate.Status
		for _, severity := range severities {
			all = append(all, estate.Status{Severity: severity})
		}
		return all
	}

	for name, row := range map[string]struct {
		of   []estate.Status
		want account.Severity
	}{
		"none":                       {nil, account.SeverityOK},
		"all ok":                     {of(account.SeverityOK, account.SeverityOK), account.SeverityOK},
		"unknown is worse than ok":   {of(account.SeverityOK, account.SeverityUnknown), account.SeverityUnknown},
		"warning before unknown":     {of(account.SeverityUnknown, account.SeverityWarning), account.SeverityWarning},
		"critical before all":        {of(account.SeverityWarning, account.SeverityCritical, account.SeverityOK), account.SeverityCritical},
		"severity of a newer engine": {of(account.SeverityOK, "dire"), account.SeverityUnknown},
		"no severity":                {of(""), account.SeverityUnknown},
	} {
		if got := estate.Worst(row.of); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

func TestByUrgency(t *testing.T) {
	t.Parallel()
	soon, late := at("2026-12-01T00:00:00Z"), at("2027-12-01T00:00:00Z")
	want := []estate.Status{
		{Mount: "z", Name: "critical, expires soon", Severity: account.SeverityCritical, Expiry: soon},
		{Mount: "a", Name: "critical, expires late", Severity: account.SeverityCritical, Expiry: late},
		{Mount: "a", Name: "critical, never expires", Severity: account.SeverityCritical},
		{Mount: "a", Name: "warning", Severity: account.SeverityWarning, Expiry: soon},
		{Mount: "a", Name: "of a newer engine", Severity: "dire"},
		{Mount: "b", Name: "a", Severity: account.SeverityUnknown},
		{Mount: "b", Name: "b", Severity: account.SeverityUnknown},
		{Mount: "a", Name: "fine", Severity: account.SeverityOK, Expiry: soon},
	}

	for offset := range want { // every rotation of the list, forwards and backwards
		given := slices.Concat(want[offset:], want[:offset])
		for range 2 {
			slices.Reverse(given)
			kept := slices.Clone(given)
			if diff := cmp.Diff(want, estate.ByUrgency(given)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(kept, given); diff != "" {
				t.Errorf("what was given was changed:\n%s", diff)
			}
		}
	}
}
