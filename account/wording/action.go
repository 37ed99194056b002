package wording

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file builds the commands that advice offers.

// An action is a shell command, with the facts about it that decisions need. The zero value is no action.
type action struct {
	kind    actionKind
	standby bool // it addresses the standby account of a pair
	command string
}

// An actionKind says what an action does.
type actionKind int

const (
	noAction actionKind = iota
	otherAction
	releaseAction         // logs in with the stored password
	releaseFromZeroAction // the same, and confirms that Oracle counts failed logins from 0 again
	adoptAction           // logs in with a password that a person enters, which may be the stored one
	storeUnverifiedAction // stores a password without a login
	rotateAction
	retireAction
	readDirectoryAction
	enableSignerAction // its step names the administrator
)

// run returns an action that no decision has to tell from others.
func run(command string) action { return action{kind: otherAction, command: command} }

// runs precedes a command in a sentence.
const runs = ", run `"

// orRun returns the sentence that offers an action under a condition such as "If it is right".
func orRun(condition string, a action) string { return condition + runs + a.command + "`." }

// A target is an account whose password the engine keeps, as the commands that repair it address it.
type target struct {
	mount         shell.Mount
	entry         string // the path of the integration or directory
	reconcilePath string // the path that releases it, or names its valid password
	standby       bool
	secretField   string
}

// targetOf returns the account of s.
func targetOf(s account.Snapshot) target {
	name := s.Integration.Name
	t := target{
		mount:         s.Mount,
		entry:         "integrations/" + name,
		reconcilePath: "reconcile/" + name,
		standby:       s.Integration.Rotation.Standby,
		secretField:   "password",
	}
	if t.standby {
		t.secretField = "standby_password"
	}
	if s.TokenKind() == account.LoginByClientSecret {
		t.secretField = "client_secret"
	}

	return t
}

func (t messageInput) target() target { return targetOf(t.Snapshot) }

// countReset is the field with which a person confirms that Oracle counts failed logins from 0 again.
const countReset = "count_reset=true"

// withoutLogin is the field with which a write stores a password that the engine verifies later.
const withoutLogin = "verify_connection=false"

func (t target) reconcile(kind actionKind, fields ...string) action {
	if t.standby {
		fields = slices.Concat([]string{"account=standby"}, fields)
	}
	return action{kind: kind, standby: t.standby, command: t.mount.Write(t.reconcilePath, fields...)}
}

func (t target) release() action { return t.reconcile(releaseAction, "action=release") }

func (t target) releaseFromZero() action {
	return t.reconcile(releaseFromZeroAction, "action=release", countReset)
}

// use returns the action that names the valid password among those that the engine has.
func (t target) use(statement account.ReconcileAction) action {
	return t.reconcile(otherAction, "action="+string(statement))
}

// adopt returns the action that asks for the valid password, which may be the stored one, and logs in with it.
func (t target) adopt(fields ...string) action {
	a := t.reconcile(adoptAction, slices.Concat([]string{"action=adopt", "password=-"}, fields)...)
	a.command = shell.WithSecret("Password", a.command)
	return a
}

// store returns the action that asks for a new secret and stores it.
func (t target) store() action { return run(t.promptAndPatch()) }

// storeUnverified is like store, but sends no login.
func (t target) storeUnverified() action {
	return action{kind: storeUnverifiedAction, standby: t.standby, command: t.promptAndPatch(withoutLogin)}
}

func (t target) promptAndPatch(fields ...string) string {
	patch := t.mount.Patch(t.entry, slices.Concat([]string{t.secretField + "=-"}, fields)...)
	return shell.WithSecret("New "+strings.ReplaceAll(t.secretField, "_", " "), patch)
}

// storeFile returns the short form of store, for use in a sentence.
func (t target) storeFile() action { return t.patch(t.secretField + "=@FILE") }

func (t target) patch(fields ...string) action { return run(t.mount.Patch(t.entry, fields...)) }

func (t messageInput) checkCommand() action { return run(t.Mount.Write("check/" + t.Integration.Name)) }

func rotateCommand(s account.Snapshot) action {
	return action{kind: rotateAction, command: s.Mount.Write("rotate/" + s.Integration.Name)}
}

// retireCommand returns the action that removes the password, unless an application has read it meanwhile.
func (t messageInput) retireCommand() action {
	return action{kind: retireAction, command: t.Mount.Write("retire/" + t.Integration.Name)}
}

func (t messageInput) readDirectoryCommand() action {
	return action{kind: readDirectoryAction, command: t.Mount.Read("directories/" + t.Integration.Directory)}
}
