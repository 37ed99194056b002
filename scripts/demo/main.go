// Command demo shows the engine at work with a real Vault, the agent and a simulated Oracle pod. It runs each command that it
// shows, and compares the result with its description. The exit code is 0 only if all results match.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
	"vault-plugin-secrets-oracle-financials/test/testenv"
)

func main() {
	testenv.Clear()
	ctx, stop := stage.UntilInterrupted(context.Background())
	code := run(ctx, newPrinter(os.Stdout, onTerminal(os.Stdout)), allChapters)
	stop()
	os.Exit(code)
}

// run starts the servers, plays the chapters, stops the servers, and returns the exit code.
func run(ctx context.Context, t *printer, chaptersFor func(url string) []chapter) int {
	began := time.Now()
	t.say(opening)
	t.say("Building the binaries and starting the servers ...")

	s, err := stage.Open(ctx, "demo")
	if err != nil {
		return t.ended(ctx, err)
	}

	err = play(ctx, t, s, chaptersFor(s.OracleURL()))
	if closeErr := s.Close(); closeErr != nil {
		t.fail(fmt.Errorf("some programs could not be stopped: %w", closeErr))
		return 1
	}
	if err != nil {
		return t.ended(ctx, err)
	}

	fmt.Fprintln(t.out)
	t.say(fmt.Sprintf("The demo took %.0f seconds. %s", time.Since(began).Seconds(), closing))
	t.say("To try it yourself, run `make dev` and follow docs/tutorial.md.")
	return 0
}

// onTerminal reports whether to use colours. It respects NO_COLOR (no-color.org).
func onTerminal(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
}
