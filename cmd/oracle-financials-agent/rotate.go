package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// rotateTime is the default time limit for the rotation of one named integration.
	rotateTime = 5 * time.Minute
	// recentRotation sets the default for --before: a bulk rotation skips integrations rotated within this period. Otherwise,
	// repeating an interrupted command would rotate a pair twice and invalidate the password that applications still use.
	recentRotation = 12 * time.Hour
)

const rotateHelp = `Replaces the password of each selected integration. The engine generates the new password, sets it
in Oracle, verifies it with a login, and then gives it to applications. The command never shows it.
It asks for confirmation, so a script has to add --yes.

If the integration has one account, the old password stops working shortly before Vault serves the
new one. Applications fail until they read the password again. If it has a pair of accounts, the old
password works until the next rotation. After a leak, use replace, which ends both passwords.

With a single NAME, the command rotates a password of any age. It prints each phase, whether it
rotated, and the status. It waits for up to 5m, or for the time in --timeout, but does not wait for
a person to unlock the user. Exit code 0 means that the password was rotated and that the
integration is ok. Any other code means either that the rotation failed or is unfinished, or that it
succeeded and the integration has a problem. A script can tell these apart if it adds --before now
and --output json: the field result is then "done" only after a rotation.

With any other selection, or with --before, the command prints one result for each integration. It
leaves out those that were rotated in the last 12h, or after the time in --before, so that a second
run does only the remaining work. An integration without a password, such as a watched user, is
skipped if you name it, which fails the command, and is otherwise left unchanged. The time limit and
the exit codes below apply to this form.

An integration with auto_rotate=false is rotated only if you give its exact name, because an
application may keep a copy of its password. Any other selection skips it, which fails the command.
A rotation that has already begun is finished in either case. If such an integration is a pair that
was rotated in the last 12h, rotate NAME --yes fails, because copies may still have the old
password.`

func rotateCommand(s *settings) *cobra.Command {
	var selection fleet.Selection
	var before string
	rotateSelection := s.onSelection(&selection, nil, func(ctx context.Context, c *connection, t targets) ([]fleet.Result, error) {
		switch {
		case c.flags.Changed("before"): // the operator has chosen the time
		case len(selection.Names) == 1 && selection.OnlyNames(): // the dry run of a plain rotate NAME, which always rotates
			before = "now"
		default: // a second run leaves out what the first has rotated
			before = t.vaultTime().Add(-recentRotation).Format(time.RFC3339)
		}

		ctx, rotator, err := c.confirmRotations(ctx, t, before, rotationOffNotice(selection, t.selected)+"Rotate the passwords of")
		if err != nil {
			return nil, err
		}
		return c.runTasks(ctx, fleet.Tasks(t.selected, rotator.Rotate(selection))), nil
	})

	cmd := &cobra.Command{
		Use:   "rotate [NAME...]",
		Short: "Rotate passwords now, and wait for the results",
		Long:  rotateHelp + operatorHelp,
		Example: `  oracle-financials-agent rotate gl-prod
  oracle-financials-agent rotate --owner treasury --dry-run
  oracle-financials-agent rotate gl-prod --before now --yes --output json`,
		Args: selectionArgs(&selection),
		RunE: func(cmd *cobra.Command, args []string) error {
			// A plain rotate NAME shows each phase, and then the status. Any other call prints a table of results.
			isPlain := len(args) == 1 && selection.OnlyNames() && !s.dryRun && !s.flags.Changed("before")
			if !isPlain {
				return rotateSelection(cmd, args)
			}

			c, ctx, cancel, err := s.connect(cmd.Context(), rotateTime)
			if err != nil {
				return err
			}
			defer cancel()

			return c.rotate(ctx, args)
		},
	}

	s.selectionFlags(cmd, &selection)
	s.confirmFlags(cmd)
	cmd.Flags().StringVar(&before, "before", "", "rotate only passwords that were set before this `TIME`"+timeHelp)
	return cmd
}

// rotationOffNotice returns the sentence for a question that names the selected integrations whose rotation will not start, or "".
func rotationOffNotice(selection fleet.Selection, selected []estate.Status) string {
	var names []string
	for _, s := range selected {
		if s.RotationOff() && !selection.NamesExactly(s) {
			names = append(names, s.Name)
		}
	}

	if len(names) == 0 {
		return ""
	}
	return "No rotation will start for " + fleet.Abbreviate(names) + ", because auto_rotate is false. "
}

// rotate rotates one integration. It prints each phase, and then the status.
func (c *connection) rotate(ctx context.Context, args []string) error {
	names, err := c.names(ctx, args)
	if err != nil {
		return err
	}

	name := names[0]
	ctx, err = c.confirmRotation(ctx, name)
	switch {
	case errors.Is(err, errDeclined):
		c.warn("Nothing was rotated.")
		return exitError(output.ExitWarning)
	case err != nil:
		return err
	}

	result, err := oneshot.Rotate(ctx, c.engine, name, func(update oneshot.RotationProgress) {
		if words := output.DescribePhase(update.Phase); words != "" { // a finished rotation has no phase to print
			c.warn("%s: %s", c.label(name), words)
		}
		for _, warning := range update.Warnings {
			c.warn("%s: %s", c.label(name), warning)
		}
	})
	if err != nil {
		return explainLostResponse(name, err)
	}

	c.warn("%s: %s", c.label(name), describeOutcome(result))
	c.warn("%s", estate.ResultLocationText(result.Status.Location()))
	shown := c.estateOfAnswers([]oneshot.StatusResult{{Status: result.Status}})
	return c.showWithCode(c.detailed(shown), rotateCode(result))
}

// confirmRotation asks whether to rotate one integration, and returns the context for the work.
func (c *connection) confirmRotation(ctx context.Context, name oneshot.IntegrationRef) (context.Context, error) {
	asked, err := c.engine.Status(ctx, name.Mount, name.Name)
	if err != nil {
		return ctx, err
	}
	if !c.asks() {
		return ctx, checkNotRepeated(asked, clock.Now())
	}

	ctx, err = c.confirm(ctx, rotationQuestion(asked), "rotated")
	if err != nil || asked.Standby == nil {
		return ctx, err
	}

	// The users of a pair take turns. After another rotation, this one would end the password that the question promised to keep.
	now, err := c.engine.Status(ctx, name.Mount, name.Name)
	if err == nil && now.Username != asked.Username {
		err = errors.New("nothing was rotated, because the pair has changed to its other user since the question: if it needs another rotation, " +
			"run the command again")
	}
	return ctx, err
}

// checkNotRepeated returns an error if a rotation that nobody is asked about looks like the repetition of a command for a pair with
// copies. The copies may still have the password that the first rotation kept.
func checkNotRepeated(s estate.Status, now time.Time) error {
	recent := s.LastRotation != nil && now.Sub(*s.LastRotation) < recentRotation
	if s.Standby == nil || !s.RotationOff() || s.RotationInProgress() || !recent {
		return nil
	}
	return fmt.Errorf("nothing was rotated, because this pair has auto_rotate=false and was rotated on %s. Another rotation ends the password of "+
		"%s: when no application has a copy of that password, run `%s`", clock.Readable(*s.LastRotation), s.Standby.Username, s.PairRotationCommand())
}

// rotationQuestion returns the question before the rotation of one integration. For a pair, it says which user's password ends.
func rotationQuestion(s estate.Status) string {
	risk := copiesFail
	if s.Standby != nil {
		risk = fmt.Sprintf("The password of %s ends, so applications that keep a copy of it will fail, and can lock that user. "+
			"The password of %s works until the next rotation. ", s.Standby.Username, s.Username)
	}
	return risk + "Rotate the password of " + s.Location().Qualify(s.Name) + " now?"
}

// explainLostResponse wraps a network error with a warning that the rotation may have started anyway.
func explainLostResponse(name oneshot.IntegrationRef, err error) error {
	status := engine.FaultOf(err).HTTPStatus
	notRouted := status == http.StatusNotFound || status == http.StatusForbidden
	if engine.IsKind(err, engine.Unreachable) && !vaultauth.IsQuota(err) && !notRouted {
		return fmt.Errorf("it is not known whether the rotation started (%w): when Vault is available again, run %s",
			err, estate.AgentCommandLine("status", name.Mount, name.Name))
	}
	return err
}

func describeOutcome(result oneshot.RotationResult) string {
	s := result.Status
	switch result.Outcome {
	case oneshot.Rotated:
		return fmt.Sprintf("rotated; version %d is the current password", s.CredentialVersion)
	case oneshot.NotRotated:
		text := "not rotated, the old password stays current"
		switch {
		case result.CredentialVersionChanged:
			text = fmt.Sprintf("the rotation did not succeed, and version %d is the current password", s.CredentialVersion)
		case s.RotationError == "" && s.Reason != account.ReasonStandbyTrouble: // the engine may still be preparing the rotation
			text = "not rotated so far; to see whether the rotation starts later, run " + estate.AgentCommandLine("status", s.Mount, s.Name)
		}
		return strings.TrimSuffix(text+": "+s.RotationError, ": ")
	case oneshot.Unresolved:
		return "it is not known which password is current: the status below says what to do"
	case oneshot.Running:
	}

	return "not finished yet; the rotation continues in Vault, and this shows its result: " + estate.AgentCommandLine("status", s.Mount, s.Name)
}

// rotateCode returns the exit code for the rotation of one named integration.
func rotateCode(result oneshot.RotationResult) int {
	code := output.ExitCode([]estate.Status{result.Status})
	switch result.Outcome {
	case oneshot.Rotated:
		return code
	case oneshot.NotRotated:
		return max(code, output.ExitWarning)
	case oneshot.Unresolved:
		return output.ExitCritical
	case oneshot.Running:
		if code == output.ExitCritical {
			return code
		}
	}

	return output.ExitUnknown
}
