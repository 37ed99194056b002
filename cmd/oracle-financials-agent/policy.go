package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

func policyCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "policy",
		Short: "Print the Vault policy that the agent needs",
		Long: `Prints the Vault policy that the agent's token needs for the configured mounts. The policy does not
allow the agent to read passwords, to choose passwords, or to run checks with force. If the
configuration has proxies, the policy also allows them to read the credentials that they use. The
command does not connect to Vault.

The policy lets the agent start the rotations that are due. The command rotate needs an operator's
token (deploy/policies/operator.hcl).`,
		Example: `  oracle-financials-agent policy | vault policy write oracle-financials-agent -
  oracle-financials-agent policy --mount oracle-financials --mount oracle-test`,
		Args: noArguments,
		RunE: func(*cobra.Command, []string) error {
			loaded, err := s.load()
			if err != nil {
				return err
			}
			fmt.Fprint(s.proc.out, output.AgentVaultPolicy(loaded.Mounts))
			for _, p := range loaded.Proxies {
				fmt.Fprint(s.proc.out, "\n", output.ProxyVaultPolicy(p.Mount, p.Integration))
			}
			return nil
		},
	}
}
