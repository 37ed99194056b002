package main

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// completionTime limits how long a shell waits for the names of the integrations.
const completionTime = time.Second

// completeNames is the cobra.CompletionFunc of a command that takes the names of integrations.
func (s *settings) completeNames(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	names := slices.DeleteFunc(s.listNames(cmd), func(name string) bool {
		return !strings.HasPrefix(name, prefix) || slices.Contains(args, name)
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}

// completeName is like completeNames for a command that takes one name.
func (s *settings) completeName(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return s.completeNames(cmd, args, prefix)
}

// listNames returns the names that Vault lists within completionTime, and reports no errors. It asks only with an existing token,
// because a login could use up a secret ID or count towards the lockout of a role.
func (s *settings) listNames(cmd *cobra.Command) []string {
	quiet := *s
	quiet.flags = cmd.Flags()
	quiet.timeout = 0
	quiet.proc.err = io.Discard
	quiet.mounts = slices.Compact(slices.Sorted(slices.Values(s.mounts))) // cobra parses the flags twice for a completion

	loaded, err := quiet.load()
	method := loaded.Vault.Auth.Method
	usesExistingToken := method == config.MethodToken || method == config.MethodTokenFile
	if err != nil || !usesExistingToken {
		return nil
	}

	c, ctx, cancel, err := quiet.connect(cmd.Context(), completionTime)
	if err != nil {
		return nil
	}
	defer cancel()

	var names []string
	for _, mount := range c.config.Mounts {
		listed, _ := c.engine.List(ctx, mount, "status") // the other mounts may still answer
		for _, name := range listed {
			if engine.ValidName(name) { // the shell gets these as they are
				names = append(names, c.label(oneshot.IntegrationRef{Mount: mount, Name: name}))
			}
		}
	}

	return names
}
