package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/once"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

// rotateTime is how long rotate may take by itself.
const rotateTime = 5 * time.Minute

func rotateCommand(s *settings) *cobra.Command {
	yes := false
	cmd := &cobra.Command{
		Use:   "rotate NAME",
		Short: "Rotate the password of one integration now, and wait for the result",
		Long: `The engine generates a password, sets it in Oracle, verifies it and gives it to applications. The
command does not show the password. Applications can read a working password at any time during
the rotation. The command prints each phase.

The command asks for confirmation. Without a terminal it needs --yes. The agent's own policy does
not allow rotations: use an operator's token (deploy/policies/operator.hcl).

Exit code:
  0 to 3  the password was rotated: the exit code of the integration's status (0: ok)
  1 to 3  the password was not rotated
  2       an operator must find out which password is current
  3       the result is not known yet when the time limit ends

The time limit is 5 minutes, or the value of --timeout. A rotation that has started continues in
Vault after it.`,
		Example: `  oracle-financials-agent rotate gl-prod
  oracle-financials-agent rotate gl-prod --yes --output json`,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return errors.New("rotate needs the name of one integration: see oracle-financials-agent rotate --help")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := s.confirm(args[0], yes); err != nil {
				return err
			}
			c, ctx, cancel, err := s.connect(cmd.Context(), rotateTime)
			if err != nil {
				return err
			}
			defer cancel()
			return c.rotate(ctx, args)
		},
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

// confirm asks a person, where there is one.
func (s *settings) confirm(name string, yes bool) error {
	if yes {
		return nil
	}
	if !term.IsTerminal(int(s.proc.in.Fd())) {
		return errors.New("nothing was rotated, because there is no terminal to ask for confirmation: use --yes to confirm")
	}
	fmt.Fprintf(s.proc.err, "Rotate the password of %s now? Enter yes to confirm: ", output.Line(name))
	answer, err := bufio.NewReader(s.proc.in).ReadString('\n')
	if err != nil || strings.TrimSpace(strings.ToLower(answer)) != "yes" {
		s.warn("Nothing was rotated.")
		return exitError(output.ExitWarning)
	}
	return nil
}

func (c *connection) rotate(ctx context.Context, args []string) error {
	names, err := c.names(ctx, args)
	if err != nil {
		return err
	}
	name := names[0]
	result, err := once.Rotate(ctx, c.engine, name, func(told once.Told) {
		if words := output.PhaseWords(told.Phase); words != "" { // else it has ended, and its outcome follows
			c.warn("%s: %s", c.label(name), words)
		}
		for _, warning := range told.Warnings {
			c.warn("%s: %s", c.label(name), warning)
		}
	})
	if err != nil {
		return explainLostResponse(name, err)
	}
	c.warn("%s: %s", c.label(name), outcomeWords(result))
	shown := output.Estate{Mounts: c.config.Mounts, Now: time.Now(), Statuses: []estate.Status{result.Status}}
	return c.showWith(shown, rotateCode(result))
}

// explainLostResponse says of a lost answer that the rotation may have begun.
func explainLostResponse(name once.Name, err error) error {
	var fault *engine.Fault
	if errors.As(err, &fault) && fault.Kind == engine.Unreachable {
		return fmt.Errorf("it is not known whether the rotation started (%w): run %s status %s/%s when Vault is available again", err, program, name.Mount, name.Name)
	}
	return err
}

// outcomeWords tells an outcome to a person.
func outcomeWords(result once.Rotation) string {
	switch result.Outcome {
	case once.Rotated:
		return fmt.Sprintf("rotated; version %d is the current password", result.Status.Version)
	case once.Nothing:
		if result.Status.RotationError != "" {
			return "not rotated, the old password stays current: " + result.Status.RotationError
		}
		return "not rotated, the old password stays current"
	case once.Unresolved:
		return "it is not known which password is current: follow the steps in the message below"
	case once.GoesOn:
	}
	return "not finished yet; the rotation continues in Vault, and the command status shows its result"
}

// rotateCode is the exit code of a rotation.
func rotateCode(result once.Rotation) int {
	code := output.ExitCode([]estate.Status{result.Status})
	switch result.Outcome {
	case once.Rotated:
		return code
	case once.Nothing:
		return max(code, output.ExitWarning)
	case once.Unresolved:
		return output.ExitCritical
	case once.GoesOn:
		if code == output.ExitCritical {
			return code
		}
	}
	return output.ExitUnknown
}
