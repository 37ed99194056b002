package stage

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

const (
	simulatorName    = "oracle-financials-sim"
	simulatorPackage = "vault-plugin-secrets-oracle-financials/cmd/oracle-financials-sim"
	agentPackage     = "vault-plugin-secrets-oracle-financials/cmd/oracle-financials-agent"
	podTestPackage   = "vault-plugin-secrets-oracle-financials/cmd/oracle-financials-podtest"
	// pluginVersion is the version of a plugin that is built from the working tree.
	pluginVersion = "v0.1.0-dev"
)

// installTools puts vault, the agent, the pod test and the simulator into BinDir, and returns the original path of vault.
func (s *Stage) installTools(ctx context.Context) (string, error) {
	binary, err := vaultdev.Binary(ctx)
	if err != nil {
		return "", err
	}
	if err := os.Symlink(binary, filepath.Join(s.bin, "vault")); err != nil {
		return "", fmt.Errorf("link vault: %w", err)
	}
	build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags", "-s -w",
		"-o", s.bin+string(filepath.Separator), simulatorPackage, agentPackage, podTestPackage)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the programs: %w\n%s", err, strings.TrimSpace(string(out)))
	}
	return binary, nil
}

// buildPlugin puts the plugin into Vault's plugin directory.
func (s *Stage) buildPlugin(ctx context.Context) error {
	binary, err := vaultdev.BuildPlugin(ctx, s.vault.PluginDir(), pluginVersion)
	if err != nil {
		return err
	}
	s.plugin = vaultdev.Plugin{Name: EngineName, Binary: binary, Version: pluginVersion}
	return nil
}

// PluginVersion returns the version under which the plugin is registered.
func (s *Stage) PluginVersion() string { return s.plugin.Version }

// PluginCommand returns the plugin's file name in Vault's plugin directory.
func (s *Stage) PluginCommand() string { return filepath.Base(s.plugin.Binary) }

// PluginSHA256 returns the plugin's checksum in hexadecimal.
func (s *Stage) PluginSHA256() (string, error) {
	raw, err := os.ReadFile(s.plugin.Binary)
	if err != nil {
		return "", fmt.Errorf("hash the plugin: %w", err)
	}
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:]), nil
}
