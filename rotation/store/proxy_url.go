package store

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// ParseProxyURL parses proxy_url by the rules for server_url, except that it allows plain HTTP. It refuses the pod's own URL, because
// clients would then send the proxy's password to Oracle and cause failed logins.
func ParseProxyURL(text, serverURL string) (*url.URL, error) {
	const maxLength = 300 // scheme, the longest host name, and a port
	text = strings.TrimRight(strings.TrimSpace(text), "/")
	_, authority, _ := strings.Cut(text, "://")
	canonical, syntaxErr := oracle.ParseServerURL("https://" + authority)

	address, err := url.Parse(text)
	if cmp.Or(err, syntaxErr) != nil || len(text) > maxLength || (address.Scheme != "http" && address.Scheme != "https") {
		return nil, usererror.BadRequest("proxy_url must be the address at which applications reach the integration's proxy: " +
			"scheme, host and port, such as http://127.0.0.1:9721")
	}

	proxy := url.URL{Host: oracle.Host(canonical)}
	pod := url.URL{Host: oracle.Host(serverURL)}
	same := proxy.Hostname() == pod.Hostname()
	if IsLoopback(pod.Hostname()) { // a local simulator or tunnel has the same host as the proxy, so compare ports
		same = IsLoopback(proxy.Hostname()) && proxy.Port() == pod.Port()
	}

	if same {
		return nil, usererror.BadRequest("proxy_url must not be the pod, which would count the proxy's password as a failed login: " +
			"send the proxy's own address")
	}
	return address, nil
}

// IsLoopback reports whether host names this machine.
func IsLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
