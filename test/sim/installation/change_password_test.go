//go:build sim

package installation_test

import (
	"context"
	"io"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// changePassword runs the agent's command, and again an hour later for as long as it leaves the integration disabled. The person stops
// only an application that keeps a copy.
func (w *world) changePassword(name, message string) {
	w.note("change-password %s", name)
	if w.application == "copy" {
		defer w.stopApplications(name, "stop all applications")()
	}

	client := engine.New(w.personsVault)
	for range 3 {
		person := &changer{w: w, name: name, message: message, user: w.readStatus("integrations/" + name).Username}
		if byhand.Change(w.t.Context(), client, person, estate.Status{Mount: mountPath, Name: name}, time.Now()) != output.ExitCritical {
			return
		}
		w.takeMinutes(name)
		w.advance(time.Hour)
	}

	w.fail("guarantee 3: change-password leaves %s disabled", name)
}

// A changer is a byhand.Person who is slow, and mistypes.
type changer struct {
	w                   *world
	name, user, message string
	unlocked, tested    bool
}

func (*changer) Step(string) {}
func (*changer) Say(string)  {}

//nolint:contextcheck // the mount's requests use the test's context
func (c *changer) Ask(_ context.Context, question string) (string, error) {
	w := c.w
	switch asks := func(words string) bool { return strings.Contains(question, words) }; {
	case asks("done/"):
		c.unlocked = w.repairAccounts(c.name)
		w.secretFor(c.name, c.message+" keep a copy", mounttest.Command{})
		return "done", nil
	case asks("When was"):
		state, _ := w.pod.State(c.user)
		return state.PasswordSet.Format(time.RFC3339), nil

	case asks("Did somebody unlock") && !c.unlocked:
		return "no", nil
	case asks("/store/"):
		return "store", nil
	case asks("test/") && c.tested:
		return "", io.EOF
	case asks("test/"):
		c.tested = true
		return "test", nil
	}

	return "yes", nil
}

func (c *changer) AskSecret(context.Context, string) (secret.Value, error) {
	return secret.New(c.w.typed(c.w.known[c.user])), nil
}

func (c *changer) Wait(_ context.Context, length time.Duration) error {
	c.w.advance(length)
	return nil
}
