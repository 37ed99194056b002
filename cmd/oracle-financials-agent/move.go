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
	var to string
	var fingerprints []string
	cmd := &cobra.Command{
		Use:   "move MOVE",
		Short: "Give a pod the new address or CA that an administrator has permitted",
		Long: `Carries out the move that an administrator wrote to moves/MOVE, for all integrations and fusion
directories of the pod. The engine verifies each login at the new address, and leaves an entry
unchanged if that fails. A password that is known not to work moves without a login, and the result
says so. Nobody reads a password, and passwords keep their age. The command needs an operator's
token (deploy/policies/operator.hcl).

Name the address that you expect with --to, and a new CA with --ca-fingerprint. If the move leads
elsewhere, nothing is sent. --to is required if MOVE permitted another target in the last seven
days, and --ca-fingerprint too if it permitted the same address without the new CA.

` + bulkHelp,
		Example: `  oracle-financials-agent move prod --to wxyz.fa.us2.oraclecloud.com --dry-run
  oracle-financials-agent move prod --to wxyz.fa.us2.oraclecloud.com --yes`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || !engine.ValidName(args[0]) {
				return errors.New("move needs the name of one entry of moves/: see oracle-financials-agent move --help")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			// An unset shell variable must not switch the comparison off.
			if cmd.Flags().Changed("to") && to == "" || cmd.Flags().Changed("ca-fingerprint") && len(fingerprints) == 0 {
				return errors.New("--to or --ca-fingerprint is empty: give it a value")
			}
			return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) {
				return c.move(ctx, args[0], to, fingerprints)
			})
		},
	}
	s.confirmFlags(cmd)
	cmd.Flags().StringVar(&to, "to", "", "move only if the new address is this `URL` or host")
	cmd.Flags().StringSliceVar(&fingerprints, "ca-fingerprint", nil, "move only if the new CA has this `SHA256` fingerprint; name each of a bundle")
	return cmd
}

func (c *connection) move(ctx context.Context, name, to string, fingerprints []string) (fleet.Report, error) {
	if len(c.config.Mounts) != 1 {
		return fleet.Report{}, errors.New("a move belongs to one mount: name it with --mount")
	}
	move, err := fleet.ReadMove(ctx, c.engine, c.config.Mounts[0], name)
	if err != nil {
		return fleet.Report{}, err
	}
	if err := move.CheckTarget(to, fingerprints); err != nil {
		return fleet.Report{}, err
	}
	all, err := c.readMounts(ctx)
	if err != nil {
		return fleet.Report{}, err
	}
	if err := c.confirm(ctx, fmt.Sprintf("Send the logins of %s to %s?", move.From, move.Target()), "moved"); err != nil {
		return fleet.Report{}, err
	}
	bar := c.progress(move.Size(all.Mounts[0]))
	defer bar.End()
	return move.Run(ctx, c.engine, c.dryRun, bar.Add), nil
}
