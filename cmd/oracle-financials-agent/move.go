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
		Short: "Give a pod the new URL or CA that an administrator has permitted",
		Long: `Gives all integrations of a pod, and its directories of type fusion, a new URL or a new CA. An
administrator has to permit this first, by writing moves/MOVE. The command itself needs an
operator's token (deploy/policies/operator.hcl). Nobody reads a password, and passwords keep their
age.

The engine verifies each login at the new URL, and leaves the entry unchanged if that fails. If
a password is already known not to work, its entry moves without a login, and the result says so.

Name the URL that you expect with --to, and a new CA with --ca-fingerprint. If the move leads
anywhere else, nothing is sent. Both flags are optional, unless moves/MOVE was changed in the last
seven days. If it permitted another target in that time, you need --to. If it permitted the same URL
without the new CA, you also need --ca-fingerprint.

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
			if (cmd.Flags().Changed("to") && to == "") || (cmd.Flags().Changed("ca-fingerprint") && len(fingerprints) == 0) {
				return errors.New("--to or --ca-fingerprint is empty: give it a value")
			}
			return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) {
				return c.move(ctx, args[0], to, fingerprints)
			})
		},
	}

	s.confirmFlags(cmd)
	cmd.Flags().StringVar(&to, "to", "", "move only if the target is this `URL` or host")
	cmd.Flags().StringSliceVar(&fingerprints, "ca-fingerprint", nil,
		"move only if the new CA has this `SHA256` fingerprint; repeat it for each CA of a bundle")
	return cmd
}

// move runs the named move, once its target has passed the comparison with --to and --ca-fingerprint and the operator has confirmed it.
func (c *connection) move(ctx context.Context, name, to string, fingerprints []string) (fleet.Report, error) {
	if len(c.config.Mounts) != 1 {
		return fleet.Report{}, errors.New("a move belongs to one mount: name it with --mount")
	}

	all, err := c.readMounts(ctx)
	if err != nil {
		return fleet.Report{}, err
	}

	move, err := fleet.ReadMove(ctx, c.engine, c.config.Mounts[0], name)
	if err != nil {
		return fleet.Report{}, err
	}
	if err := move.CheckTarget(to, fingerprints); err != nil {
		return fleet.Report{}, err
	}

	ctx, err = c.confirm(ctx, fmt.Sprintf("Move all entries of %s, and send their logins to %s?", move.Location(), move.TargetText()), "moved")
	if err != nil {
		return fleet.Report{}, err
	}

	bar := c.progress(move.RemainingEntryCount(all.Mounts[0]))
	defer bar.Erase()

	return move.Run(ctx, c.engine, c.dryRun, bar.Add), nil
}
