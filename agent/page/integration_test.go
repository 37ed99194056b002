package page

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

const lockedPage = "/integrations/oracle-financials/gl-prod"

// section returns the section with the heading.
func section(t *testing.T, page *html.Node, heading string) *html.Node {
	t.Helper()
	for _, n := range elements(page, "section") {
		if len(elements(n, "h2")) > 0 && text(elements(n, "h2")[0]) == heading {
			return n
		}
	}
	t.Fatalf("there is no part %q", heading)
	return nil
}

func TestVerdictIncludesAdvice(t *testing.T) {
	got := text(section(t, mixed(t).page(t, lockedPage), "The account is locked."))
	for _, part := range []string{
		"Stop the client that sends the wrong password, then unlock the user",
		"account_locked", "as observed", "vault read oracle-financials/status/gl-prod",
	} {
		if !strings.Contains(got, part) {
			t.Errorf("%q lacks %q", got, part)
		}
	}
}

func TestAssumedExpiryIsNotShownAsFact(t *testing.T) {
	for _, source := range []string{account.DateAssumed, account.DateFromOperator} {
		status := pagetest.OK("gl-prod").With(fields{"password_set_source": source})
		f := fixtureOf(pagetest.Mount(t, "oracle-financials", nil, status))
		schedule := text(section(t, f.page(t, lockedPage), "Expiry and schedule"))
		overview := f.page(t, "/")

		for want, got := range map[string]string{
			"password expires in 36 days or earlier": schedule,
			"Expiry date (assumed)":                  schedule,
			"04:41 in 36 days or earlier":            text(section(t, f.page(t, lockedPage), "Facts")),
			"in 36 days or earlier.":                 text(overview),
			"1 password was stored without a date":   text(overview),
			"in 36 days or earlier 30 Dec":           text(elements(overview, "table")[0]),
		} {
			if strings.Contains(got, want) != (source == account.DateAssumed) {
				t.Errorf("with a date from %s, want %q only if it is assumed, in: %s", source, want, got)
			}
		}
	}
}

func TestIntegrationPageShowsAllDetails(t *testing.T) {
	f := mixed(t)
	for heading, parts := range map[string][]string{
		"Facts": {
			"Expiry 30 Dec 2026, 04:41 in 36 days at an age of 90 days, from the directory",
			"Set 1 Oct 2026, 04:41 53 days ago by the engine", "Policy default",
			holdLabel, "Since 23 Nov 2026, 08:54", "Failed in a row 1 login", "Failed from other clients 4 logins",
			"Next rotation 15 Dec 2026, 09:41", "1,312 reads by 4 readers",
			"Last accepted login 23 Nov 2026, 07:41",
		},
		"Modules":   {"GL General Ledger", "11.13.18.05/ledgersLOV?limit=1", "AR Receivables"},
		"Checklist": {"The account is usable fail", "A role is assigned pass", "Every selected module is available unknown"},
		"Last data from the directory": {
			"Locked yes", "Expired no", "Login attempts 5", "Lock reason failed_logins", "Locked since 23 Nov 2026, 08:54",
			"Observed 23 Nov 2026, 09:19",
		},
	} {
		got := text(section(t, f.page(t, lockedPage), heading))
		for _, part := range parts {
			if !strings.Contains(got, part) {
				t.Errorf("%s: %q lacks %q", heading, got, part)
			}
		}
	}

	wantText(t, f.page(t, "/integrations/oracle-financials/gl-us"), "GL General Ledger available HTTP 200", "AR Receivables available, but without data",
		"Left before lockout 5 failed logins")

	pair := text(section(t, f.page(t, "/integrations/oracle-financials/gl-pair"), "The standby account"))
	for _, part := range []string{
		"svc_gl_pair_b", "Oracle rejects the login.", "gave no reason", holdLabel, "A REST call succeeds fail",
		"Rejected (critical)",
	} {
		if !strings.Contains(pair, part) {
			t.Errorf("%q lacks %q", pair, part)
		}
	}

	failed := text(section(t, f.page(t, "/integrations/oracle-financials/gl-reports"), "Facts"))
	if !strings.Contains(failed, "Last rotation failed Oracle refused the new password by its password policy: "+
		"raise password_length in the policy. refused_by_policy") {
		t.Errorf("of a rotation that failed it says %q", failed)
	}
}

func TestHistoryShowsNewestFirst(t *testing.T) {
	f := mixed(t)
	f.Events[0].Actor = "token"

	got := elements(section(t, f.page(t, lockedPage), "History"), "li")
	if len(got) != len(f.Events) {
		t.Fatalf("it has %d events", len(got))
	}

	for i, want := range map[int]string{
		0: "23 Nov 2026, 08:54 47 minutes ago The engine stopped logging in OK → to Locked account_locked by the engine version 3 event 9",
		1: "15 Nov 2026, 09:41 8 days ago The engine may log in again Rejected → to OK logged_in by ldap-hannah version 3 event 8",
		7: "1 Oct 2026, 04:41 53 days ago Rotation stays OK logged_in by the engine version 2 event 2",
		8: "24 Sep 2026, 09:41 60 days ago Written OK logged_in by a Vault token without a name version 2 event 1",
	} {
		if text(got[i]) != want {
			t.Errorf("event %d is %q", i, text(got[i]))
		}
	}
}

func TestHistoryErrorLeavesOtherSections(t *testing.T) {
	f := mixed(t)
	whole := f.page(t, lockedPage)
	f.Events, f.HistoryErr = nil, pagetest.ErrTimeout

	page := f.page(t, lockedPage)
	got := text(section(t, page, "History"))
	if !strings.Contains(got, "could not be read from the engine") || !strings.Contains(got, pagetest.ErrTimeout.Error()) {
		t.Errorf("got %q", got)
	}
	for _, heading := range []string{"The account is locked.", "Facts", "Modules", "Checklist", "Last data from the directory"} {
		if got, want := text(section(t, page, heading)), text(section(t, whole, heading)); got != want {
			t.Errorf("%s is now %q", heading, got)
		}
	}
	if len(elements(section(t, page, "Expiry and schedule"), "figure")) != 2 {
		t.Error("the time axes are gone")
	}

	f.HistoryErr = nil
	if got := text(section(t, f.page(t, lockedPage), "History")); !strings.Contains(got, "The engine has no events") {
		t.Errorf("without an event it says %q", got)
	}
}

// A newer engine may send a field with another type. The rest of the page still renders.
func TestFieldsOfUnexpectedTypeAreSkipped(t *testing.T) {
	for name, raw := range map[string]string{
		"nothing": ``, "no object": `[]`, "a list instead of a map": `{"checklist":[1],"excess_modules":["FA"]}`,
		"a number instead of a string": `{"directory_view":{"locked":1,"observed_time":7},"excess_modules":["FA"]}`,
		"a string as standby":          `{"standby":"none","excess_modules":["FA"]}`, "an empty standby": `{"standby":null}`,
	} {
		t.Run(name, func(t *testing.T) {
			f := healthy(t)
			status := &f.Mounts[0].Statuses[0]
			status.Raw = json.RawMessage(raw)

			page := f.page(t, "/integrations/oracle-financials/"+status.Name)
			facts := text(section(t, page, "Facts"))
			if !strings.Contains(facts, "Last check 23 Nov 2026, 09:19") {
				t.Errorf("the facts are %q", facts)
			}
			if strings.Contains(raw, "excess") && parseStatusDetails(status).ExcessModules == nil {
				t.Error("what could be read is gone, too")
			}
		})
	}
}

func TestNoChartWithoutDates(t *testing.T) {
	bare := estate.Mount{
		Path: "m", Up: true, Revision: "r", ReportGeneratedAt: now,
		Statuses: []estate.Status{{Mount: "m", Name: "bare", State: "unchecked", Severity: "unknown"}},
	}

	page := fixtureOf(bare).page(t, "/integrations/m/bare")
	part := section(t, page, "Expiry and schedule")
	if len(elements(part, "figure")) != 0 || !strings.Contains(text(part), "not known") {
		t.Errorf("got %q", text(part))
	}
	for _, n := range elements(page, "time") {
		if strings.HasPrefix(attr(n, "datetime"), "0001") {
			t.Errorf("a time that is not known is shown: %v", n.Attr)
		}
	}
}

func TestLongHistoryIsCollapsed(t *testing.T) {
	for events, open := range map[int]int{
		0: 0, 1: 1, recentEvents: recentEvents, recentEvents + fewMore: recentEvents + fewMore,
		recentEvents + fewMore + 1: recentEvents, 100: recentEvents,
	} {
		f := mixed(t)
		f.Events = nil
		for i := range events {
			f.Events = append(f.Events, shortHistory()[i%9])
		}

		page := f.page(t, lockedPage)
		all, folded := 0, 0
		for _, list := range byClass(page, "timeline") {
			n := len(elements(list, "li"))
			all += n
			if within(list, "details") {
				folded += n
			}
		}

		if all != events || folded != events-open {
			t.Errorf("of %d events %d are shown, %d of them folded away", events, all, folded)
		}
	}
}

func TestHistoryCountsItsEvents(t *testing.T) {
	for events, want := range map[int]string{1: "The only event.", 2: "The last 2 events"} {
		f := mixed(t)
		f.Events = shortHistory()[:events]
		wantText(t, f.page(t, lockedPage), want)
	}
}

func TestUsageSaysHowOldItIs(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(fields{"usage": fields{"since": pagetest.In(-day24)}})))
	wantText(t, f.page(t, "/integrations/m/gl"), "not since the engine started as of the last check", "0 readers as of the last check")
}

// The fields come from the types, so the test covers a new one as soon as it is declared.
func TestPageShowsEachTextThatLineSharesWithStatus(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "oracle-financials", nil, pagetest.OK("gl-prod")))
	status := reflect.ValueOf(&f.Mounts[0].Statuses[0]).Elem()
	want := map[string]string{}
	for field := range reflect.TypeFor[integrationLine]().Fields() {
		source := status.FieldByName(field.Name)
		if !source.IsValid() || source.Type() != reflect.TypeFor[string]() {
			continue
		}
		if source.IsZero() {
			source.SetString("value of " + field.Name)
		}
		want[field.Name] = source.String()
	}

	body := f.get(t, "/integrations/oracle-financials/gl-prod").Body.String()
	for name, value := range want {
		if !strings.Contains(body, value) {
			t.Errorf("the page lacks %s, want %q: copy it in integrationLineOf, and show it in templates/integration.html", name, value)
		}
	}
}

func TestHistoryNamesWaitAfterUnlock(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl")))
	add := func(kind account.EventKind, from account.State, reason account.Reason) {
		to, _ := reason.ShownAs()
		seq := int64(len(f.Events) + 1)
		at := now.Add(time.Duration(seq-10) * day24)
		f.Events = append(f.Events, estate.Event{Seq: seq, Time: at, Kind: kind, FromState: from, ToState: to, Reason: reason})
	}
	add(account.EventCheck, account.StateLocked, account.ReasonUnlockedWaiting)
	add(account.EventHold, account.StateRejected, account.ReasonLoginRefused)
	add(account.EventRelease, account.StateRejected, account.ReasonUnlockedWaiting)

	page := f.page(t, "/integrations/m/gl")

	lines := byClass(page, "line")
	wantText(t, lines[2], "Locked → to Waiting after an unlock")
	wantText(t, lines[1], "Waiting after an unlock → to Rejected")
	wantText(t, lines[0], "stays Rejected")
	if got := text(elements(byClass(page, "chart")[0], "title")[0]); !strings.HasPrefix(got, waitingAfterUnlock) {
		t.Errorf("the chart's band begins with %q, want %q", got, waitingAfterUnlock)
	}
}
