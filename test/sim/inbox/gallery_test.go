//go:build sim

package inbox_test

import (
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

var update = flag.Bool("update", false, "write the mails to testdata instead of comparing them")

func TestGallery(t *testing.T) {
	t.Parallel()
	for _, story := range stories {
		t.Run(story.name, func(t *testing.T) {
			t.Parallel()
			messages := play(t, story.play)
			mails := deliver(t, messages)

			messages = withoutDeadline(t, messages)
			checkBudget(t, story, messages)
			checkEnds(t, story, messages)
			for _, mail := range mails {
				checkMail(t, mail)
			}
			if story.mails > 0 {
				compare(t, filepath.Join("testdata", story.name+".txt"), mails)
			}
		})
	}
}

// TestBudgetsHoldAtDefaultPeriod plays stories that TestGallery plays with hourly checks.
func TestBudgetsHoldAtDefaultPeriod(t *testing.T) {
	t.Parallel()
	for _, story := range stories {
		if !slices.Contains(promised, story.name) && os.Getenv("FULL_PACE") == "" {
			continue
		}
		t.Run(story.name, func(t *testing.T) {
			t.Parallel()
			if story.oneMore != "" {
				story.mails++
			}
			if story.oneMoreCritical {
				story.critical++
			}
			messages := withoutDeadline(t, playAtDefault(t, story.play))
			checkBudget(t, story, messages)
			checkEnds(t, story, messages)
		})
	}
}

// play plays a story in fake time, and returns the messages that it has sent. Checks are hourly, which costs less than half the time.
func play(t *testing.T, story func(*site)) []receiver.Message {
	return playAtDefault(t, func(s *site) {
		s.period = time.Hour
		s.Put("policies/default", fields{"check_period": s.period.String()})
		story(s)
	})
}

// playAtDefault is like play, with the default check_period.
func playAtDefault(t *testing.T, story func(*site)) (messages []receiver.Message) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		story(s)
		messages = s.received()
	})
	return messages
}

// deliver sends the messages as the agent does, and returns what a mail server has received. Sockets do not work in fake time.
func deliver(t *testing.T, messages []receiver.Message) (mails []mailbox.Message) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	mounttest.Must(t, err)
	server := mailbox.Serve(listener, mailbox.Options{Receive: func(m mailbox.Message) { mails = append(mails, m) }})
	defer server.Close()

	to, err := receiver.New(config.Receiver{
		Name:       "team",
		Type:       config.ReceiverEmail,
		SMTPServer: listener.Addr().String(),
		TLS:        config.TLSNone,
		From:       "vault@example.com",
		To:         []string{"team@example.com"},
	}, nil)
	mounttest.Must(t, err)

	for _, m := range messages {
		mounttest.Must(t, to.Send(t.Context(), m))
	}
	return mails
}

func isDeadline(m receiver.Message) bool { return strings.HasPrefix(m.ProblemKey, "deadline/") }

// withoutDeadline returns the messages that count for a budget. It checks that the announcement of the deadline keeps its own.
func withoutDeadline(t *testing.T, messages []receiver.Message) []receiver.Message {
	const most = 6
	others := slices.DeleteFunc(slices.Clone(messages), isDeadline)
	if n := len(messages) - len(others); n > most {
		t.Errorf("got %d mails about the deadline, want at most %d", n, most)
	}
	return others
}

func checkBudget(t *testing.T, story story, messages []receiver.Message) {
	counted := map[string]bool{} // by key, because the end of a group names no members
	isLater := func(name string) bool { return name > nameOf(story.earlier) }
	mails := 0
	critical := 0
	for _, m := range messages {
		if isLater(m.Name) || slices.ContainsFunc(m.GroupMembers, func(member receiver.GroupMember) bool { return isLater(member.Name) }) {
			counted[m.ProblemKey] = true
		}
		if story.earlier > 0 && !counted[m.ProblemKey] {
			continue
		}
		mails++
		if m.Severity == account.SeverityCritical {
			critical++
		}
	}

	t.Logf("%d mails, %d of them critical", mails, critical)
	least := min(1, story.mails)
	if mails < least || mails > story.mails || critical > story.critical {
		t.Errorf("got %d mails with %d critical ones, want %d to %d with at most %d", mails, critical, least, story.mails, story.critical)
	}
}

// checkEnds checks that each problem of a story that ends well is resolved, under the subject of a mail that announced it.
func checkEnds(t *testing.T, story story, messages []receiver.Message) {
	open := map[string][]string{} // the subjects, by key
	for _, m := range messages {
		if m.Kind != receiver.Resolved {
			open[m.ProblemKey] = append(open[m.ProblemKey], m.Title+m.OracleQuote)
			continue
		}

		migrated := story.migrates && (m.CloseReason == receiver.Deleted || m.CloseReason == receiver.Changed)
		expected := m.CloseReason == "" || migrated || (story.split && m.CloseReason == receiver.PartlyResolved)
		if !expected || !slices.Contains(open[m.ProblemKey], m.Title+m.OracleQuote) {
			t.Errorf("%q ends %q with the outcome %q", m.Title, open[m.ProblemKey], m.CloseReason)
		}
		delete(open, m.ProblemKey)
	}

	if (len(open) > 0) != story.unrepaired {
		t.Errorf("the open problems at the end are %q", open)
	}
}

var (
	command       = regexp.MustCompile(`\b(vault (read|write|patch|list|delete)|oracle-financials-agent [a-z-]+) `)
	commandLine   = regexp.MustCompile(`(?m)^ +(vault|oracle-financials-agent|\(printf) `)
	linkInCommand = regexp.MustCompile(`(?m)^ {4}\S.*://`)
	randomAlias   = regexp.MustCompile(`vault-fin-[\w-]+`)
	machineTime   = regexp.MustCompile(`\dT\d\d:\d\d:\d\dZ`)
)

// checkMail checks that a mail is short, has at most one command on a line of its own, and shows its times for people.
func checkMail(t *testing.T, mail mailbox.Message) {
	subject := mail.Get("Subject")
	text, _, _ := strings.Cut(mail.Body, "\n\n")
	if words := accounttest.Words(text); words > accounttest.MaxWords {
		t.Errorf("%s has %d words", subject, words)
	}

	commands := len(command.FindAllString(mail.Body, -1))
	if commands > 1 || commands != len(commandLine.FindAllString(mail.Body, -1)) {
		t.Errorf("%s has %d commands, or one within a sentence", subject, commands)
	}
	if commands == 0 && strings.Contains(strings.ToLower(text), "the command") {
		t.Errorf("%s speaks of a command that it does not have", subject)
	}
	if linkInCommand.MatchString(mail.Body) {
		t.Errorf("%s has a link in its command, which mail filters would replace", subject)
	}
	if machineTime.MatchString(mail.Body) {
		t.Errorf("%s has a time for programs", subject)
	}
}

func compare(t *testing.T, file string, mails []mailbox.Message) {
	var got strings.Builder
	for i, mail := range mails {
		body := randomAlias.ReplaceAllString(mail.Body, "ALIAS")
		fmt.Fprintf(&got, "-------- mail %d --------\nDate: %s\nSubject: %s\n\n%s", i+1, mail.Get("Date"), mail.Get("Subject"), body)
	}
	if *update {
		mounttest.Must(t, os.WriteFile(file, []byte(got.String()), 0o600))
	}

	want, err := os.ReadFile(file)
	mounttest.Must(t, err)
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("the mails differ from %s (-want +got); if they are better, run the test with -update:\n%s", file, diff)
	}
}
