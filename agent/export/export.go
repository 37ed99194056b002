// Package export writes the audit record and an inventory of integrations for a period, as CSV and JSON.
//
// Events are written page by page, so memory grows only with the number of integrations. Replacing an export takes a digest of each event.
package export

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// Schema identifies the JSON form of an export. Fields may be added, but existing ones do not change.
const Schema = "oracle-financials.export/v1"

// Engine is the part of *engine.Client that an export uses.
type Engine interface {
	Read(ctx context.Context, mount, path string, query url.Values, out any) error
	List(ctx context.Context, mount, path string) ([]string, error)
}

// Event is an entry of the audit record. Add fields at the end to keep the CSV column order.
type Event struct {
	Time              time.Time                   `json:"time"`
	Mount             string                      `json:"mount"`
	Kind              account.AuditKind           `json:"kind"`
	EntryType         string                      `json:"entry_type"`
	EntryName         string                      `json:"name"`
	Actor             string                      `json:"actor"`
	Result            account.AuditResult         `json:"result,omitempty"`
	Reason            string                      `json:"reason,omitempty"`
	Username          string                      `json:"account,omitempty"`
	ServerURL         string                      `json:"server_url,omitempty"`
	CredentialVersion json.Number                 `json:"credential_version,omitempty"`
	Fields            []string                    `json:"fields,omitempty"`
	RolesAdded        []string                    `json:"roles_added,omitempty"`
	RolesRemoved      []string                    `json:"roles_removed,omitempty"`
	CertificateAlias  string                      `json:"alias,omitempty"`
	Before            *account.PasswordAuditFacts `json:"before,omitempty"`
	EntityID          string                      `json:"entity_id,omitempty"`
	EntityName        string                      `json:"entity_name,omitempty"`
	Values            map[string]string           `json:"values,omitempty"`
	GapFrom           time.Time                   `json:"gap_from,omitzero"`
	GapTo             time.Time                   `json:"gap_to,omitzero"`
}

func (e Event) changes(fields ...string) bool {
	return slices.ContainsFunc(e.Fields, func(field string) bool { return slices.Contains(fields, field) })
}

// Summary describes the export of one mount.
type Summary struct {
	Mount            string    `json:"mount"`
	From             time.Time `json:"from"`
	To               time.Time `json:"to"`
	Generated        time.Time `json:"generated_time"`
	CompleteSince    time.Time `json:"record_complete_since"`
	Complete         bool      `json:"record_covers_period"`
	Events           int       `json:"events"`
	Compliant        int       `json:"compliant"`
	NotCompliant     int       `json:"not_compliant"`
	Unknown          int       `json:"unknown"`
	Gaps             Gaps      `json:"gaps,omitempty"` // the gaps that overlap the period
	Damaged          int       `json:"damaged_events"`
	AuditLimitations []string  `json:"not_recorded"` // what the engine cannot see
	Pods             []string  `json:"pods"`         // the hosts of the pods that the export covers; nil in the exports of earlier releases
	AllPods          bool      `json:"all_pods"`     // no pod was left out
}

// An Exporter exports the audit record and the inventory of some mounts.
type Exporter struct {
	Engine   Engine
	Mounts   []estate.Mount
	Period   Period                             // a zero From means the start of the audit record; a zero To means now
	Pods     []string                           // URLs, hosts or patterns, as in fleet.Selection; none selects the whole of each mount
	Progress func(done, total int, name string) // reports how many days of the audit record have been read
}

// Write writes the export. It calls open to get a writer for each name in Files.
func (e Exporter) Write(ctx context.Context, open func(name string) io.Writer) ([]Summary, error) {
	document := bufio.NewWriter(open(jsonFile))
	fmt.Fprintf(document, `{"schema": %q`, Schema)
	events := newTableWriter[Event](bufio.NewWriter(open(eventsFile)), document, "events")
	var summaries []Summary
	var users []User
	for _, mount := range e.Mounts {
		summary, rows, err := e.writeMount(ctx, mount, events)
		if err != nil {
			return nil, fmt.Errorf("export %s: %w", mount.Path, err)
		}
		summaries = append(summaries, summary)
		users = append(users, rows...)
	}

	err := cmp.Or(
		events.close(),
		newTableWriter[User](bufio.NewWriter(open(inventoryFile)), document, "inventory").close(users...),
		newTableWriter[Summary](bufio.NewWriter(open(summaryFile)), document, "summary").close(summaries...),
	)

	fmt.Fprintln(document, "}")
	return summaries, cmp.Or(err, document.Flush())
}

// writeMount writes the events of one mount that lie in the period, and returns the mount's summary and inventory.
func (e Exporter) writeMount(ctx context.Context, mount estate.Mount, events *tableWriter[Event]) (Summary, []User, error) {
	// The first page says since when the record is complete, which is where the period begins by default.
	record := pager{engine: e.Engine, mount: mount.Path, limit: maxPageSize}
	page, err := record.read(ctx, "")
	if err != nil {
		return Summary{}, nil, err
	}
	schedules, err := e.readSchedules(ctx, mount)
	if err != nil {
		return Summary{}, nil, err
	}

	s, err := e.newSummary(mount, page.CompleteSince)
	if err != nil {
		return Summary{}, nil, err
	}

	scope, err := e.readScope(ctx, mount)
	if err != nil {
		return Summary{}, nil, err
	}

	// The inventory takes the events of every pod, because a gap or a policy may concern them all.
	now := endOfReport(mount)
	period := Period{From: s.From, To: s.To}
	inventory := newComplianceCalculator(period, s.CompleteSince, schedules)
	dayOfRecord := func(at time.Time) int { return max(0, int(at.Sub(s.CompleteSince).Hours()/24)) + 1 }

	for {
		inventory.addPage(page.Events, now)
		written, err := writeEvents(events, page.Events, mount.Path, period, scope)
		if err != nil {
			return Summary{}, nil, err
		}
		s.Events += written
		s.Damaged += page.Damaged
		if len(page.Events) > 0 {
			e.Progress(dayOfRecord(page.Events[0].Time), dayOfRecord(now), "days of "+mount.Path)
		}

		if page.Next == "" {
			break
		}
		if page, err = record.read(ctx, page.Next); err != nil {
			return Summary{}, nil, err
		}
	}

	inventory.hasUnreadableEvent = s.Damaged > 0
	users := slices.DeleteFunc(inventory.finish(mount, now), func(u User) bool { return !scope.hasUser(u) })
	s.Pods = scope.pods(users)
	s.Gaps = inventory.gaps
	s.Complete = !period.From.Before(s.CompleteSince) && s.Damaged == 0 && len(inventory.gaps) == 0
	s.countVerdicts(users)
	return s, users, nil
}

// newSummary returns the summary of a mount without what only the events can show.
func (e Exporter) newSummary(mount estate.Mount, completeSince time.Time) (Summary, error) {
	now := endOfReport(mount)
	s := Summary{
		Mount:            mount.Path,
		From:             cmp.Or(e.Period.From, completeSince),
		To:               clock.Earlier(cmp.Or(e.Period.To, now), now),
		Generated:        mount.ReportGeneratedAt,
		CompleteSince:    completeSince,
		AuditLimitations: auditLimitationTexts(),
		AllPods:          len(e.Pods) == 0,
	}
	if !s.From.Before(s.To) {
		return Summary{}, fmt.Errorf("the period from %s to %s is empty: correct --from or --to", clock.Stamp(s.From), clock.Stamp(s.To))
	}
	return s, nil
}

// endOfReport returns the end of the second in which a mount was read. The engine rounds its time down, and that second may have events.
func endOfReport(mount estate.Mount) time.Time { return mount.ReportGeneratedAt.Add(time.Second) }

// writeEvents writes those of a mount's events that lie in the period and the scope, and returns their number.
func writeEvents(to *tableWriter[Event], events []Event, mount string, period Period, scope *podScope) (written int, err error) {
	for _, e := range events {
		if !period.contains(e.Time) || !scope.hasEvent(e) {
			continue
		}

		e.Mount = mount
		if err := to.write(e); err != nil {
			return written, err
		}
		written++
	}
	return written, nil
}

func (s *Summary) countVerdicts(users []User) {
	counts := map[Verdict]int{}
	for _, u := range users {
		counts[u.Compliance]++
	}

	s.Compliant = counts[Compliant]
	s.NotCompliant = counts[NotCompliant]
	s.Unknown = counts[Unknown]
}

// readSchedules returns the schedules of the policies in use, by name. A policy that cannot be read has only unreadable integrations.
func (e Exporter) readSchedules(ctx context.Context, mount estate.Mount) (map[string]account.RotationSchedule, error) {
	names, err := e.Engine.List(ctx, mount.Path, "policies")
	if err != nil {
		return nil, err
	}

	schedules := map[string]account.RotationSchedule{}
	for _, name := range names {
		if !slices.ContainsFunc(mount.Statuses, func(s estate.Status) bool { return s.Policy == name && !s.Unreadable() }) {
			continue
		}

		var s account.RotationSchedule
		if err := e.Engine.Read(ctx, mount.Path, "policies/"+name, nil, &s); err != nil {
			return nil, err
		}
		schedules[name] = s
	}
	return schedules, nil
}

// Bounds of the number of events in a page.
const (
	maxPageSize = 1000
	minPageSize = 10
)

type auditEventPage struct {
	Events        []Event   `json:"events"`
	Damaged       int       `json:"damaged"`
	Next          string    `json:"next"`
	CompleteSince time.Time `json:"complete_since"`
}

// A pager reads the audit record of a mount.
type pager struct {
	engine Engine
	mount  string
	limit  int
}

// read returns the page that follows the cursor. After a server error it retries with smaller pages, because Vault fails a request if the
// response is too large for its audit log, as can happen with syslog.
func (p *pager) read(ctx context.Context, after string) (auditEventPage, error) {
	for ; ; p.limit /= 10 {
		var next auditEventPage
		err := p.engine.Read(ctx, p.mount, "audit", url.Values{"after": {after}, "limit": {strconv.Itoa(p.limit)}}, &next)
		if err == nil && next.CompleteSince.IsZero() {
			err = errors.New("the audit record has not started yet: try again in a minute")
		}
		if p.limit == minPageSize || !engine.IsKind(err, engine.Broken) {
			return next, err
		}
	}
}

// ParsePeriod parses --from and --to, either of which may be empty. For a date without a time, the period includes that whole UTC day.
func ParsePeriod(from, to string) (Period, error) {
	start, fromErr := parseBound("--from", from, 0)
	end, toErr := parseBound("--to", to, 1)
	return Period{start, end}, cmp.Or(fromErr, toErr)
}

func parseBound(flag, text string, addDays int) (time.Time, error) {
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day.AddDate(0, 0, addDays), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil && text != "" {
		return at, fmt.Errorf("%s is not a date: write it as 2026-12-31 or 2026-12-31T23:00:00+01:00", flag)
	}
	return at.UTC(), nil
}
