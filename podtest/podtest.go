// Package podtest tests the assumptions of docs/contributors/oracle.md on a real Oracle Fusion pod, and reports the differences. It is
// the logic of the command oracle-financials-podtest.
//
// By default a run only reads. It sends one request at a time, sends passwords only over TLS to the given addresses, and never retries.
// After a refused or unanswered login it sends no further password, so a run causes at most one refused login. It causes one on purpose
// only if --spend-one-refused-login names the user or the application. If no password is given, a signer's token replaces it under the
// same rules. They also apply to an application's secret and to its token.
//
// A run changes the user's password only if --set-passwords names the user. Only --lock-and-unlock permits more refused logins.
package podtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

var (
	// ErrDiffers means that the run was complete, and that at least one check differs from its assumption.
	ErrDiffers = errors.New("the pod differs from what the engine assumes: see the rows marked DIFFERS")
	// ErrEnded means that the run stopped before its last check, for example because a login was refused or the pod was unavailable.
	ErrEnded = errors.New("the run ended early")
)

// Run runs the checks and prints each row to out at once. Unless path is empty, it writes the report there, and names program as its
// author. It opens that file first, so that no login is wasted on a report that cannot be saved.
//
// Run returns nil if the run was complete and nothing differs. An error other than [ErrDiffers] and [ErrEnded] is about a setting or a file.
func Run(ctx context.Context, from Source, path, program string, out io.Writer) (err error) {
	if setting := from.settingOfFile(path); setting != "" {
		return fmt.Errorf("the report would overwrite the file that %s names: give -o another file", setting)
	}

	settings, err := readSettings(from)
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

	s, err := newSession(settings, time.Now)
	if err != nil {
		return err
	}
	defer s.close()

	if settings.newPasswords != "" {
		if s.saved, err = createPasswordFile(settings.newPasswords); err != nil {
			return err
		}
		defer func() { fmt.Fprint(out, s.saved.close()) }()
	}

	began := time.Now()
	rows := s.run(ctx, newTable(out))
	fmt.Fprintf(out, "\n%s\n", summary(rows, s))

	// Tell the operator what the run has done to the user.
	switch {
	case s.unlocked:
		fmt.Fprintln(out, "The user was locked and unlocked. The pod may refuse its logins for another hour.")
	case s.mayBeLocked:
		fmt.Fprintln(out, "The user has failed logins and may still be locked: look at it in Oracle's console.")
	case s.refused > 0 && s.endReason == "" && !s.spendWrongSecret:
		fmt.Fprintln(out, "Log in once with the right password: that clears the pod's count of refused logins.")
	}

	if file != nil {
		if _, err := io.WriteString(file, report(program, began, rows, s)); err != nil {
			return fmt.Errorf("write the report: %w", err)
		}
	}

	fmt.Fprint(out, howToSend(path, s))
	return outcome(rows, s)
}

// outcome returns ErrEnded with its reason, or ErrDiffers, or nil if the run was complete and nothing differs.
func outcome(rows []row, s *session) error {
	switch {
	case s.detail != "":
		return fmt.Errorf("%w: %s (%s)", ErrEnded, s.endReason, s.detail)
	case s.endReason != "":
		return fmt.Errorf("%w: %s", ErrEnded, s.endReason)
	case len(withVerdict(rows, differs)) > 0:
		return ErrDiffers
	}
	return nil
}
