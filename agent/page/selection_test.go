package page

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

// rowNames returns the names of the rows, separated by spaces.
func rowNames(rows []statusWithMount) string {
	var names []string
	for _, r := range rows {
		names = append(names, r.Name)
	}
	return strings.Join(names, " ")
}

func ago(d time.Duration) *time.Time {
	at := now.Add(-d)
	return &at
}

// sampleRows returns rows that differ in every field that the list can filter or sort by.
func sampleRows() []statusWithMount {
	a, b := &estate.Mount{Path: "a", Up: true}, &estate.Mount{Path: "b/c", Up: true}
	two := 2
	return []statusWithMount{
		{
			mount: b,
			Status: &estate.Status{
				Name: "well", State: account.StateOK, Severity: account.SeverityOK, Username: "svc_W", ServerURL: "https://one",
				Expiry: ago(-90 * day24), LastCheck: ago(3 * time.Hour), NextCheck: ago(-time.Hour),
				NextRotation: ago(-9 * day24),
			},
		},
		{
			mount: a,
			Status: &estate.Status{
				Name: "locked", State: account.StateLocked, Severity: account.SeverityCritical, Reason: account.ReasonLocked,
				Username: "svc_l", ServerURL: "https://two", Expiry: ago(-5 * day24), Held: true, LastCheck: ago(time.Hour),
			},
		},
		{
			mount: a,
			Status: &estate.Status{
				Name: "limited", State: account.StateLimited, Severity: account.SeverityWarning, Username: "svc_m",
				ServerURL: "https://one", Expiry: ago(-70 * day24), ForeignFailedLogins: &two, NextCheck: ago(-2 * time.Hour),
				RotationError: "x",
			},
		},
		{
			mount: a,
			Status: &estate.Status{
				Name: "soon", State: account.StateExpiring, Severity: account.SeverityWarning, Username: "svc_s",
				ServerURL: "https://two", Expiry: ago(-3 * day24), LastCheck: ago(2 * time.Hour), NextCheck: ago(-3 * time.Hour),
				RotationPhase: account.PhaseSent,
			},
		},
		{
			mount: b,
			Status: &estate.Status{
				Name: "new", State: account.StateUnchecked, Severity: account.SeverityUnknown, ServerURL: "https://one",
				NextCheck: ago(-4 * time.Hour),
			},
		},
		{
			mount: b,
			Status: &estate.Status{
				Name: "stuck", State: account.StateUnchecked, Severity: account.SeverityUnknown, ServerURL: "https://three",
				Held: true, HeldUntil: ago(-time.Hour),
			},
		},
	}
}

func TestChooseFiltersAndSorts(t *testing.T) {
	for name, tt := range map[string]struct {
		q    query
		want string
	}{
		"everything, the most urgent first":         {query{}, "locked soon limited new stuck well"},
		"one state":                                 {query{State: "unchecked"}, "new stuck"},
		"a state without matches":                   {query{State: "paused"}, ""},
		"one severity":                              {query{Severity: "warning"}, "soon limited"},
		"needs attention":                           {query{Severity: severityAttention}, "locked soon limited stuck"},
		"one mount":                                 {query{Mount: "a"}, "locked soon limited"},
		"a mount prefix does not match":             {query{Mount: "b"}, ""},
		"a part of a name":                          {query{SearchText: "lock"}, "locked"},
		"an account, whatever its case":             {query{SearchText: "SVC_w"}, "well"},
		"a pod":                                     {query{SearchText: "https://two"}, "locked soon"},
		"a reason":                                  {query{SearchText: "account_locked"}, "locked"},
		"a mount in the text":                       {query{SearchText: "b/c"}, "new stuck well"},
		"two words, both of them":                   {query{SearchText: "svc two"}, "locked soon"},
		"two words that no integration has both of": {query{SearchText: "well two"}, ""},
		"a word does not span two fields":           {query{SearchText: "wellsvc"}, ""},
		"several filters at once":                   {query{SearchText: "one", Mount: "a", Severity: "warning"}, "limited"},
		"by state":                                  {query{Sort: byState}, "locked limited soon well new stuck"},
		"by name":                                   {query{Sort: byName}, "limited locked new soon stuck well"},
		"by name, descending":                       {query{Sort: byName, Descending: true}, "well stuck soon new locked limited"},
		"by pod and account":                        {query{Sort: byAccount}, "new well limited stuck locked soon"},
		"by expiry, no date last":                   {query{Sort: byExpiry}, "soon locked limited well new stuck"},
		"by expiry descending, no date last":        {query{Sort: byExpiry, Descending: true}, "well limited locked soon new stuck"},
		"by last check, the longest ago first":      {query{Sort: byLastCheck}, "well soon locked limited new stuck"},
		"by next check, none last":                  {query{Sort: byNextCheck}, "well limited soon new locked stuck"},
		"by next check descending, none last":       {query{Sort: byNextCheck, Descending: true}, "new soon limited well locked stuck"},
		"by guard: operator, timed hold, failures":  {query{Sort: byGuard}, "locked stuck limited soon new well"},
		"by rotation: open, failed, then the next":  {query{Sort: byRotation}, "soon limited well locked new stuck"},
	} {
		t.Run(name, func(t *testing.T) {
			tt.q.Size = 50
			if got := rowNames(selectStatusListPage(sampleRows(), tt.q, now).rows); got != tt.want {
				t.Errorf("got %q, not %q", got, tt.want)
			}
		})
	}
}

func TestEveryColumnHasDistinctOrder(t *testing.T) {
	seen := map[string]sortColumn{}
	for _, c := range sortColumns() {
		order := rowNames(selectStatusListPage(sampleRows(), query{Sort: c, Size: 50}, now).rows)
		if other, same := seen[order]; same {
			t.Errorf("%q and %q give the same order", c, other)
		}
		seen[order] = c
	}
}

func TestPagination(t *testing.T) {
	var all []statusWithMount
	m := &estate.Mount{Path: "m"}
	for i := range 103 {
		all = append(all, statusWithMount{mount: m, Status: &estate.Status{Name: fmt.Sprintf("%03d", i)}})
	}

	for name, tt := range map[string]struct {
		all         []statusWithMount
		page, size  int
		first, last string
		here, pages int
	}{
		"the first":          {all, 1, 25, "000", "024", 1, 5},
		"one in between":     {all, 3, 25, "050", "074", 3, 5},
		"the last, not full": {all, 5, 25, "100", "102", 5, 5},
		"after the last":     {all, 99, 25, "100", "102", 5, 5},
		"before the first":   {all, -1, 25, "000", "024", 1, 5},
		"a full last one":    {all[:100], 2, 50, "050", "099", 2, 2},
		"all on one":         {all, 1, 250, "000", "102", 1, 1},
		"default size":       {all, 2, 0, "050", "099", 2, 3},
		"nothing":            {nil, 4, 25, "", "", 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			got := selectStatusListPage(tt.all, query{Sort: byName, Page: tt.page, Size: tt.size}, now)
			if got.page != tt.here || got.pageCount != tt.pages || got.matchCount != len(tt.all) {
				t.Errorf("it is page %d of %d, of %d rows", got.page, got.pageCount, got.matchCount)
			}
			if len(tt.all) > 0 && (got.rows[0].Name != tt.first || got.rows[len(got.rows)-1].Name != tt.last) {
				t.Errorf("got %s", rowNames(got.rows))
			}
		})
	}
}

func TestEachMatchIsOnExactlyOnePage(t *testing.T) {
	propertytest.Check(t, func(t *rapid.T) {
		var all []statusWithMount
		for i := range rapid.IntRange(0, 120).Draw(t, "rows") {
			base := sampleRows()[rapid.IntRange(0, 5).Draw(t, "kind")]
			status := *base.Status
			status.Name = fmt.Sprintf("%s-%d", status.Name, i)
			all = append(all, statusWithMount{Status: &status, mount: base.mount})
		}

		q := query{
			Sort: rapid.SampledFrom(sortColumns()).Draw(t, "sort"), Descending: rapid.Bool().Draw(t, "down"), Size: 25,
			Severity: rapid.SampledFrom([]string{"", severityAttention, "warning"}).Draw(t, "severity"),
		}

		seen := map[string]int{}
		first := selectStatusListPage(all, q, now)
		for page := range first.pageCount {
			for _, r := range selectStatusListPage(all, q.withPage(page+1), now).rows {
				seen[r.Name]++
			}
		}

		for _, r := range all {
			wanted := 0
			if q.matches(r) {
				wanted = 1
			}
			if seen[r.Name] != wanted {
				t.Fatalf("%s is shown %d times", r.Name, seen[r.Name])
			}
		}

		if len(seen) != first.matchCount {
			t.Fatalf("%d were shown, and %d counted", len(seen), first.matchCount)
		}
	})
}

func TestChooseDoesNotReorderInput(t *testing.T) {
	all := sampleRows()
	before := rowNames(all)
	selectStatusListPage(all, query{Sort: byName, Size: 50}, now)
	if after := rowNames(all); after != before {
		t.Errorf("the estate is now in the order %q", after)
	}
}

func TestFind(t *testing.T) {
	s := estate.Snapshot{Mounts: []estate.Mount{
		{Path: "a", Statuses: []estate.Status{{Name: "x"}}},
		{Path: "a/b", Statuses: []estate.Status{{Name: "x"}, {Name: "y/z"}}},
	}}

	for path, want := range map[string]string{
		"a/x": "a", "a/b/x": "a/b", "a/b/y/z": "a/b", "a/y": "", "b/x": "", "a/b": "", "": "", "a/": "", "a/X": "",
	} {
		found, known := findIntegrationRow(s, path)
		if known != (want != "") || known && found.mount.Path != want {
			t.Errorf("%q is found: %v", path, known)
		}
	}
}

func TestPageLinks(t *testing.T) {
	for _, tt := range []struct {
		here, pages int
		want        string
	}{
		{1, 1, "[1]"}, {1, 4, "[1] 2 3 4"}, {1, 9, "[1] 2 3 … 9"}, {5, 9, "1 … 3 4 [5] 6 7 … 9"}, {4, 9, "1 2 3 [4] 5 6 … 9"}, {9, 9, "1 … 7 8 [9]"},
	} {
		var got []string
		for _, link := range pageLinks(query{Size: 50}, tt.here, tt.pages) {
			switch {
			case link.IsCurrent:
				got = append(got, "["+link.Number+"]")
			case link.Link == "":
				got = append(got, "…")
			default:
				got = append(got, link.Number)
			}
		}

		if strings.Join(got, " ") != tt.want {
			t.Errorf("on page %d of %d: %s, not %s", tt.here, tt.pages, strings.Join(got, " "), tt.want)
		}
	}
}

func TestStateRankFollowsAccountStates(t *testing.T) {
	if !slices.IsSortedFunc(account.States(), func(a, z account.State) int { return stateRank(a) - stateRank(z) }) {
		t.Error("the states are not in their order")
	}
	if stateRank("of tomorrow") >= stateRank(account.StateUnresolved) {
		t.Error("a state that is not known hides behind those that are")
	}
}
