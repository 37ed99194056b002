package config

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// namedPath is a key whose value is the path of a file or folder.
type namedPath struct {
	key   string
	value *string
}

// paths returns all keys that hold a path, including those of receivers and proxies.
func (c *Config) paths() []namedPath {
	auth := &c.Vault.Auth
	paths := []namedPath{
		{"vault.ca_cert", &c.Vault.CACert},
		{"vault.auth.token_file", &auth.TokenFile},
		{"vault.auth.role_id_file", &auth.RoleIDFile},
		{"vault.auth.secret_id_file", &auth.SecretIDFile},
		{"vault.auth.jwt_file", &auth.JWTFile},
		{"vault.auth.client_cert", &auth.ClientCert},
		{"vault.auth.client_key", &auth.ClientKey},
		{"web_config_file", &c.WebConfigFile},
		{"state_dir", &c.StateDir},
		{"heartbeat_url_file", &c.HeartbeatURLFile},
	}

	for i := range c.Receivers {
		paths = append(paths, c.Receivers[i].paths(fmt.Sprintf("receivers[%d].", i))...)
	}

	for i := range c.Proxies {
		p := &c.Proxies[i]
		key := fmt.Sprintf("proxies[%d].", i)
		paths = append(paths, namedPath{key + "web_config_file", &p.WebConfigFile}, namedPath{key + "server_ca_cert", &p.ServerCACert})
	}
	return paths
}

// paths returns the receiver's keys that hold a path, each after prefix.
func (r *Receiver) paths(prefix string) []namedPath {
	return []namedPath{
		{prefix + "url_file", &r.URLFile},
		{prefix + "password_file", &r.PasswordFile},
		{prefix + "client_secret_file", &r.ClientSecretFile},
		{prefix + "secret_file", &r.SecretFile},
		{prefix + "routing_key_file", &r.RoutingKeyFile},
	}
}

// unixPath and windowsPath match a path that is absolute or begins with ./ or ../, and has no control characters. On Windows, both slashes
// are separators.
var (
	unixPath    = regexp.MustCompile(`^\.{0,2}/[^\x00-\x1f\x7f]*$`)
	windowsPath = regexp.MustCompile(`^(\.{0,2}|[A-Za-z]:)[/\\][^\x00-\x1f\x7f]*$`)
)

// looksLikeFilePath reports whether text looks like a path on the operating system goos. This rejects a secret that was pasted in place of
// a path. An error from os.Open would otherwise reveal the secret.
func looksLikeFilePath(text, goos string) bool {
	if goos == "windows" {
		return windowsPath.MatchString(text)
	}
	return unixPath.MatchString(text)
}

func (c Config) pathFaults() []Fault {
	var faults []Fault
	for _, path := range c.paths() {
		if *path.value != "" && !looksLikeFilePath(*path.value, runtime.GOOS) {
			faults = append(faults, Fault{
				Key:  path.key,
				Text: "must be an absolute path, or begin with ./ or ../: if this is the secret itself, put it into a file and name that file",
			})
		}
	}
	return faults
}

// resolvePaths makes the relative paths in the configuration file absolute, using folder as their base.
func (c *Config) resolvePaths(folder string) {
	resolve := func(path string) string {
		if whole, err := filepath.Abs(filepath.Join(folder, path)); err == nil && strings.HasPrefix(path, ".") {
			return whole
		}
		return path
	}

	for _, path := range c.paths() {
		if _, elsewhere := c.keyLocations.envOrFlagByKey[path.key]; !elsewhere {
			*path.value = resolve(*path.value)
		}
	}

	for i := range c.Proxies {
		if socket, is := strings.CutPrefix(c.Proxies[i].Listen, socketPrefix); is {
			c.Proxies[i].Listen = socketPrefix + resolve(socket)
		}
	}
}
