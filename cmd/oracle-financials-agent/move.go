package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func moveCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "move MOVE",
		Short: "Give a pod the new address or CA that an administrator has permitted",
		Long: `Carries out the move that an administrator wrote to moves/MOVE, for all integrations and fusion
directories of the pod. The engine verifies each login at the new address, and leaves an entry
unchanged if that fails. Nobody reads a password, and passwords keep their age. The command needs
an operator's token (deploy/policies/operator.hcl).

` + bulkHelp,
		Example: `  oracle-financials-agent move prod --dry-run
  oracle-financials-agent move prod --yes`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || !engine.ValidName(args[0]) {
				return errors.New("move needs the name of one entry of moves/: see oracle-financials-agent move --help")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) { return c.move(ctx, args[0]) })
		},
	}
	s.confirmFlags(cmd)
	return cmd
}

func (c *connection) move(ctx context.Context, name string) (fleet.Report, error) {
	if len(c.config.Mounts) != 1 {
		return fleet.Report{}, errors.New("a move belongs to one mount: name it with --mount")
	}
	move, err := fleet.ReadMove(ctx, c.engine, c.config.Mounts[0], name)
	if err != nil {
		return fleet.Report{}, err
	}
	all, err := c.readMounts(ctx)
	if err != nil {
		return fleet.Report{}, err
	}
	if err := c.confirm(ctx, fmt.Sprintf("Send the logins of %s to %s?", move.From, move.To), "moved"); err != nil {
		return fleet.Report{}, err
	}
	bar := c.progress(move.Size(all.Mounts[0]))
	defer bar.End()
	return move.Run(ctx, c.engine, c.dryRun, bar.Add), nil
}
