//go:build sim

package inbox_test

import (
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

const newPassword = "Fresh-Horse-27"

// changePassword runs change-password for an integration, as the mail m has to say, and returns the exit code.
func (s *site) changePassword(m receiver.Message, n int, leaves bool) int {
	s.T.Helper()
	if want := shell.Mount(mountPath).ChangePassword(nameOf(n)); commandOf(m) != want {
		s.T.Errorf("the mail %q offers %q, want %q", m.Title, commandOf(m), want)
	}

	s.pass(10 * time.Minute)
	return s.runChangePassword(n, newPassword, leaves)
}

// unlock is like changePassword, for an operator who knows no password and sets none.
func (s *site) unlock(m receiver.Message, n int) {
	s.T.Helper()
	if commandOf(m) != shell.Mount(mountPath).ChangePassword(nameOf(n)) || !strings.Contains(m.Text, "unlock") {
		s.T.Errorf("the mail %q offers %q, want change-password for an unlock", m.Text, commandOf(m))
	}

	s.pass(10 * time.Minute)
	if code := s.runChangePassword(n, "", false); code != 0 {
		s.T.Errorf("change-password has ended with %d, want 0", code)
	}
}

// runChangePassword lets an operator who needs five minutes in Fusion give a user the password, or only unlock it if that is empty.
func (s *site) runChangePassword(n int, password string, leaves bool) int {
	o := newOperator(s, habits{step: 5 * time.Minute, triesStored: true, closesTerminal: leaves})
	o.choosePassword = func() string { return password }
	o.noteOn(userOf(n)).storedWrong = password != ""
	if s.pod.HasPassword(userOf(n), password) { // the story has set it, and tells the operator
		o.learn(userOf(n), password)
	}
	return (&dialogue{operator: o, user: userOf(n)}).run(nameOf(n))
}

// paste runs the vault command of a mail.
func (s *site) paste(m receiver.Message) {
	s.T.Helper()
	s.pass(10 * time.Minute)
	s.run(commandOf(m))
}

// run runs a vault command.
func (s *site) run(line string) {
	s.T.Helper()
	command, ok := mounttest.ParseCommand(line)
	if !ok {
		s.T.Fatalf("got %q, want a vault command", line)
	}
	s.Ok(command.Operation, command.Path, command.Fields)
}

// pasteWithoutPassword enters nothing at the prompt of a mail's command, and runs the command that its error names.
func (s *site) pasteWithoutPassword(m receiver.Message) {
	s.T.Helper()
	command, _ := mounttest.ParseCommand(commandOf(m))
	if command.Secret == "" {
		s.T.Fatalf("the mail %q offers %q, want a command that asks for a password", m.Title, commandOf(m))
	}

	command.Fields[command.Secret] = ""
	_, next, _ := strings.Cut(s.Refused(http.StatusBadRequest, command.Operation, command.Path, command.Fields), "`")
	next, _, _ = strings.Cut(next, "`")
	s.paste(receiver.Message{Title: m.Title, RepairCommand: next})
}

// commandOf returns the command that a mail shows.
func commandOf(m receiver.Message) string {
	if m.RepairCommand == "" && len(m.GroupMembers) > 0 {
		return m.GroupMembers[0].RepairCommand
	}
	return m.RepairCommand
}
