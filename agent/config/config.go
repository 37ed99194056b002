package config

import (
	"strings"
	"time"
)

// Config is the agent's configuration. A test checks that the yaml tags match the schema in deploy/agent.
type Config struct {
	Vault Vault `yaml:"vault"`
	// Mounts are the engine's mount paths, without leading or trailing slashes. A path may start with a namespace.
	Mounts []string `yaml:"mounts"`
	// Interval is the time between two polls of a mount, at least MinInterval.
	Interval time.Duration `yaml:"interval"`
	// Listen is the address of the agent's HTTP server, as host:port. An empty value or ListenNone disables the server.
	Listen        string     `yaml:"listen"`
	ExternalURL   string     `yaml:"external_url"`    // optional public URL of the status page, for links in notifications
	WebConfigFile string     `yaml:"web_config_file"` // optional TLS and password settings, as for Prometheus exporters
	PublicPage    bool       `yaml:"public_page"`     // serve the status page and the report to everybody, without a login
	StateDir      string     `yaml:"state_dir"`       // optional folder for the record of sent notifications
	LogLevel      string     `yaml:"log_level"`       // one of LogLevels
	LogFormat     string     `yaml:"log_format"`      // one of LogFormats
	Receivers     []Receiver `yaml:"receivers"`
	Proxies       []Proxy    `yaml:"proxies"`
	// HeartbeatURLFile is an optional file with the secret URL of a monitoring service, which the daemon calls once a minute while it works.
	HeartbeatURLFile string `yaml:"heartbeat_url_file"`

	keyLocations *keyLocations
}

// Vault configures the connection to Vault. Empty fields default to environment variables such as VAULT_ADDR.
type Vault struct {
	Address   string `yaml:"address"`
	Namespace string `yaml:"namespace"` // applies to all mounts; no leading or trailing slash
	CACert    string `yaml:"ca_cert"`
	Auth      Auth   `yaml:"auth"`
}

// Auth configures the login to Vault. Which keys are allowed or required depends on Method; see AuthMethod.keys.
type Auth struct {
	Method AuthMethod `yaml:"method"`
	// Mount is the path of the auth method, without "auth/". It defaults to the method's name.
	Mount           string `yaml:"mount"`
	TokenFile       string `yaml:"token_file"`
	RoleID          string `yaml:"role_id"`
	RoleIDFile      string `yaml:"role_id_file"`
	SecretIDFile    string `yaml:"secret_id_file"`
	SecretIDWrapped bool   `yaml:"secret_id_wrapped"` // SecretIDFile holds a response-wrapping token, not the secret ID
	Role            string `yaml:"role"`
	JWTFile         string `yaml:"jwt_file"` // defaults to KubernetesTokenFile for the method kubernetes
	ClientCert      string `yaml:"client_cert"`
	ClientKey       string `yaml:"client_key"`
	CertName        string `yaml:"cert_name"` // role of the cert auth method; if empty, Vault uses any matching role
}

// ListenNone is the value of Config.Listen that disables HTTP.
const ListenNone = "none"

// MinInterval is the shortest allowed interval. It limits the load on Vault.
const MinInterval = time.Second

// LogLevels returns the log levels, most verbose first.
func LogLevels() []string { return []string{"trace", "debug", "info", "warn", "error"} }

// LogFormats returns the log formats.
func LogFormats() []string { return []string{"standard", "json"} }

// Defaults returns the default configuration.
func Defaults() Config {
	return Config{
		Vault:     Vault{Auth: Auth{Method: MethodToken}},
		Mounts:    []string{"oracle-financials"},
		Interval:  30 * time.Second,
		Listen:    "127.0.0.1:9720",
		LogLevel:  "info",
		LogFormat: "standard",
	}
}

// ServesHTTP reports whether HTTP is enabled.
func (c Config) ServesHTTP() bool { return c.Listen != "" && !strings.EqualFold(c.Listen, ListenNone) }
