package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// bulkTime is the default time limit of a bulk command, which acts on many integrations.
const bulkTime = time.Hour

const selectionHelp = `Select integrations by NAME, by a quoted pattern such as 'gl-*', or with --pod, --owner,
--directory, --signer and --state. An integration must match all the flags that you give. If you
repeat a flag, it must match one of the values. If several mounts have the same NAME, write
MOUNT/NAME. It is an error if no integration matches.`

const bulkHelp = `You can interrupt the command and run it again. It stops after 1h, or after the time in --timeout.
If it asks for confirmation, that time starts with your answer.

Exit code:
  0  everything succeeded, or needed no change
  1  some entries succeeded, and others failed, were skipped or are unfinished
  2  no entry succeeded
  3  the command did not start, and changed nothing`

// operatorHelp is the last part of the help text of each command that changes the selected integrations.
const operatorHelp = "\n\nThe command needs an operator's token (deploy/policies/operator.hcl).\n\n" + selectionHelp + "\n\n" + bulkHelp

// timeHelp ends the help of each flag --before.
const timeHelp = ", which is now or a time such as 2026-11-03T14:00Z"

// selectionFlags adds the selection flags to cmd. The caller sets Names from the arguments.
func (s *settings) selectionFlags(cmd *cobra.Command, selection *fleet.Selection) {
	flags := cmd.Flags()
	flags.BoolVar(&selection.All, "all", false, "select every integration of every configured mount")
	podFlag(cmd, selection)
	flags.StringArrayVar(&selection.Owners, "owner", nil, "select by `OWNER`")
	flags.StringArrayVar(&selection.Directories, "directory", nil, "select by the directory's `NAME`")
	flags.StringArrayVar(&selection.Signers, "signer", nil, "select by the signer's `NAME`")
	flags.StringArrayVar(&selection.States, "state", nil, "select by `STATE`, such as rejected or expiring")
	states := cobra.FixedCompletions(texts(account.States()), cobra.ShellCompDirectiveNoFileComp)
	_ = cmd.RegisterFlagCompletionFunc("state", states) // fails only for an unknown flag
	cmd.ValidArgsFunction = s.completeNames
}

func podFlag(cmd *cobra.Command, selection *fleet.Selection) {
	cmd.Flags().StringArrayVar(&selection.Pods, "pod", nil, "select by the pod's `URL` or host")
}

func (s *settings) dryRunFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&s.dryRun, "dry-run", false, "show what would happen, without a change or a login to Oracle")
}

// bulk logs in to Vault, calls work and prints the resulting report. It returns a nonzero exit code as an exitError.
func (s *settings) bulk(cmd *cobra.Command, work func(context.Context, *connection) (fleet.Report, error)) error {
	if s.output == string(output.Nagios) {
		return errors.New("a bulk command has no output for Nagios: use --output text or json")
	}

	c, ctx, cancel, err := s.connect(cmd.Context(), bulkTime)
	if err != nil {
		return err
	}
	defer cancel()

	report, err := work(ctx, c)
	if err != nil {
		return err
	}

	report.Command = cmd.Name()
	report.DryRun = s.dryRun
	return finish(s.proc.out, func(w io.Writer) error {
		if c.format == output.JSON {
			return report.WriteJSON(w, clock.Now())
		}
		return report.WriteText(w, len(c.config.Mounts) > 1)
	}, report.ExitCode())
}

// runTasks runs tasks within the mounts' concurrency limits, and shows progress on a terminal.
func (c *connection) runTasks(ctx context.Context, tasks []fleet.Task) []fleet.Result {
	bar := c.progress(len(tasks))
	defer bar.Erase()
	runner := fleet.Runner{DryRun: c.dryRun, Progress: bar.Add}
	if len(tasks) > 1 {
		runner.Limits = fleet.ReadLimits(ctx, c.engine, c.config.Mounts)
	}
	return runner.Run(ctx, tasks)
}

// readMounts reads the report of every mount. It fails if any mount cannot be read, because a command could then miss integrations.
func (c *connection) readMounts(ctx context.Context) (estate.Snapshot, error) {
	mounts := oneshot.Read(ctx, c.engine, c.config.Mounts)
	for _, mount := range mounts {
		if !mount.Up {
			return estate.Snapshot{}, fmt.Errorf("%s: %s", mount.Path, mount.ReadFault)
		}
	}
	return estate.Snapshot{Mounts: mounts}, nil
}

// selectionArgs returns a cobra argument validator that stores the arguments in selection.Names and validates the selection.
func selectionArgs(selection *fleet.Selection) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		selection.Names = args
		return selection.Validate()
	}
}

// targets holds the selected integrations, and the mounts from which they were selected.
type targets struct {
	all      estate.Snapshot // may lack the other integrations; see readTargets
	selected []estate.Status
}

// vaultTime returns the time at which the statuses were read, by Vault's clock.
func (t targets) vaultTime() time.Time { return t.all.Mounts[len(t.all.Mounts)-1].ReportGeneratedAt }

func (t targets) String() string { return fleet.NamesWithLocations(t.selected) }

// readTargets returns the selected integrations. For exact names it reads no others, unless needsOthers says so of the named ones. A nil
// needsOthers never does.
func (c *connection) readTargets(ctx context.Context, selection fleet.Selection, needsOthers func(named estate.Snapshot) bool) (t targets, err error) {
	enough := false
	if selection.OnlyNames() {
		t.all.Mounts, enough = oneshot.ReadNamed(ctx, c.engine, c.config.Mounts, selection.Names)
	}
	if !enough || (needsOthers != nil && needsOthers(t.all)) {
		if t.all, err = c.readMounts(ctx); err != nil {
			return targets{}, err
		}
	}

	t.selected, err = selection.Select(t.all.Statuses())
	return t, err
}

// selectionWork does a bulk command's work on the selected integrations. It returns an error only if it changed nothing.
type selectionWork func(context.Context, *connection, targets) ([]fleet.Result, error)

// onSelection returns the RunE function of a bulk command that acts on a selection. It passes needsOthers to readTargets.
func (s *settings) onSelection(selection *fleet.Selection, needsOthers func(estate.Snapshot) bool, work selectionWork) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) {
			t, err := c.readTargets(ctx, *selection, needsOthers)
			if err != nil {
				return fleet.Report{}, err
			}
			results, err := work(ctx, c, t)
			return fleet.Report{Results: results}, err
		})
	}
}
