package proxies_test

import (
	"context"
	"io"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// changePassword runs the agent's command of that name for an operator who knows that the stored password is valid, and enters it again.
func (w *world) changePassword() {
	person := &changer{world: w}
	person.user, person.password = w.stored()
	code := byhand.ChangePassword(w.t.Context(), engine.New(w.vault), person, estate.Status{Mount: "m", Name: "gl"}, time.Now())
	if code != output.ExitOK {
		w.locked(func() { w.fail(3, "change-password exits with %d, although the password is valid", code) })
	}
}

// A changer is a byhand.Person who does what the command says, and gives up when it offers a menu.
type changer struct {
	world          *world
	user, password string
}

func (*changer) ShowHeading(string) {}
func (c *changer) Say(text string)  { c.world.note("  change-password: %s", text) }

func (c *changer) Ask(_ context.Context, question string) (string, error) {
	c.Say(question)
	switch {
	case strings.Contains(question, "done/"):
		c.world.signIn(c.user, c.password)
		return "done", nil
	case strings.Contains(question, "When was"):
		return c.world.began.Format(time.RFC3339), nil
	case strings.Contains(question, "Did somebody unlock"):
		return "no", nil
	case strings.Contains(question, "yes/"):
		return "yes", nil
	}

	return "", io.EOF
}

func (c *changer) AskSecret(context.Context, string) (secret.Value, error) {
	return secret.New(c.password), nil
}

func (*changer) Wait(_ context.Context, length time.Duration) error {
	time.Sleep(length)
	return nil
}
