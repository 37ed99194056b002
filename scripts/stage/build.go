package stage

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"vault-plugin-secrets-oracle-financials/test/vaultdev"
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
