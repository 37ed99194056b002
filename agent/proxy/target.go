package proxy

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
)

// allowedMethods is the Allow header of a 405. The proxy also forwards any other method except CONNECT, TRACE and TRACK.
const allowedMethods = "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"

// isOwnURL reports whether the absolute URL in r's request line names the proxy: by its public URL, or by the scheme, the port and the
// address or TLS server name of the connection. The Host header proves nothing, because users of HTTP_PROXY send the other host there.
func (p *Proxy) isOwnURL(r *http.Request) bool {
	if r.URL.Hostname() == "" || r.URL.User != nil {
		return false
	}
	return p.isOwnPublicOrigin(r.URL) || targetsListenAddress(r)
}

// isOwnPublicOrigin reports whether target has the scheme, host and port of the proxy's public URL.
func (p *Proxy) isOwnPublicOrigin(target *url.URL) bool {
	public, err := url.Parse(p.options.Config.PublicURL)
	if err != nil {
		return false
	}

	sameHost := strings.EqualFold(target.Hostname(), public.Hostname())
	return target.Scheme == public.Scheme && sameHost && portOf(target) == portOf(public)
}

// targetsListenAddress reports whether the URL of r names the local end of the connection on which r arrived.
func targetsListenAddress(r *http.Request) bool {
	scheme := "http"
	serverName := ""
	if r.TLS != nil {
		scheme = "https"
		serverName = r.TLS.ServerName
	}
	if r.URL.Scheme != scheme {
		return false
	}

	name := r.URL.Hostname()
	address, _ := netip.ParseAddr(name)
	isLoopback := address.IsLoopback() || strings.EqualFold(name, "localhost")
	isServerName := strings.EqualFold(name, serverName)

	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if !isTCP { // a Unix socket has no port
		return isLoopback || isServerName
	}

	isLocalAddress := (isLoopback && local.IP.IsLoopback()) || local.IP.Equal(address.AsSlice())
	return portOf(r.URL) == strconv.Itoa(local.Port) && (isLocalAddress || isServerName)
}

func portOf(u *url.URL) string {
	if u.Scheme == "https" {
		return cmp.Or(u.Port(), "443")
	}
	return cmp.Or(u.Port(), "80")
}

// rawPath returns the path of r as the program wrote it in the request line.
func rawPath(r *http.Request) string {
	path, _, hasQuery := strings.Cut(r.RequestURI, "?")
	if !r.URL.IsAbs() {
		return path
	}

	_, path, _ = strings.Cut(path, "://")
	if start := strings.IndexByte(path, '/'); start >= 0 {
		return path[start:]
	}
	if r.Method == http.MethodOptions && !hasQuery { // RFC 9112, section 3.2.4
		return "*"
	}
	return "/"
}
