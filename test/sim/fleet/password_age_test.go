//go:build sim

package fleet_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/export"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestRewritingPasswordDoesNotResetItsAge(t *testing.T) {
	t.Parallel()
	dated := func() fields { return fields{"password_set_time": ago(0)} }
	otherAddress := func(m *mounttest.Mount) fields {
		return m.Fields(dated(), fields{"server_url": mounttest.Alias(m.Sim.URL()), "verify_connection": false})
	}

	for name, renew := range map[string]func(m *mounttest.Mount){
		"new date":      func(m *mounttest.Mount) { m.Patch("integrations/gl", dated()) },
		"cleared date":  func(m *mounttest.Mount) { m.Patch("integrations/gl", fields{"password_set_time": nil}) },
		"same password": func(m *mounttest.Mount) { m.Write(dated()) },
		"another password and back": func(m *mounttest.Mount) {
			m.Patch("integrations/gl", fields{"password": "Other-1234", "verify_connection": false})
			m.Patch("integrations/gl", fields{"owner": "Ledger"})
			m.Write(dated())
		},
		"retired and stored again": func(m *mounttest.Mount) {
			m.AddSigner(nil)
			m.Patch("integrations/gl", fields{"signer": "fin", "password": nil, "replace_user": true})
			m.Write(dated())
		},
		"created again": func(m *mounttest.Mount) {
			m.Delete("integrations/gl")
			m.Advance(time.Second)
			m.Restart()
			m.Write(dated())
		},
		"created under another name and spelling": func(m *mounttest.Mount) {
			m.Delete("integrations/gl")
			m.Put("integrations/new", m.Fields(dated(), fields{"username": strings.ToLower(mounttest.User)}))
		},
		"created at another address before the deletion": func(m *mounttest.Mount) {
			m.Put("integrations/new", otherAddress(m))
			m.Delete("integrations/gl")
		},
		"written with another address": func(m *mounttest.Mount) {
			m.Put("integrations/gl", mounttest.Merge(otherAddress(m), fields{"replace_user": true}))
		},
		"made the standby and back": func(m *mounttest.Mount) {
			addStandby(m)
			m.Patch("integrations/gl", fields{
				"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "replace_user": true,
				"standby_username": mounttest.User, "standby_password": mounttest.Password,
			})
			m.Write(dated(), fields{"standby_username": "", "replace_user": true})
		},
		"stored by an earlier release": func(m *mounttest.Mount) {
			entry := m.Entry("integration/gl")
			delete(entry, "age")
			entry["password_set_time"] = ago(0)
			m.PutEntry("integration/gl", entry)
			m.Restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withAuditedMount(t, func(m *mounttest.Mount) {
				m.Advance(60 * day)
				renew(m)
				m.Advance(40 * day)
				users := exportOf(m, time.Now().Add(-day), open).Inventory
				if len(users) != 1 || users[0].ComplianceReason != export.PasswordTooOld || users[0].OldestPasswordDays != 100 {
					t.Errorf("got %+v", users)
				}
			})
		})
	}
}

func TestEventHasAgeOfReplacedPassword(t *testing.T) {
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("config", fields{"disable_automated_sweep": true})
		m.Put("directories/d", m.DomainFields(nil))
		m.Patch("integrations/gl", fields{"directory": "d"})

		adopt := func() {
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, "By-Hand-1234"))
			m.Put("reconcile/gl", fields{"action": "adopt", "password": "By-Hand-1234"})
		}
		for i, replace := range []func(){m.Rotate, m.Rotate, adopt} {
			m.Advance(80 * account.Day)
			m.Check()
			replace()
			events := auditEvents(m, nil)
			before := events[len(events)-1]["before"].(fields)
			if before["password_set_time"].(string) > mounttest.FormatTime(time.Now().Add(-79*account.Day)) || before["password_set_source"] == "assumed" {
				t.Errorf("replacement %d, on %s: %v", i, time.Now(), before)
			}
		}
	})
}

func TestRetiredPasswordCountsUntilItIsInvalidated(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Put("directories/d", m.DomainFields(nil))
		m.Patch("integrations/gl", fields{"signer": "fin", "directory": "d"})
		m.Put("retire/gl", fields{"force": true})
		m.Advance(10 * day)
		wantVerdicts(m, time.Now().Add(-day), open, mounttest.User+" no_password 0")

		m.Advance(100 * day)
		m.Check()
		m.Put("retire/gl", fields{"force": true, "invalidate": true})
		m.Advance(10 * day)
		m.Put("retire/gl", fields{"force": true, "invalidate": true}) // a second reset does not bring the old password back

		wantVerdicts(m, time.Now().Add(-20*day), open, mounttest.User+" not_invalidated 0")
		wantVerdicts(m, time.Now().Add(-day), open, mounttest.User+" no_password 0")
	})
}

func TestRetiredPasswordCountsUntilItsUserIsReleased(t *testing.T) {
	t.Parallel()
	withAuditedMount(t, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", fields{"signer": "fin"})
		m.Put("retire/gl", fields{"force": true})
		m.Advance(110 * day)
		m.Patch("integrations/gl", fields{"forget_former_users": mounttest.User})
		m.Advance(10 * day)
		wantVerdicts(m, time.Now().Add(-20*day), open, mounttest.User+" not_invalidated 0")
		wantVerdicts(m, time.Now().Add(-day), open, mounttest.User+" no_password 0")
	})
}

func TestUndatedPasswordIsUnknownWhileALimitOrScheduleApplies(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		policy  fields
		retired bool
		want    export.ComplianceReason
	}{
		"only a schedule":   {fields{"password_max_age": 0, "rotation_period": "90d"}, false, export.AgeAssumed},
		"no limit":          {fields{"password_max_age": 0}, false, export.NoLimit},
		"retired":           {fields{"password_max_age": "90d"}, true, export.AgeAssumed},
		"retired, no limit": {fields{"password_max_age": 0}, true, export.NoPassword},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Patch("policies/default", row.policy)
			source := account.DateAssumed
			if row.retired {
				m.AddSigner(nil)
				m.Patch("integrations/gl", fields{"signer": "fin", "password": nil, "replace_user": true})
				source = ""
			}

			m.Advance(2 * day)
			if users := exportOf(m, time.Now().Add(-day), open).Inventory; users[0].ComplianceReason != row.want || users[0].PasswordDateSource != source {
				t.Errorf("%s: got %+v", name, users)
			}
		})
	}
}

func TestInventoryHasOneRowPerUser(t *testing.T) {
	t.Parallel()
	const first, second = mounttest.User, mounttest.StandbyUser
	for name, c := range map[string]struct {
		setUp, change        func(m *mounttest.Mount)
		before, after, whole []string
	}{
		"replaced": {
			change: func(m *mounttest.Mount) { m.Patch("integrations/gl", setByHand(m, second, "By-Hand-1234")) },
			before: []string{first + " within_policy 59"}, after: []string{second + " within_policy 40"},
			whole: []string{first + " within_policy 60", second + " within_policy 40"},
		},
		"created again with another user": {
			change: func(m *mounttest.Mount) {
				m.Delete("integrations/gl")
				m.Write(setByHand(m, second, "By-Hand-1234"))
			},
			before: []string{first + " within_policy 59"}, after: []string{second + " within_policy 40"},
			whole: []string{first + " within_policy 60", second + " within_policy 40"},
		},
		"standby added": {
			change: addStandby,
			before: []string{first + " within_policy 59"}, after: []string{first + " password_too_old 100", second + " age_assumed 40"},
			whole: []string{first + " password_too_old 100", second + " age_assumed 40"},
		},
		"standby removed": {
			setUp: addStandby, change: func(m *mounttest.Mount) { m.Patch("integrations/gl", fields{"standby_username": nil}) },
			before: []string{first + " within_policy 59", second + " age_assumed 59"}, after: []string{first + " password_too_old 100"},
			whole: []string{first + " password_too_old 100", second + " age_assumed 60"},
		},
		"pair rotated and ended": {
			setUp: addStandby,
			change: func(m *mounttest.Mount) {
				m.Rotate()
				m.Patch("integrations/gl", fields{"standby_username": nil})
			},
			before: []string{first + " within_policy 59", second + " age_assumed 59"}, after: []string{second + " within_policy 40"},
			whole: []string{first + " within_policy 60", second + " age_assumed 60"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withAuditedMount(t, func(m *mounttest.Mount) {
				if c.setUp != nil {
					c.setUp(m)
				}
				m.Advance(60 * day)
				changed := time.Now()
				c.change(m)
				m.Advance(40 * day)

				wantVerdicts(m, open, changed.Add(-day), c.before...)
				wantVerdicts(m, changed.Add(day), open, c.after...)
				wantVerdicts(m, open, open, c.whole...)
				if u := exportOf(m, open, changed.Add(-day)).Inventory[0]; u.StandbyUsername != "" {
					t.Errorf("the row of the earlier period names the standby %s", u.StandbyUsername)
				}
			})
		})
	}
}
