package page

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// alike returns a mount with n integrations of one pod that have the same problem.
func alike(t *testing.T, n int, reason account.Reason) estate.Mount {
	var all []fields
	for i := range n {
		all = append(all, pagetest.OK(fmt.Sprint("u", i)).With(pagetest.Because(reason)).With(fields{"directory": "d"}))
	}
	return pagetest.Mount(t, "m", nil, all...)
}

func TestOnlyOneCauseOrManyMembersShareRow(t *testing.T) {
	for _, tt := range []struct {
		reason        account.Reason
		members, rows int
	}{
		{account.ReasonLocked, 2, 2},
		{account.ReasonExpiring, 10, 10},
		{account.ReasonExpiring, 11, 1},
		{account.ReasonTimeout, 2, 1},
		{account.ReasonStorageFailing, 2, 1},
		{account.ReasonPasswordLoginsEnded, 2, 1},
	} {
		if got := len(indexViewOf(snapshotOf(alike(t, tt.members, tt.reason))).Problems); got != tt.rows {
			t.Errorf("%d integrations with %s have %d rows, want %d", tt.members, tt.reason, got, tt.rows)
		}
	}
}

func TestRefusalsOfAPodShareARowAndItsAdvice(t *testing.T) {
	for members, rows := range map[int]int{2: 2, 3: 1} {
		problems := byClass(fixtureOf(alike(t, members, account.ReasonLoginRefused)).page(t, "/"), "trouble")
		if len(problems) != rows || strings.Contains(text(problems[0]), "/release ") != (rows == 1) {
			t.Errorf("%d refusals have %d rows, the first: %s", members, len(problems), text(problems[0]))
		}
	}
}

func TestSearchKeepsTheAdviceForThePod(t *testing.T) {
	for members, want := range map[int]bool{2: false, 3: true} {
		problem := byClass(fixtureOf(alike(t, members, account.ReasonLoginRefused)).page(t, "/?q=u1"), "trouble")[0]

		if got := strings.Contains(text(problem), "/release "); got != want {
			t.Errorf("one of %d refusals shows the pod's release: %t, want %t", members, got, want)
		}
	}
}

func TestRowsOmitWarningThatRotationIsOff(t *testing.T) {
	s := account.Snapshot{}
	s.Integration.NoAutoRotate, s.Integration.CredentialStoredAt = true, now
	s.Integration.Rotation = account.RotationStatus{Method: account.MethodDirectory, AnyPasswordEverWorked: true}
	s.Policy.RotationPeriod, s.HostAllowed = 30*account.Day, true
	f := fixtureOf(pagetest.Mount(t, "m", nil,
		locked("gl").With(fields{"auto_rotate_available": true, "warnings": []string{wording.ScheduleWarning(s, now), "Another."}})))
	row := byClass(f.page(t, "/"), "trouble")[0]
	wantText(t, row, "1 warning", "Another.")
	wantAbsent(t, row, "no schedule rotates")
	wantText(t, f.page(t, "/integrations/m/gl"), "no schedule rotates")
}

func TestBadgeSaysWhereIntegrationIsDisabled(t *testing.T) {
	for reason, want := range map[account.Reason]string{account.ReasonDisabledInVault: "Disabled in Vault", account.ReasonInactive: "Disabled in Oracle"} {
		wantText(t, byClass(fixtureOf(alike(t, 1, reason)).page(t, "/"), "trouble")[0], want, "for 10 minutes")
	}
}

func TestPasswordThatMustChangeIsNotCountedAsExpired(t *testing.T) {
	withBar := pagetest.Mount(t, "other", nil, pagetest.OK("gl"))
	if h := indexViewOf(snapshotOf(alike(t, 1, account.ReasonMustChange), withBar)).Expiries; h.Past != 0 || h.NoDate != 1 {
		t.Errorf("got %+v", h)
	}
}

func TestMoveToTokensFollowsMainContent(t *testing.T) {
	for target, order := range map[string][2]string{"/": {"integrations", "move"}, "/integrations/oracle-financials/c-readers": {"modules", "onward"}} {
		var ids []string
		for _, heading := range elements(moving(t).page(t, target), "h2") {
			ids = append(ids, attr(heading, "id"))
		}
		if first := slices.Index(ids, order[0]); first < 0 || slices.Index(ids, order[1]) < first {
			t.Errorf("%s has the sections %q", target, ids)
		}
	}
}

func TestFiltersApplyToDirectoriesAndSigners(t *testing.T) {
	f := fixtureOf(pagetest.MountWith(t, "m", fields{
		"directories": []fields{pagetest.Directory("dir-fine"), pagetest.Directory("dir-held").With(fields{"state": "held"})},
		"signers":     []fields{pagetest.Signer("sig-refused").With(fields{"state": "refused"})},
	}, pagetest.OK("gl")))

	for target, want := range map[string]string{
		"/": "dir-fine dir-held sig-refused", "/?severity=critical": "sig-refused", "/?severity=warning": "dir-held",
		"/?severity=hand": "dir-held sig-refused", "/?q=fine": "dir-fine",
	} {
		shown := text(elements(f.page(t, target), "main")[0])
		for _, name := range []string{"dir-fine", "dir-held", "sig-refused"} {
			if got := strings.Contains(shown, name); got != strings.Contains(want, name) {
				t.Errorf("%s shows %s: %t", target, name, got)
			}
		}
	}
}

func TestLateCheckShowsInList(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(fields{"next_check_time": pagetest.In(-time.Hour)})))
	wantText(t, byClass(f.page(t, "/"), "integrations")[0], "the next is overdue")
}

func TestFailingNotificationsShowWhateverTheFilter(t *testing.T) {
	for _, target := range []string{"/", "/?q=nobody&severity=ok"} {
		page := fixture{pagetest.FailingReceiver(t)}.page(t, target)
		notices := byClass(page, "notice")
		if len(notices) != 2 {
			t.Fatalf("%s has %d notices, want 2", target, len(notices))
		}
		wantText(t, notices[0], "finance-mail", "since 23 Nov 2026, 09:29 UTC", "3 messages are waiting", "refused the login (535)")
		wantText(t, notices[1], "no space left")
		wantText(t, byClass(page, "tallies")[0], "1 failing receiver")
		wantAbsent(t, page, "pager", "are OK")
	}
}

func TestMissedRecipientShows(t *testing.T) {
	agent := pagetest.FailingReceiver(t)
	agent.Notifications = &estate.NotifierStatus{Receivers: []estate.Receiver{{Name: "mail", Fault: "<b>@example.com is suppressed"}}}
	wantText(t, byClass(fixture{agent}.page(t, "/"), "notice")[0], "every recipient of mail", "<b>@example.com is suppressed")
}

func TestTitleTellsOfNotifications(t *testing.T) {
	working, failing := estate.Receiver{Name: "a"}, estate.Receiver{Name: "b", FailingSince: now}
	well, unwell := alike(t, 2, account.ReasonLoggedIn), alike(t, 2, account.ReasonLocked)
	for _, tt := range []struct {
		mount         estate.Mount
		notifications *estate.NotifierStatus
		want          string
	}{
		{well, nil, "All 2 integrations are OK."},
		{well, &estate.NotifierStatus{}, "All 2 integrations are OK."},
		{well, &estate.NotifierStatus{Receivers: []estate.Receiver{working}}, "All 2 integrations are OK."},
		{well, &estate.NotifierStatus{Receivers: []estate.Receiver{working, failing}}, "1 receiver is failing."},
		{well, &estate.NotifierStatus{Receivers: []estate.Receiver{working}, SentLogFault: "full"}, "Notifications cannot be recorded."},
		{unwell, &estate.NotifierStatus{Receivers: []estate.Receiver{failing, failing}}, "All 2 integrations have problems. 2 receivers are failing."},
	} {
		f := fixtureOf(tt.mount)
		f.Notifications = tt.notifications

		page := f.page(t, "/")
		if heading, title := text(elements(page, "h1")[0]), text(elements(page, "title")[0]); heading != tt.want || !strings.HasPrefix(title, tt.want) {
			t.Errorf("the heading is %q and the title %q, want %q", heading, title, tt.want)
		}

		none := tt.notifications != nil && len(tt.notifications.Receivers) == 0
		if got := strings.Contains(text(page), "No receiver is configured"); got != none {
			t.Errorf("%+v: the page says that there is no receiver: %t", tt.notifications, got)
		}
	}
}

func TestLockedUserStandsAboveWhatSomebodyDisabled(t *testing.T) {
	// Their passwords expire first, their names sort first, and some of them make a group.
	all := []fields{locked("z-locked").With(fields{"password_expiry_time": pagetest.In(80 * day24)})}
	for i := range 30 {
		one := pagetest.OK(fmt.Sprintf("a-%02d", i)).With(pagetest.Because(account.ReasonDisabledInVault)).With(fields{"disabled": true})
		if i < 2*maxIntegrationProblems {
			one["server_url"] = fmt.Sprintf("https://pod-%d", i)
		}
		all = append(all, one)
	}
	all = append(all, pagetest.OK("a-signed").With(pagetest.Signed("token")).With(pagetest.Because(account.ReasonSignerDisabled)))
	signers := []fields{pagetest.Signer("fin").With(fields{"disabled": true})}
	page := fixtureOf(pagetest.MountWith(t, "m", fields{"signers": signers}, all...)).page(t, "/")

	if got := text(byClass(page, "trouble")[0]); !strings.Contains(got, "z-locked") {
		t.Errorf("the first problem is %q", got)
	}
	if got := text(elements(byClass(page, "integrations")[0], "tr")[1]); !strings.Contains(got, "z-locked") {
		t.Errorf("the first row is %q", got)
	}
}

func TestOnlyPodIsNamedOnce(t *testing.T) {
	const host = "fa-eqxz-prod.fa.ocs.oraclecloud.com"
	directory := pagetest.Directory("fusion").With(fields{"type": "fusion", "url": "https://" + host, "state": "rejected"})
	one := pagetest.Mount(t, "m", []fields{directory}, pagetest.OK("a").With(pagetest.Signed("token")), locked("b"), locked("c"))
	for _, target := range []string{"/", "/?step=done"} {
		if got := strings.Count(text(fixtureOf(one).page(t, target)), host); got != 1 {
			t.Errorf("%s names the only pod %d times", target, got)
		}
	}

	// A search that finds one of two pods still says which.
	other := pagetest.Mount(t, "n", nil, pagetest.OK("d").With(fields{"server_url": "https://other"}))
	page := fixtureOf(one, other).page(t, "/?mount=m&state=locked")
	for _, class := range []string{"trouble", "integrations"} {
		if got := text(byClass(page, class)[0]); !strings.Contains(got, host) {
			t.Errorf("with two pods, %q lacks its own", got)
		}
	}
}
