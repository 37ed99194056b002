package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/once"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// checkTime is how long check may take by itself.
const checkTime = 15 * time.Minute

func checkCommand(s *settings) *cobra.Command {
	all := false
	cmd := &cobra.Command{
		Use:   "check NAME... | --all",
		Short: "Check integrations in Oracle now, each with one login",
		Long: `Verifies each credential now. A check logs in to Oracle once and reads one row from each finance
module. After a failed login the lockout guard holds further logins, so that Oracle does not lock
the account. The command then shows the last known state, and gives the reason on standard error.
If one check fails, the others continue.

NAME is the name of an integration. If several mounts have an integration of that name, put the
mount before it: oracle-financials/gl-prod. --all checks every integration of every configured
mount, even if its check is not due. To run only due checks, use sweep.

The time limit is 15 minutes, or the value of --timeout.`,
		Example: `  oracle-financials-agent check gl-prod
  oracle-financials-agent check gl-prod ap-prod --timeout 90s
  oracle-financials-agent check --all --output json`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(_ *cobra.Command, args []string) error {
			if all != (len(args) == 0) {
				return errors.New("check needs the names of integrations, or --all: see oracle-financials-agent check --help")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			c, ctx, cancel, err := s.connect(cmd.Context(), checkTime)
			if err != nil {
				return err
			}
			defer cancel()
			return c.check(ctx, args)
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "check every integration of every configured mount")
	return cmd
}

// check checks the named integrations, or without names all that there are.
func (c *connection) check(ctx context.Context, args []string) error {
	var faults []output.Fault
	names, err := c.names(ctx, args)
	if err != nil {
		return err
	}
	if len(args) == 0 {
		read := c.estateOfMounts(once.Read(ctx, c.engine, c.config.Mounts))
		faults = read.Faults
		for _, status := range read.Statuses {
			names = append(names, once.Name{Mount: status.Mount, Name: status.Name})
		}
	}
	bar := c.progress(len(names))
	answers := once.Check(ctx, c.engine, names, func(answer once.Answer) { bar.Add(answer.Name.Name) })
	bar.End()
	for _, answer := range answers {
		for _, warning := range answer.Warnings {
			c.warn("%s: %s", c.label(answer.Name), warning)
		}
	}
	shown := c.estateOfAnswers(answers)
	shown.Faults = append(faults, shown.Faults...)
	return c.show(shown)
}
