package backend

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// These constants limit the integrations on one page of the report. A page of 1,000 is about 2 MB of JSON.
const (
	defaultReportLimit = 500
	maxReportLimit     = 1000
)

const apiLevelHelp = "Level of the engine's API. The agent refuses to work with an engine whose level is lower than the agent needs."

const reportHelp = `
The report has pages, ordered by the integrations' names. To get the next page, send the last
name of the current page in the field after. Read all pages once, and keep the revision of the
first page, so that you miss no change that happens between two pages. From then on, send that
revision in the field since to read only the changes.

If the response has full=true although you sent since, the engine cannot tell what has changed,
usually because it was restarted. Replace everything that you have stored with the new report.
Fields that change merely as time passes (days_until_expiry, held and usage) do not count as a
change.

    vault read oracle-financials/report
    vault read oracle-financials/report limit=100 after=gl-prod
    vault read oracle-financials/report since=4FQZ7K2M-17
`

func pathReport(b *backend) *framework.Path {
	return &framework.Path{
		Pattern: "report$",
		Fields: map[string]*framework.FieldSchema{
			"limit": {Type: framework.TypeInt, Query: true, Description: "Number of integrations per page, 1 to 1000 (default 500)."},
			"after": {Type: framework.TypeString, Query: true, Description: "To read the next page, send the name of the last integration on the " +
				"previous page."},
			"since": {
				Type:        framework.TypeString,
				Query:       true,
				Description: "Revision of an earlier report, to read only the changes since then.",
			},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(b.reportRead, activeNode, "read", "report",
				"Read the state of the whole mount: integrations by page or by change, and counts by state.",
				responses("The report.", map[string]*framework.FieldSchema{
					"generated_time": {Type: framework.TypeTime, Required: true, Description: "Time of the report."},
					"revision": {
						Type:        framework.TypeString,
						Required:    true,
						Description: "Revision of the report. To read only later changes, send this value in the field since.",
					},
					"full": {
						Type:        framework.TypeBool,
						Required:    true,
						Description: "False if the report has only the changes since the given revision.",
					},
					"counts": {Type: framework.TypeMap, Required: true, Description: "Number of integrations by state, for the whole mount."},
					"integrations": {
						Type:     framework.TypeSlice,
						Required: true,
						Description: "Status of each integration, ordered by name, " +
							"with name, username, server_url, modules_selected and policy.",
					},
					"access": {
						Type:        framework.TypeMap,
						Required:    true,
						Description: "Number of integrations by access (password, token, both or none), for the whole mount.",
					},
					"signers": {
						Type:     framework.TypeSlice,
						Required: true,
						Description: "All signers, each with its name and the fields of signers/:name. An unreachable signer also has the field " +
							"failures, with first_time and last_time.",
					},
					"password_end_time": {Type: framework.TypeTime, Description: "The deadline for the move to tokens, as set in config. Absent if never."},
					"directories": {
						Type:     framework.TypeSlice,
						Required: true,
						Description: "All directories, each with its name and the fields of directories/:name. An unreachable directory also has " +
							"the field failures, as a signer does.",
					},
					"deleted": {
						Type:        framework.TypeStringSlice,
						Required:    true,
						Description: "Names of integrations deleted since the given revision.",
					},
					"sweep": {
						Type:     framework.TypeMap,
						Required: true,
						Description: "State of the sweep: last_started_time, last_finished_time, lag_seconds and due. If nothing is due, reading " +
							"the report counts as a finished sweep.",
					},
					"version":   {Type: framework.TypeString, Required: true, Description: "Version of the plugin."},
					"api_level": {Type: framework.TypeInt, Required: true, Description: apiLevelHelp},
				})),
		},
		HelpSynopsis:    "State of the whole mount for monitoring: statuses, counts by state, and the sweep.",
		HelpDescription: reportHelp,
	}
}

// reportRead handles a read of the path report. It returns the state of the whole mount, and one page of the statuses of its integrations. If
// the request has since, the page has only the integrations that have changed after that revision.
func (b *backend) reportRead(_ context.Context, req request) (*logical.Response, error) {
	limit := get(req.fields, "limit", defaultReportLimit)
	after := get(req.fields, "after", "")
	if limit < 1 || limit > maxReportLimit {
		return nil, usererror.BadRequest("limit must be from 1 to %d", maxReportLimit)
	}

	// Time alone can change a state, as when a password expires. Mark those changes before listing them.
	now := clock.Now()
	b.engine.MarkTimeDrivenChanges(now)
	changes, err := b.cache.Changed(get(req.fields, "since", ""))
	if err != nil {
		return nil, err
	}

	counts, access := b.cache.Counts(now)

	// Find the first name that sorts after the last name of the previous page. Appending NUL makes the search skip that name itself.
	first, _ := slices.BinarySearch(changes.Names, after+"\x00")
	page := []any{}
	for _, name := range changes.Names[first:] {
		if len(page) == limit {
			break
		}
		if cached, found := b.cache.Integration(name); found {
			page = append(page, b.reportRow(req.MountPoint, name, cached, now))
		}
	}

	data := map[string]any{
		"generated_time": clock.Stamp(now),
		"revision":       changes.Cursor,
		"full":           changes.Full,
		"counts":         counts,
		"access":         access,
		"integrations":   page,
		"signers":        b.reportSigners(req.MountPoint, now),
		"directories":    b.reportDirectories(req.MountPoint, now),
		"deleted":        changes.Deleted,
		"sweep":          b.sweepHealth(now),
		"version":        b.version.Version,
		"api_level":      account.APILevel,
	}
	addTimes(data, map[string]time.Time{"password_end_time": b.cache.Config().PasswordsEnd()})
	return &logical.Response{Data: data}, nil
}

func (b *backend) reportSigners(mount string, now time.Time) []any {
	rows := []any{}
	for _, name := range b.cache.SignerNames() {
		if signer, found := b.cache.Signer(name); found {
			row := b.signerResponseData(mount, name, signer, now)
			row["name"] = name
			addFailureTimes(row, signer.ToAccount().UnreachableFailures())
			rows = append(rows, row)
		}
	}
	return rows
}

func (b *backend) reportRow(mount, name string, cached store.CachedIntegration, now time.Time) map[string]any {
	snapshot := b.cache.SnapshotOfCached(name, cached).WithMount(mount)
	integration := snapshot.Integration
	row := b.status(snapshot, cached.Entry, now)
	row["name"] = name
	row["modules_selected"] = selectedModuleCodes(integration.Modules)
	row["policy"] = cached.Entry.Policy
	return row
}

func (b *backend) reportDirectories(mount string, now time.Time) []any {
	rows := []any{}
	for _, name := range b.cache.DirectoryNames() {
		if directory, found := b.cache.Directory(name); found {
			row := b.directoryResponseData(mount, name, directory, now)
			row["name"] = name
			addFailureTimes(row, directory.Health.UnreachableFailures(directory.Entry.ToAccount(name)))
			rows = append(rows, row)
		}
	}
	return rows
}

// addFailureTimes adds the times of the first and the last failure to the report's row for an unreachable signer or directory.
func addFailureTimes(row map[string]any, fault account.FailureSeries) {
	if !fault.First.IsZero() {
		row["failures"] = map[string]any{"first_time": clock.Stamp(fault.First), "last_time": clock.Stamp(fault.Last)}
	}
}

// sweepHealth returns the backlog and the times of the last sweep. If nothing is due, it first records an empty sweep. The agent requests
// no sweep in that case, so the times would otherwise grow old, and monitoring would take the sweep for stalled.
func (b *backend) sweepHealth(now time.Time) map[string]any {
	due, lag := b.sweeper.Backlog(now)
	if due == 0 {
		b.sweeper.RecordEmpty(now)
	}

	health := map[string]any{"due": due, "lag_seconds": seconds(lag)}
	times := b.sweeper.LastSweepTimes()
	addTimes(health, map[string]time.Time{"last_started_time": times.Started, "last_finished_time": times.Finished})
	return health
}
