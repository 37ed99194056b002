package receiver_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/test/mailbox"
)

// twelve returns a snapshot of twelve integrations on one pod, which are enough for a group.
func twelve(state account.State, severity account.Severity) *estate.Snapshot {
	mount := estate.Mount{Path: "m", Revision: "r", Up: true}
	for i := range 12 {
		name := fmt.Sprintf("gl%02d", i)
		mount.Statuses = append(mount.Statuses, estate.Status{
			Mount: "m", Name: name, State: state, Severity: severity, ServerURL: "https://pod.example.com",
			Username: "API_" + name, Message: "A diagnosis.", RepairCommand: "vault write -f m/check/" + name,
		})
	}
	return &estate.Snapshot{Mounts: []estate.Mount{mount}}
}

// Twelve warnings begin at midnight, during quiet hours. When those end at 07:00, the mail server defers everything for an hour.
func TestEmailIsGroupedDelayedAndRetriedByTheNotifier(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, midnight := newMailServer(t), time.Now()
		var probed atomic.Bool
		s.serve(config.TLSStart, mailbox.Options{Refuse: func(string) int {
			if !probed.Swap(true) { // the test at the start
				return 0
			}
			if time.Since(midnight) < 7*time.Hour {
				t.Error("an e-mail was sent during quiet hours")
			}

			if time.Since(midnight) < 8*time.Hour {
				return 451
			}
			return 0
		}})
		var snapshot atomic.Pointer[estate.Snapshot]
		snapshot.Store(twelve(account.StateLimited, account.SeverityWarning))
		notifier, err := notify.New(notify.Options{
			Source: func() estate.Snapshot { return *snapshot.Load() }, Disk: notify.Dir(t.TempDir()), Log: hclog.NewNullLogger(), PlanInterval: time.Minute,
		}, []notify.Destination{{Receiver: s.receiver(config.TLSStart), Settings: config.Receiver{
			Name: "ops", MinSeverity: account.SeverityWarning, RepeatInterval: 3 * time.Hour, SendResolved: true,
			QuietHours: []config.QuietHours{{From: 0, To: 7 * 60, TimeZone: "UTC"}},
		}}})
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(8*time.Hour-time.Second, func() {
			if len(s.inbox) > 0 {
				t.Error("an e-mail arrived in place of the test")
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), 12*time.Hour)
		defer cancel()
		time.AfterFunc(11*time.Hour, func() { snapshot.Store(twelve(account.StateOK, account.SeverityOK)) })
		notifier.Run(ctx)

		if len(s.inbox) != 3 {
			t.Fatalf("got %d e-mails, want the problem, a reminder and the end", len(s.inbox))
		}
		first := <-s.inbox
		if !strings.Contains(first.Body, "API_gl11") || !strings.Contains(first.Body, " vault write -f m/check/gl00\n") {
			t.Errorf("the last member or the first one's command is missing:\n%s", first.Text())
		}
		for range 2 {
			if m := <-s.inbox; m.Get("In-Reply-To") != first.Get("Message-ID") {
				t.Errorf("this is not in the thread of %s:\n%s", first.Get("Message-ID"), m.Raw)
			}
		}
	})
}
