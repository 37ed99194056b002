//go:build e2e

package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

const (
	tutorialPage = "docs/tutorial.md"
	tutorialUser = "TEST_USER"
	// maxCommands is how many commands a reader may need to get the mail with lockoutSubject.
	maxCommands    = 15
	lockoutSubject = "Subject: [critical] gl-test: locked"
	// anyPagePort keeps the agent's status page off its default port, which parallel tests would share.
	anyPagePort = "ORACLE_FINANCIALS_AGENT_LISTEN=127.0.0.1:0"
)

// A block is a fenced block of a page. Its kind is "sh" for commands, "text" for the output of the commands before it, or "email" for a
// mail that arrives next. Commands may have the marks "dev" or "own", for only one of the tutorial's two ways, and "exit=N".
type block struct {
	kind, text string
	marks      []string
}

func readBlocks(t *testing.T, page string) []block {
	t.Helper()
	return parseBlocks(string(e2etest.ReadAll(t, filepath.Join(root, page))))
}

func parseBlocks(page string) []block {
	var blocks []block
	fenced := regexp.MustCompile("(?ms)^```(\\w+)([^\n]*)\n(.*?)^```$")
	for _, found := range fenced.FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, block{kind: found[1], marks: strings.Fields(found[2]), text: found[3]})
	}
	return blocks
}

// enter runs a block of commands, checks its exit code, and returns its output.
func (term *terminal) enter(b block, answers string) string {
	term.t.Helper()
	want := 0
	for _, mark := range b.marks {
		_, _ = fmt.Sscanf(mark, "exit=%d", &want) // other marks leave want as it is
	}
	output, code := term.run(b.text, answers)
	if code != want {
		term.t.Fatalf("the exit code is %d, want %d", code, want)
	}
	return output
}

// awaitMail waits until the inbox has more than n mails, and returns the first after those.
func awaitMail(t *testing.T, inbox func() []string, n int) string {
	t.Helper()
	e2etest.Await(t, time.Minute, "a mail", func() bool { return len(inbox()) > n })
	mail := inbox()[n]
	t.Logf("mail:\n%s", mail)
	return mail
}

func wantShown(t *testing.T, b block, output string) {
	t.Helper()
	if !shows(b.text, output) {
		t.Errorf("the page shows:\n%s\nbut the output is:\n%s", b.text, output)
	}
}

// countCommands returns the number of commands in a block. A continued line or a here-document does not begin a new one.
func countCommands(text string) int {
	text = regexp.MustCompile(`(?s)\\\n|<<END\n.*?\nEND`).ReplaceAllString(text, "")
	return len(regexp.MustCompile(`\n|&&|\||;`).FindAllString(text, -1))
}

// TestTutorialOnMakeDev enters the tutorial's commands as they stand, and compares all output and mail that it and the README show.
func TestTutorialOnMakeDev(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	term := newTerminal(t, dir, []string{"HOME=" + dir, "PATH=" + os.Getenv("PATH"), anyPagePort})
	var output, lockoutMail string
	var inbox func() []string
	var outputs []string
	var mails, commands int
	readme := readBlocks(t, "README.md")
	for _, b := range readme {
		if b.kind == "sh" { // A reader may enter these before the tutorial.
			commands += countCommands(b.text)
		}
	}
	for _, b := range readBlocks(t, tutorialPage) {
		switch {
		case slices.Contains(b.marks, "own"):
		case b.text == "make dev\n":
			output, inbox = startDev(t, dir)
			commands++
		case b.kind == "sh":
			output = term.enter(b, "")
			outputs = append(outputs, output)
			commands += countCommands(b.text)
			if strings.Contains(b.text, "/reconcile/") && !strings.Contains(lockoutMail, "\n"+b.text) {
				t.Errorf("the repair is not a line of the mail:\n%s", b.text)
			}
		case b.kind == "text":
			wantShown(t, b, output)
		case b.kind == "email":
			mail := awaitMail(t, inbox, mails)
			mails++
			wantShown(t, b, mail)
			if strings.Contains(mail, lockoutSubject) {
				lockoutMail = mail
				t.Logf("the lockout mail took %d commands", commands)
				if commands > maxCommands {
					t.Errorf("want at most %d commands", maxCommands)
				}
			}
		}
	}
	if lockoutMail == "" {
		t.Error("no mail reported the lockout")
	}
	for _, b := range readme {
		if b.kind == "text" && !slices.ContainsFunc(outputs, func(output string) bool { return shows(b.text, output) }) {
			t.Errorf("no command of the tutorial printed what the README shows:\n%s", b.text)
		}
	}
}

// TestTutorialOnOwnPod installs the plugin as the manual says, and follows the tutorial's other way. The pod refuses logins for an hour
// after an unlock, and the mail server requires STARTTLS and a login.
func TestTutorialOnOwnPod(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "darwin" {
		t.Skip("Go ignores SSL_CERT_FILE on macOS")
	}
	r := newReader(t, vaultdev.StartDev)
	r.install()
	build(t, filepath.Join(r.dir, "bin"), "cmd/oracle-financials-podtest")
	smtpServer, smtpCA, inbox := startMailServer(t, r.password)
	values := strings.NewReplacer("smtp.example.com:587", smtpServer, "CA=ca.pem", "CA="+filepath.Join(r.dir, "ca.pem"))
	term := newTerminal(t, r.dir, append(r.environment(installer), anyPagePort, "SSL_CERT_FILE="+smtpCA))
	pod, mails := r.oracle.Pod(), 0
	for _, b := range readBlocks(t, tutorialPage) {
		switch {
		case strings.HasPrefix(b.text, "oracle-financials-sim user lock "):
			e2etest.MustDo(t, pod.Lock(tutorialUser))
		case strings.HasPrefix(b.text, "oracle-financials-sim user unlock "):
			e2etest.MustDo(t, pod.Unlock(tutorialUser))
			pod.AdvanceClock(time.Hour)
		case b.kind == "sh" && !slices.Contains(b.marks, "dev"):
			b.text = values.Replace(r.withValues(b.text))
			term.enter(b, strings.Repeat(r.password+"\n", 3))
		case b.kind == "email":
			wantShown(t, b, awaitMail(t, inbox, mails))
			mails++
		}
	}
	r.wantIn(strings.Join(inbox(), ""), lockoutSubject)
	if n := e2etest.Refusals(r.oracle, tutorialUser); n > 0 {
		t.Errorf("the tutorial caused %d failed logins", n)
	}
}
