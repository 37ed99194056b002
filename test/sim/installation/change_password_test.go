//go:build sim

package installation_test

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// changeCommand returns change-password as a command that asks for the password.
func changeCommand(name string) mounttest.Command {
	return mounttest.Command{Line: shell.Mount(mountPath).ChangePassword(name), Secret: "password"}
}

// changePassword runs the agent's command, and again an hour later for as long as it leaves the integration disabled. The person stops
// only an application that keeps a copy. A person who is told to change nothing does what the command says instead.
func (w *world) changePassword(name, message string) {
	w.note("change-password %s", name)
	working := w.failure(name) == nil
	start := func() {}
	if w.application == "copy" {
		start = w.stopApplications(name, "stop all applications")
	}
	defer start()

	client := engine.New(w.personsVault)
	for range 3 {
		person := &changer{w: w, name: name, message: message, user: w.readStatus("integrations/" + name).Username, working: working}
		code := byhand.ChangePassword(w.t.Context(), client, person, estate.Status{Mount: mountPath, Name: name}, time.Now())
		if person.instead != "" {
			w.note("the operator changes nothing")
			start()
			w.followPrinted(name, person.instead)
		}
		if code != output.ExitCritical {
			return
		}
		w.takeMinutes(name)
		w.advance(time.Hour)
	}

	w.fail("guarantee 3: change-password leaves %s disabled", name)
}

// mayHaveNewerPassword reports whether people have restored Vault, or entered a password in an application, since the engine's last login.
func (w *world) mayHaveNewerPassword(name string) bool {
	last := w.readStatus("status/" + name).LastSuccess
	entered := func(app *application) bool { return app.name == name && app.entered.After(last) }
	return w.lastRestore.After(last) || slices.ContainsFunc(w.apps, entered)
}

// A changer is a byhand.Person who is slow, and mistypes.
type changer struct {
	w                   *world
	name, user, message string
	working             bool   // the applications worked before the command
	instead             string // the paragraph that has told the person to change nothing
	offersKeep          bool   // the command can test the stored password
	kept                bool   // the last answer about Fusion was keep
	unlocked, tested    bool
}

func (*changer) ShowHeading(string) {}

func (c *changer) Say(text string) {
	says := func(words string) bool { return strings.Contains(text, words) }
	excepted := says("newer password") && c.w.mayHaveNewerPassword(c.name)
	needless := says("If applications still work") && c.working && !excepted
	useless := says("retire the password") && c.w.pod.Switches().PasswordLoginsEnded // Oracle has announced that
	if c.instead == "" && (needless || useless) {
		c.instead = text
	}
	c.offersKeep = c.offersKeep || says("answer keep")
}

//nolint:contextcheck // the mount's requests use the test's context
func (c *changer) Ask(_ context.Context, question string) (string, error) {
	w := c.w
	switch asks := func(words string) bool { return strings.Contains(question, words) }; {
	case c.instead != "":
		return "no", nil
	case asks("done/"):
		opened := w.repairAccounts(c.name)
		c.unlocked = c.unlocked || opened
		c.kept = opened && c.offersKeep && asks("/keep/") && !w.knows(c.user)
		if c.kept {
			return "keep", nil
		}
		w.secretFor(c.name, c.message+" keep a copy", mounttest.Command{})
		return "done", nil
	case asks("When was"):
		state, _ := w.pod.State(c.user)
		return state.PasswordSet.Format(time.RFC3339), nil

	case asks("Did somebody unlock") && !c.unlocked:
		return "no", nil
	case asks("Has somebody unlocked"): // the person makes that true first
		w.clearFailedLogins(c.name)
	case asks("/store/"):
		return "store", nil
	case asks("/change/") && c.kept:
		return "change", nil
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
