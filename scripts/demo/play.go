package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

// logLines is the number of lines of Vault's log that are shown after a failure.
const logLines = 15

// chapter is one numbered part of the demo.
type chapter struct {
	title string
	steps []step
}

// step is a short explanation, a command and its expected result.
type step struct {
	say string
	run string // the command line
	// did is the output of a command that already ran during the setup.
	did string
	// show selects lines of the output by their first word. If it is empty, all lines are shown.
	show []string
	// clip cuts long lines instead of wrapping them, to keep a table readable.
	clip bool
	// until repeats the command silently until its output contains this text.
	until string

	exit int
	want []string // texts that the output must contain, ignoring the amount of white space
	rows int      // required number of lines, or 0 for any
}

// play runs all chapters, and stops at the first unexpected result.
func play(ctx context.Context, t *printer, s *stage.Stage, chaptersFor func(facts) []chapter, began time.Time) error {
	f, err := factsOf(s, began)
	if err != nil {
		return err
	}
	chapters := chaptersFor(f)
	for i, c := range chapters {
		t.chapter(i+1, c.title)
		for _, sc := range c.steps {
			if err := sc.play(ctx, t, s); err != nil {
				return fmt.Errorf("chapter %d: %w\n\nThe end of Vault's log:\n%s", i+1, err, s.VaultLog(logLines))
			}
		}
	}
	t.chapter(len(chapters)+1, "Stop the servers")
	return nil
}

func (s step) play(ctx context.Context, t *printer, on *stage.Stage) error {
	if s.say != "" {
		t.say(s.say)
	}
	t.command(s.run)
	result := stage.Result{Stdout: s.did}
	if s.did == "" {
		var err error
		if result, err = s.await(ctx, on); err != nil {
			return err
		}
	}
	if fault := s.fault(result); fault != "" {
		t.output(result, step{}) // show all lines
		return fmt.Errorf("the last command did not have the expected result: %s", fault)
	}
	t.output(result, s)
	return nil
}

// How often and how long a step with until repeats its command.
const (
	pollInterval = 500 * time.Millisecond
	pollLimit    = 2 * time.Minute
)

// await runs the command, and repeats it if the step has until.
func (s step) await(ctx context.Context, on *stage.Stage) (stage.Result, error) {
	for end := time.Now().Add(pollLimit); ; {
		result, err := on.Run(ctx, s.run)
		if err != nil || s.until == "" || strings.Contains(spaced(result), s.until) || time.Now().After(end) {
			return result, err
		}
		select {
		case <-ctx.Done():
			return result, fmt.Errorf("wait for %q: %w", s.until, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}

// spaced returns all output with single spaces, the form that want and until use.
func spaced(result stage.Result) string {
	return strings.Join(strings.Fields(result.Stderr+" "+result.Stdout), " ")
}

// fault describes how the result differs from the expected one, or returns "".
func (s step) fault(result stage.Result) string {
	if result.Code != s.exit {
		return fmt.Sprintf("expected exit code %d, got %d", s.exit, result.Code)
	}
	output := spaced(result)
	for _, want := range s.want {
		if !strings.Contains(output, want) {
			return fmt.Sprintf("expected %q in its output", want)
		}
	}
	if kept, left := pick(splitLines(result.Stdout), s.show); len(kept) == 0 && left > 0 {
		return fmt.Sprintf("expected a line that begins with one of %q", s.show)
	}
	if rows := strings.Count(strings.TrimSpace(result.Stdout), "\n") + 1; s.rows != 0 && rows != s.rows {
		return fmt.Sprintf("expected %d lines of output, got %d", s.rows, rows)
	}
	return ""
}
