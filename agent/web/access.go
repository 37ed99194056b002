package web

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

// The texts of refusals. Their reader may have followed a link in a mail, and know nothing of the agent's configuration.
const (
	passwordNeededText = "The agent needs a user name and a password. Ask its operator for one of the logins in its web_config_file."

	pageClosedText = `The agent shows its status page and report only after a login or on its own machine, because they name Oracle users.

To see them now, open localhost with the agent's port, on that machine or through ssh -L or kubectl port-forward.
Or run: oracle-financials-agent status

To make this address work, ask the agent's operator to do one of these:
- Add users or client certificates to web_config_file.
- Set public_page to true, if an ingress has its own login, or a container's port is published only to its host.
- Set external_url to this address, if a reverse proxy on the agent's machine has its own login.`

	reloadClosedText = "A reload needs a login from web_config_file: without one, send it to localhost on the agent's machine, or send SIGHUP."
)

// A visit holds the facts about a request that decide whether the daemon serves it.
type visit struct {
	method, path string
	hasUsers     bool // the web config file has users
	loggedIn     bool // the request has a login that the web config file accepts
	local        bool // see isLocal
	publicPage   bool
}

// refusal returns the status and text with which the daemon refuses v, or 0 if it serves v. An unknown path is as closed as the page.
func (v visit) refusal() (status int, text string) {
	isProbe := slices.Contains(healthPaths(), v.path) || slices.Contains(readinessPaths(), v.path)
	isMetrics := v.path == metricsPath
	isRead := v.method == http.MethodGet || v.method == http.MethodHead

	switch {
	case isProbe, v.loggedIn, v.publicPage && isRead && !isMetrics:
		return 0, ""
	case v.hasUsers: // also on a loopback address, which a reverse proxy or another user of the machine can reach
		return http.StatusUnauthorized, passwordNeededText
	case isMetrics, v.local:
		return 0, ""
	case isRead:
		return http.StatusForbidden, pageClosedText
	}
	return http.StatusForbidden, reloadClosedText
}

// guard passes to next the requests that the daemon serves, and tells all others how to get in. It asks for the current configuration
// each time, so that a reload applies at once.
func guard(next http.Handler, users *Users, current func() config.Config) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := current()
		v := visit{
			method:     r.Method,
			path:       r.URL.Path,
			local:      isLocal(r, c.ExternalURL),
			publicPage: c.PublicPage,
		}
		v.loggedIn, v.hasUsers = users.Authenticate(r)

		status, text := v.refusal()
		if status == 0 {
			next.ServeHTTP(w, r)
			return
		}

		if status == http.StatusUnauthorized {
			w.Header().Set(challengeHeader, `Basic realm="oracle-financials-agent"`)
		}
		setSecurityHeaders(w.Header())
		http.Error(w, text, status)
	})
}

// isLocal reports whether a request was sent to a loopback address, under a name of this machine. A reverse proxy on this machine makes
// strangers look like that, so a forwarded request counts only if the operator has declared the proxy by setting externalURL.
func isLocal(r *http.Request, externalURL string) bool {
	forwarded := r.Header["Forwarded"] != nil || r.Header["X-Forwarded-For"] != nil
	if forwarded && externalURL == "" {
		return false
	}

	// Test the local address, because the sidecar of a service mesh forwards strangers from a loopback address.
	address, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return address != nil && address.IP.IsLoopback() && IsOwnHost(r.Host, externalURL)
}

// IsOwnHost reports whether a Host header names an IP address, localhost or the host of ownURL. Rejecting other names prevents DNS
// rebinding, in which a web page points its own domain at this machine to read the responses.
func IsOwnHost(host, ownURL string) bool {
	name := hostName(&url.URL{Host: host})
	if _, err := netip.ParseAddr(name); err == nil || name == "localhost" {
		return true
	}

	own, err := url.Parse(ownURL)
	return err == nil && name != "" && name == hostName(own)
}

func hostName(u *url.URL) string { return strings.ToLower(strings.TrimSuffix(u.Hostname(), ".")) }
