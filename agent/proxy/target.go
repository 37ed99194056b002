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
	target := r.URL
	name := r.URL.Hostname()
	if name == "" || target.User != nil {
		return false
	}

	public, err := url.Parse(p.options.Config.PublicURL)
	if err == nil && target.Scheme == public.Scheme && strings.EqualFold(name, public.Hostname()) && portOf(target) == portOf(public) {
		return true
	}

	scheme := "http"
	serverName := ""
	if r.TLS != nil {
		scheme = "https"
		serverName = r.TLS.ServerName
	}

	address, _ := netip.ParseAddr(name)
	loopback := address.IsLoopback() || strings.EqualFold(name, "localhost")
	local, isTCP := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	switch {
	case target.Scheme != scheme:
		return false
	case !isTCP: // a Unix socket has no port
		return loopback || strings.EqualFold(name, serverName)
	}

	return portOf(target) == strconv.Itoa(local.Port) &&
		((loopback && local.IP.IsLoopback()) || local.IP.Equal(address.AsSlice()) || strings.EqualFold(name, serverName))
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
