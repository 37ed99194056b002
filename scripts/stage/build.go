package stage

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// pluginVersion is the version of a plugin that is built from the working tree.
const pluginVersion = "v0.1.0-dev"

// installTools puts vault, the agent, the pod test and the simulator into BinDir, and returns the original path of vault.
func (s *Stage) installTools(ctx context.Context) (string, error) {
	binary, err := vaultdev.Binary(ctx)
	if err != nil {
		return "", err
	}
	if err := os.Symlink(binary, filepath.Join(s.bin, "vault")); err != nil {
		return "", fmt.Errorf("link vault: %w", err)
	}

	for _, name := range []string{vaultdev.SimulatorProgram, vaultdev.AgentProgram, vaultdev.PodTestProgram} {
		program := vaultdev.Program{Name: name}
		if _, err := program.Build(ctx, s.bin); err != nil {
			return "", err
		}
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
