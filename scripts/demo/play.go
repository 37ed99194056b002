package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// logLines is the number of lines of Vault's log that are shown after a failure.
const logLines = 15

// chapter is one numbered part of the demo.
type chapter struct {
	title string
	steps []step
}

// step is a command or a mail, with its expected result.
type step struct {
	say  string
	run  string // the command line
	mail string // instead of run: the beginning of the subject of the mail to wait for
	// show selects lines of the output by their first word. If it is empty, all lines are shown.
	show []string

	exit int
	want []string // texts that the output must contain, ignoring the amount of white space
}

// play runs all chapters, and stops at the first unexpected result.
func play(ctx context.Context, t *printer, s *stage.Stage, chapters []chapter) error {
	inbox := make(chan mailbox.Message, inboxSize)
	smtpServer, stopMail, err := serveMail(ctx, inbox)
	if err != nil {
		return err
	}
	defer stopMail()

	if err := prepare(ctx, s, smtpServer); err != nil {
		return err
	}

	for i, c := range chapters {
		t.chapter(i+1, c.title)
		for _, sc := range c.steps {
			if err := sc.play(ctx, t, s, inbox); err != nil {
				log, _ := os.ReadFile(filepath.Join(s.WorkDir(), agentLog)) // err matters more
				return fmt.Errorf("chapter %d: %w\n\nThe agent's log:\n%s\nThe end of Vault's log:\n%s", i+1, err, log, s.VaultLog(logLines))
			}
		}
	}

	return nil
}

func (s step) play(ctx context.Context, t *printer, on *stage.Stage, inbox <-chan mailbox.Message) (err error) {
	if s.say != "" {
		t.say(s.say)
	}

	var result stage.Result
	if s.mail != "" {
		result.Stdout, err = awaitMail(ctx, t, inbox, s.mail)
	} else {
		t.command(s.run)
		result, err = on.Run(ctx, s.run)
	}

	if err != nil {
		return err
	}
	if fault := s.fault(result); fault != "" {
		t.output(result, nil)
		return fmt.Errorf("the last step did not have the expected result: %s", fault)
	}

	t.output(result, s.show)
	return nil
}

// mailLimit is how long a step waits for its mail.
const mailLimit = 2 * time.Minute

// awaitMail returns the next mail whose subject begins with prefix. It prints the subjects of those that arrive before it.
func awaitMail(ctx context.Context, t *printer, inbox <-chan mailbox.Message, prefix string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, mailLimit)
	defer cancel()

	for {
		select {
		case <-ctx.Done():
			return "", fmt.Errorf("wait for the mail %q: %w", prefix, ctx.Err())
		case m := <-inbox:
			if strings.HasPrefix(m.Get("Subject"), prefix) {
				return m.Text(), nil
			}
			t.output(stage.Result{Stdout: m.Text()}, []string{"Subject:"})
		}
	}
}

// spaced returns the words of text with single spaces between them.
func spaced(text string) string { return strings.Join(strings.Fields(text), " ") }

// fault describes how the result differs from the expected one, or returns "".
func (s step) fault(result stage.Result) string {
	if result.Code != s.exit {
		return fmt.Sprintf("expected exit code %d, got %d", s.exit, result.Code)
	}

	output := spaced(result.Stderr + " " + result.Stdout)
	for _, want := range s.want {
		if !strings.Contains(output, want) {
			return fmt.Sprintf("expected %q in its output", want)
		}
	}

	if len(pick(splitLines(result.Stdout), s.show)) < len(s.show) {
		return fmt.Sprintf("expected a line that begins with each of %q", s.show)
	}
	return ""
}
