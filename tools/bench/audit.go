package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/account"
)

const (
	auditDays         = 400
	auditEvents       = 20_000
	auditIntegrations = 100
)

// measureAudit compares a mount that has a full audit record with a new one. For comparison, 1,000 users with monthly rotations
// produce about 13,000 events in 400 days.
func (b *bench) measureAudit(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	const full = "full" // a plugin with another name gets its own process
	if err := cmp.Or(
		s.register(ctx, full, b.engine), s.mountEngine(ctx, full, full),
		s.fillPasswords(ctx, full, auditIntegrations), s.fillPasswords(ctx, engineName, auditIntegrations),
		s.fillAudit(ctx, full, b.scale(auditEvents)),
	); err != nil {
		return err
	}

	starts := map[string][]float64{}
	for range b.scale(15) {
		for _, mount := range []string{full, engineName} {
			began := time.Now()
			if err := s.restart(ctx, mount); err != nil {
				return err
			}
			starts[mount] = append(starts[mount], time.Since(began).Seconds())
		}
	}

	reads, err := s.reader().compare(ctx, 1, b.scale(24), full+"/creds/", engineName+"/creds/")
	if err != nil {
		return err
	}

	b.row("audit", "Read rate, relative to the new mount", ratios(reads[0].perSecond, reads[1].perSecond)...)
	b.row("audit", "Start time, relative to the new mount", ratios(starts[full], starts[engineName])...)
	var export usage
	err = b.export(ctx, s, full, b.scale(auditEvents), &export) // also proves that the engine finds the events
	b.set("auditExportSeconds", median(export.seconds))
	b.set("auditExportMemory", math.Ceil(export.peak))
	return err
}

// restart restarts the plugin at mount, and returns when it has loaded all integrations.
func (s *testbed) restart(ctx context.Context, mount string) error {
	if _, err := s.Client().Sys().ReloadPluginWithContext(ctx, &api.ReloadPluginInput{Mounts: []string{mount}}); err != nil {
		return err
	}
	_, err := s.reader().get(ctx, mount+"/report?limit=1")
	return err
}

// fillAudit spreads rotation events over the retention period. The engine's API cannot backdate events, so it writes them through
// sys/raw in the layout of rotation/store.
func (s *testbed) fillAudit(ctx context.Context, mount string, count int) error {
	var info struct{ UUID string }
	if err := s.read(ctx, "sys/mounts/"+mount, &info); err != nil {
		return err
	}

	return forEach(ctx, count, writers, func(ctx context.Context, n int) error {
		at := time.Now().UTC().AddDate(0, 0, -n%auditDays)
		user := n % auditIntegrations
		id := fmt.Sprintf("%s-%08x", at.Format(time.DateOnly+"/150405.000000000"), n)

		event, err := json.Marshal(account.AuditEvent{
			ID:        id,
			Time:      at,
			Kind:      account.AuditRotation,
			Result:    account.ResultRotated,
			Actor:     account.ActorEngine,
			EntryType: "integration",
			EntryName: integrationName(user),
			Username:  userName(user),
			ServerURL: s.pods.url(user),
		})

		entry := fmt.Sprintf(`{"storage_version":1,"event":%s}`, event)
		return cmp.Or(err, s.write(ctx, "sys/raw/logical/"+info.UUID+"/audit/"+id, map[string]any{"value": entry}))
	})
}
