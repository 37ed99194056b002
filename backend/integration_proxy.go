package backend

import (
	"crypto/rand"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// mergeProxy applies proxy_url. It also creates, replaces or deletes the password with which applications log in to the proxy. Applications
// read that password from the connector/ path.
func mergeProxy(m *integrationDraft, old store.IntegrationEntry, f fields) error {
	e := &m.Entry
	set(f, "proxy_url", &e.ProxyURL, "")
	replace := get(f, "rotate_proxy_password", false)
	if e.ProxyURL == "" {
		if replace {
			return usererror.BadRequest("this integration has no proxy password to replace: set proxy_url first")
		}
		if old.ProxyURL != "" && !e.NoPassword {
			m.warnings = append(m.warnings, "without proxy_url, connector/ shows the Oracle password: "+
				"to replace only the proxy's password, keep proxy_url and send rotate_proxy_password=true")
		}
		e.ProxyUsername = ""
		e.ProxyPassword = secret.Stored{}
		return nil
	}

	if e.ProxyURL != old.ProxyURL || e.ServerURL != old.ServerURL {
		address, err := store.ParseProxyURL(e.ProxyURL, e.ServerURL)
		if err != nil {
			return err
		}
		e.ProxyURL = address.Scheme + "://" + address.Host
		if address.Scheme == "http" && !store.IsLoopback(address.Hostname()) {
			m.warnings = append(m.warnings, "proxy_url is plain HTTP to another machine, so connectors send their login and data unencrypted: use https")
		}
	}

	if e.Username != old.Username {
		e.ProxyUsername = ""
	}
	if e.ProxyPassword.IsZero() || replace {
		e.ProxyPassword = secret.NewStored(rand.Text())
	}
	return nil
}
