package vaultdev

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// WaitLimit bounds a wait for another process, unless the caller's context ends sooner. Only a hang should reach it, even on a busy
// machine. Elections take longest: a node that was suspended during a TLS handshake blocks its peer's listener for a minute.
const WaitLimit = 5 * time.Minute

// Options configures a Vault. The zero value works.
type Options struct {
	// Binary is the Vault to run; empty means the one that Binary finds.
	Binary string
	// Dir holds the configuration, log, data and plugins. Empty means a temporary directory that Close removes.
	Dir string
	// LogLevel is Vault's own log level; empty means info.
	LogLevel string
	// Env is added to the environment of Vault and so of its plugins, as key=value.
	Env []string
	// TLS makes the API of StartRaft and StartFile use HTTPS.
	TLS bool
}

// layout holds the paths of one server's files.
type layout struct {
	dir       string
	pluginDir string
	configDir string
	dataDir   string
	auditDir  string
	logPath   string
	temporary bool
}

// newLayout creates the directories. It resolves symbolic links, because Vault refuses a plugin directory behind one, and the
// temporary directory on macOS is one.
func newLayout(dir string) (layout, error) {
	temporary := dir == ""
	if temporary {
		made, err := os.MkdirTemp("", "vaultdev-")
		if err != nil {
			return layout{}, fmt.Errorf("make a directory for vault: %w", err)
		}
		dir = made
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return layout{}, fmt.Errorf("make a directory for vault: %w", err)
	}

	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return layout{}, fmt.Errorf("resolve the directory for vault: %w", err)
	}

	path, err := filepath.Abs(resolved)
	if err != nil {
		return layout{}, fmt.Errorf("resolve the directory for vault: %w", err)
	}

	l := layout{
		dir:       path,
		pluginDir: filepath.Join(path, "plugins"),
		configDir: filepath.Join(path, "config"),
		dataDir:   filepath.Join(path, "data"),
		auditDir:  filepath.Join(path, "audit"),
		logPath:   filepath.Join(path, "vault.log"),
		temporary: temporary,
	}

	for _, d := range []string{l.pluginDir, l.configDir, l.dataDir, l.auditDir} {
		if err := os.MkdirAll(d, 0o700); err != nil {
			return layout{}, fmt.Errorf("make a directory for vault: %w", err)
		}
	}
	return l, nil
}

// racePath returns the prefix of the race detector's files. Each process appends a dot and its ID.
func (l layout) racePath() string { return filepath.Join(l.dir, "race") }

// remove deletes the directory if it is a temporary one.
func (l layout) remove() error {
	if !l.temporary {
		return nil
	}
	if err := os.RemoveAll(l.dir); err != nil {
		return fmt.Errorf("remove vault's directory: %w", err)
	}
	return nil
}

// writeConfig writes Vault's configuration and returns its path. It uses JSON, because HCL would need quoting rules here.
func (l layout) writeConfig(config map[string]any) (string, error) {
	raw, err := json.MarshalIndent(config, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode vault's configuration: %w", err)
	}
	path := filepath.Join(l.configDir, "vault.json")
	if err := os.WriteFile(path, raw, 0o600); err != nil {
		return "", fmt.Errorf("write vault's configuration: %w", err)
	}
	return path, nil
}

// baseConfig returns the settings that dev and raft servers share.
func (l layout) baseConfig(opts Options) map[string]any {
	return map[string]any{
		"plugin_directory": l.pluginDir,
		"log_level":        cmp.Or(opts.LogLevel, "info"),
		"disable_mlock":    true,
		"ui":               false,
		// OpenBao needs this for EnableFileAudit. Vault warns of the unknown key.
		"unsafe_allow_api_audit_creation": true,
	}
}
