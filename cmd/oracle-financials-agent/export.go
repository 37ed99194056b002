package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
)

func exportCommand(s *settings) *cobra.Command {
	var from, to string
	var selection fleet.Selection
	cmd := &cobra.Command{
		Use:   "export FOLDER",
		Short: "Write the audit record and an inventory to CSV and JSON files",
		Long: `Writes four files to FOLDER:
  events.csv     the period's rotations, key renewals, changes, deletions, locks and changed roles,
                 and the passwords that were set elsewhere
  inventory.csv  each Oracle user and each directory's client secret, and whether it kept its policy
  summary.csv    the period, the pods, the totals, the record's gaps, and what the engine cannot see
  export.json    the content of the three CSV files, as JSON

Give each export a new, dated folder. An earlier export is replaced only if its files are unchanged,
and the new one has all of its mounts, periods, pods, users and events.

The export covers every configured mount. With --pod, it has only that pod's integrations,
directories, signers and policies. It is an error if no integration matches.

The files contain no secret. The command needs a token with the policy deploy/policies/auditor.hcl
or operator.hcl. It stops after 1h, or after the time in --timeout. If it fails or is interrupted,
it leaves no partial file.

The exit code is 0 if the files were written, even if some users did not comply. Otherwise it is 3.`,
		Example: `  oracle-financials-agent export audit-2026 --from 2026-01-01 --to 2026-12-31
  oracle-financials-agent export audit-prod --pod abcd.fa.us2.oraclecloud.com
  oracle-financials-agent export --dry-run --from 2026-10-01`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 || (len(args) == 0 && !s.dryRun) {
				return errors.New("export needs one folder for its files: see oracle-financials-agent export --help")
			}

			period, err := export.ParsePeriod(from, to)
			if err != nil {
				return err
			}

			return s.bulk(cmd, func(ctx context.Context, c *connection) (fleet.Report, error) {
				snapshot, err := c.readMounts(ctx)
				if err != nil {
					return fleet.Report{}, err
				}

				if !selection.IsZero() {
					if _, err := selection.Select(snapshot.Statuses()); err != nil {
						return fleet.Report{}, err
					}
				}

				bar := c.progress(1)
				defer bar.Erase()

				x := export.Exporter{Engine: c.engine, Mounts: snapshot.Mounts, Period: period, Pods: selection.Pods, Progress: bar.Set}
				if s.dryRun {
					if len(args) > 0 {
						if err := x.CheckFolder(ctx, args[0]); err != nil {
							return fleet.Report{}, err
						}
					}
					summaries, err := x.Write(ctx, func(string) io.Writer { return io.Discard })
					return exportReport(fleet.Planned, summaries), err
				}

				summaries, err := x.WriteFolder(ctx, args[0])
				return exportReport(fleet.Done, summaries, fmt.Sprintf("Wrote %s to %s.", strings.Join(export.Files(), ", "), args[0])), err
			})
		},
	}

	cmd.Flags().StringVar(&from, "from", "", "first `DATE` of the period in UTC, or an RFC 3339 time (default: the start of the complete record)")
	cmd.Flags().StringVar(&to, "to", "", "last `DATE` of the period in UTC, or the RFC 3339 time before which it ends (default: now)")
	podFlag(cmd, &selection)
	s.dryRunFlag(cmd)
	return cmd
}

func exportReport(outcome fleet.Outcome, summaries []export.Summary, notes ...string) fleet.Report {
	report := fleet.Report{Notes: notes}
	for _, s := range summaries {
		result := fleet.Resultf(outcome, "events: %d; users: %d compliant, %d not compliant, %d unknown; the record is complete since %s",
			s.Events, s.Compliant, s.NotCompliant, s.Unknown, s.CompleteSince.Format(time.RFC3339))
		if !s.AllPods {
			result.Message += "; pods: " + cmp.Or(fleet.Abbreviate(s.Pods), "none")
		}
		result.Mount = s.Mount
		result.Name = "audit"
		if s.From.Before(s.CompleteSince) || s.Damaged > 0 {
			result.Warnings = []string{"the record begins later than the period or has damaged events, so events and deleted users may be missing"}
		}
		if len(s.Gaps) > 0 {
			result.Warnings = append(result.Warnings, "the record may lack events, as after a restore, from "+s.Gaps.String())
		}
		report.Results = append(report.Results, result)
	}

	return report
}
