package fleet

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// ReplaceLeakedSecretsAction returns the action that replaces an integration's secrets after a leak: the password for logging in to its proxy, and
// the Oracle password of each account. The action warns about credentials that it cannot revoke.
func (r Rotator) ReplaceLeakedSecretsAction(ctx context.Context, mounts []estate.Mount) Action {
	// Keep a proxy password that was set after the cutoff, because it is newer than the leak. Otherwise a second run would force the proxy's
	// clients to change it again.
	proxyAlreadyReplaced := map[string]map[string]bool{}  // by mount, and then by integration
	directoryWarnings := map[string]map[string][]string{} // by mount, and then by pod
	for _, mount := range mounts {
		proxyAlreadyReplaced[mount.Path] = r.findReplacedProxyPasswords(ctx, mount.Path)
		directoryWarnings[mount.Path] = directorySecretWarnings(mount)
	}

	return func(ctx context.Context, s estate.Status, dryRun bool) Result {
		directories := directoryWarnings[s.Mount][s.ServerURL]
		if s.Watched() {
			return skipWatched(s).withWarnings(directories...)
		}

		settings, err := readIntegrationSettings(ctx, r.Engine, s)
		if err != nil {
			return Failure(err).withWarnings(directories...)
		}

		// The proxy's password comes first, because it can be replaced even while Oracle is down.
		proxy := Result{Outcome: Unchanged}
		if settings.ProxyURL != "" && !proxyAlreadyReplaced[s.Mount][s.Name] {
			proxy = r.replaceProxyPassword(ctx, s, dryRun)
		}

		result := r.rotateAllAccounts(ctx, s, settings, dryRun)
		if !result.Outcome.Succeeded() {
			result = result.withWarnings(unreplacedLeakWarning(s, settings.usernames()))
		}
		switch s.TokenKind() {
		case account.LoginByPassword:
		case account.LoginBySigner:
			result = result.withWarnings("tokens cannot be revoked, and work until they expire (token_ttl, at most an hour); " +
				"the signer's key was not replaced, because no reader receives it")
		case account.LoginByClientSecret:
			result = result.withWarnings("tokens cannot be revoked, and work until they expire, which is usually within an hour")
		}
		return proxy.and(result).withWarnings(directories...)
	}
}

// directorySecretWarnings returns, by the URL of each pod, a warning for each directory whose secret can reset that pod's passwords. No reader
// of an integration receives such a secret, so it is no reason for the command to fail.
func directorySecretWarnings(mount estate.Mount) map[string][]string {
	byPod := map[string][]string{}
	for _, s := range mount.Statuses {
		if _, done := byPod[s.ServerURL]; done {
			continue
		}

		var warnings []string
		for _, d := range mount.DirectoriesOfPod(s.ServerURL) {
			path := "directories/" + d.Name
			secret := "client secret"
			repair := "regenerate it in the identity domain and run `" + shell.Mount(mount.Path).Patch(path, "client_secret=@FILE") + "`"
			if d.Type == fusionDirectory {
				secret = "password"
				repair = "run `" + shell.Mount(mount.Path).Write(path+"/rotate") + "`"
			}
			warnings = append(warnings, fmt.Sprintf("this command does not replace the %s of %s, which can reset any user's password. If that "+
				"credential may have leaked too, let an administrator %s, and then repeat this command with a later time", secret, path, repair))
		}
		byPod[s.ServerURL] = warnings
	}
	return byPod
}

// unreplacedLeakWarning returns advice for leaked passwords that could not be replaced. For a single account it also suggests disabling the
// integration, because otherwise its first rotation does not start while the pod does not respond.
func unreplacedLeakWarning(s estate.Status, usernames []string) string {
	warning := "a leaked password may still work: if this cannot wait, deactivate " + strings.Join(usernames, " and ") + " in Fusion"
	if s.Standby != nil || s.Reason == account.ReasonDisabledInVault {
		return warning
	}
	return warning + ". If the only problem is that the pod does not respond, you can instead disable the integration with `" +
		shell.Mount(s.Mount).Patch("integrations/"+s.Name, "disabled=true") + "`, and run this command again"
}

func (r Rotator) replaceProxyPassword(ctx context.Context, s estate.Status, dryRun bool) Result {
	patch := Send(r.Engine.Patch)
	if dryRun {
		patch = DryRun(patch)
	}

	if _, err := patch(ctx, s.Mount, "integrations/"+s.Name, engine.Fields{"rotate_proxy_password": true}, nil); err != nil {
		return Failure(fmt.Errorf("replace the proxy's password: %w", err))
	}
	if dryRun {
		return Resultf(Planned, "would replace the proxy's password")
	}
	return Resultf(Done, "replaced the proxy's password").
		withWarnings("applications that log in to the proxy need its new password, which `" + shell.Mount(s.Mount).Read("connector/"+s.Name) + "` shows")
}

// findReplacedProxyPasswords returns the names of the integrations for which the audit record shows a new proxy password after the
// cutoff. If the record cannot be read, it returns the names found so far. At worst a password is then replaced twice, which is safer than
// keeping a leaked password.
func (r Rotator) findReplacedProxyPasswords(ctx context.Context, mount string) map[string]bool {
	names := map[string]bool{}
	// The cutoff has whole seconds only. Add one, so that no event within its second counts as after the cutoff.
	query := url.Values{"from": {clock.Stamp(r.Cutoff.Add(time.Second))}}
	for {
		var page struct {
			Events []struct {
				Name   string   `json:"name"`
				Fields []string `json:"fields"`
			} `json:"events"`
			Next string `json:"next"`
		}
		if r.Engine.Read(ctx, mount, "audit", query, &page) != nil {
			return names
		}
		for _, event := range page.Events {
			if slices.Contains(event.Fields, "proxy_password") {
				names[event.Name] = true
			}
		}

		if page.Next == "" {
			return names
		}
		query.Set("after", page.Next)
	}
}
