package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

// pageAddress is the default address of the agent's status page.
const pageAddress = "127.0.0.1:9720"

// envScript returns the shell commands that prepare a terminal for docs/tutorial.md and docs/move-off-passwords.md.
func envScript(ctx context.Context, s *stage.Stage, smtpServer string) string {
	lines := [][]string{
		s.Variables(),
		{"MOUNT=" + stage.EngineName, "POD=localhost", "POD_URL=" + s.OracleURL(), "DOMAIN=" + s.DomainURL(), "HOSTS=localhost"},
		{"CA=" + stage.CAFile, "DIRECTORY_CLIENT=" + directoryClient, "CLIENT_ID=" + stage.Application},
		{"SCOPE=" + s.Scope(), "SMTP_SERVER=" + smtpServer},
	}
	if taken(ctx, pageAddress) {
		lines = append(lines, []string{"ORACLE_FINANCIALS_AGENT_LISTEN=127.0.0.1:0"})
	}

	var script strings.Builder
	script.WriteString("unset VAULT_ADDR $(env | grep -o '^VAULT_[A-Z_]*')\n") // they are for the user's own Vault
	for _, variables := range lines {
		script.WriteString("export")
		for _, variable := range variables {
			name, value, _ := strings.Cut(variable, "=")
			fmt.Fprintf(&script, " %s=%s", name, shell.Quote(value))
		}
		script.WriteString("\n")
	}

	fmt.Fprintf(&script, "export PATH=%s:\"$PATH\"\ncd %s\n", shell.Quote(s.BinDir()), shell.Quote(s.WorkDir()))
	return script.String()
}

// taken reports whether a server cannot listen on the address.
func taken(ctx context.Context, address string) bool {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	return err != nil || listener.Close() != nil
}

// writeEnv writes the script to a file that only its owner can read, because it contains Vault's root token.
func writeEnv(path, script string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return fmt.Errorf("write the variables: %w", err)
	}
	if err := os.WriteFile(path, []byte(script), 0o600); err != nil {
		return fmt.Errorf("write the variables: %w", err)
	}
	return nil
}

// removeEnv removes the file, unless a later run has replaced or removed it.
func removeEnv(path, script string) error {
	if content, _ := os.ReadFile(path); string(content) != script {
		return nil
	}
	return os.Remove(path)
}
