package byhand

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// indent precedes the lines within a step.
const indent = "   "

// A Terminal is a Person at a terminal.
type Terminal struct {
	in             *os.File
	out            io.Writer
	width          int
	redraw         bool
	lines          *bufio.Reader
	passwordReader *term.Terminal
	// pending is the unfinished read of a line, or nil. A read that Wait has started cannot be cancelled when the countdown ends, so the
	// next call of Ask takes its line.
	pending <-chan readResult
}

// NewTerminal returns a Terminal that wraps text at width, unless that is 0. If redraw is set, it moves the cursor to update a countdown.
func NewTerminal(in *os.File, out io.Writer, width int, redraw bool) *Terminal {
	lines := bufio.NewReader(in)
	return &Terminal{
		in:     in,
		out:    out,
		width:  width,
		redraw: redraw,
		lines:  lines,
		passwordReader: term.NewTerminal(struct {
			io.Reader
			io.Writer
		}{lines, out}, ""),
	}
}

// ShowHeading implements Person.
func (t *Terminal) ShowHeading(text string) { fmt.Fprintf(t.out, "\n%s\n", output.PrintableLine(text)) }

// Say implements Person.
func (t *Terminal) Say(text string) { fmt.Fprintln(t.out, output.Paragraph(text, indent, t.width)) }

// Ask implements Person.
func (t *Terminal) Ask(ctx context.Context, question string) (string, error) {
	fmt.Fprint(t.out, output.Paragraph(question, indent, t.width), " ")
	return t.await(ctx, t.nextLine())
}

// AskSecret implements Person. It turns the echo off before it shows the question, and on again however it returns.
func (t *Terminal) AskSecret(ctx context.Context, question string) (secret.Value, error) {
	state, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return secret.Value{}, fmt.Errorf("turn the terminal's echo off: %w", err)
	}
	defer term.Restore(int(t.in.Fd()), state) //nolint:errcheck // it fails only if the terminal is gone

	text, err := t.await(ctx, readInBackground(func() (string, error) {
		text, err := t.passwordReader.ReadPassword(indent + question + " ")
		if errors.Is(err, term.ErrPasteIndicator) { // the line is valid, and was pasted with its line break
			return text, nil
		}
		return text, err
	}))
	return secret.New(text), err
}

// Wait implements Person. It counts down, and returns early if the person enters skip or the input fails.
func (t *Terminal) Wait(ctx context.Context, length time.Duration) error {
	// These ANSI escape codes save the cursor, replace the line above, and restore the cursor. What the person has typed stays intact.
	const rewriteLineAbove = "\x1b7\x1b[A\r\x1b[K%s\x1b8"
	end := clock.Monotonic().Add(length)
	timeUp := time.After(length)
	tick := time.Tick(time.Second)
	timeLeft := func() string { return indent + max(0, time.Until(end)).Round(time.Second).String() + " left" }
	fmt.Fprintln(t.out, timeLeft())

	for waiting := true; waiting; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeUp:
			waiting = false
		case <-tick:
		case line := <-t.nextLine():
			t.pending = nil // this read has finished, so nextLine must start a new one
			if line.err != nil || strings.EqualFold(strings.TrimSpace(line.text), "skip") {
				return line.err
			}
		}

		if t.redraw {
			fmt.Fprintf(t.out, rewriteLineAbove, timeLeft())
		}
	}

	return nil
}

// A readResult is the result of a read.
type readResult struct {
	text string
	err  error
}

// readInBackground calls read in a goroutine, because a signal does not interrupt it.
func readInBackground(read func() (string, error)) <-chan readResult {
	result := make(chan readResult, 1)
	go func() {
		text, err := read()
		result <- readResult{text, err}
	}()
	return result
}

func (t *Terminal) nextLine() <-chan readResult {
	if t.pending == nil {
		t.pending = readInBackground(func() (string, error) { return t.lines.ReadString('\n') })
	}
	return t.pending
}

// await returns the result of a read, unless ctx ends first.
func (t *Terminal) await(ctx context.Context, result <-chan readResult) (string, error) {
	var got readResult
	select {
	case got = <-result:
		t.pending = nil
	case <-ctx.Done():
		got.err = ctx.Err()
	}

	if got.err != nil {
		fmt.Fprint(t.out, "\r\n") // no Enter was echoed, so end the line of the prompt
	}
	return got.text, got.err
}
