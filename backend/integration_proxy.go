package backend

import (
	"cmp"
	"crypto/rand"
	"net"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
)

// mergeProxy reads proxy_url, and creates, replaces or deletes the login that connector/ shows for the proxy.
func mergeProxy(m *rotation.IntegrationChange, old rotation.IntegrationEntry, f fields) error {
	e := &m.Entry
	set(f, "proxy_url", &e.ProxyURL, "")
	replace := get(f, "rotate_proxy_password", false)
	if e.ProxyURL == "" {
		if replace {
			return usererror.BadRequest("this integration has no proxy password to replace: set proxy_url first")
		}
		if old.ProxyURL != "" && !e.NoPassword {
			m.Warnings = append(m.Warnings, "without proxy_url, connector/ shows the Oracle password: to replace only the proxy's password, keep proxy_url and send rotate_proxy_password=true")
		}
		e.ProxyUsername, e.ProxyPassword = "", ""
		return nil
	}
	if e.ProxyURL != old.ProxyURL || e.ServerURL != old.ServerURL {
		address, err := parseProxyURL(e.ProxyURL, e.ServerURL)
		if err != nil {
			return err
		}
		e.ProxyURL = address.Scheme + "://" + address.Host
		if address.Scheme == "http" && !isLoopback(address.Hostname()) {
			m.Warnings = append(m.Warnings, "proxy_url is plain HTTP to another machine, so connectors send their login and data unencrypted: use https")
		}
	}
	if e.Username != old.Username {
		e.ProxyUsername = ""
	}
	if e.ProxyPassword == "" || replace {
		e.ProxyPassword = rand.Text()
	}
	return nil
}

// parseProxyURL applies the rules of server_url, except that it allows plain HTTP. It refuses the pod's own address, where the
// proxy's password would be a failed login.
func parseProxyURL(text, serverURL string) (*url.URL, error) {
	const maxLength = 300 // scheme, the longest host name, and a port
	text = strings.TrimRight(strings.TrimSpace(text), "/")
	_, authority, _ := strings.Cut(text, "://")
	canonical, syntaxErr := oracle.ParseServerURL("https://" + authority)
	address, err := url.Parse(text)
	if cmp.Or(err, syntaxErr) != nil || len(text) > maxLength || address.Scheme != "http" && address.Scheme != "https" {
		return nil, usererror.BadRequest("proxy_url must be the address at which programs reach the integration's proxy: scheme, host and port, such as http://127.0.0.1:9721")
	}
	proxy, pod := url.URL{Host: oracle.Host(canonical)}, url.URL{Host: oracle.Host(serverURL)}
	same := proxy.Hostname() == pod.Hostname()
	if isLoopback(pod.Hostname()) { // a simulator or a tunnel shares its host with the proxy
		same = isLoopback(proxy.Hostname()) && proxy.Port() == pod.Port()
	}
	if same {
		return nil, usererror.BadRequest("proxy_url must not be the pod, which would count the proxy's password as a failed login: send the proxy's own address")
	}
	return address, nil
}

func isLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
