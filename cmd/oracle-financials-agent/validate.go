package main

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func validateCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "validate",
		Short: "Check the configuration, and list all its errors",
		Long: `Reads the configuration file, the environment variables and the flags, and lists all errors. It
also checks the files that the configuration names, so run it as the agent's user. The command
does not connect to Vault.

The exit code is 0 if the configuration is valid, and 3 if it is not.`,
		Example: `  oracle-financials-agent validate --config /etc/oracle-financials-agent/agent.yaml`,
		Args:    noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			loaded, err := s.load()
			if err == nil {
				err = errors.Join(loaded.ValidateValuesAndFiles(), loaded.ValidateSigningSecrets(receiver.CheckSigningSecrets))
			}
			if err != nil {
				return err
			}

			for _, p := range loaded.Proxies {
				if warning := p.Warning(); warning != "" {
					fmt.Fprintf(cmd.ErrOrStderr(), "Warning: %s.\n", warning)
				}
			}

			switch {
			case s.config != "" && s.fileHasNoEffect():
				s.warn("Warning: %s is empty or sets only defaults, so no receiver is notified: check the template that wrote it.", s.config)
			case len(loaded.Receivers) == 0:
				s.warn("Warning: %s.", noReceiver)
			}

			what := "The configuration from environment variables and flags"
			if s.config != "" {
				what = s.config
			}

			fmt.Fprintf(s.proc.out, "%s is valid.\n", what)
			return nil
		},
	}
}

// fileHasNoEffect reports whether the configuration file changes no setting. That happens if a template produced an empty file.
func (s *settings) fileHasNoEffect() bool {
	encode := func(path string) string {
		loaded, _ := config.Load(path, func(string) string { return "" }) // the caller has already checked that the file loads
		text, _ := json.Marshal(loaded)                                   // compare as JSON, which omits where each value came from
		return string(text)
	}
	return encode(s.config) == encode("")
}
