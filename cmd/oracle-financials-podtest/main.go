// Command oracle-financials-podtest tests the assumptions of docs/contributors/oracle.md on a real Oracle Fusion pod, and reports the differences.
// Package podtest has the checks, and the rules that limit what a run sends.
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

	"vault-plugin-secrets-oracle-financials/podtest"
)

const program = "oracle-financials-podtest"

// Exit codes.
const (
	exitAgrees  = 0 // no check differs from its assumption
	exitDiffers = 1
	exitUsage   = 2 // no request was sent
	exitEnded   = 3 // ended early: a login was refused, or the pod was unavailable
)

// process is what the program takes from the operating system.
type process struct {
	arguments []string
	getenv    func(string) string
	in        io.Reader
	prompt    func(question string) ([]byte, error) // reads a secret from the terminal; nil if standard input is none
	out, err  io.Writer
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, process{
		arguments: os.Args[1:],
		getenv:    os.Getenv,
		in:        os.Stdin,
		prompt:    terminalPrompt(ctx, os.Stdin, os.Stderr),
		out:       os.Stdout,
		err:       os.Stderr,
	})

	stop()
	os.Exit(code)
}

// run reads the flags and the environment, runs the checks, and returns the exit code.
func run(ctx context.Context, proc process) int {
	flags := flag.NewFlagSet(program, flag.ContinueOnError)
	flags.SetOutput(io.Discard) // the flag package would print its own form of help
	list := flags.Bool("list", false, "")
	showVersion := flags.Bool("version", false, "")
	path := flags.String("o", "", "")
	options := defineOptions(flags, proc.getenv)

	err := flags.Parse(proc.arguments)
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(proc.out, help())
		return exitAgrees
	case err != nil || flags.NArg() > 0:
		err = errArguments // the flag package's error repeats the argument, which may be a password
	case *showVersion:
		fmt.Fprintln(proc.out, program, buildVersion())
		return exitAgrees
	case *list:
		fmt.Fprint(proc.out, podtest.Listing())
		return exitAgrees
	default:
		from := podtest.Source{Value: options.value, Label: options.label, Stdin: proc.in, Prompt: proc.prompt}
		err = podtest.Run(ctx, from, *path, program+" "+buildVersion(), proc.out)
	}

	if err != nil {
		fmt.Fprintf(proc.err, "%s: %v\n", program, err)
	}
	return codeOf(err)
}

var errArguments = errors.New("an argument is unknown or lacks its value: see --help; a password goes into the file that --password-file names")

func codeOf(err error) int {
	switch {
	case err == nil:
		return exitAgrees
	case errors.Is(err, podtest.ErrEnded):
		return exitEnded
	case errors.Is(err, podtest.ErrDiffers):
		return exitDiffers
	}
	return exitUsage
}
