package config

import (
	"fmt"
	"net"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// ProxyClientAuthMode selects how a proxy authenticates its clients.
type ProxyClientAuthMode string

// The values of ProxyClientAuthMode.
const (
	LoginNone      ProxyClientAuthMode = ""          // clients need no login
	LoginConnector ProxyClientAuthMode = "connector" // clients send the user name and password from the engine's path connector/NAME
)

// DefaultProxyListen is the default address of a proxy.
const DefaultProxyListen = "127.0.0.1:9721"

// Proxy configures a proxy to one integration's Oracle server, for programs that support only a user name and password.
type Proxy struct {
	Integration   string              `yaml:"name"`
	Mount         string              `yaml:"mount"` // optional if only one mount is configured
	Listen        string              `yaml:"listen"`
	Login         ProxyClientAuthMode `yaml:"login"`
	WebConfigFile string              `yaml:"web_config_file"`
	ServerCACert  string              `yaml:"server_ca_cert"` // file with additional CA certificates for the Oracle server
	PublicURL     string              `yaml:"public_url"`     // base URL for links in responses; defaults to the request's host
	MaxInFlight   int                 `yaml:"max_in_flight"`  // limit on concurrent requests to Oracle; 0 selects package client's default
}

const maxInFlight = 256

var publicURL = regexp.MustCompile(`^https?://([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?/?$`)

// Warning returns a warning if other machines can use the proxy without a login or without TLS. Otherwise it returns "".
func (p Proxy) Warning() string {
	host, _, _ := net.SplitHostPort(p.Listen)
	if isSocket(p.Listen) || strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback() {
		return ""
	}

	var web struct {
		Users map[string]string `yaml:"basic_auth_users"`
		TLS   *struct {
			ClientAuth string `yaml:"client_auth_type"`
		} `yaml:"tls_server_config"`
	}
	if text, err := os.ReadFile(p.WebConfigFile); err == nil {
		_ = yaml.Unmarshal(text, &web) // an invalid file is reported when the proxy starts to listen
	}

	listens := fmt.Sprintf("the proxy of %s listens on %s", p.Integration, p.Listen)
	switch {
	case p.Login == LoginNone && len(web.Users) == 0 && (web.TLS == nil || web.TLS.ClientAuth != "RequireAndVerifyClientCert"):
		return listens + " without a login, so everyone who can reach it acts as the integration user: set login to connector"
	case web.TLS == nil && !strings.HasPrefix(p.PublicURL, "https:"):
		return listens + " without TLS, so logins and data cross the network unencrypted: add a certificate with web_config_file"
	}
	return ""
}

func (p *Proxy) setDefaults() { p.Listen = DefaultProxyListen }

// ValidateValues returns an error that lists every fault of the proxy's settings.
func (p Proxy) ValidateValues() error { return invalid(p.faults("")...) }

// integrationName matches valid integration names. The name becomes part of a Vault path, so a name such as "../x" must not pass.
var integrationName = regexp.MustCompile(`^\w[\w.-]*$`)

func (p Proxy) faults(section string) []Fault {
	var faults []Fault
	if !integrationName.MatchString(p.Integration) {
		faults = append(faults, Fault{
			Key:             join(section, "name"),
			mayBeSideEffect: p.Integration == "",
			Text:            "must be the name of an integration, such as gl-prod",
		})
	}

	switch {
	case p.Mount == "":
		faults = append(faults, Fault{
			Key:             join(section, "mount"),
			mayBeSideEffect: true,
			Text:            "is missing, but several mounts are configured: set the mount of the integration",
		})
	case !isVaultPath(p.Mount):
		faults = append(faults, Fault{Key: join(section, "mount"), Text: invalidVaultPathText})
	}

	if !isHostPort(p.Listen) && !isSocket(p.Listen) {
		faults = append(faults, Fault{
			Key:  join(section, "listen"),
			Text: "must be host:port, such as " + DefaultProxyListen + ", or unix: with the path of a socket",
		})
	}

	if logins := []ProxyClientAuthMode{LoginConnector}; p.Login != LoginNone && !slices.Contains(logins, p.Login) {
		faults = append(faults, Fault{Key: join(section, "login"), Text: mustBeOneOfText(p.Login, logins) + ", or omitted to require no login"})
	}
	if p.PublicURL != "" && !publicURL.MatchString(p.PublicURL) {
		faults = append(faults, Fault{Key: join(section, "public_url"), Text: "must be scheme, host and optional port, such as https://fusion.example.com"})
	}
	if p.MaxInFlight < 0 || p.MaxInFlight > maxInFlight {
		faults = append(faults, Fault{Key: join(section, "max_in_flight"), Text: fmt.Sprintf("must be from 1 to %d, or 0 for the default", maxInFlight)})
	}

	return faults
}

const socketPrefix = "unix:"

func isSocket(text string) bool {
	path, is := strings.CutPrefix(text, socketPrefix)
	return is && looksLikeFilePath(path, runtime.GOOS)
}

func (c Config) proxyFaults() []Fault {
	var faults []Fault
	for i, proxy := range c.Proxies {
		section := fmt.Sprintf("proxies[%d]", i)
		faults = append(faults, proxy.faults(section)...)
		taken := func(p Proxy) bool { return p.Listen == proxy.Listen && !strings.HasSuffix(p.Listen, ":0") }
		if slices.ContainsFunc(c.Proxies[:i], taken) {
			faults = append(faults, Fault{Key: section + ".listen", Text: "is already used by a proxy above: give each proxy its own address"})
		}
	}
	return faults
}
