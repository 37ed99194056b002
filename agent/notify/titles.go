package notify

import (
	"cmp"
	"path"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// Test and production often have the same names and users, and after a pod's refresh the same dates. So titles and IDs name the mount and
// the server. Keys have no server, because an alert must end under the key with which it began, also after a move of its pod.

// entryTitle returns the title of a message about an integration, directory or signer. The host comes last, because it is long, and an
// inbox shows only the start of a subject.
func (f *Findings) entryTitle(mount, name, serverURL, problem string) string {
	title := f.snapshot.DisplayName(mount, name) + ": " + problem
	if host := estate.PodHostPort(serverURL); host != "" { // an entry that storage cannot read has none
		title += " on " + host
	}
	return title
}

// podTitle returns the title of a message about several entries of a pod.
func (f *Findings) podTitle(mount, serverURL, problem string) string {
	return f.entryTitle(mount, estate.PodHostPort(serverURL), "", problem)
}

// mountTitle returns the title of a message about a whole mount, which can have any number of pods.
func (f *Findings) mountTitle(mount, problem string) string {
	title := mount + ": " + problem
	if vault := f.vaultName(); vault != "" {
		title += " in " + vault
	}
	return title
}

// vaultName returns Vault's host and namespace, as far as they are known.
func (f *Findings) vaultName() string { return path.Join(f.snapshot.VaultHost, f.snapshot.Namespace()) }

// idOnServer returns id with the host of serverURL in front, or without one, Vault's name. Mail servers drop a message whose ID they know.
func (f *Findings) idOnServer(serverURL, id string) string {
	return path.Join(cmp.Or(estate.PodHostPort(serverURL), f.vaultName()), id)
}

// problemName returns a problem's name for message titles. That is normally the state. Where the state would mislead, the name comes
// from the reason.
func problemName(state, reason string) string {
	switch {
	case reason == string(account.ReasonDisabledInVault):
		return "disabled in Vault"
	case reason == string(account.ReasonPastMaxAge), reason == string(account.ReasonStorageFailing), reason == string(account.ReasonStorageUnreadable):
		return withSpaces(reason)
	case state == string(account.StateOK) && reason != "":
		return withSpaces(reason)
	}
	return withSpaces(state)
}

// problemInWords returns a problem's name for the text of a message, where the name of a state alone would be hard to understand.
func problemInWords(state, reason string) string {
	name := problemName(state, reason)
	return cmp.Or(plainProblemNames[name], name)
}

var plainProblemNames = map[string]string{ //nolint:gosec // these are names of problems
	"client secret old": "old client secret",
	"expiry unknown":    "unknown expiry date",
	"held":              "the engine had stopped logging in",
	"limited":           "limited access to data",
	"locked":            "locked user",
	"rejected":          "rejected logins",
	"rotation stopped":  "failed rotation",
	"standby trouble":   "trouble with the standby account",
	"token trouble":     "failing tokens",
	"unreachable":       "Oracle was unreachable",
}

func withSpaces(word string) string { return strings.ReplaceAll(word, "_", " ") }
