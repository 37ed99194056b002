package store

import (
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// loginResultsByPod tracks password logins by pod. A successful login by any user shows that the pod still accepts passwords.
type loginResultsByPod struct {
	lastSuccessByPod            map[string]time.Time // the last successful login, by server URL
	loginsEndedURLByIntegration map[string]string    // the server URL of each integration with ReasonPasswordLoginsEnded
	// rejected holds, by server URL, the integrations that were cached with a rejected login since the pod's last successful login.
	rejected map[string]map[string]bool
}

// recordIntegrationLogins updates p from the last check results of an integration. If they show a newer successful password login on its
// pod, it returns the integrations whose status may still say that the pod accepts no passwords.
func (p *loginResultsByPod) recordIntegrationLogins(name string, k CachedIntegration) (outdated []string) {
	if p.lastSuccessByPod == nil {
		p.lastSuccessByPod = map[string]time.Time{}
		p.loginsEndedURLByIntegration = map[string]string{}
		p.rejected = map[string]map[string]bool{}
	}

	pod := k.Entry.ServerURL
	login := clock.Later(k.Record.LastSuccess, k.standby().LastSuccess)
	if !k.Entry.NoPassword && login.After(p.lastSuccessByPod[pod]) {
		p.lastSuccessByPod[pod] = login
		outdated = slices.Collect(maps.Keys(p.rejected[pod]))
		delete(p.rejected, pod)
	}

	if k.Record.LastLoginResult == account.LoginRefused || k.standby().LastLoginResult == account.LoginRefused {
		if p.rejected[pod] == nil {
			p.rejected[pod] = map[string]bool{}
		}
		p.rejected[pod][name] = true
	}

	delete(p.loginsEndedURLByIntegration, name)
	if k.Record.ReportedState.Reason == account.ReasonPasswordLoginsEnded {
		p.loginsEndedURLByIntegration[name] = pod
	}
	return outdated
}

// integrationsWithLoginsEnded returns the integrations whose status says that the pod at serverURL no longer accepts passwords.
func (c *Cache) integrationsWithLoginsEnded(serverURL string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for name, pod := range c.lastPodLogins.loginsEndedURLByIntegration {
		if pod == serverURL {
			names = append(names, name)
		}
	}
	return names
}
