package page

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/page/pagetest"
)

// nextStep returns the section about the next step on the page of gl, in a mount with these signers and integrations.
func nextStep(t *testing.T, signers []fields, integrations ...fields) *html.Node {
	t.Helper()
	mount := pagetest.MountWith(t, "m", fields{"signers": signers, "directories": directoryD()}, integrations...)
	return byClass(fixtureOf(mount).page(t, "/integrations/m/gl"), "onward")[0]
}

// directoryD returns the directories of a mount whose integrations name the directory d.
func directoryD() []fields { return []fields{pagetest.Directory("d")} }

func withPassword(name string) fields { return pagetest.OK(name).With(fields{"access": "password"}) }

func TestStepsWriteNoSignerOrDirectory(t *testing.T) {
	page := text(moving(t).page(t, "/?step=open"))

	if found := regexp.MustCompile(`vault (write|patch) \S+/(signers|directories)/\S+`).FindString(page); found != "" {
		t.Errorf("the page offers %q, want no command that affects other integrations", found)
	}
}

func TestSignerIsOfferedWithAWarningAboutProxies(t *testing.T) {
	step := nextStep(t, []fields{pagetest.Signer("fin")}, withPassword("gl"))

	wantText(t, step, "signer=fin", "proxy", "Analytics")
}

func TestSignerMustAllowBothUsersOfAPair(t *testing.T) {
	pair := withPassword("gl").With(fields{"standby": fields{"username": "second", "state": "ok", "severity": "ok"}})
	both := pagetest.Signer("pair").With(fields{"allowed_usernames": []string{"svc_*", "second"}})

	wantAbsent(t, nextStep(t, []fields{pagetest.Signer("fin")}, pair), "signer=")
	wantText(t, nextStep(t, []fields{pagetest.Signer("fin"), both}, pair), "signer=pair")
}

func TestSignerOfAnotherPodIsNotOffered(t *testing.T) {
	signers := []fields{pagetest.Signer("fin").With(fields{"allowed_server_hosts": []string{"*.oraclecloud.com"}})}
	samePod := pagetest.OK("ap").With(pagetest.Signed("both"))
	otherPod := pagetest.OK("ar").With(pagetest.Signed("both")).With(fields{"server_url": "https://test.oraclecloud.com"})

	wantAbsent(t, nextStep(t, signers, withPassword("gl"), otherPod), "signer=")
	wantText(t, nextStep(t, signers, withPassword("gl"), samePod, otherPod), "signer=fin")
}

func TestStepForAClientSecretIsADryRun(t *testing.T) {
	wantText(t, nextStep(t, nil, withPassword("gl")), "client_secret=@secret.txt", "dry_run=true", "docs/client-secret.md")
}

func TestWaitingStepOffersNoRetirement(t *testing.T) {
	waiting := pagetest.OK("gl").With(pagetest.Signed("both")).With(fields{"password_retirement": "too_early"})

	wantAbsent(t, nextStep(t, nil, waiting), "retire/")
}

func TestDoneStandsBesideRecentReaders(t *testing.T) {
	done := pagetest.OK("gl").With(pagetest.Signed("token")).With(pagetest.ReadBy("payables-job"))
	f := fixtureOf(pagetest.Mount(t, "m", nil, done))

	wantText(t, nextStep(t, nil, done), "Done", "payables-job")
	wantText(t, nextStep(t, nil, done.With(fields{"directory": "d"})), "28 December 2026")
	wantAbsent(t, nextStep(t, nil, done.With(fields{"directory": "d"})), "retire/")
	wantText(t, byClass(f.page(t, "/"), "move")[0], "Done", "payables-job")

	link := indexViewOf(f.Snapshot()).Migration.Readers[0].FilteredListLink
	wantText(t, byClass(f.page(t, "/"+strings.TrimSuffix(link, "#integrations")), "onward")[0], "Done", "payables-job")
}

func TestDoneNeedsAReadOfAToken(t *testing.T) {
	unread := pagetest.OK("gl").With(pagetest.Signed("token")).With(fields{"directory": "d", "usage": fields{"since": pagetest.In(-day24)}})

	step := nextStep(t, nil, unread)

	wantText(t, step, "Move the application to tokens", "m/token/gl")
	wantAbsent(t, step, "Done", "retire/")
}

func TestUseShowsTheTokenBesideThePassword(t *testing.T) {
	page := func(status fields) *html.Node {
		return fixtureOf(pagetest.Mount(t, "m", nil, pagetest.OK("gl").With(status))).page(t, "/integrations/m/gl")
	}

	wantText(t, page(pagetest.Signed("both").With(pagetest.ReadBy("job"))),
		"Token last read 23 Nov 2026, 09:36", "Password last read 23 Nov 2026, 08:41", "Password reads in 24 hours 23 reads")
	wantAbsent(t, page(pagetest.Signed("token")), "Password last read")
	wantAbsent(t, page(pagetest.ReadBy("job")), "Token last read")
}

func TestEveryStepNamesASectionOfTheManual(t *testing.T) {
	token := &estate.TokenAccessStatus{}
	signer := estate.Signer{AllowedUsernames: []string{"*"}, AllowedServerHosts: []string{"*"}}
	unproven := signer
	unproven.State = "unproven"
	disabled := signer
	disabled.Disabled = true
	refused := signer
	refused.Reason = account.SignerReasonRefused

	var all []migrationInstruction
	for _, status := range []estate.Status{{}, {ClientID: "c"}, {ClientID: "c", FormerUsernames: []string{"u"}}} {
		status.Token = token
		status.ServerURL = "https://pod.example"
		for _, signers := range [][]estate.Signer{nil, {signer}, {unproven}, {disabled}, {refused}} {
			r := statusWithMount{&status, &estate.Mount{Path: "m", Signers: signers}}
			all = append(all, secretMigrationInstruction(r))
			for _, step := range displayedMigrationSteps() {
				all = append(all, instructionFor(r, step, pagetest.Now()))
			}
		}
	}

	for _, each := range all {
		manual, err := os.ReadFile(filepath.Join("..", "..", each.Guide.Page))
		if err != nil || !strings.Contains(strings.ReplaceAll(string(manual), "`", ""), "\n## "+each.Guide.Section+"\n") {
			t.Errorf("%q names the guide %+v (%v), want a section of the manual", each.Message, each.Guide, err)
		}
	}
}

// A person's read of a token would look like an application's, and let the password be retired.
func TestMovingTheApplicationHasNoCommand(t *testing.T) {
	signed := pagetest.OK("gl").With(pagetest.Signed("both")).With(fields{"directory": "d"})
	unread := nextStep(t, nil, signed.With(fields{"password_retirement": "tokens_unread"}))

	wantText(t, unread, "Move the application to tokens", "m/token/gl")
	wantAbsent(t, unread, "vault ", "retire/")
	wantAbsent(t, nextStep(t, nil, signed.With(pagetest.ReadBy("job"))), "vault ")
}

func TestWaitNamesItsEndAndTheDeadline(t *testing.T) {
	signed := pagetest.OK("gl").With(pagetest.Signed("both"))
	waiting := signed.With(fields{"password_retirement": "too_early", "usage": fields{
		"token_reads_since": pagetest.In(-day24), "token_last_read_time": pagetest.In(-time.Hour),
	}})
	step := func(status fields, deadline time.Duration) *html.Node {
		mount := pagetest.MountWith(t, "m", fields{"password_end_time": pagetest.In(deadline)}, status)
		return byClass(fixtureOf(mount).page(t, "/integrations/m/gl"), "onward")[0]
	}

	wantText(t, step(waiting, 20*day24), "27 December 2026", "13 December 2026")
	wantText(t, step(signed.With(pagetest.ReadBy("job")), 20*day24), "28 December 2026", "13 December 2026")
	wantText(t, step(waiting, 60*day24), "27 December 2026")
	wantAbsent(t, step(waiting, 60*day24), "deadline")
}

func TestSignerIsOfferedOnlyIfItsTokenCanWork(t *testing.T) {
	for name, test := range map[string]struct {
		problem fields
		offered bool
	}{
		"locked":                     {pagetest.Locked(), false},
		"rejected":                   {pagetest.Because(account.ReasonLoginRefused), false},
		"unreachable":                {pagetest.Because(account.ReasonTimeout), false},
		"expired":                    {pagetest.Because(account.ReasonExpired), true},
		"rejected near the deadline": {pagetest.Because(account.ReasonLoginRefused).With(fields{"password_logins_may_have_ended": true}), true},
	} {
		step := text(nextStep(t, []fields{pagetest.Signer("fin")}, withPassword("gl").With(test.problem)))

		if got := strings.Contains(step, "signer=fin"); got != test.offered {
			t.Errorf("%s: the step offers the signer: %t, want %t", name, got, test.offered)
		}
		if got := strings.Contains(step, "Repair first"); got == test.offered {
			t.Errorf("%s: the step asks for a repair: %t, want %t", name, got, !test.offered)
		}
	}
}
