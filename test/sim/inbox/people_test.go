//go:build sim

package inbox_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const newPassword = "Fresh-Horse-27"

// An operator is a byhand.Person who needs five minutes in Fusion.
type operator struct {
	site     *site
	user     string
	password string // the new one, or empty if the operator only unlocks the user

	leaves   bool // the terminal is closed after the step in Fusion
	unlocked bool
}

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

func (s *site) runChangePassword(n int, password string, leaves bool) int {
	person := &operator{site: s, user: userOf(n), password: password, leaves: leaves}
	return byhand.Change(s.T.Context(), s.engine, person, estate.Status{Mount: mountPath, Name: nameOf(n)}, time.Now())
}

// paste runs the vault command of a mail.
func (s *site) paste(m receiver.Message) {
	s.T.Helper()
	s.pass(10 * time.Minute)
	s.run(commandOf(m))
}

// run runs a vault command, in which null clears a field.
func (s *site) run(line string) {
	s.T.Helper()
	command, ok := mounttest.ParseCommand(line)
	if !ok {
		s.T.Fatalf("got %q, want a vault command", line)
	}

	for field, value := range command.Fields {
		if value == "null" {
			command.Fields[field] = nil
		}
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
	s.paste(receiver.Message{Title: m.Title, Action: next})
}

// commandOf returns the command that a mail shows.
func commandOf(m receiver.Message) string {
	if m.Action == "" && len(m.Members) > 0 {
		return m.Members[0].Action
	}
	return m.Action
}

func (*operator) Step(string) {}
func (*operator) Say(string)  {}

//nolint:contextcheck // the agent's polls use the test's context
func (o *operator) Ask(_ context.Context, question string) (string, error) {
	switch {
	case strings.Contains(question, "(done/"):
		return o.workInFusion()
	case strings.Contains(question, "/change"):
		return "change", nil
	case strings.Contains(question, "YYYY-MM-DD"):
		return "today", nil
	case strings.Contains(question, "unlock") && !o.unlocked:
		return "no", nil
	case strings.Contains(question, "(yes/no)"):
		return "yes", nil
	}

	o.site.T.Errorf("change-password asks %q", question)
	return "", io.EOF
}

func (o *operator) workInFusion() (string, error) {
	s := o.site
	s.pass(5 * time.Minute)

	state, err := s.pod.State(o.user)
	if err != nil { // the user was deleted
		s.must(s.pod.AddUser(oraclesim.User{Name: o.user, Password: o.password}))
	}
	if state.Locked {
		s.must(s.pod.Unlock(o.user))
		o.unlocked = true
	}
	if o.password == "" {
		return "keep", nil
	}
	if !s.pod.HasPassword(o.user, o.password) {
		s.must(s.pod.SetPassword(o.user, o.password))
	}

	if o.leaves {
		return "", io.EOF
	}
	return "done", nil
}

func (o *operator) AskSecret(context.Context, string) (secret.Value, error) {
	time.Sleep(time.Second) // to type it
	return secret.New(o.password), nil
}

//nolint:contextcheck // the agent's polls use the test's context
func (o *operator) Wait(_ context.Context, length time.Duration) error {
	o.site.pass(length)
	return nil
}
