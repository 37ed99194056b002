package store

import (
	"maps"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// podLogins tracks password logins by pod. A successful login by any user shows that the pod still accepts passwords.
type podLogins struct {
	last     map[string]time.Time       // the last successful login, by server URL
	ended    map[string]string          // the server URL of each integration with ReasonPasswordLoginsEnded
	rejected map[string]map[string]bool // by server URL, the integrations that were stored with a rejection since that login
}

// add notes the logins of an integration. If the pod has accepted a new one, add returns the integrations whose status may still say that
// it accepts no passwords.
func (p *podLogins) add(name string, k CachedIntegration) (outdated []string) {
	if p.last == nil {
		p.last = map[string]time.Time{}
		p.ended = map[string]string{}
		p.rejected = map[string]map[string]bool{}
	}

	pod := k.Entry.ServerURL
	login := clock.Later(k.Record.LastSuccess, k.standby().LastSuccess)
	if !k.Entry.NoPassword && login.After(p.last[pod]) {
		p.last[pod] = login
		outdated = slices.Collect(maps.Keys(p.rejected[pod]))
		delete(p.rejected, pod)
	}

	if k.Record.Login == account.LoginRefused || k.standby().Login == account.LoginRefused {
		if p.rejected[pod] == nil {
			p.rejected[pod] = map[string]bool{}
		}
		p.rejected[pod][name] = true
	}

	delete(p.ended, name)
	if k.Record.Reported.Reason == account.ReasonPasswordLoginsEnded {
		p.ended[name] = pod
	}
	return outdated
}

// endedAt returns the integrations whose status says that the pod at serverURL no longer accepts passwords.
func (c *Cache) endedAt(serverURL string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for name, pod := range c.pods.ended {
		if pod == serverURL {
			names = append(names, name)
		}
	}
	return names
}
