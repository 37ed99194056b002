//go:build sim

package installation_test

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// This file compares what mails and the export say about the age of a client secret with its real age.

// secretMaxAge is the policy's client_secret_max_age.
const secretMaxAge = 365 * day

func isAboutAge(m receiver.Message) bool { return m.Reason == string(account.ReasonClientSecretOld) }

// wantOldSecretsAnnounced asserts that a mail has named each secret that is within expiry_warning of its limit (guarantees 8 and 9).
func (w *world) wantOldSecretsAnnounced() {
	for name, c := range w.clients {
		age := time.Since(c.generated)
		if age < secretMaxAge-expiryWarning+day {
			continue
		}
		if s := w.readStatus("status/" + name); s.Severity == "ok" || !w.mail.tellsOf(name) {
			w.fail("guarantee 9: the secret of %s is %d days old, and no mail says so; it is %s: %s", name, age/day, s.Severity, s.Message)
		}
	}
}

// wantExported asserts that the export since the given time judges each client secret by its real age (guarantee 8). The verdict may be
// unknown only if the record is incomplete. As docs/audit.md says, a restore can make a secret look too old.
func (w *world) wantExported(from time.Time) {
	if !w.hasSecrets() {
		return
	}

	rows := w.inventory(from)
	for name, c := range w.clients {
		i := slices.IndexFunc(rows, func(u export.User) bool { return u.Name == name && u.ClientID == c.noted.ID })
		if i < 0 {
			w.fail("guarantee 8: the export has no row for the client of %s: %+v", name, rows)
		}

		want := export.WithinPolicy
		if c.lastOld.After(from) || time.Since(c.generated) > secretMaxAge {
			want = export.PasswordTooOld
		}
		got := rows[i].ComplianceReason
		restoredOld := got == export.PasswordTooOld && c.lastRestoredOld.After(from)
		if got != want && got != export.RecordIncomplete && !restoredOld {
			w.fail("guarantee 8: the export since %s judges the secret of %s as %s, want %s", from.Format(time.DateTime), name, got, want)
		}
		if got := rows[i].ClientSecretSetAt; !got.Equal(c.generated) {
			w.fail("guarantee 8: the export dates the secret of %s %s, want %s", name, got, c.generated)
		}
	}
}

// inventory returns the rows of an operator's export from the given time until now.
func (w *world) inventory(from time.Time) []export.User {
	source := engine.New(w.vault)
	x := export.Exporter{
		Engine:   source,
		Mounts:   []estate.Mount{readReport(w.t.Context(), source, estate.Mount{Path: mountPath})},
		Period:   export.Period{From: from},
		Progress: func(int, int, string) {},
	}

	var document bytes.Buffer
	_, err := x.Write(w.t.Context(), func(name string) io.Writer {
		if name == "export.json" {
			return &document
		}
		return io.Discard
	})
	w.must(err)

	var exported struct{ Inventory []export.User }
	w.must(json.Unmarshal(document.Bytes(), &exported))
	return exported.Inventory
}
