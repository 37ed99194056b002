// Command compat runs the tests that need a real Vault on each pinned version: the default one (tools/vault) and those in
// tools/compat. It gets the missing versions, and prints the results as a table.
//
//	go run ./scripts/compat
//	go run ./scripts/compat -only 1.19,1.18
//	go run ./scripts/compat -run TestPluginIsRegisteredByItsHash
//
// It ignores VAULT_BIN and a vault on the PATH, so that the version is certain.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// Exit codes.
const (
	exitPassed = 0
	exitFailed = 1 // a test failed on some Vault, or the tests could not run
	exitUsage  = 2
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run reads the flags, tries each Vault, prints the table, and returns the exit code.
func run(ctx context.Context, arguments []string, out, complaints io.Writer) int {
	flags := flag.NewFlagSet("compat", flag.ContinueOnError)
	flags.SetOutput(complaints)
	only := flags.String("only", "", "minor versions of Vault to run on, with commas; empty for all")
	tests := flags.String("run", "", "regular expression of the tests to run; empty for all")
	if err := flags.Parse(arguments); errors.Is(err, flag.ErrHelp) {
		return exitPassed
	} else if err != nil || flags.NArg() > 0 {
		return exitUsage
	}
	pins, err := readPins(".")
	if err == nil {
		pins, err = choosePins(pins, *only)
	}
	if err != nil {
		fmt.Fprintln(complaints, "compat:", err)
		return exitUsage
	}
	var trials []trial
	for _, p := range pins {
		t := try(ctx, p, *tests, out)
		trials = append(trials, t)
		if ctx.Err() != nil {
			break
		}
	}
	writeTable(out, trials)
	for _, t := range trials {
		if !t.passed() {
			return exitFailed
		}
	}
	return exitPassed
}
