package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// changePasswordTime is the default time limit of change-password, which mostly waits for a person.
const changePasswordTime = 24 * time.Hour

// If the Vault token cannot be renewed, change-password refuses to begin with less than shortChange left, and warns with less than
// longChange, which includes the default wait after an unlock.
const (
	shortChange = 5 * time.Minute
	longChange  = 2 * time.Hour
)

const changeHelp = `Leads you through changing a password in Fusion by hand, so that no application locks the account
with the old one. It disables the integration, waits until applications have dropped the password,
and tells you when to set the new one. It then stores that, and enables the integration when Oracle
has accepted a login. Applications get no credential in between. Use it too if somebody has already
changed the password.

It also leads through an unlock, for which you need no password: answer keep in step 3. After an
unlock it waits for the policy's unlock_delay before it logs in.

The last line says what applications get. If you interrupt the command, the integration stays
disabled, and running it again continues. It stops after 24h, or after the time in --timeout.

The command needs a terminal and an operator's token (deploy/policies/operator.hcl). It renews the
token while it runs.

Exit code:
  0  applications get a password that Oracle has accepted, and the status is ok
  1  the integration is enabled, but you declined, skipped the login, or the status has a problem
  2  the integration is disabled
  3  the command could not start, or the result is not known`

func changePasswordCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:               "change-password NAME",
		Short:             "Change a password by hand, without locking the account",
		Long:              changeHelp,
		Example:           "  oracle-financials-agent change-password gl-prod",
		ValidArgsFunction: s.completeName,
		RunE:              s.changePassword,
	}
}

// changePassword guides a person at a terminal through the change of one integration's password.
func (s *settings) changePassword(cmd *cobra.Command, args []string) error {
	switch {
	case len(args) != 1:
		return errors.New("change-password takes the name of one integration, and asks for the password later")
	case s.output != string(output.Text):
		return errors.New("change-password has only text output: omit --output")
	case !term.IsTerminal(int(s.proc.in.Fd())):
		return errors.New("nothing was changed, because change-password needs a terminal: docs/runbook/expiry.md has the steps without it")
	}

	c, ctx, cancel, err := s.connect(cmd.Context(), changePasswordTime)
	if err != nil {
		return err
	}
	defer cancel()

	stop, err := c.keepLoggedIn(ctx)
	if err != nil {
		return err
	}
	defer stop()

	t, err := c.readTargets(ctx, fleet.Selection{Names: args}, func(named estate.Snapshot) bool {
		return slices.ContainsFunc(named.Statuses(), func(s estate.Status) bool { return estate.MayShareCause(s.State, s.Reason) })
	})
	if err != nil {
		return err
	}
	if len(t.selected) > 1 {
		return fmt.Errorf("change-password changes one integration at a time: choose one of %s", t)
	}
	if err := byhand.RefuseWatched(t.selected[0]); err != nil {
		return err
	}

	// If the pod refuses several users, this password may be right.
	symptom := t.selected[0].Symptom()
	if advice, refused := estate.CausesIn(t.all.Statuses()).PodAdvice(symptom.Reason, []estate.Symptom{symptom}); refused {
		c.warn("%s\n    %s", advice.Message, advice.RepairCommand)
	}

	width, isTerminal := terminalWidth(s.proc.out)
	person := byhand.NewTerminal(s.proc.in, s.proc.out, width, isTerminal && takesEscapes(runtime.GOOS, s.proc.environ))
	if code := byhand.ChangePassword(ctx, c.engine, person, t.selected[0], t.vaultTime()); code != output.ExitOK {
		return exitError(code)
	}
	return nil
}

// keepLoggedIn renews the Vault token until stop is called. It returns an error if the token would end during even a short change.
func (c *connection) keepLoggedIn(ctx context.Context) (stop func(), err error) {
	if end := c.session.ExtendOrReportExpiry(ctx, longChange); !end.IsZero() {
		ends := "Vault token ends at " + clock.Readable(end) + " and cannot be renewed"
		if time.Until(end) < shortChange {
			return nil, errors.New("nothing was changed, because your " + ends + ": log in to Vault again")
		}
		c.warn("Your %s. If the change takes longer, log in and run the command again.", ends)
	}

	if c.log.GetLevel() == hclog.Info { // routine lines would interrupt the questions
		c.log.SetLevel(hclog.Warn)
	}

	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { c.session.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}, nil
}
