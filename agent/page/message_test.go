package page

import (
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

func TestMessagesAreSplitAtTimesAndCommands(t *testing.T) {
	for sentence, want := range map[string]string{
		"":                   "",
		"run `a`, or `b c`.": "run <a>, or <b c>.",
		"a lone ` stays":     "a lone ` stays",
		"`vault patch x paused_until=2026-11-23T06:41:00Z`": "<vault patch x paused_until=2026-11-23T06:41:00Z>",
		"no time":              "no time",
		"2026-11-23T06:41:00Z": "[23 Nov 2026, 06:41]",
		"from 2026-11-23T06:41:00Z to (2027-01-02T00:00:59Z).":                "from [23 Nov 2026, 06:41] to ([2 Jan 2027, 00:00]).",
		"no such day: 2026-02-30T06:41:00Z, then 2026-03-01T06:41:00Z":        "no such day: 2026-02-30T06:41:00Z, then [1 Mar 2026, 06:41]",
		"not UTC: 2026-11-23T06:41:00+01:00; inside of x2026-11-23T06:41:00Z": "not UTC: 2026-11-23T06:41:00+01:00; inside of x2026-11-23T06:41:00Z",
	} {
		var got strings.Builder
		for _, p := range splitMessage(sentence) {
			got.WriteString(p.Text)
			if p.Command != "" {
				got.WriteString("<" + p.Command + ">")
			}
			if p.At.Known {
				got.WriteString("[" + p.At.Text + "]")
			}
		}

		if got.String() != want {
			t.Errorf("%q becomes %q", sentence, got.String())
		}
	}
}

func TestMessageTimesHaveDatetimeAttribute(t *testing.T) {
	message := byClass(mixed(t).page(t, lockedPage), "message")[0]
	if !strings.Contains(text(message), "is locked since 23 Nov 2026, 08:54") {
		t.Errorf("got %q", text(message))
	}
	times := elements(message, "time")
	if len(times) != 2 || attr(times[1], "datetime") != "2026-11-23T08:54:00Z" {
		t.Errorf("its times are %d", len(times))
	}
}

// highlighted returns the commands that the page offers as the thing to run.
func highlighted(n *html.Node) []string {
	var lines []string
	for _, c := range byClass(n, "command") {
		if attr(c, "class") == "command" {
			lines = append(lines, text(c))
		}
	}
	return lines
}

func TestEveryDiagnosisShowsActionAndWarnings(t *testing.T) {
	advice := func(of string) fields {
		return fields{"message": "Repair it.", "action": "vault write -f m/" + of, "warnings": []string{"Or run `vault read m/" + of + "`."}}
	}
	f := fixtureOf(pagetest.MountWith(t, "m", fields{
		"directories": []fields{pagetest.Directory("d").With(fields{"state": "rejected"}).With(advice("directory"))},
		"signers":     []fields{pagetest.Signer("s").With(fields{"state": "refused"}).With(advice("signer"))},
	},
		locked("gl").With(advice("account")),
		pagetest.OK("pair").With(fields{"standby": pagetest.Because(account.ReasonLoginRefused).With(advice("standby"))}),
		pagetest.OK("signed").With(fields{"access": "both", "token": pagetest.Because(account.ReasonTokenDenied).With(advice("token"))}),
	))

	for _, tt := range []struct{ target, heading, of string }{
		{"/", "Problems", "account"},
		{"/", "Problems", "directory"},
		{"/", "Problems", "signer"},
		{"/", "Directories", "directory"},
		{"/", "Signers", "signer"},
		{"/integrations/m/gl", "The account is locked.", "account"},
		{"/integrations/m/pair", "The standby account", "standby"},
		{"/integrations/m/signed", "From password to token", "token"},
	} {
		part := section(t, f.page(t, tt.target), tt.heading)
		if got := highlighted(part); !slices.Contains(got, "vault write -f m/"+tt.of) {
			t.Errorf("%s: the action of the %s is not among %q", tt.heading, tt.of, got)
		}
		if !slices.ContainsFunc(byClass(part, "copy"), func(n *html.Node) bool { return text(n) == "vault read m/"+tt.of }) {
			t.Errorf("%s: the command in the warning of the %s cannot be copied", tt.heading, tt.of)
		}
	}
}

func TestOwnCommandsQuoteMount(t *testing.T) {
	gl := pagetest.OK("gl").With(pagetest.Signed("both")).With(fields{"auto_rotate": false, "auto_rotate_available": true, "password_retirement": "possible"})
	wantText(t, fixtureOf(pagetest.Mount(t, "team b", nil, gl)).page(t, "/integrations/team%20b/gl"),
		"vault read 'team b/status/gl'", "vault write -f 'team b/retire/gl'", "vault patch 'team b/integrations/gl' auto_rotate=true")
}

func TestWaitAfterUnlock(t *testing.T) {
	waiting := pagetest.OK("gl").With(pagetest.Because(account.ReasonUnlockedWaiting)).With(fields{
		"held":       true,
		"held_until": pagetest.In(time.Hour),
		"action":     "the action",
		"warnings":   []string{"Or run `the release`."},
	})

	for name, tt := range map[string]struct {
		change      fields
		label       string
		highlighted bool
	}{
		"during the wait":          {nil, waitingAfterUnlock, false},
		"after a rejected release": {fields{"release_refused": true}, "Rejected", false},
		"after the wait":           {fields{"held": false, "held_until": nil}, waitingAfterUnlock, true},
		"a person must act":        {fields{"held_until": nil}, waitingAfterUnlock, true},
		"the password has expired": {fields{"directory_view": fields{"expired": true}}, waitingAfterUnlock, true},
		"another hold":             {pagetest.Because(account.ReasonLoginRefused), "Rejected", true},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixtureOf(pagetest.Mount(t, "m", nil, waiting.With(tt.change)))

			for _, target := range []string{"/", "/integrations/m/gl"} {
				page := f.page(t, target)
				if got := text(byClass(page, "mark")[0]); !strings.HasPrefix(got, tt.label) {
					t.Errorf("%s: got the badge %q, want %q", target, got, tt.label)
				}
				if got := attr(byClass(page, "command")[0], "class") == "command"; got != tt.highlighted {
					t.Errorf("%s: the action is highlighted: %t, want %t", target, got, tt.highlighted)
				}
			}

			if folded := !hasAttr(byClass(f.page(t, "/"), "further")[0], "open"); folded != tt.highlighted {
				t.Errorf("the warnings are folded: %t, want %t", folded, tt.highlighted)
			}
		})
	}
}
