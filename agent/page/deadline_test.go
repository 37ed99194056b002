package page

import (
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func TestPasswordDeadlineTextAndTone(t *testing.T) {
	read := pagetest.OK("a").With(fields{"access": "password"}).With(pagetest.ReadBy("x"))
	unread := pagetest.OK("a").With(fields{"access": "password"})

	for name, row := range map[string]struct {
		end  any
		one  fields
		want string
		tone tone
	}{
		"far": {
			pagetest.In(90*day24 + time.Hour), read,
			"90 days until the reported deadline for password logins, on 21 February 2027.", toneQuiet,
		},
		"near": {pagetest.In(59 * day24), read, "59 days until the reported deadline for password logins, on 21 January 2027.", toneWarning},
		"tomorrow": {
			pagetest.In(time.Hour), read, "The reported deadline for password logins is within a day, on 23 November 2026.",
			toneCritical,
		},
		"past":              {pagetest.In(-3 * day24), read, "The reported deadline for password logins passed on 20 November 2026.", toneCritical},
		"past, with copies": {pagetest.In(-3 * day24), unread, "The reported deadline for password logins passed on 20 November 2026.", toneCritical},
		"near, and only tokens are read": {
			pagetest.In(59 * day24), pagetest.OK("a").With(pagetest.Signed("both")).With(fields{"token_move_proved": true}),
			"59 days until the reported deadline for password logins, on 21 January 2027.", toneOK,
		},
		"past, and all is done": {
			pagetest.In(-3 * day24), pagetest.OK("a").With(pagetest.Signed("token")),
			"The reported deadline for password logins passed on 20 November 2026.", toneOK,
		},
		"no day": {nil, read, "No deadline for password logins is set.", toneQuiet},
	} {
		page := fixtureOf(pagetest.MountWith(t, "m", fields{"password_end_time": row.end}, row.one)).page(t, "/")
		if end := byClass(page, "end")[0]; text(end) != row.want || attr(end, "class") != "end "+string(row.tone) {
			t.Errorf("%s: %q, %s", name, text(end), attr(end, "class"))
		}

		urgent := row.tone == toneWarning || row.tone == toneCritical
		notices := byClass(page, "notice")
		if (len(notices) == 1 && strings.HasPrefix(text(notices[0]), row.want)) != urgent {
			t.Errorf("%s: the top has %d notices, want the deadline there: %t", name, len(notices), urgent)
		}
		if heading := text(elements(page, "h1")[0]); strings.Contains(heading, "OK") == urgent {
			t.Errorf("%s: the heading is %q", name, heading)
		}
	}
}

// The notification about a mount names its integrations that need a password, also those that nobody reads from Vault.
func TestDeadlinesCountThePasswordsThatAreNeeded(t *testing.T) {
	mount := func(path string, left time.Duration) estate.Mount {
		return pagetest.MountWith(t, path, fields{"password_end_time": pagetest.In(left)},
			pagetest.OK("copied").With(fields{"access": "password"}),
			pagetest.OK("read").With(pagetest.Signed("both")).With(pagetest.ReadBy("x")),
			pagetest.OK("unused").With(pagetest.Signed("both")).With(fields{"token_move_proved": true}),
			locked("moved").With(pagetest.Signed("token")))
	}
	f := fixtureOf(mount("far", 200*day24), mount("a", 3*day24), mount("test", -day24), mount("b", 3*day24))

	for _, target := range []string{"/", "/?q=copied"} {
		var got []string
		for _, notice := range byClass(f.page(t, target), "notice") {
			got = append(got, text(notice))
		}

		want := []string{
			"test: The reported deadline for password logins passed on 22 November 2026. 2 integrations still need a password. See what to do",
			"a, b: 3 days until the reported deadline for password logins, on 26 November 2026. 4 integrations still need a password. See what to do",
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has the notices %q, want %q", target, got, want)
		}
	}

	if got := text(byClass(f.page(t, "/"), "figures")[0]); !strings.Contains(got, "8 of 12 passwords are still needed") {
		t.Errorf("the figures are %q", got)
	}
}

func TestDeadlineLinksToThePasswordsThatItCounts(t *testing.T) {
	signed := pagetest.Signed("both")
	near := pagetest.MountWith(t, "m", fields{"password_end_time": pagetest.In(20 * day24)},
		withPassword("plain"),
		pagetest.OK("copied").With(signed).With(fields{"password_retirement": "tokens_unread"}),
		pagetest.OK("moved").With(signed).With(fields{"password_retirement": "possible", "token_move_proved": true}),
	)
	f := fixtureOf(near, pagetest.MountWith(t, "later", fields{"password_end_time": pagetest.In(200 * day24)}, withPassword("other")))
	notice := byClass(f.page(t, "/"), "notice")[0]

	link, _, _ := strings.Cut(attr(elements(notice, "a")[0], "href"), "#")
	var listed []string
	for _, row := range elements(byClass(f.page(t, "/"+link), "onward")[0], "tr")[1:] {
		listed = append(listed, text(elements(row, "a")[0]))
	}

	wantText(t, notice, "2 integrations")
	if want := []string{"copied", "plain"}; !slices.Equal(listed, want) {
		t.Errorf("the link lists %q, want %q", listed, want)
	}
}

func TestEachDeadlineNamesItsMounts(t *testing.T) {
	mount := func(path string, end any) estate.Mount {
		return pagetest.MountWith(t, path, fields{"password_end_time": end}, withPassword("gl"))
	}
	f := fixtureOf(mount("dev", nil), mount("prod", pagetest.In(30*day24)), mount("test", pagetest.In(3*day24)), mount("uat", pagetest.In(3*day24)))
	const (
		soon     = "3 days until the reported deadline for password logins, on 26 November 2026."
		later    = "30 days until the reported deadline for password logins, on 23 December 2026."
		one      = " 1 integration still needs a password. See what to do"
		two      = " 2 integrations still need a password. See what to do"
		headline = "test, uat: Password logins may end in 3 days."
	)

	for _, tt := range []struct {
		target, class string
		want          []string
	}{
		{"/", "notice", []string{"test, uat: " + soon + two, "prod: " + later + one}},
		{"/", "end", []string{"test, uat: " + soon, "prod: " + later, "dev: No deadline for password logins is set."}},
		{"/?mount=prod", "notice", []string{"prod: " + later + one}},
		{"/?mount=uat", "notice", []string{"uat: " + soon + one}},
		{"/?mount=dev", "notice", nil},
	} {
		page := f.page(t, tt.target)
		var got []string
		for _, n := range byClass(page, tt.class) {
			got = append(got, text(n))
		}

		if !slices.Equal(got, tt.want) {
			t.Errorf("%s, class %s: got %q, want %q", tt.target, tt.class, got, tt.want)
		}
		if got := text(elements(page, "h1")[0]); got != headline {
			t.Errorf("%s: got the heading %q, want %q", tt.target, got, headline)
		}
	}
}
