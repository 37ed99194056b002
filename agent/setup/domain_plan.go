package setup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/prose"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// domainsOf returns the identity domains that are known to belong to the pod.
func domainsOf(directories []estate.Directory, pod string) []estate.Directory {
	return slices.DeleteFunc(slices.Clone(directories), func(d estate.Directory) bool {
		return d.Type != string(oracle.IdentityDomain) || !d.ToAccount().BelongsToPod(pod)
	})
}

// findDirectory returns the directory for the pod's domain and client, and reports whether it exists. A new one is named after the pod,
// with a number if that is taken, and allows no user yet. An empty clientID matches any client.
func findDirectory(mount estate.Mount, pod, domain, clientID string) (_ estate.Directory, exists bool, _ error) {
	stem := podLabel(pod)
	namedAfterPod := regexp.MustCompile(`^` + regexp.QuoteMeta(stem) + `(-\d+)?$`)
	path := func(d estate.Directory) string { return "directories/" + d.Name }

	// A directory with another name and client may have another job, such as renewing a signer's certificates.
	var fitting []estate.Directory
	var conflict error
	for _, d := range domainsOf(mount.Directories, pod) {
		switch {
		case d.URL != domain:
			conflict = fmt.Errorf("the pod %s has the directory %s for the identity domain %s, and setup overwrites nothing. Correct --domain or "+
				"--pod. If that directory has the wrong domain, run `%s`", oracle.Host(pod), d.Name, d.URL,
				shell.Mount(mount.Path).Patch(path(d), "url="+shell.Pod(domain), "client_id=ID", "client_secret=@FILE", "replace_user=true"))
		case clientID == "" || d.ClientID == clientID:
			fitting = append(fitting, d)
		case namedAfterPod.MatchString(d.Name):
			conflict = fmt.Errorf("the directory %s has another client ID, and setup overwrites nothing: omit --client-id, or run `%s`",
				d.Name, shell.Mount(mount.Path).Patch(path(d), "client_id=ID", "client_secret=@FILE"))
		}
	}

	own := slices.IndexFunc(fitting, func(d estate.Directory) bool { return namedAfterPod.MatchString(d.Name) })
	switch {
	case own >= 0:
		return fitting[own], true, nil
	case len(fitting) == 1:
		return fitting[0], true, nil
	case len(fitting) > 1:
		return estate.Directory{}, false, fmt.Errorf("the directories %s each serve this pod through this domain, and setup chooses none: "+
			"name the client of one with --client-id, or use the vault commands in docs/directories.md", prose.And(namesOf(fitting)))
	case conflict != nil:
		return estate.Directory{}, false, conflict
	}

	return estate.Directory{
		Name:               freeName(stem, namesOf(mount.Directories)),
		Type:               string(oracle.IdentityDomain),
		URL:                domain,
		ClientID:           clientID,
		AllowedServerHosts: []string{oracle.Host(pod)},
	}, false, nil
}

// checkNotOtherPodsDomain returns an error if the mounts' directories show that the identity domain belongs to another pod, and not to this
// one. A test pod usually has the same user names as production. With production's domain, the engine would report the locks of the wrong
// users, and a rotation on the test pod would end a password in production.
func checkNotOtherPodsDomain(mounts []estate.Mount, pod, domain string) (err error) {
	for _, mount := range mounts {
		for _, d := range mount.Directories {
			pods := d.OwnPods
			if len(pods) == 0 && !oracle.HostAllowed(d.AllowedServerHosts, pod) {
				pods = d.AllowedServerHosts
			}

			switch {
			case d.Type != string(oracle.IdentityDomain) || d.URL != domain:
			case d.ToAccount().BelongsToPod(pod):
				return nil
			case len(pods) > 0:
				err = fmt.Errorf("--domain is the identity domain of %s, as %s/directories/%s shows, and a rotation would change that pod's "+
					"passwords. Give the domain of %s. Only if both pods log in through one domain, use the vault commands in docs/directories.md",
					prose.And(pods), mount.Path, d.Name, oracle.Host(pod))
			}
		}
	}
	return err
}

func namesOf(directories []estate.Directory) (names []string) {
	for _, d := range directories {
		names = append(names, d.Name)
	}
	return names
}

// errNameIsPattern is the error for a user whose name would allow other users too.
var errNameIsPattern = errors.New("allowed_usernames would read the * in its name as a pattern: if that may match other users, add it to --domain-users")

// withUser returns the directory with the user in allowed_usernames, unless the list matches the user already. It returns an error, and
// the unchanged directory, if that would not make the directory serve the integration.
func withUser(d estate.Directory, integration, username, pod string) (estate.Directory, error) {
	extended := d
	if errors.Is(d.ToAccount().CheckUserAllowed(username, pod), account.ErrUserNotAllowed) {
		if strings.Contains(username, "*") {
			return d, errNameIsPattern
		}
		extended.AllowedUsernames = append(slices.Clone(d.AllowedUsernames), username)
	}

	if err := extended.ToAccount().CheckIntegrationAllowed(integration, username, pod); err != nil {
		return d, err
	}
	return extended, nil
}

// withPatterns returns the directory with those of the patterns in allowed_usernames that the list lacks.
func withPatterns(d estate.Directory, patterns []string) estate.Directory {
	d.AllowedUsernames = slices.Clone(d.AllowedUsernames)
	for _, pattern := range patterns {
		if !slices.ContainsFunc(d.AllowedUsernames, func(stored string) bool { return strings.EqualFold(stored, pattern) }) {
			d.AllowedUsernames = append(d.AllowedUsernames, pattern)
		}
	}
	return d
}

// serves reports whether the directory allows every account of a stored integration.
func serves(d estate.Directory, s estate.Status) bool {
	return !slices.ContainsFunc(s.Accounts(), func(a estate.Status) bool {
		return d.ToAccount().CheckIntegrationAllowed(s.Name, a.Username, s.ServerURL) != nil
	})
}

// checkListLength returns an error if the engine would refuse so many or so few allowed_usernames.
func checkListLength(usernames []string) error {
	switch {
	case len(usernames) == 0:
		return errors.New("--domain-users is missing, and the pod has no user that the directory could serve yet: " +
			"name the users that it may look up and change, as in --domain-users 'INT_*'")
	case len(usernames) > account.MaxAllowlistEntries:
		return fmt.Errorf("the directory would list %d users, but allowed_usernames holds at most %d entries: "+
			"add a pattern that matches the integration users, as in --domain-users 'INT_*'", len(usernames), account.MaxAllowlistEntries)
	}
	return nil
}
