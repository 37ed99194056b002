package fleet_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// wantRow compares the last row of a name and user, in the form "compliance reason oldest_password_days".
func wantRow(m *mounttest.Mount, from, to time.Time, name, user, want string) {
	m.T.Helper()
	got := "no row"
	for _, u := range exportOf(m, from, to).Inventory {
		if u.Name == name && u.Username == user {
			got = fmt.Sprint(u.Compliance, " ", u.ComplianceReason, " ", u.OldestPasswordDays)
		}
	}
	if got != want {
		m.T.Errorf("%s from %s to %s: got %q, want %q", name, from, to, got, want)
	}
}

func TestUserWithoutPasswordCompliesOnlyByProvedInvalidation(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		want := func(from, to time.Time, row string) {
			t.Helper()
			m.Advance(time.Minute)
			wantRow(m, from, to, "gl", mounttest.User, row)
		}

		m.Put("retire/gl", nil)
		want(open, open, "unknown no_password 36")
		retired := time.Now()

		m.Advance(time.Minute)
		m.Put("retire/gl", fields{"invalidate": true})
		want(open, open, "compliant within_policy 36")
		want(open, retired, "unknown no_password 36")
		invalidated := time.Now()
		want(invalidated, open, "compliant no_password 0")

		quiet := time.Now()
		setElsewhere(m, mounttest.User, plantedPassword)
		m.Check()
		want(invalidated, open, "unknown no_password 0")
		want(invalidated, time.Now(), "unknown no_password 0")
		want(invalidated, quiet, "compliant no_password 0")
	})
}

func TestUnprovedEndOfPasswordIsUnknown(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*mounttest.Mount){
		"forgotten": func(m *mounttest.Mount) { m.Patch("integrations/gl", fields{"forget_former_users": mounttest.User}) },
		"unverified": func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainNotLoginStore: true}))
			m.Put("retire/gl/invalidate", nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withSignedPair(t, func(m *mounttest.Mount) {
				m.Put("retire/gl", nil)
				end(m)
				m.Advance(time.Minute)
				wantRow(m, time.Now().Add(-time.Second), open, "gl", mounttest.User, "unknown no_password 0")
			})
		})
	}
}

// withDirectorySecret runs body on a mount whose default policy limits client secrets to 100 days, and which has the directory idm.
func withDirectorySecret(t *testing.T, more func() fields, body func(m *mounttest.Mount, client string)) {
	t.Helper()
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.Put("policies/default", fields{"client_secret_max_age": "100d"})
		m.Put("directories/idm", m.DomainFields(more()))
		body(m, m.Read("directories/idm")["client_id"].(string))
	})
}

func dated() fields { return fields{"client_secret_set_time": ago(10 * day)} }

func undated() fields { return nil }

func regenerateDirectorySecret(m *mounttest.Mount, client, secret string) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetClientSecret(client, secret))
}

func TestDirectorySecretIsJudgedByItsAge(t *testing.T) {
	withDirectorySecret(t, dated, func(m *mounttest.Mount, client string) {
		m.Advance(70 * day)
		wantRow(m, open, open, "directories/idm", client, "compliant within_policy 80")
		mounttest.AssertFields(t, "at 80 days", m.Read("directories/idm"), fields{"state": "ok", "reason": "logged_in"})

		m.Advance(10 * day)
		mounttest.AssertFields(t, "at 90 days", m.Read("directories/idm"), fields{"state": "ok", "reason": "client_secret_old"})

		m.Advance(20 * day)
		regenerateDirectorySecret(m, client, "Second-Secret-2")
		m.Patch("directories/idm", fields{"client_secret": "Second-Secret-2", "client_secret_set_time": ago(0)})
		m.Advance(5 * day)
		mounttest.AssertFields(t, "with a new secret", m.Read("directories/idm"), fields{"state": "ok", "reason": "logged_in"})
		wantRow(m, open, open, "directories/idm", client, "not_compliant password_too_old 110")
		wantRow(m, time.Now().Add(-day), open, "directories/idm", client, "compliant within_policy 5")

		m.Delete("directories/idm")
		wantRow(m, open, open, "directories/idm", client, "not_compliant password_too_old 110")
	})
}

func TestDirectorySecretWithoutDateOrLimitIsUnknown(t *testing.T) {
	withDirectorySecret(t, undated, func(m *mounttest.Mount, client string) {
		m.Advance(day)
		wantRow(m, open, open, "directories/idm", client, "unknown age_assumed 1")

		m.Patch("directories/idm", dated())
		m.Put("policies/default", fields{"client_secret_max_age": 0})
		m.Advance(200 * day)
		wantRow(m, open, open, "directories/idm", client, "unknown no_limit 210")
	})
}

func TestNoWriteMakesDirectorySecretYounger(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(m *mounttest.Mount, client string){
		"the same write": func(m *mounttest.Mount, _ string) { m.Put("directories/idm", m.DomainFields(nil)) },
		"its own read":   func(m *mounttest.Mount, _ string) { m.Put("directories/idm", m.Read("directories/idm")) },
		"a later date": func(m *mounttest.Mount, _ string) {
			m.Patch("directories/idm", fields{"client_secret_set_time": ago(0)})
		},
		"no date": func(m *mounttest.Mount, _ string) { m.Patch("directories/idm", fields{"client_secret_set_time": nil}) },
		"a deletion": func(m *mounttest.Mount, _ string) {
			m.Delete("directories/idm")
			m.Put("directories/idm", m.DomainFields(nil))
		},
		"a copy": func(m *mounttest.Mount, _ string) {
			m.Put("directories/copy", m.DomainFields(nil))
			m.Delete("directories/idm")
			m.Put("directories/idm", m.DomainFields(nil))
		},
		"a mistyped secret in between": func(m *mounttest.Mount, _ string) {
			m.Patch("directories/idm", fields{"client_secret": "Mistyped-1", "verify_connection": false})
			m.Put("directories/idm", m.DomainFields(nil))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withDirectorySecret(t, dated, func(m *mounttest.Mount, client string) {
				want := fields{"client_secret_set_time": m.Read("directories/idm")["client_secret_set_time"], "reason": "client_secret_old"}
				m.Advance(95 * day)
				write(m, client)
				m.Restart()
				mounttest.AssertFields(t, "afterwards", m.Read("directories/idm"), want)
			})
		})
	}
}

func TestNewDirectorySecretIgnoresDateOfEarlierOne(t *testing.T) {
	withDirectorySecret(t, dated, func(m *mounttest.Mount, client string) {
		playbook := fields{"client_secret": "Second-Secret-2", "client_secret_set_time": m.Read("directories/idm")["client_secret_set_time"]}
		m.Advance(95 * day)
		regenerateDirectorySecret(m, client, "Second-Secret-2")
		want := fields{"client_secret_set_time": ago(0), "reason": "logged_in"}

		for range 2 {
			m.Patch("directories/idm", playbook)
			mounttest.AssertFields(t, "after the playbook", m.Read("directories/idm"), want)
			m.Advance(day)
		}
	})
}

func TestDirectoryOfEarlierReleaseIsAsOldAsItsLastWrite(t *testing.T) {
	withDirectorySecret(t, undated, func(m *mounttest.Mount, client string) {
		entry := m.Entry("directory/idm")
		delete(entry, "age")
		m.PutEntry("directory/idm", entry)
		m.Restart()

		m.Advance(50 * day)
		m.Put("directories/idm", m.DomainFields(nil))
		wantRow(m, open, open, "directories/idm", client, "unknown age_assumed 50")

		m.Advance(51 * day)
		wantRow(m, open, open, "directories/idm", client, "not_compliant password_too_old 101")
	})
}

func TestExportOfPodHasOnlyItsEntries(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		// The same simulator stands in for another pod, at its other address.
		other := mounttest.Alias(m.Sim.URL())
		m.Put("policies/lax", fields{"password_max_age": "200d"})
		m.Put("directories/other", m.FusionFields(fields{"url": other}))
		m.Put("integrations/test", m.Fields(fields{"server_url": other, "policy": "lax", "directory": "other"}))
		m.Put("integrations/gone", m.Fields(fields{"username": "API_GONE", "verify_connection": false}))
		m.Delete("integrations/gone")

		for pod, want := range map[string]string{
			m.Sim.URL() + "/": "[config/ directory/idm integration/gl integration/gone policy/default signer/fin] [directories/idm gl gl gone]",
			other:             "[config/ directory/other integration/test policy/default policy/lax] [test]",
		} {
			x := exportOf(m, open, open, pod)
			var entries, rows []string
			for _, e := range x.Events {
				entries = append(entries, e.EntryType+"/"+e.EntryName)
			}
			for _, u := range x.Inventory {
				rows = append(rows, u.Name)
			}

			slices.Sort(entries)
			if got := fmt.Sprint(slices.Compact(entries), rows); got != want {
				t.Errorf("%s: entries and rows = %s, want %s", pod, got, want)
			}
			if s := x.Summary[0]; s.Events != len(x.Events) || s.Compliant+s.NotCompliant+s.Unknown != len(rows) || len(s.Pods) != 1 || s.AllPods {
				t.Errorf("%s: summary = %+v, want the totals of one pod", pod, s)
			}
		}
	})
}

func TestExportOfMovedPodHasItsEarlierEvents(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	to := permitMove(m)
	wantMove(m, nil, "moved")

	events := exportOf(m, open, open, to).Events
	if !slices.ContainsFunc(events, func(e export.Event) bool { return e.Kind == "create" && e.EntryName == "gl" }) {
		t.Errorf("the creation of gl is not among the events: %+v", events)
	}
}
