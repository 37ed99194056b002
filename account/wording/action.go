package wording

import (
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// This file builds the commands that advice offers.

// An action is a shell command that advice offers, with the facts that this package needs to choose between repairs. The zero value is no
// action.
type action struct {
	kind    actionKind
	standby bool // whether the command addresses the standby account of a pair
	command string
}

// An actionKind says what an action does.
type actionKind int

const (
	noAction actionKind = iota
	otherAction
	checkAction
	releaseAction               // logs in with the stored password
	releaseWithCountResetAction // logs in with the stored password, and confirms that Oracle's failure count is 0 again
	adoptAction                 // logs in with a password that a person enters, which may be the stored one
	storeUnverifiedAction       // stores a password without a login
	rotateAction
	retireAction
	readDirectoryAction
	enableSignerAction // enables a signer; the step for it already says that this needs an administrator
)

// unclassifiedAction returns an action of the kind otherAction, for a command that no code has to recognize later.
func unclassifiedAction(command string) action { return action{kind: otherAction, command: command} }

// Clauses that ask a person to run the action, and say what it does.
const (
	checkClause        = "run the command to check the account"
	releaseClause      = "run the command to release the hold, so that the engine logs in again"
	confirmResetClause = "confirm this with the command"
)

// commandPrefix precedes a command in a sentence.
const commandPrefix = ", run `"

// offerCommandText returns the sentence that offers an action under a condition such as "If it is right".
func offerCommandText(condition string, a action) string {
	return condition + commandPrefix + a.command + "`."
}

// A commandTarget holds the paths and the field name with which repair commands address one account of an integration or directory.
type commandTarget struct {
	mount         shell.Mount
	entryPath     string // the path of the integration or directory
	reconcilePath string // the path that releases the account, or declares which of its passwords is valid
	standby       bool
	secretField   string
}

// targetOf returns the commandTarget for the account that s describes.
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

// forceField is the field with which a person accepts that applications may lose their access.
const forceField = "force=true"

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

// choosePassword returns the action with which an operator declares which of the passwords that the engine knows is valid.
func (t commandTarget) choosePassword(choice account.ReconcileAction) action {
	return t.reconcile(otherAction, "action="+string(choice))
}

// enterPasswordAction returns the action that asks for the valid password, which may be the stored one, and logs in with it.
func (t commandTarget) enterPasswordAction(fields ...string) action {
	a := t.reconcile(adoptAction, slices.Concat([]string{"action=adopt", "password=-"}, fields)...)
	a.command = shell.WithSecret("Password", a.command)
	return a
}

// storeSecretAction returns the action that asks for a new secret and stores it.
func (t commandTarget) storeSecretAction() action {
	return unclassifiedAction(t.storePromptedSecretCommand())
}

// storeWithoutLoginAction returns the action that asks for a new secret and stores it without a login.
func (t commandTarget) storeWithoutLoginAction() action {
	return action{kind: storeUnverifiedAction, standby: t.standby, command: t.storePromptedSecretCommand(skipVerifyField)}
}

func (t commandTarget) storePromptedSecretCommand(fields ...string) string {
	patch := t.mount.Patch(t.entryPath, slices.Concat([]string{t.secretField + "=-"}, fields)...)
	return shell.WithSecret("New "+strings.ReplaceAll(t.secretField, "_", " "), patch)
}

// storeFromFileAction returns the action that stores a secret from a file. Unlike the command of storeSecretAction, it is short enough to
// fit into a sentence.
func (t commandTarget) storeFromFileAction() action { return t.patch(t.secretField + "=@FILE") }

func (t commandTarget) patch(fields ...string) action {
	return unclassifiedAction(t.mount.Patch(t.entryPath, fields...))
}

func (t messageInput) checkCommand() action {
	return action{kind: checkAction, command: t.Mount.Write("check/" + t.Integration.Name)}
}

// progressCommand returns the action that shows how a repair stands while the guard allows no login. A check can then only query a directory.
func (t messageInput) progressCommand() action {
	if t.Integration.Directory != "" {
		return t.checkCommand()
	}
	return t.statusCommand()
}

func (t messageInput) statusCommand() action {
	return unclassifiedAction(t.Mount.Read("status/" + t.Integration.Name))
}

// rotateCommand returns the action that rotates the password, with the confirmation that it needs. The advice must name the risk.
//
// A pair is confirmed with cas, so that the command fails if it is pasted again. A second rotation would end the password that applications
// have until they switch to the other account.
func rotateCommand(s account.Snapshot) action {
	var fields []string
	switch {
	case s.Integration.Rotation.Pair:
		fields = append(fields, "cas="+strconv.Itoa(s.Integration.CredentialVersion))
	case s.RotationEndsCopies():
		fields = append(fields, forceField)
	}
	return action{kind: rotateAction, command: s.Mount.Write("rotate/"+s.Integration.Name, fields...)}
}

// RotateCommand returns the command that rotates an integration's password, with the confirmation that it needs.
func RotateCommand(s account.Snapshot) string { return rotateCommand(s).command }

// retireCommand returns the action that removes the password. While applications read tokens but the move is not proved, the command
// overrides the engine's refusal, so the advice must include retirementRiskText. While nobody reads tokens, the command is for later, and
// fails until then.
func (t messageInput) retireCommand() action {
	var fields []string
	if t.retirementNeedsForce() {
		fields = append(fields, forceField)
	}
	return action{kind: retireAction, command: t.Mount.Write("retire/"+t.Integration.Name, fields...)}
}

func (t messageInput) readDirectoryCommand() action {
	return action{kind: readDirectoryAction, command: t.Mount.Read("directories/" + t.Integration.Directory)}
}
