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
	releaseAction               // logs in with the stored password
	releaseWithCountResetAction // the same, and confirms that Oracle counts failed logins from 0 again
	adoptAction                 // logs in with a password that a person enters, which may be the stored one
	storeUnverifiedAction       // stores a password without a login
	rotateAction
	retireAction
	readDirectoryAction
	enableSignerAction // its step names the administrator
)

// plainAction returns an action that no decision has to tell from others.
func plainAction(command string) action { return action{kind: otherAction, command: command} }

// commandPrefix precedes a command in a sentence.
const commandPrefix = ", run `"

// offerCommandText returns the sentence that offers an action under a condition such as "If it is right".
func offerCommandText(condition string, a action) string {
	return condition + commandPrefix + a.command + "`."
}

// A commandTarget is an account whose password the engine keeps, as the commands that repair it address it.
type commandTarget struct {
	mount         shell.Mount
	entryPath     string // the path of the integration or directory
	reconcilePath string // the path that releases it, or names its valid password
	standby       bool
	secretField   string
}

// targetOf returns the account of s.
func targetOf(s account.Snapshot) commandTarget {
	name := s.Integration.Name
	t := commandTarget{
		mount:         s.Mount,
		entryPath:     "integrations/" + name,
		reconcilePath: "reconcile/" + name,
		standby:       s.Integration.Rotation.IsStandbyAccount,
		secretField:   "password",
	}
	if t.standby {
		t.secretField = "standby_password"
	}
	if s.TokenLoginKind() == account.LoginByClientSecret {
		t.secretField = "client_secret"
	}

	return t
}

func (t messageInput) target() commandTarget { return targetOf(t.Snapshot) }

// countResetField is the field with which a person confirms that Oracle counts failed logins from 0 again.
const countResetField = "count_reset=true"

// skipVerifyField is the field with which a write stores a password that the engine verifies later.
const skipVerifyField = "verify_connection=false"

func (t commandTarget) reconcile(kind actionKind, fields ...string) action {
	if t.standby {
		fields = slices.Concat([]string{"account=standby"}, fields)
	}
	return action{kind: kind, standby: t.standby, command: t.mount.Write(t.reconcilePath, fields...)}
}

func (t commandTarget) release() action { return t.reconcile(releaseAction, "action=release") }

func (t commandTarget) releaseWithCountReset() action {
	return t.reconcile(releaseWithCountResetAction, "action=release", countResetField)
}

// choosePassword returns the action that names the valid password among those that the engine has.
func (t commandTarget) choosePassword(statement account.ReconcileAction) action {
	return t.reconcile(otherAction, "action="+string(statement))
}

// adopt returns the action that asks for the valid password, which may be the stored one, and logs in with it.
func (t commandTarget) adopt(fields ...string) action {
	a := t.reconcile(adoptAction, slices.Concat([]string{"action=adopt", "password=-"}, fields)...)
	a.command = shell.WithSecret("Password", a.command)
	return a
}

// store returns the action that asks for a new secret and stores it.
func (t commandTarget) store() action { return plainAction(t.storeSecretCommand()) }

// storeUnverified is like store, but sends no login.
func (t commandTarget) storeUnverified() action {
	return action{kind: storeUnverifiedAction, standby: t.standby, command: t.storeSecretCommand(skipVerifyField)}
}

func (t commandTarget) storeSecretCommand(fields ...string) string {
	patch := t.mount.Patch(t.entryPath, slices.Concat([]string{t.secretField + "=-"}, fields)...)
	return shell.WithSecret("New "+strings.ReplaceAll(t.secretField, "_", " "), patch)
}

// storeFile returns the short form of store, for use in a sentence.
func (t commandTarget) storeFile() action { return t.patch(t.secretField + "=@FILE") }

func (t commandTarget) patch(fields ...string) action {
	return plainAction(t.mount.Patch(t.entryPath, fields...))
}

func (t messageInput) checkCommand() action {
	return plainAction(t.Mount.Write("check/" + t.Integration.Name))
}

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
