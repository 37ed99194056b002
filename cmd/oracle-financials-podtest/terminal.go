package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/term"
)

// terminalPrompt returns a function that asks for a secret without showing it, or nil if in is not a terminal.
func terminalPrompt(ctx context.Context, in *os.File, out io.Writer) func(question string) ([]byte, error) {
	terminal := int(in.Fd())
	initialState, err := term.GetState(terminal)
	if err != nil {
		return nil
	}

	return func(question string) ([]byte, error) {
		fmt.Fprintf(out, "%s: ", question)
		defer fmt.Fprintln(out)

		var typed []byte
		done := make(chan error, 1)
		go func() { // Ctrl-C cancels ctx, but does not interrupt the read
			var err error
			typed, err = term.ReadPassword(terminal)
			done <- err
		}()

		select {
		case err := <-done:
			return typed, err
		case <-ctx.Done():
			// ReadPassword is still running, so it has not turned the echo on again.
			return nil, errors.Join(context.Cause(ctx), term.Restore(terminal, initialState))
		}
	}
}
