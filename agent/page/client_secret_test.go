package page

import (
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

const domainHost = "idcs-1f2e.identity.oraclecloud.com"

// withSecret returns an integration that has a client secret and the reason.
func withSecret(name string, reason account.Reason) fields {
	verdict := pagetest.Because(reason)
	s := pagetest.OK(name).With(verdict).With(fields{
		"access": "token", "username": "4f5a6b", "client_id": "4f5a6b", "client_secret_set_time": pagetest.In(-340 * day24),
		"token":             verdict.With(fields{"last_success_time": pagetest.In(-time.Hour)}),
		"usage":             fields{"reads_24h": 0, "readers_24h": 0, "since": pagetest.In(-9 * day24)},
		"password_set_time": nil, "password_set_source": nil, "password_expiry_time": nil,
		"last_rotation_time": nil, "next_rotation_time": nil, "directory_view": nil,
	})
	if reason == account.ReasonDomainUnreachable {
		return s.With(fields{"failing_url": "https://" + domainHost, "consecutive_failures": 3})
	}
	return s
}

func TestClientSecretIsNotTakenForSignerOrPassword(t *testing.T) {
	for reason, headline := range map[account.Reason]string{
		account.ReasonLoggedIn:          "No problems",
		account.ReasonTokenDenied:       "no token for its client secret",
		account.ReasonTokenRefused:      "pod rejects",
		account.ReasonDomainUnreachable: "identity domain",
		account.ReasonClientSecretOld:   "client secret",
	} {
		t.Run(string(reason), func(t *testing.T) {
			f := fixtureOf(pagetest.Mount(t, "m", nil, withSecret("ap", reason)))
			f.Events = shortHistory()[:1]

			own := f.page(t, "/integrations/m/ap")

			wantText(t, byClass(own, "verdict")[0], headline)
			wantText(t, section(t, own, "Facts"), "Client ID 4f5a6b", "Set 18 Dec 2025", "Version 3")
			wantAbsent(t, own, "signer", "Signer", "ertificate", "pod is unreachable")
			wantAbsent(t, own, "old password", "earlier password", "password 2")
			wantText(t, section(t, own, "Facts"), "0 reads")
			wantAbsent(t, byClass(f.page(t, "/"), "steps")[0], "signer", "pod is unreachable")
		})
	}
}

func TestClientSecretShowsItsReads(t *testing.T) {
	usage := fields{"reads_24h": 3, "readers_24h": 2, "since": pagetest.In(-9 * day24), "last_read_time": pagetest.In(-time.Hour)}
	f := fixtureOf(pagetest.Mount(t, "m", nil, withSecret("ap", account.ReasonLoggedIn).With(fields{"usage": usage})))

	wantText(t, f.page(t, "/integrations/m/ap"), "3 reads by 2 readers")
}

func TestClientSecretShowsItsMaximumAge(t *testing.T) {
	old := withSecret("ap", account.ReasonClientSecretOld).With(fields{"client_secret_expiry_time": pagetest.In(10 * day24)})
	f := fixtureOf(pagetest.Mount(t, "m", nil, old))

	index := f.page(t, "/")

	wantText(t, byClass(index, "list")[0], "Replace secret", "in 10 days")
	wantAbsent(t, index, "next password to expire", "Passwords that expire")
	wantText(t, section(t, f.page(t, "/integrations/m/ap"), "Facts"), "3 Dec 2026", "Oracle does not expire")
}

func TestSilentDomainIsNamedInPlaceOfThePod(t *testing.T) {
	silent := []fields{withSecret("ap", account.ReasonDomainUnreachable), withSecret("gl", account.ReasonDomainUnreachable)}
	for n := range silent {
		f := fixtureOf(pagetest.Mount(t, "m", nil, silent[:n+1]...))

		problems := byClass(f.page(t, "/"), "trouble")

		if len(problems) != 1 {
			t.Fatalf("got %d problems for %d integrations, want 1", len(problems), n+1)
		}
		wantText(t, problems[0], "Unreachable domain", domainHost)
		wantAbsent(t, problems[0], "fa-eqxz-prod")
		wantText(t, section(t, f.page(t, "/integrations/m/ap"), "Facts"), domainHost)
	}
}

func TestMoveToClientSecretRecallsTheFormerUser(t *testing.T) {
	moved := withSecret("ap", account.ReasonLoggedIn).With(fields{"former_usernames": []string{"svc_ap"}})

	page := fixtureOf(pagetest.Mount(t, "m", nil, moved)).page(t, "/integrations/m/ap")

	wantText(t, byClass(page, "onward")[0], "svc_ap may still work")
}

func TestAdviceNamesBothWaysOffAPassword(t *testing.T) {
	f := fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(fields{"access": "password"})))

	wantText(t, byClass(f.page(t, "/"), "steps")[0], "signer", "client secret")
	wantText(t, byClass(f.page(t, "/integrations/m/gl"), "onward")[0], "signer", "client secret")
}

func TestUnreadClientSecretIsFinishedButNotDone(t *testing.T) {
	unread := withSecret("unread", account.ReasonLoggedIn).With(fields{"usage": fields{
		"password_readers": []fields{{"display_name": "payables-job", "time": pagetest.In(-time.Hour)}},
	}})
	read := withSecret("fetched", account.ReasonLoggedIn).With(fields{"usage": fields{"last_read_time": pagetest.In(-time.Hour)}})
	f := fixtureOf(pagetest.Mount(t, "m", nil, unread, read))

	wantAbsent(t, byClass(f.page(t, "/integrations/m/unread"), "onward")[0], stepLabel(estate.StepDone))
	wantText(t, byClass(f.page(t, "/integrations/m/fetched"), "onward")[0], stepLabel(estate.StepDone))
	for filter, want := range map[string]int{stepUnfinished: 0, stepPasswordNeeded: 0, string(estate.StepSecretWorks): 1, string(estate.StepDone): 1} {
		if got := len(byClass(f.page(t, "/?step="+filter), "onward")); got != want {
			t.Errorf("the filter %s shows %d tables of steps, want %d", filter, got, want)
		}
	}

	move := indexViewOf(f.Snapshot()).Migration
	if want := []progressSegment{{Tone: "ok", Width: 100}}; !slices.Equal(move.ProgressSegments, want) {
		t.Errorf("the progress bar is %v, want %v", move.ProgressSegments, want)
	}
	if got := move.Figures[0].Count; got != "2" {
		t.Errorf("%s integrations have a working token, want 2", got)
	}
	link := strings.TrimSuffix(move.Readers[0].FilteredListLink, "#integrations")
	wantText(t, byClass(f.page(t, "/"+link), "onward")[0], stepLabel(estate.StepSecretWorks), "payables-job")
}
