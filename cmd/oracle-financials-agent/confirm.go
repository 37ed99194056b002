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

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/output"
)

var errDeclined = errors.New("you did not enter yes")

func (s *settings) confirmFlags(cmd *cobra.Command) {
	s.dryRunFlag(cmd)
	cmd.Flags().BoolVarP(&s.yes, "yes", "y", false, "do not ask for confirmation")
}

// confirm asks a question on the terminal, unless --yes or --dry-run is set. The verb argument, such as "rotated", completes the
// error message "nothing was ...".
func (s *settings) confirm(ctx context.Context, question, verb string) error {
	if s.yes || s.dryRun {
		return nil
	}
	if !term.IsTerminal(int(s.proc.in.Fd())) {
		return fmt.Errorf("nothing was %s, because there is no terminal to ask for confirmation: use --yes to confirm", verb)
	}

	fmt.Fprintf(s.proc.err, "%s Enter yes to confirm: ", output.PrintableLine(question))
	confirmed := make(chan bool, 1)
	go func() { // read in a goroutine, because Ctrl-C cancels ctx but does not interrupt the read
		line, err := bufio.NewReader(s.proc.in).ReadString('\n')
		confirmed <- err == nil && strings.EqualFold(strings.TrimSpace(line), "yes")
	}()

	select {
	case yes := <-confirmed:
		if yes {
			return nil
		}
	case <-ctx.Done():
	}
	return fmt.Errorf("nothing was %s, because %w", verb, errDeclined)
}

// copiesFail precedes each question that confirms a rotation.
const copiesFail = "Applications that keep a copy of an old password, even in a cache, will fail, and can lock the account. "

// confirmRotations asks for confirmation, and returns a Rotator that replaces the passwords set before the time in --before.
func (c *connection) confirmRotations(ctx context.Context, t targets, before, question string) (fleet.Rotator, error) {
	cutoff, err := fleet.ParseCutoff(before, t.vaultTime())
	if err == nil {
		err = c.confirm(ctx, copiesFail+question+" "+t.String()+"?", "rotated")
	}

	if err == nil && !c.dryRun {
		if before == "now" { // the user needs the cutoff to resume this run, so print it now in case the process is killed
			c.warn("To continue this run later without rotating anything twice, use --before %s", cutoff.UTC().Format(time.RFC3339))
		}
		fleet.WaitPast(ctx, cutoff, t.vaultTime())
	}
	return fleet.Rotator{Engine: c.engine, Cutoff: cutoff}, err
}
