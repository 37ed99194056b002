package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// configGeneration is one loaded configuration with its connection to Vault. Each successful reload starts a new generation.
type configGeneration struct {
	config    config.Config
	certStamp string // sizes and modification times of the TLS files when the connection was made
	session   *vaultSession
	replaced  chan struct{} // closed when a reload replaces this generation
}

// vaultSession is a Connection that can outlive a reload of the configuration.
type vaultSession struct {
	Connection
	startedAt time.Time // start of the session; set by Run before the first poll
}

// Reload loads the configuration again and logs the result. Mounts that remain keep their data. If the new configuration is
// invalid, the previous one stays active.
func (a *Agent) Reload() error {
	a.reloadMu.Lock()
	defer a.reloadMu.Unlock()

	before := a.currentGeneration()
	loaded, err := a.openGeneration(before)
	if err != nil {
		a.mu.Lock()
		a.reloadOK = false
		a.mu.Unlock()
		a.options.Log.Error("configuration not reloaded; keeping the previous one", "error", err)
		return fmt.Errorf("the configuration was not reloaded, and the previous one stays active: %w", err)
	}

	a.activateGeneration(loaded)
	if a.options.OnReload != nil {
		a.options.OnReload(loaded.config)
	}

	args := []any{"mounts", loaded.config.Mounts, "interval", loaded.config.Interval.String()}
	if keys := keysNeedingRestart(before.config, loaded.config); len(keys) > 0 {
		args = append(args, "needs_restart", keys)
	}

	a.options.Log.Info("configuration reloaded", args...)

	// Change the log level last, so that a less verbose level does not suppress the message "configuration reloaded".
	if level := loaded.config.LogLevel; level != before.config.LogLevel {
		a.options.Log.SetLevel(hclog.LevelFromString(level))
	}
	return nil
}

// openGeneration loads the configuration and prepares its connection. Files named in the configuration are validated only on a reload, because
// a token file may not exist yet at startup.
func (a *Agent) openGeneration(before *configGeneration) (*configGeneration, error) {
	loaded, err := a.options.Load()
	if err != nil {
		return nil, err
	}

	opened := &configGeneration{config: loaded, certStamp: certStamp(loaded.Vault), replaced: make(chan struct{})}
	if before != nil {
		if err := loaded.ValidateValuesAndFiles(); err != nil {
			return nil, err
		}
		if keepsSession(before, opened) {
			opened.session = before.session
			return opened, nil
		}
	}

	connection, err := a.options.Connect(loaded)
	if err != nil {
		return nil, err
	}

	opened.session = &vaultSession{Connection: connection}
	return opened, nil
}

// activateGeneration activates the loaded configuration. It discards the cached data of all mounts if Vault's address or namespace has changed.
func (a *Agent) activateGeneration(loaded *configGeneration) {
	a.mu.Lock()
	defer a.mu.Unlock()

	before := a.generation
	previous := a.mounts
	if !sameAddressAndNamespace(before.config.Vault, loaded.config.Vault) {
		previous = nil
	}

	now := clock.Monotonic()
	a.generation = loaded
	a.mounts = statesFor(previous, loaded.config.Mounts)
	a.reloadOK = true
	a.lastTick = now
	a.updatedAt = now
	a.ready = a.ready || snapshot(a.mounts, a.updatedAt).AllMountsEverRead()
	close(before.replaced)
}

// keepsSession reports whether a reload can reuse the Vault session. Reuse avoids a new login and preserves the count of refused
// logins. Token and secret files need no comparison here, because the session watches them itself.
func keepsSession(before, after *configGeneration) bool {
	return before.config.Vault == after.config.Vault && before.certStamp == after.certStamp
}

// certStamp returns a string that changes whenever a certificate or key file changes, also one that only the environment names.
func certStamp(v config.Vault) string {
	files := []string{v.CACert, v.Auth.ClientCert, v.Auth.ClientKey}
	for _, prefix := range []string{"VAULT_", "BAO_"} {
		files = append(files, os.Getenv(prefix+"CACERT"), os.Getenv(prefix+"CLIENT_CERT"), os.Getenv(prefix+"CLIENT_KEY"))
		folder := os.Getenv(prefix + "CAPATH")
		entries, _ := os.ReadDir(folder)
		for _, entry := range entries {
			files = append(files, filepath.Join(folder, entry.Name()))
		}
	}

	var text strings.Builder
	for _, file := range files {
		// A missing file is reported later, when connecting to Vault.
		if info, err := os.Stat(file); err == nil { //nolint:gosec // G703: the operator names the file
			fmt.Fprintf(&text, "%d %s\n", info.Size(), info.ModTime())
		}
	}
	return text.String()
}

func sameAddressAndNamespace(before, after config.Vault) bool {
	return before.Address == after.Address && before.Namespace == after.Namespace
}
