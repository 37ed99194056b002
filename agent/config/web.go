package config

import (
	"os"

	"go.yaml.in/yaml/v3"
)

// WebConfig is the part of a web config file that decides who gets in. The file has the format of Prometheus exporters.
type WebConfig struct {
	Users map[string]string `yaml:"basic_auth_users"` // the bcrypt hash of each user's password
	TLS   *struct {
		ClientAuth   string   `yaml:"client_auth_type"`
		ClientCA     string   `yaml:"client_ca"`
		ClientCAFile string   `yaml:"client_ca_file"`
		AllowedSANs  []string `yaml:"client_allowed_sans"`
	} `yaml:"tls_server_config"`
}

// ReadWebConfig reads a web config file. If path is "", it returns the zero WebConfig.
func ReadWebConfig(path string) (WebConfig, error) {
	var c WebConfig
	if path == "" {
		return c, nil
	}

	text, err := os.ReadFile(path) //nolint:gosec // the operator names the file
	if err != nil {
		return c, err
	}
	err = yaml.Unmarshal(text, &c)
	return c, err
}

// RestrictsCertificates reports whether the file says which client certificates are valid. Without a CA or a list of names, TLS
// verifies every certificate that a public CA has issued.
func (c WebConfig) RestrictsCertificates() bool {
	return c.TLS != nil && (c.TLS.ClientCA != "" || c.TLS.ClientCAFile != "" || len(c.TLS.AllowedSANs) > 0)
}

// requiresLogin reports whether every client needs a password or a valid certificate.
func (c WebConfig) requiresLogin() bool {
	return len(c.Users) > 0 || (c.RestrictsCertificates() && c.TLS.ClientAuth == "RequireAndVerifyClientCert")
}
