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

// asks reports whether the command asks for confirmation.
func (s *settings) asks() bool { return !s.yes && !s.dryRun }

// confirm asks a question on the terminal, unless --yes or --dry-run is set. The verb argument, such as "rotated", completes the
// error message "nothing was ...". The time limit starts again after the answer, so the work must use the returned context.
func (c *connection) confirm(ctx context.Context, question, verb string) (context.Context, error) {
	if !c.asks() {
		return ctx, nil
	}
	if !term.IsTerminal(int(c.proc.in.Fd())) {
		return ctx, fmt.Errorf("nothing was %s, because there is no terminal to ask for confirmation: use --yes to confirm", verb)
	}

	yes := false
	restarted := c.restartLimitAfter(func(ctx context.Context) { yes = c.askYes(ctx, question) })
	if !yes {
		return restarted, fmt.Errorf("nothing was %s, because %w", verb, errDeclined)
	}
	return restarted, nil
}

// askYes asks a question, and reports whether the person enters yes before ctx ends.
func (s *settings) askYes(ctx context.Context, question string) bool {
	fmt.Fprintf(s.proc.err, "%s Enter yes to confirm: ", output.PrintableLine(question))
	confirmed := make(chan bool, 1)
	go func() { // read in a goroutine, because Ctrl-C cancels ctx but does not interrupt the read
		line, err := bufio.NewReader(s.proc.in).ReadString('\n')
		confirmed <- err == nil && strings.EqualFold(strings.TrimSpace(line), "yes")
	}()

	select {
	case yes := <-confirmed:
		return yes
	case <-ctx.Done():
		return false
	}
}

// copiesFail precedes a question that confirms rotations.
const copiesFail = "Applications that keep a copy of an old password, even in a cache, will fail, and can lock the account. "

// confirmRotations asks for confirmation, and returns the context for the work and a Rotator that replaces the passwords set before
// the time in --before.
func (c *connection) confirmRotations(ctx context.Context, t targets, before, question string) (context.Context, fleet.Rotator, error) {
	cutoff, err := fleet.ParseCutoff(before, t.vaultTime())
	if err == nil {
		ctx, err = c.confirm(ctx, copiesFail+question+" "+t.String()+"?", "rotated")
	}

	if err == nil && !c.dryRun {
		if before == "now" { // the user needs the cutoff to resume this run, so print it now in case the process is killed
			c.warn("To continue this run later without rotating anything twice, use --before %s", cutoff.UTC().Format(time.RFC3339))
		}
		fleet.WaitPast(ctx, cutoff, t.vaultTime())
	}
	return ctx, fleet.Rotator{Engine: c.engine, Cutoff: cutoff}, err
}
