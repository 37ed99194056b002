package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/setup"
	"vault-plugin-secrets-oracle-financials/deploy/policies"
)

const policyHelp = `Prints a shipped Vault policy for the configured mounts. The command does not connect to Vault.

  agent                   the default: reads states, and starts the checks and rotations that are
                          due. It covers the configuration's proxies too.
  setup                   runs the command setup without a root token
  administrator           decides where credentials go: hosts, directories and signers
  operator                writes, checks and rotates integrations
  auditor                 reads settings, states and the audit record
  application NAME        reads the password or client secret of the integration NAME
  application-token NAME  reads its access tokens
  proxy NAME              reads its password and its tokens, for a proxy
  copies NAME             rotates it and reads its password, for the job deploy/copies/rotate.sh
  import KV/FOLDER        reads a folder of a KV engine, for import --kv. If the engine's own path
                          has a slash, put two slashes before the folder, as in team/kv//oracle.

vault policy write replaces a policy of the same name, so name each policy after its mount.`

func policyCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "policy [POLICY [NAME]]",
		Short: "Print a Vault policy for the agent, a person or an application",
		Long:  policyHelp,
		Example: `  oracle-financials-agent policy application gl-prod | vault policy write gl-prod-application -
  oracle-financials-agent policy operator --mount erp-test | vault policy write erp-test-operator -
  oracle-financials-agent policy --config agent.yaml`,
		ValidArgs: texts(policies.All()),
		RunE: func(_ *cobra.Command, args []string) error {
			loaded, err := s.load()
			if err != nil {
				return err
			}

			policy := policies.Agent
			if len(args) > 0 {
				policy, args = policies.Policy(args[0]), args[1:]
			}

			text, err := policyText(policy, args, loaded)
			if err != nil {
				return err
			}
			_, err = fmt.Fprint(s.proc.out, text)
			return err
		},
	}
}

// policyText returns a policy for the configuration, and for the integration or folder in args.
func policyText(policy policies.Policy, args []string, c config.Config) (string, error) {
	switch {
	case !slices.Contains(policies.All(), policy):
		return "", fmt.Errorf("there is no such policy: choose one of %s", strings.Join(texts(policies.All()), ", "))
	case policy == policies.Import:
		return importPolicyText(args)
	case policy.NeedsIntegration() && (len(args) != 1 || !engine.ValidName(args[0])):
		return "", fmt.Errorf("the policy %s is for one integration: give its name, as in policy %[1]s gl-prod", policy)
	case policy.NeedsIntegration() && len(c.Mounts) > 1:
		return "", fmt.Errorf("the policy %s is for one integration: name its mount with one --mount", policy)
	case policy.NeedsIntegration():
		return policy.ForIntegration(c.Mounts[0], args[0]), nil
	case len(args) > 0:
		return "", fmt.Errorf("the policy %s covers whole mounts, and takes no name: choose the mounts with --mount", policy)
	case policy == policies.Setup:
		return setup.Policy(c.Mounts...), nil
	}

	text := policy.ForMounts(c.Mounts...)
	if policy == policies.Agent {
		for _, p := range c.Proxies {
			text += "\n" + policies.Proxy.ForIntegration(p.Mount, p.Integration)
		}
	}
	return text, nil
}

// importPolicyText returns the policy for the KV folder in args. Vault would read * and + as patterns, which match other folders too.
func importPolicyText(args []string) (string, error) {
	if len(args) != 1 || strings.Trim(args[0], "/") == "" || strings.ContainsAny(args[0], "*+") {
		return "", errors.New("the policy import is for one folder of a KV engine: give its path without * and +, as in policy import secret/oracle")
	}

	path := strings.TrimLeft(args[0], "/")
	mount, folder, nested := strings.Cut(path, "//")
	if !nested {
		mount, folder, _ = strings.Cut(path, "/")
	}
	return policies.ImportFrom(mount, strings.Trim(folder, "/")), nil
}
