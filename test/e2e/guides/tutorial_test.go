//go:build e2e

package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

const (
	tutorialPage = "docs/tutorial.md"
	// maxCommands is how many commands a reader may need to get the mail with lockoutSubject.
	maxCommands    = 12
	lockoutSubject = "Subject: [critical] gl-test: locked"
	// anyPagePort keeps the agent's status page off its default port, which parallel tests would share.
	anyPagePort = "ORACLE_FINANCIALS_AGENT_LISTEN=127.0.0.1:0"
)

// A block is a fenced block of a page. Its kind is "sh" for commands, "text" for the output of the commands before it, or "email" for a
// mail that arrives next. Commands may have the mark "exit=N".
type block struct {
	kind, mark, text string
}

func readBlocks(t *testing.T, page string) []block {
	t.Helper()
	return parseBlocks(string(e2etest.ReadAll(t, filepath.Join(root, page))))
}

func parseBlocks(page string) []block {
	var blocks []block
	fenced := regexp.MustCompile("(?ms)^```(\\w+)([^\n]*)\n(.*?)^```$")
	for _, found := range fenced.FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, block{kind: found[1], mark: strings.TrimSpace(found[2]), text: found[3]})
	}
	return blocks
}

// enter runs a block of commands, checks its exit code, and returns its output.
func (term *terminal) enter(b block) string {
	term.t.Helper()
	want := 0
	_, _ = fmt.Sscanf(b.mark, "exit=%d", &want) // without a mark, want stays 0
	output, code := term.run(b.text)
	if code != want {
		term.t.Fatalf("the exit code is %d, want %d", code, want)
	}
	return output
}

// awaitMail waits until the inbox has more than n mails, and returns the first after those.
func awaitMail(t *testing.T, inbox func() []string, n int) string {
	t.Helper()
	e2etest.Await(t, "a mail", func() bool { return len(inbox()) > n })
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
	text = regexp.MustCompile(`(?s)\\\n|<<'?END'?\n.*?\nEND`).ReplaceAllString(text, "")
	return len(regexp.MustCompile(`\n|&&|\||;`).FindAllString(text, -1))
}

// TestTutorialOnMakeDev enters the commands of the tutorial as they stand.
func TestTutorialOnMakeDev(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	env := append(ownVault(), "HOME="+dir, "PATH="+os.Getenv("PATH"), anyPagePort)
	blocks := readBlocks(t, tutorialPage)
	if blocks[0].text != "make dev\n" {
		t.Fatalf("the tutorial begins with %q", blocks[0].text)
	}
	greeting, inbox := startDev(t, dir)
	wantShown(t, blocks[1], greeting)

	commands := countCommands(blocks[0].text) + newTerminal(t, dir, env).followTutorial(blocks[2:], inbox)
	if commands > maxCommands {
		t.Errorf("the lockout mail took %d commands, want at most %d", commands, maxCommands)
	}
}

// followTutorial enters the commands of blocks, and compares all output and mail that they show. It returns the number of commands
// before the mail about the lockout.
func (term *terminal) followTutorial(blocks []block, inbox func() []string) (commands int) {
	t := term.t
	var output, lockoutMail, shown string
	var mails int
	for _, b := range blocks {
		switch b.kind {
		case "sh":
			shown += output
			output = term.enter(b)
			if lockoutMail == "" {
				commands += countCommands(b.text)
			}
			expanded := strings.NewReplacer("$MOUNT", defaultMount, `"`, "").Replace(strings.TrimSpace(b.text))
			if strings.Contains(b.text, "/reconcile/") && !strings.Contains(shown, "`"+expanded+"`") {
				t.Errorf("no output has offered the repair:\n%s", b.text)
			}

		case "text":
			wantShown(t, b, output)

		case "email":
			mail := awaitMail(t, inbox, mails)
			mails++
			wantShown(t, b, mail)
			if strings.Contains(mail, lockoutSubject) {
				lockoutMail = mail
			}
		}
	}

	if lockoutMail == "" {
		t.Error("no mail reported the lockout")
	}
	return commands
}
