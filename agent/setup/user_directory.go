package setup

import (
	"errors"
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// chooseDirectory returns the directory for a new integration, or "". Without --domain it extends no list, because the list decides whose
// password the engine may reset. It notes why a directory of the pod is not used. For a watched user, that is an error.
func (r *run) chooseDirectory(integration string) (string, error) {
	if r.Domain != "" {
		return r.directory.Name, nil
	}

	wanted := estate.NewIntegration{Name: integration, ServerURL: r.Pod, Usernames: []string{r.User}, Watched: r.WatchOnly}
	switch fitting := estate.PodDirectories(r.mount().Directories, wanted); {
	case len(fitting) == 1:
		return fitting[0], nil
	case len(fitting) > 1 && r.WatchOnly:
		return "", fmt.Errorf("the directories %s each allow this user, and setup chooses none: add --domain and the --client-id of one, or run `%s`",
			prose.And(fitting), r.commands().Write("integrations/"+integration,
				"server_url="+shell.Pod(r.Pod), "username=USER", "directory=NAME", "watch_only=true"))
	case len(fitting) > 1:
		r.notef("The directories %s each allow this user, so setup chooses none. To give it one, run `%s`.",
			prose.And(fitting), r.commands().Patch("integrations/"+integration, "directory=NAME"))
		return "", nil
	}

	var obstacles []string
	for _, d := range r.mount().Directories {
		if text := r.obstacleOf(d, wanted); text != "" {
			obstacles = append(obstacles, text)
		}
	}

	switch {
	case !r.WatchOnly:
		r.addNotes(obstacles)
		return "", nil
	case len(obstacles) == 0:
		return "", errors.New("--watch-only needs the pod's identity domain, which is not connected: add --domain URL and --client-id ID")
	}
	return "", errors.New("a watched user needs a directory that allows it\n" + strings.Join(obstacles, "\n"))
}

// obstacleOf says why a directory that may be the pod's does not fit the new integration, and what to do. It returns "" for any other directory.
func (r *run) obstacleOf(stored estate.Directory, wanted estate.NewIntegration) string {
	d := stored.ToAccount()
	refusal := d.CheckIntegrationAllowed(wanted.Name, r.User, r.Pod)
	next := fmt.Sprintf("Then run `%s`.", r.commands().Patch("integrations/"+wanted.Name, "directory="+d.Name))
	if wanted.Watched {
		next = "Then run setup again."
	}

	missing := d.MissingAllowlistEntries(wanted.Name, wanted.Usernames, r.Pod)
	cause, condition := "does not allow this user", "To change that"
	switch {
	case wanted.Watched && d.Kind != oracle.IdentityDomain:
		return ""
	case !d.BelongsToPod(r.Pod) && (refusal != nil || len(d.BoundPodURLs) > 0):
		return ""
	case !d.BelongsToPod(r.Pod):
		cause = "is not known to belong to this pod, because it does not list exactly " + oracle.Host(r.Pod)
		condition = "To change that, and only if the pod logs in through its identity domain"
		missing.ServerHosts = []string{oracle.Host(r.Pod)}
	}

	fields := d.Allowlists().ChangedFields(d.Allowlists().With(missing))
	if len(fields) == 0 || strings.Contains(r.User, "*") { // no command can add exactly this user
		return fmt.Sprintf("The directory %s %s. See docs/directories.md.", d.Name, cause)
	}

	text := fmt.Sprintf("The directory %s %s. %s, Vault's administrator runs `%s`. %s",
		d.Name, cause, condition, r.commands().Patch("directories/"+d.Name, fields...), next)
	if d.Kind == oracle.IdentityDomain && len(missing.ServerHosts)+len(missing.Integrations) == 0 {
		text += " With --domain " + shell.Pod(d.URL) + ", setup does both."
	}
	return text
}
