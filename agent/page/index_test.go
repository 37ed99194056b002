package page

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// indexViewOf returns the view of the index page for the default query.
func indexViewOf(s estate.Snapshot) indexView {
	return indexOf(s, query{Page: 1, Size: defaultSize}, now, frame{Root: "./"})
}

func TestHeadline(t *testing.T) {
	trouble := locked("gl")
	unproved := pagetest.OK("new").With(fields{"state": "unchecked", "severity": "unknown", "reason": "never_checked"})
	rejected := pagetest.Directory("domain").With(fields{"state": "rejected", "message": "Give it its password."})

	for name, tt := range map[string]struct {
		snapshot estate.Snapshot
		want     string
	}{
		"no mount":                {estate.Snapshot{}, "No mount is configured."},
		"not read yet":            {snapshotOf(estate.Mount{Path: "m"}), "The agent is reading the integrations."},
		"never readable":          {snapshotOf(estate.Mount{Path: "m"}.WithReadFault("sealed")), "No mount can be read."},
		"nothing stored":          {snapshotOf(pagetest.Mount(t, "m", nil)), "There are no integrations yet."},
		"one ok":                  {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a"))), "The only integration is OK."},
		"all ok":                  {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a"), pagetest.OK("b"))), "All 2 integrations are OK."},
		"not all verified":        {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a"), unproved)), "No integration has a problem."},
		"one in trouble":          {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a"), trouble)), "1 of 2 integrations has a problem."},
		"the only one in trouble": {snapshotOf(pagetest.Mount(t, "m", nil, trouble)), "1 of 1 integration has a problem."},
		"all in trouble":          {snapshotOf(pagetest.Mount(t, "m", nil, trouble, locked("ap"))), "All 2 integrations have problems."},
		"a directory":             {snapshotOf(pagetest.Mount(t, "m", []fields{rejected}, pagetest.OK("a"))), "1 directory has a problem."},
		"a mount that is down":    {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a")).WithReadFault("sealed")), "1 mount cannot be read."},
		"a mount beside a problem": {
			snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a"), trouble), estate.Mount{Path: "n"}.WithReadFault("sealed")),
			"1 mount cannot be read. 1 of 2 integrations has a problem.",
		},
		"a mount beside an empty one":  {snapshotOf(pagetest.Mount(t, "m", nil), estate.Mount{Path: "n"}.WithReadFault("sealed")), "1 mount cannot be read."},
		"a mount that is not read yet": {snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("a")), estate.Mount{Path: "n"}), "1 mount cannot be read."},
	} {
		t.Run(name, func(t *testing.T) {
			if got := indexViewOf(tt.snapshot).Headline; got != tt.want {
				t.Errorf("got %q", got)
			}
		})
	}
}

func TestUnreachablePodIsOneProblem(t *testing.T) {
	var all []fields
	down := func(name, host, reason string) fields {
		return pagetest.OK(name).With(fields{
			"state": "unreachable", "severity": "warning", "reason": reason, "server_url": "https://" + host, "message": "down",
		})
	}

	for i := range 200 {
		all = append(all, down(fmt.Sprintf("n%03d", i), "one", "timeout"))
	}
	all = append(all,
		down("other-pod", "two", "timeout"), down("other-reason", "one", "tls_failure"),
		down("unanswered-1", "one", "login_unanswered"), down("unanswered-2", "one", "login_unanswered"), locked("gl"))
	v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", nil, all...), pagetest.Mount(t, "m2", nil, down("other-mount", "one", "timeout"))))
	var got []string
	for _, each := range v.Problems {
		got = append(got, fmt.Sprintf("%s×%d", each.IntegrationProblem.Name, each.IntegrationProblem.IntegrationCount()))
	}
	if want := "gl×1 n000×200 unanswered-1×2 other-pod×1 other-reason×1 other-mount×1"; strings.Join(got, " ") != want {
		t.Errorf("the troubles are %s", got)
	}

	pod := v.Problems[1].IntegrationProblem
	if len(pod.OtherIntegrations) != maxNamesPerProblem || pod.OmittedIntegrationCount != 200-1-maxNamesPerProblem {
		t.Errorf("%d are named, and %d more", len(pod.OtherIntegrations), pod.OmittedIntegrationCount)
	}
	if want := "?mount=m&q=one+timeout&severity=warning&state=unreachable#integrations"; pod.AllAffectedLink != want {
		t.Errorf("the others are at %s", pod.AllAffectedLink)
	}
}

func TestProblemsAreOrderedByUrgency(t *testing.T) {
	v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", []fields{
		pagetest.Directory("fine"), pagetest.Directory("asleep").With(fields{"state": "unreachable"}),
		pagetest.Directory("refused").With(fields{"state": "rejected"}), pagetest.Directory("unresolved").With(fields{"rotation_phase": "unresolved"}),
		pagetest.Directory("failed").With(fields{"last_rotation_error": "x: y"}), pagetest.Directory("new").With(fields{"state": "unchecked"}),
	},
		pagetest.OK("fine"),
		pagetest.OK("later").With(fields{
			"reason": "login_refused", "severity": "critical", "password_expiry_time": pagetest.In(9 * day24),
		}),
		pagetest.OK("sooner").With(fields{"severity": "critical", "password_expiry_time": pagetest.In(2 * day24)}),
		pagetest.OK("warned").With(fields{"severity": "warning"}),
		pagetest.OK("unproved").With(fields{"severity": "unknown", "next_check_time": nil}), pagetest.OK("to-be-verified").With(fields{"severity": "unknown"}),
	)))

	var got []string
	for _, each := range v.Problems {
		if each.Directory != nil {
			got = append(got, "directory "+each.Directory.Name)
		} else {
			got = append(got, each.IntegrationProblem.Name)
		}
	}

	if want := "directory unresolved, sooner, later, directory asleep, directory refused, directory failed, warned, unproved"; strings.Join(got, ", ") != want {
		t.Errorf("got %s", strings.Join(got, ", "))
	}
}

func TestExcessProblemsAreLinked(t *testing.T) {
	var all []fields
	for i := range 40 {
		all = append(all, locked(fmt.Sprintf("n%02d", i)).With(fields{"server_url": fmt.Sprintf("https://pod%d", i)}))
	}
	v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", nil, all...)))
	if len(v.Problems) != maxIntegrationProblems || v.OmittedProblemCount != 40-maxIntegrationProblems || v.AllProblemsLink != "?severity=hand#integrations" {
		t.Errorf("%d are shown, %d more at %s", len(v.Problems), v.OmittedProblemCount, v.AllProblemsLink)
	}
}

func TestUnreadableMountShowsAgeOfData(t *testing.T) {
	page := mixed(t).page(t, "/")
	notices := byClass(page, "notice")
	if len(notices) != 1 {
		t.Fatalf("there are %d notices", len(notices))
	}
	for _, part := range []string{"team-b/oracle-financials cannot be read.", "is sealed: unseal it.", "17 minutes ago", "09:24 UTC"} {
		if !strings.Contains(text(notices[0]), part) {
			t.Errorf("%q lacks %q", text(notices[0]), part)
		}
	}

	stale := byClass(page, "stale")
	if len(stale) != 2 || text(stale[0]) != "as of 17 minutes ago" {
		t.Errorf("%d rows are shown as old", len(stale))
	}

	first := byClass(fixture{pagetest.Unread(t)}.page(t, "/"), "notice")
	if len(first) != 2 || !strings.Contains(text(first[0]), "first time") || !strings.Contains(text(first[1]), "this page has no data about it") {
		t.Errorf("of mounts never read it says: %d", len(first))
	}

	one := byClass(mixed(t).page(t, "/integrations/team-b/oracle-financials/gl-test"), "notice")
	if len(one) != 1 || !strings.Contains(text(one[0]), "17 minutes ago") {
		t.Error("the page of an integration does not say how old it is")
	}
}

func TestListRowCells(t *testing.T) {
	page := mixed(t).page(t, "/?q=cm-treasury")
	rows := elements(byClass(page, "integrations")[0], "tr")
	if len(rows) != 2 {
		t.Fatalf("there are %d rows", len(rows)-1)
	}

	cells := map[string]string{}
	for _, cell := range elements(rows[1], "td") {
		cells[attr(cell, "data-label")] = text(cell)
	}
	if len(cells) != 6 {
		t.Errorf("the cells are %q", cells)
	}

	for label, want := range map[string]string{
		"State": "Rejected (critical)", "Account": "svc_cm_treasury fa-eqxz-prod.fa.ocs.oraclecloud.com",
		"Password expiry": "in 36 days 30 Dec", "Last check": "22 minutes ago 09:19 today",
		"Lockout guard": holdLabel + " until 24 Nov, 06:41 1 failed login", "Rotation": "scheduled 15 Dec",
	} {
		if cells[label] != want {
			t.Errorf("%s is %q", label, cells[label])
		}
	}
}

func TestLinksKeepOtherQueryParameters(t *testing.T) {
	page := many(t, 400).page(t, "/?q=entity&severity=ok&size=25&page=3&sort=-expiry&refresh=on")
	for _, n := range append(elements(elements(page, "thead")[0], "a"), elements(byClass(page, "pager")[0], "a")...) {
		link := attr(n, "href")
		for _, part := range []string{"q=entity", "severity=ok", "size=25", "refresh=on"} {
			if !strings.Contains(link, part) {
				t.Errorf("%q leads to %s, without %s", text(n), link, part)
			}
		}
	}

	heads := elements(elements(page, "thead")[0], "th")
	for _, n := range heads {
		if sort := attr(n, "aria-sort"); (sort == "descending") != (text(n) == "Password expiry") {
			t.Errorf("%q is sorted %q", text(n), sort)
		}
	}

	hidden := map[string]string{}
	for _, n := range elements(elements(page, "form")[0], "input") {
		hidden[attr(n, "name")] = attr(n, "value")
	}

	if hidden["sort"] != "-expiry" || hidden["refresh"] != "on" || hidden["q"] != "entity" {
		t.Errorf("the form sends %v", hidden)
	}
}

func TestPageRefreshesOnlyOnRequest(t *testing.T) {
	for target, want := range map[string]bool{"/": false, "/?refresh=on": true, "/integrations/oracle-financials/gl-prod?refresh=on": true} {
		page := healthy(t).page(t, target)
		found, link := false, ""
		for _, n := range elements(page, "meta") {
			found = found || attr(n, "http-equiv") == "refresh"
		}

		for _, n := range elements(byClass(page, "asof")[0], "a") {
			link = attr(n, "href")
		}
		if found != want || strings.Contains(link, "refresh=on") == want {
			t.Errorf("%s refreshes itself: %v, and %q changes that", target, found, link)
		}
	}
}

func TestTallyBarPartsFillWidth(t *testing.T) {
	v := indexViewOf(many(t, 2100).Snapshot())
	x := 0.0
	for _, part := range v.SeverityTallies {
		if part.Width < 1 || part.X < x-0.001 {
			t.Errorf("%s is %.2f wide at %.2f", part.Label, part.Width, part.X)
		}
		x = part.X + part.Width
	}
	if x < 99.9 || x > 100.1 {
		t.Errorf("they end at %.2f", x)
	}
}

func TestExpiriesAreCountedByWeek(t *testing.T) {
	at := func(d time.Duration) fields {
		return pagetest.OK(fmt.Sprint(d)).With(fields{"password_expiry_time": pagetest.In(d)})
	}

	v := indexViewOf(snapshotOf(pagetest.Mount(t, "m", nil,
		at(-time.Second), at(0), at(time.Second), at(7*day24-time.Second), at(7*day24), at(12*7*day24-time.Second), at(12*7*day24),
		pagetest.OK("never").With(fields{"password_expiry_time": nil}))))

	h := v.Expiries
	if h.Past != 2 {
		t.Errorf("Past = %d, want 2", h.Past)
	}
	if h.Later != 1 {
		t.Errorf("Later = %d, want 1", h.Later)
	}
	if h.NoDate != 1 {
		t.Errorf("NoDate = %d, want 1", h.NoDate)
	}
	for week, want := range map[int]int{0: 2, 1: 1, 11: 1} {
		if got := h.Weeks[week].Count; got != want {
			t.Errorf("count of week %d = %d, want %d", week, got, want)
		}
	}
	if h.Weeks[0].Height != 100 || h.Weeks[1].Height != 50 || h.Weeks[2].Height != 0 {
		t.Errorf("the bars are %d, %d and %d high", h.Weeks[0].Height, h.Weeks[1].Height, h.Weeks[2].Height)
	}

	if none := indexViewOf(snapshotOf(pagetest.Mount(t, "m", nil, pagetest.OK("never").With(fields{"password_expiry_time": nil})))).Expiries; none != nil {
		t.Errorf("without a date it is %+v", none)
	}
}

func TestFiltersApplyToProblems(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", []fields{pagetest.Directory("idm").With(fields{"state": "unreachable"})},
		locked("gl").With(fields{"owner": "Treasury"}), pagetest.OK("ap").With(pagetest.Because(account.ReasonExpiring)), pagetest.OK("ar")))
	for target, want := range map[string]string{
		"/": "gl, Directory idm, ap", "/?q=treasury": "gl", "/?q=idm": "Directory idm", "/?severity=warning": "Directory idm, ap",
		"/?state=expiring": "ap", "/?q=svc_ar": "",
	} {
		var got []string
		for _, problem := range byClass(f.page(t, target), "trouble") {
			got = append(got, text(elements(problem, "h3")[0]))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s shows the problems %q, want %q", target, got, want)
		}
	}
}

func TestNamesHaveTheirMountUnlessOnlyTheDefaultIsRead(t *testing.T) {
	prod := pagetest.Mount(t, estate.DefaultMount, nil, locked("gl"))
	test := pagetest.Mount(t, "test", nil, locked("gl"))

	for name, tt := range map[string]struct {
		mounts []estate.Mount
		want   bool
	}{
		"the default mount": {[]estate.Mount{prod}, false},
		"another mount":     {[]estate.Mount{test}, true},
		"two mounts":        {[]estate.Mount{prod, test}, true},
	} {
		f := fixtureOf(tt.mounts...)
		mount := tt.mounts[0].Path
		index := f.page(t, "/")

		for place, node := range map[string]*html.Node{
			"the next expiry": byClass(index, "sub")[0],
			"the problem":     byClass(byClass(index, "trouble")[0], "who")[0],
			"the tab":         elements(f.page(t, "/"+pathOf(mount, "gl")), "title")[0],
		} {
			if got := text(node); strings.Contains(got, mount) != tt.want {
				t.Errorf("%s: %s is %q, want its mount: %t", name, place, got, tt.want)
			}
		}
	}
}
