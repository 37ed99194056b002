package importer

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// noDirectory is the value of the field directory that declines the pod's directory.
const noDirectory = "none"

func (u User) declinesDirectory() bool { return strings.EqualFold(u.get(fieldDirectory), noDirectory) }

// namedDirectory returns the directory that the integration is to have, or "".
func (u User) namedDirectory() string {
	if u.declinesDirectory() {
		return ""
	}
	return u.get(fieldDirectory)
}

// withPodDirectory returns a new user with the only directory that fits it, unless the source names or declines one. It sets Err if the
// user needs a directory and has none.
func (t *targetMount) withPodDirectory(u User) User {
	var fitting []string
	if u.get(fieldDirectory) == "" {
		fitting = estate.PodDirectories(t.directories, u.newIntegration())
	}

	isPair := u.get(fieldStandbyUsername) != ""
	switch {
	case u.namedDirectory() != "":
	case len(fitting) == 1:
		u.valuesByField = maps.Clone(u.valuesByField)
		u.valuesByField[fieldDirectory] = secret.New(fitting[0])
		u.gotPodDirectory = true
	case len(fitting) > 1 && (u.watched || isPair):
		u.Err = fmt.Errorf("needs a directory, and %s fit: choose one with --set directory=NAME, or in a column or key directory", prose.And(fitting))
	case len(fitting) > 1:
		u.directoryWarning = fmt.Sprintf("no directory was chosen, because %s fit: to choose one, run `%s`",
			prose.And(fitting), estate.AgentCommandLine("set", t.mount, "NAME", "directory=DIRECTORY"))
	case u.watched && u.declinesDirectory():
		u.Err = u.errorf(fieldDirectory, "is none, but a watched user is known only through its directory: leave the value out")
	case u.watched:
		u.Err = t.explainMissingDomain(u.newIntegration())
	case isPair:
		u.Err = u.errorf(fieldDirectory, "is missing, but a standby needs one: fill it in, or see --map and --set")
	}
	return u
}

func (u User) newIntegration() estate.NewIntegration {
	n := estate.NewIntegration{Name: u.integrationName(), ServerURL: u.serverURL(), Watched: u.watched}
	for field := range u.accounts {
		n.Usernames = append(n.Usernames, u.get(field))
	}
	return n
}

// explainMissingDomain returns why no identity domain fits a watched user. It names neither the user nor its integration, because either
// may be a misplaced password.
func (t *targetMount) explainMissingDomain(n estate.NewIntegration) error {
	ofPod := estate.PodDirectories(t.directories, estate.NewIntegration{ServerURL: n.ServerURL, Watched: true})
	if len(ofPod) == 0 {
		return errors.New("cannot be watched, because no identity domain lists exactly this pod: ask an administrator to run `" +
			estate.AgentCommandLine("setup", t.mount, "--pod", n.ServerURL, "--domain", "URL", "--client-id", "ID", "--domain-users", "USERS") + "`")
	}

	forAnyName := slices.Clone(t.directories)
	for i := range forAnyName {
		forAnyName[i].AllowedIntegrations = nil
	}
	if allowing := estate.PodDirectories(forAnyName, n); len(allowing) > 0 {
		return fmt.Errorf("cannot be watched, because allowed_integrations of the directory %s lacks its name: "+
			"choose another name, or ask an administrator to add this one", strings.Join(allowing, " or "))
	}
	return fmt.Errorf("cannot be watched, because allowed_usernames of the directory %s lacks this user: "+
		"ask an administrator to add it, as setup --domain does with --domain-users", strings.Join(ofPod, " or "))
}

// podDirectoryNote returns the note for users with a login that got these directories without asking for them.
func podDirectoryNote(directories []string, dryRun bool) string {
	directories = slices.Compact(slices.Sorted(slices.Values(directories)))
	which := "their pod's directory " + directories[0]
	if len(directories) > 1 {
		which = "their pods' directories " + prose.And(directories)
	}

	// The agent cannot know whether a directory's login may do more than read.
	const effect = ". If a directory has the right to set passwords, rotate, replace and recover can use it for these users."
	if dryRun {
		return "New users without a directory would get " + which + effect + " To decline, add --set directory=none."
	}
	return "New users without a directory got " + which + effect
}
