// Command oracle-financials-podtest tests the assumptions of docs/contributors/oracle.md on a real Oracle Fusion pod, and reports the differences.
//
// By default it only reads. It sends one request at a time, sends passwords only over TLS to the given addresses, and never retries.
// After a refused or unanswered login it sends no further password, so a run causes at most one refused login. It causes one on purpose
// only if --spend-one-refused-login names the user. If no password is given, a signer's token replaces it under the same rules.
//
// It changes the user's password only if --set-passwords names the user. Only --lock-and-unlock permits more refused logins.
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
	"time"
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
		arguments: os.Args[1:], getenv: os.Getenv, in: os.Stdin, prompt: terminalPrompt(ctx, os.Stdin, os.Stderr), out: os.Stdout, err: os.Stderr,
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
	from := newSource(flags, proc)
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
		fmt.Fprint(proc.out, listing())
		return exitAgrees
	default:
		err = testPod(ctx, from, *path, proc.out)
	}
	if err != nil {
		fmt.Fprintf(proc.err, "%s: %v\n", program, err)
	}
	return codeOf(err)
}

var (
	errArguments = errors.New("an argument is unknown or lacks its value: see --help; a password goes into the file that --password-file names")
	errDiffers   = errors.New("the pod differs from what the engine assumes: see the rows marked DIFFERS")
	errEnded     = errors.New("the run ended early")
)

func codeOf(err error) int {
	switch {
	case err == nil:
		return exitAgrees
	case errors.Is(err, errEnded):
		return exitEnded
	case errors.Is(err, errDiffers):
		return exitDiffers
	}
	return exitUsage
}

// testPod runs the checks, prints each row at once, and writes the report. It opens the report's file first, so that no login is
// wasted on a report that cannot be saved.
func testPod(ctx context.Context, from source, path string, out io.Writer) (err error) {
	set, err := readSettings(from)
	if err != nil {
		return err
	}
	var file *os.File
	if path != "" {
		if file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600); err != nil { //nolint:gosec // G304: the user names it
			return fmt.Errorf("write the report: %w", err)
		}
		defer func() { err = errors.Join(err, file.Close()) }()
	}
	s, err := newSession(set, time.Now)
	if err != nil {
		return err
	}
	defer s.close()
	if set.newPasswords != "" {
		if s.saved, err = createPasswordFile(set.newPasswords); err != nil {
			return err
		}
		defer func() { fmt.Fprint(out, s.saved.close()) }()
	}
	began := time.Now()
	rows := s.run(ctx, newTable(out))
	fmt.Fprintf(out, "\n%s\n", summary(rows, s))
	switch {
	case s.unlocked:
		fmt.Fprintln(out, "The user was locked and unlocked. The pod may refuse its logins for another hour.")
	case s.mayBeLocked:
		fmt.Fprintln(out, "The user has failed logins and may still be locked: look at it in Oracle's console.")
	case s.refused > 0 && s.over == "":
		fmt.Fprintln(out, "Log in once with the right password: that clears the pod's count of refused logins.")
	}
	if file != nil {
		if _, err := io.WriteString(file, report(began, rows, s)); err != nil {
			return fmt.Errorf("write the report: %w", err)
		}
	}
	fmt.Fprint(out, howToSend(path, s))
	return outcome(rows, s)
}

// outcome returns the error that decides the exit code, or nil if the run was complete and nothing differs.
func outcome(rows []row, s *session) error {
	switch {
	case s.detail != "":
		return fmt.Errorf("%w: %s (%s)", errEnded, s.over, s.detail)
	case s.over != "":
		return fmt.Errorf("%w: %s", errEnded, s.over)
	case len(withVerdict(rows, differs)) > 0:
		return errDiffers
	}
	return nil
}
