package main

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// sweepTime is the default time limit of the sweep command.
	sweepTime = 15 * time.Minute
	// reportTime is the additional time for reading the statuses after a sweep.
	reportTime = time.Minute
)

// sweepOptions holds the flags of the sweep command.
type sweepOptions struct{ dryRun, failBeforeExpiry bool }

func sweepCommand(s *settings) *cobra.Command {
	var options sweepOptions
	cmd := &cobra.Command{
		Use:   "sweep",
		Short: "Run every check and rotation that is due, and wait until they end",
		Long: `Runs every check and rotation that is due in the configured mounts, and waits until all have
ended. Use it from cron, systemd timers and Kubernetes CronJobs. You can run it as often as you
like, because it skips everything that is not due. The engine also starts sweeps by itself. If
one is running, the command waits for it.

The output lists the rotations, the skipped integrations, and the checks that found a problem. The
exit code describes all integrations after the sweep, including those that were not due. A
directory or signer in trouble is shown, but does not change the exit code; status counts it.

A sweep sends no notifications, and a coming expiry is only a warning. With --fail-before-expiry,
the exit code is 2 whenever the daemon would send a critical reminder: in the last three days of an
integration's password or a signer's certificate. If a rotation is due in time, only the last day
counts.

The command stops waiting after 15m, or after the time in --timeout. Checks and rotations that have
started then continue in Vault.` + statusCodeHelp,
		Example: `  oracle-financials-agent sweep
  oracle-financials-agent sweep --dry-run
  */15 * * * *  oracle-financials-agent sweep --timeout 10m --config /etc/oracle-financials-agent/agent.yaml`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.sweep(cmd.Context(), options) },
	}

	cmd.Flags().BoolVar(&options.dryRun, "dry-run", false, "only show what would run, and why")
	cmd.Flags().BoolVar(&options.failBeforeExpiry, "fail-before-expiry", false, "exit with 2 also if a critical reminder of an expiry is due")
	return cmd
}

func planCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "plan",
		Short: "Show which checks and rotations are due",
		Long: `Lists the checks and rotations that are due, the longest overdue first. It also lists the
integrations that a sweep would skip, with the reason. The command changes nothing, and does the
same as sweep --dry-run.` + statusCodeHelp,
		Example: `  oracle-financials-agent plan
  oracle-financials-agent plan --output json | jq '.mounts[].results[]'`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.sweep(cmd.Context(), sweepOptions{dryRun: true}) },
	}
}

// sweep runs or plans a sweep, and then reads all statuses to compute the exit code.
func (s *settings) sweep(ctx context.Context, options sweepOptions) error {
	c, bounded, cancel, err := s.connect(ctx, sweepTime)
	if err != nil {
		return err
	}
	defer cancel()

	bar := c.progress(0)
	swept := oneshot.Sweep(bounded, c.engine, c.config.Mounts, options.dryRun, sweepProgress(bar))
	bar.Erase()

	// The read has a time limit of its own, so that there is a result even if the sweep has used up the command's.
	readCtx, cancelRead := context.WithTimeout(ctx, reportTime)
	defer cancelRead()
	mounts := oneshot.Read(readCtx, c.engine, c.config.Mounts)

	answer := output.Sweep{DryRun: options.dryRun, StatusAfter: c.estateOfMounts(mounts)}
	if options.failBeforeExpiry {
		for _, mount := range mounts {
			answer.StatusAfter.CriticalReminders = append(answer.StatusAfter.CriticalReminders, mount.CriticalReminders(answer.StatusAfter.Now)...)
		}
	}

	// A mount that can be neither swept nor read may have the same fault twice, which is shown once.
	for _, mount := range swept {
		if mount.Started {
			answer.Progresses = append(answer.Progresses, mount.Progress)
		}
		fault := output.FailedRequest{Mount: mount.Mount, Message: mount.ErrorText}
		if mount.ErrorText != "" && !slices.Contains(answer.StatusAfter.Faults, fault) {
			answer.StatusAfter.Faults = append(answer.StatusAfter.Faults, fault)
		}
	}

	c.printFaults(answer.StatusAfter.Faults)
	for _, due := range answer.StatusAfter.CriticalReminders {
		date := clock.Stamp(due.Expires) + account.OrEarlierSuffix(due.PasswordAgeAssumed)
		c.warn("%s: %s/%s expires on %s: renew it before then, or its applications lose access", program, due.Mount, due.EntryName, date)
	}
	return finish(c.proc.out, func(w io.Writer) error { return answer.Write(w, c.format, style(w, c.proc.environ)) }, answer.StatusAfter.ExitCode())
}

// sweepProgress returns a callback that shows the combined progress of all mounts on bar.
func sweepProgress(bar *output.Progress) func(estate.SweepProgress) {
	var mu sync.Mutex
	mounts := map[string]estate.SweepProgress{}
	return func(p estate.SweepProgress) {
		mu.Lock()
		defer mu.Unlock()
		mounts[p.Mount] = p
		done := 0
		due := 0
		for _, mount := range mounts {
			done += mount.Due - mount.Remaining
			due += mount.Due
		}
		bar.Set(done, due, "")
	}
}
