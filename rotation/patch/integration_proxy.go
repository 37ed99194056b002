package patch

import (
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// applyProxy applies proxy_url. It also creates, replaces or deletes the password with which applications log in to the proxy. Applications
// read that password from the connector/ path.
func (d *integrationDraft) applyProxy() error {
	e := &d.Entry
	d.patch.ProxyURL.Apply(&e.ProxyURL, "")
	if e.ProxyURL == "" {
		return d.removeProxy()
	}

	if e.ProxyURL != d.old.ProxyURL || e.ServerURL != d.old.ServerURL {
		address, err := store.ParseProxyURL(e.ProxyURL, e.ServerURL)
		if err != nil {
			return err
		}
		e.ProxyURL = address.Scheme + "://" + address.Host
		if address.Scheme == "http" && !store.IsLoopback(address.Hostname()) {
			d.warn("proxy_url is plain HTTP to another machine, so connectors send their login and data unencrypted: use https")
		}
	}

	switch hasClient := e.Client != nil || d.old.Client != nil; {
	case e.Username == d.old.Username:
	case hasClient && d.old.ProxyURL != "":
		// Adding, changing or removing a client secret must not change the user name with which connectors log in to the proxy.
		e.ProxyUsername = d.old.AgentProxyLogin().Username
	default: // the proxy's login takes the integration's new user name
		e.ProxyUsername = ""
	}
	if e.ProxyPassword.IsZero() || d.patch.RotateProxyPassword {
		e.ProxyPassword = d.freshProxyPassword
	}
	return nil
}

// removeProxy deletes the proxy's login from an entry without proxy_url.
func (d *integrationDraft) removeProxy() error {
	if d.patch.RotateProxyPassword {
		return usererror.BadRequest("this integration has no proxy password to replace: set proxy_url first")
	}
	if d.old.ProxyURL != "" && !d.Entry.NoPassword {
		d.warn("without proxy_url, connector/ shows the Oracle password: " +
			"to replace only the proxy's password, keep proxy_url and send rotate_proxy_password=true")
	}

	d.Entry.ProxyUsername = ""
	d.Entry.ProxyPassword = secret.Stored{}
	return nil
}
