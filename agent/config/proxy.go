package config

import (
	"fmt"
	"net"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// ProxyClientAuthMode selects how a proxy authenticates its clients.
type ProxyClientAuthMode string

// The values of ProxyClientAuthMode.
const (
	LoginDefault   ProxyClientAuthMode = ""          // clients on other machines need a login of the web config file
	LoginNone      ProxyClientAuthMode = "none"      // clients need no login, unless the web config file requires one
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

// isLocal reports whether only this machine can connect to the proxy. It resolves no name, so that validate gives the same answer on
// every machine.
func (p Proxy) isLocal() bool {
	host, _, _ := net.SplitHostPort(p.Listen)
	return isSocket(p.Listen) || strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

// Warning returns a warning if other machines can use the proxy without TLS. Otherwise it returns "".
func (p Proxy) Warning() string {
	web, _ := ReadWebConfig(p.WebConfigFile) // an invalid file is reported when the proxy starts to listen
	if p.isLocal() || web.TLS != nil || strings.HasPrefix(p.PublicURL, "https:") {
		return ""
	}
	return fmt.Sprintf("the proxy of %s listens on %s without TLS, so logins and data cross the network unencrypted: "+
		"add a certificate with web_config_file", p.Integration, p.Listen)
}

// ValidateLogin returns an error if other machines could use the proxy without a login, and nobody has chosen that. Unlike ValidateValues,
// it reads the web config file.
func (p Proxy) ValidateLogin() error { return invalid(p.loginFaults("")...) }

func (p Proxy) loginFaults(section string) []Fault {
	if p.isLocal() || p.Login != LoginDefault {
		return nil
	}

	// A file that cannot be read has its own error.
	if web, err := ReadWebConfig(p.WebConfigFile); err != nil || web.requiresLogin() {
		return nil
	}
	return []Fault{{
		Key: join(section, "login"),
		Text: "is missing, so every machine that reaches the proxy of " + p.Integration + " would act as its user. You can set login to " +
			"connector, or give web_config_file users or RequireAndVerifyClientCert with a client_ca_file. To admit everybody, set login to none",
	}}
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

	if logins := []ProxyClientAuthMode{LoginConnector, LoginNone}; p.Login != LoginDefault && !slices.Contains(logins, p.Login) {
		faults = append(faults, Fault{Key: join(section, "login"), Text: "must be " + prose.Or(logins)})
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
