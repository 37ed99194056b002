package oracle

import (
	"errors"
	"net"
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// These errors never quote the input, which could be a password pasted into the wrong field. Callers put the
// name of their field before an error from ParseServerURL.
var (
	ErrServerURL       = errors.New("must be https:// with a host and an optional port, such as https://abcd.fa.us2.oraclecloud.com")
	ErrServerURLScheme = errors.New("must begin with https://: the password is sent with every request")
	ErrServerURLPath   = errors.New("must contain only the host: remove the path, the query, and any user name")
	ErrHostPattern     = errors.New("an allowed host is a host name in which * matches any characters, such as *.oraclecloud.com, without scheme or port")
)

// DefaultHostPattern is the default of allowed_hosts.
const DefaultHostPattern = "*.oraclecloud.com"

// MaxHostPatterns limits allowed_hosts, because each request to Oracle is compared with every pattern.
const MaxHostPatterns = 256

// maxHostLength is the longest host name that DNS can carry (RFC 1035, 2.3.4).
const maxHostLength = 253

var (
	hostLabels  = regexp.MustCompile(`^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$`)
	hostPattern = regexp.MustCompile(`^[a-z0-9_.*:-]+$`)
	// bareHost matches an address without a scheme: localhost, a name with a dot, or an IPv6 address in brackets. Any other single word is
	// more likely a name or a password in the wrong field.
	bareHost = regexp.MustCompile(`(?i)^(localhost|[\w-]+(\.[\w-]+)+\.?|\[[0-9a-f:.]+\])(:\d+)?(/|$)`)
	// podPath matches a URL whose path begins with one of the applications that a pod serves.
	podPath = regexp.MustCompile(`(?i)^(https://[^/?#]+)/+` +
		`((fscm|hcm|crm)(RestApi|Service|UI)|fndSetup|homePage|xmlpserver|analytics)([/?#;]|\s*$)`)
	// signInAddress matches an address at one of the hosts to which a pod sends a browser for the login: Access Manager's, as in
	// login-abcd.fa.ocs.oraclecloud.com or abcd.login.us2.oraclecloud.com, and an identity domain's.
	signInAddress = regexp.MustCompile(`(?i)^(https?://)?(login-[\w-]+\.fa|([\w-]+\.)?login|idcs-[\w.-]+\.identity)(\.[\w-]+)*` +
		`\.oracle(gov)?cloud\d*\.[a-z]+\.?([:/?#]|$)`)
)

// ParseServerURL returns a canonical server URL: https, a lower-case host, the port unless it is 443, and no path. It is idempotent.
// The text may omit https://.
func ParseServerURL(text string) (string, error) {
	text = withScheme(text)
	if scheme, _, found := strings.Cut(text, "://"); found && !strings.EqualFold(scheme, "https") {
		return "", ErrServerURLScheme
	}

	u, err := url.Parse(text)
	if err != nil || !strings.EqualFold(u.Scheme, "https") || u.Opaque != "" || u.Host == "" {
		return "", ErrServerURL
	}

	hasPath := u.Path != "" && u.Path != "/"
	hasQuery := u.RawQuery != "" || u.ForceQuery
	hasFragment := strings.Contains(text, "#") // url.Parse does not record an empty fragment
	if u.User != nil || hasPath || hasQuery || hasFragment {
		return "", ErrServerURLPath
	}

	if !isVisibleASCII(u.Hostname()) { // check before lowercasing, which would turn the non-ASCII İ into an ASCII i
		return "", ErrServerURL
	}
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	ip := net.ParseIP(host)
	if ip == nil && (len(host) > maxHostLength || !hostLabels.MatchString(host)) {
		return "", ErrServerURL
	}
	if ip != nil {
		host = ip.String() // converts an IPv4-mapped IPv6 address to IPv4
	}
	if strings.Contains(host, ":") { // IPv6
		host = "[" + host + "]"
	}

	port := u.Port()
	if port == "" {
		if strings.HasSuffix(u.Host, ":") {
			return "", ErrServerURL
		}
		return "https://" + host, nil
	}
	number, err := strconv.ParseUint(port, 10, 16)
	switch {
	case err != nil || number == 0:
		return "", ErrServerURL
	case number == 443:
		return "https://" + host, nil
	}
	return "https://" + host + ":" + strconv.FormatUint(number, 10), nil
}

// withScheme returns text without surrounding space, and with https:// in front if it begins with a host.
func withScheme(text string) string {
	text = strings.TrimSpace(text)
	if bareHost.MatchString(text) {
		return "https://" + text
	}
	return text
}

// CutPodPath returns the URL of one of a pod's REST resources, services or pages without its path and query, and reports whether it
// removed them. It returns any other text unchanged: an unknown path may belong to a sign-in page or a gateway, whose host must not get
// the password.
func CutPodPath(text string) (address string, cut bool) {
	if match := podPath.FindStringSubmatch(withScheme(text)); match != nil {
		return match[1], true
	}
	return text, false
}

// ErrSignInAddress is the error of CheckNotSignIn. It follows the name of a field or flag.
var ErrSignInAddress = errors.New("is a sign-in address, and not a pod: give the pod's address, which the browser shows after you have signed in, " +
	"such as abcd.fa.us2.oraclecloud.com")

// CheckNotSignIn returns ErrSignInAddress if text is a host or URL of Oracle's sign-in pages. Browsers save a password under that address,
// but only the pod can verify it.
func CheckNotSignIn(text string) error {
	if signInAddress.MatchString(strings.TrimSpace(text)) {
		return ErrSignInAddress
	}
	return nil
}

// Host returns the host and port of a canonical server URL. They identify the pod.
func Host(serverURL string) string { return strings.TrimPrefix(serverURL, "https://") }

// RESTAPIURL returns the base URL of the latest version of the REST resources.
func RESTAPIURL(serverURL string) string { return serverURL + resourcesPath + "latest/" }

// ParseHostPattern reads one entry of allowed_hosts.
func ParseHostPattern(text string) (string, error) {
	pattern := strings.ToLower(strings.TrimSpace(text))
	if !isVisibleASCII(strings.TrimSpace(text)) || !hostPattern.MatchString(pattern) || len(pattern) > maxHostLength {
		return "", ErrHostPattern
	}
	if strings.Count(pattern, ":") == 1 { // one colon is a port, more are an IPv6 address
		return "", ErrHostPattern
	}
	return pattern, nil
}

// HostAllowed reports whether the host of serverURL matches a pattern. A * also matches dots, and the port is ignored.
func HostAllowed(patterns []string, serverURL string) bool {
	u, err := url.Parse(serverURL)
	if err != nil {
		return false
	}
	for _, pattern := range patterns {
		if matched, err := path.Match(pattern, strings.ToLower(u.Hostname())); err == nil && matched {
			return true
		}
	}
	return false
}
