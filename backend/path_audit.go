package backend

import (
	"context"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const maxAuditLimit = 1000

func pathAudit(b *backend) *framework.Path {
	const synopsis = "Read the audit record: rotations, key renewals, changes, deletions, locks, passwords set elsewhere, changed roles and gaps."
	return &framework.Path{
		Pattern: "audit$",
		Fields: map[string]*framework.FieldSchema{
			"from": {Type: framework.TypeTime, Query: true, Description: "Start of the period."},
			"to":   {Type: framework.TypeTime, Query: true, Description: "End of the period, exclusive."},
			"after": {Type: framework.TypeString, Query: true, Description: "To read the next page, send the value that the previous page " +
				"returned in next."},
			"limit": {Type: framework.TypeInt, Query: true, Description: "Number of events per page, 1 to 1000 (default 1000)."},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(b.auditRead, primaryNode, "read", "audit-record",
				synopsis, responses("OK", map[string]*framework.FieldSchema{
					"events": {
						Type:     framework.TypeSlice,
						Required: true,
						Description: "Events, oldest first. Each event has time, kind, entry_type, name and actor. Where they apply, an event " +
							"also has entity_id, entity_name, result, reason, account, server_url, credential_version, alias, fields, values, " +
							"roles_added, roles_removed, gap_from, gap_to and before. The field before holds the earlier limits, users and " +
							"password ages.",
					},
					"next": {Type: framework.TypeString, Description: "To read the next page, send this value in the field after. " +
						"Absent on the last page."},
					"damaged":        {Type: framework.TypeInt, Description: "Number of unreadable events on this page. Absent if none."},
					"complete_since": {Type: framework.TypeTime, Required: true, Description: "Time from which the record is complete."},
				})),
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The engine keeps each event for audit_retention, even if you delete the entry that the event is
about. An event names the changed fields, and gives the new values of switches, limits and
dates. An event never contains a secret.

    vault read -format=json oracle-financials/audit from=2026-01-01 to=2027-01-01
`,
	}
}

func (b *backend) auditRead(ctx context.Context, req request) (*logical.Response, error) {
	query := store.AuditQuery{
		From:  get(req.fields, "from", time.Time{}),
		To:    get(req.fields, "to", time.Time{}),
		After: get(req.fields, "after", ""),
		Limit: get(req.fields, "limit", maxAuditLimit),
	}
	switch {
	case query.Limit < 1 || query.Limit > maxAuditLimit:
		return nil, usererror.BadRequest("limit must be from 1 to %d", maxAuditLimit)
	case !query.To.IsZero() && query.To.Before(query.From):
		return nil, usererror.BadRequest("to must not be before from")
	}

	page, err := b.store.ReadAudit(ctx, query)
	if err != nil {
		return nil, err
	}

	events := make([]any, len(page.Events))
	for i, event := range page.Events {
		events[i] = auditRow(event)
	}

	answer := &logical.Response{Data: map[string]any{"events": events, "complete_since": clock.Stamp(page.CompleteSince)}}
	addTexts(answer.Data, map[string]string{"next": page.Next})
	if len(page.Damaged) > 0 {
		answer.Data["damaged"] = len(page.Damaged)
		answer.AddWarning("these events are damaged and left out: " + usererror.SomeOf(page.Damaged))
	}
	return answer, nil
}

// auditRow returns an event as the audit path shows it, without the fields that do not apply to it.
func auditRow(e account.AuditEvent) map[string]any {
	row := map[string]any{
		"time":       clock.Stamp(e.Time),
		"kind":       string(e.Kind),
		"entry_type": e.EntryType,
		"name":       e.EntryName,
		"actor":      e.Actor,
	}
	addTexts(row, map[string]string{
		"result":     string(e.Result),
		"reason":     string(e.Reason),
		"account":    e.Username,
		"server_url": e.ServerURL,
		"alias":      e.CertificateAlias,
	})
	addLists(row, map[string][]string{"fields": e.Fields, "roles_added": e.RolesAdded, "roles_removed": e.RolesRemoved})
	addEntity(row, e.ActorEntity)

	// If the event describes a gap in the audit record, the gap's reason overwrites the field reason.
	addTimes(row, map[string]time.Time{"gap_from": e.Gap.From, "gap_to": e.Gap.To})
	addTexts(row, map[string]string{"reason": string(e.Gap.Reason)})

	if len(e.Values) > 0 {
		values := map[string]any{}
		addTexts(values, e.Values)
		row["values"] = values
	}
	if e.CredentialVersion > 0 {
		row["credential_version"] = e.CredentialVersion
	}
	if hasEarlierFacts := e.Before.Policy != ""; hasEarlierFacts {
		row["before"] = factsBeforeEvent(e)
	}
	return row
}

// factsBeforeEvent returns the limits, users and password ages that applied before an event.
func factsBeforeEvent(e account.AuditEvent) map[string]any {
	before := map[string]any{
		"policy":            e.Before.Policy,
		"password_max_age":  e.Before.MaxAgeSeconds,
		"directory_limit":   e.Before.MaxAgeFromDirectory,
		"rotation_period":   e.Before.PeriodSeconds,
		"rotation_schedule": e.Before.Cron,
		"rotation_window":   e.Before.WindowSeconds,
	}
	addTimes(before, map[string]time.Time{"password_set_time": e.Before.SetTime})
	addTexts(before, map[string]string{"password_set_source": e.Before.SetSource, "server_url": e.Before.ServerURL})
	if e.Before.SecretMaxAgeSeconds > 0 {
		before["client_secret_max_age"] = e.Before.SecretMaxAgeSeconds
	}
	if len(e.Before.Users) > 0 {
		before["users"] = userFactsAnswer(e.Before.Users)
	}
	return before
}
