package fleet_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	day             = 24 * time.Hour
	plantedPassword = "Planted-Horse-9"
)

// withSignedPair runs body in fake time on the pair gl, which has an identity domain, and whose applications have read tokens for 36 days.
func withSignedPair(t *testing.T, body func(*mounttest.Mount)) {
	t.Helper()
	t.Parallel()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Put("directories/idm", m.DirectoryKinds()["identity_domain"])
		m.Patch("integrations/gl", fields{
			"signer": "fin", "directory": "idm", "standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword,
		})
		proveMoveToTokens(m)
		m.Advance(time.Minute)
		body(m)
	})
}

// proveMoveToTokens lets an application read tokens for 36 days, and stores its last read by a check.
func proveMoveToTokens(m *mounttest.Mount) {
	for range 2 {
		m.Read("token/gl")
		m.Advance(18 * day)
	}
	m.Read("token/gl")
	m.Check()
}

// wantResets asserts the result for each user in the response of an invalidation.
func wantResets(m *mounttest.Mount, path string, sent fields, want map[string]string) fields {
	m.T.Helper()
	data := m.Put(path, sent).Data
	got := map[string]string{}
	users, _ := data["users"].([]fields)
	for _, user := range users {
		got[user["username"].(string)] = fmt.Sprint(user["result"], " ", user["complete"])
	}
	if !maps.Equal(got, want) {
		m.T.Errorf("%s %v: users = %v, want %v", path, sent, users, want)
	}
	return data
}

func wantLogsIn(m *mounttest.Mount, user, password string, want bool) {
	m.T.Helper()
	if reason, err := m.Sim.Pod().TryPassword(user, password); err != nil || (reason == oraclesim.ReasonAccepted) != want {
		m.T.Errorf("login of %s = %s, %v; want accepted = %t", user, reason, err, want)
	}
}

func wantInvalidated(m *mounttest.Mount, want bool) {
	m.T.Helper()
	if got := m.Read("status/gl")["password_invalidated"] == true; got != want {
		m.T.Errorf("password_invalidated = %t, want %t", got, want)
	}
}

func endPair(m *mounttest.Mount) {
	m.T.Helper()
	m.Patch("integrations/gl", fields{"standby_username": nil, "standby_password": nil})
	m.Advance(time.Minute)
}

func both(result string) map[string]string {
	return map[string]string{mounttest.User: result, mounttest.StandbyUser: result}
}

func TestIgnoredInvalidationIsUnverifiedAndLocksNoAccount(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainNotLoginStore: true}))
		m.RefusedAs(usererror.RotationFailed, write, "retire/gl", fields{"invalidate": true})
		wantLogsIn(m, mounttest.User, mounttest.Password, true)
		wantInvalidated(m, false)

		m.Advance(3 * day)
		if failed := m.Sim.Pod().FailedInARow(mounttest.StandbyUser); failed != 1 {
			t.Errorf("the former standby has %d failed logins, want 1", failed)
		}

		for range 8 {
			wantResets(m, "retire/gl/invalidate", nil, both("unverified false"))
			m.Advance(2 * time.Hour)
		}
		wantLogsIn(m, mounttest.User, mounttest.Password, true)
		wantLogsIn(m, mounttest.StandbyUser, mounttest.StandbyPassword, true)
		for _, user := range m.Sim.Pod().States() {
			if user.Locks > 0 { // a lock may have ended by now
				t.Errorf("Oracle has locked %s", user.Name)
			}
		}

		m.Advance(2 * day)
		m.CheckAndAssert("after the failed invalidations", fields{"severity": "ok"})
	})
}

func TestInvalidationIsRepeatedOnRequestAndRecorded(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		wantResets(m, "retire/gl", fields{"invalidate": true, "dry_run": true}, both("would_invalidate true"))
		wantResets(m, "retire/gl", fields{"invalidate": true}, both("invalidated true"))
		wantInvalidated(m, true)

		m.Advance(time.Minute)
		cutoff := fields{"before": mounttest.FormatTime(time.Now())}
		wantResets(m, "retire/gl", fields{"invalidate": true}, both("already_invalidated true"))

		m.Patch("signers/fin", fields{"disabled": true})
		for path, sent := range map[string]fields{"retire/gl": {"invalidate": true, "force": true}, "retire/gl/invalidate": nil} {
			mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.StandbyUser, plantedPassword))
			m.Restart()
			wantResets(m, path, sent, both("invalidated true"))
			wantLogsIn(m, mounttest.StandbyUser, plantedPassword, false)
		}

		wantResets(m, "retire/gl/invalidate", cutoff, both("already_invalidated true"))

		verified := slices.DeleteFunc(auditEvents(m, nil), func(e fields) bool { return e["kind"] != "invalidation" || e["result"] != "verified" })
		if len(verified) != 6 {
			t.Errorf("the audit record has %d verified invalidations, want 6", len(verified))
		}
	})
}

func TestLaterPasswordChangeClearsInvalidatedFlag(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", fields{"invalidate": true})
		m.Advance(3 * day)
		wantInvalidated(m, true)
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, plantedPassword))
		m.Advance(2 * day)
		wantInvalidated(m, false)
		m.Put("retire/gl", fields{"invalidate": true})
		wantLogsIn(m, mounttest.User, plantedPassword, false)
		wantInvalidated(m, true)
	})
}

func TestDomainIsAskedBeforeInvalidationIsTrusted(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", fields{"invalidate": true})
		m.Advance(time.Minute)
		mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.StandbyUser, plantedPassword))
		wantResets(m, "retire/gl", fields{"invalidate": true}, map[string]string{
			mounttest.User: "already_invalidated true", mounttest.StandbyUser: "invalidated true",
		})
		wantLogsIn(m, mounttest.StandbyUser, plantedPassword, false)
	})
}

func TestOneRefusedPasswordDoesNotDisableInvalidationProof(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		const other = "API_OTHER"
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: other, Password: mounttest.Password}))
		m.Put("retire/gl", nil)
		m.Put("integrations/other", m.Fields(fields{"username": other, "signer": "fin"}))
		m.Advance(time.Minute)
		mounttest.Must(t, m.Sim.Pod().SetPassword(other, plantedPassword))
		mounttest.AssertFields(t, "the other user", m.Put("check/other", nil).Data, fields{"reason": "password_logins_ended"})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainNotLoginStore: true}))
		wantResets(m, "retire/gl/invalidate", nil, both("unverified false"))
	})
}

func TestInvalidationSendsNoLoginAfterPasswordLoginsEnded(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
		m.Advance(2 * day)
		m.CheckAndAssert("before the retirement", fields{"reason": "password_logins_ended"})

		m.Sim.Pod().ResetLogs()
		data := wantResets(m, "retire/gl", fields{"invalidate": true}, both("unverified true"))
		mounttest.AssertFields(t, "retire", data, fields{"result": "retired", "invalidated": false})

		m.Restart()
		wantResets(m, "retire/gl/invalidate", nil, both("unverified true"))
		if logins := m.Sim.Pod().Logins(mounttest.User); len(logins) > 0 || m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
			t.Errorf("want a new password and no login; logins = %v", logins)
		}
	})
}

// The deadline is no evidence. If a password has logged in since, an invalidation needs its proof as before.
func TestInvalidationNeedsProofWhereLoginsOutlastedTheDeadline(t *testing.T) {
	t.Parallel()
	for name, arrange := range map[string]func(*mounttest.Mount){
		"a restart after the retirement": func(m *mounttest.Mount) {
			m.Check()
			m.Put("retire/gl", nil)
			m.Restart()
		},
		"more than 35 days after the retirement": func(m *mounttest.Mount) {
			m.Check()
			m.Put("retire/gl", nil)
			m.Advance(36 * day)
		},
		"a restart after a proved invalidation": func(m *mounttest.Mount) {
			m.Check()
			m.Put("retire/gl", fields{"invalidate": true})
			m.Restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withSignedPair(t, func(m *mounttest.Mount) {
				m.Put("config", fields{"password_end_date": time.Now().Add(-36 * day).Format(time.DateOnly)}) // when the password was stored
				arrange(m)

				mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{DomainNotLoginStore: true}))
				for range 2 {
					wantResets(m, "retire/gl/invalidate", nil, both("unverified false"))
					m.Restart()
				}
			})
		})
	}
}

func TestInvalidationSendsNoLoginIfRetiredPasswordWasRefusedAfterDeadline(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Patch("integrations/gl", fields{"directory": nil, "standby_username": nil, "standby_password": nil})
		m.Put("config", fields{"password_end_date": time.Now().Add(day).Format(time.DateOnly)})
		mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
		m.Advance(2 * day)
		m.Put("retire/gl", nil)

		m.Patch("integrations/gl", fields{"directory": "idm"})
		m.Advance(2 * day)
		wantResets(m, "retire/gl/invalidate", nil, both("unverified true"))
	})
}

func TestInvalidationSendsNoLoginAfterUncontradictedDeadline(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", nil)
		m.Put("config", fields{"password_end_date": time.Now().Add(day).Format(time.DateOnly)})
		m.Advance(2 * day)
		wantResets(m, "retire/gl/invalidate", nil, both("unverified true"))
	})
}

func TestFormerStandbySurvivesLaterWrites(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", nil)
		m.Patch("integrations/gl", fields{"password": mounttest.Password})
		m.Put("integrations/gl", m.Read("integrations/gl"))

		stored := m.Stored()
		wantResets(m, "retire/gl/invalidate", fields{"dry_run": true}, map[string]string{mounttest.StandbyUser: "would_invalidate true"})
		if !maps.Equal(stored, m.Stored()) {
			t.Error("the dry run changed the storage")
		}
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.StandbyUser: "invalidated true"})
		wantLogsIn(m, mounttest.StandbyUser, mounttest.StandbyPassword, false)
		wantLogsIn(m, mounttest.User, m.Read("creds/gl")["password"].(string), true)
	})
}

func TestUnprovedInvalidationOfEarlierReleaseIsRepeated(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", nil)
		entry := m.Entry("integration/gl")
		delete(entry, "former_users")
		entry["retired_standby"], entry["password_invalidated"] = mounttest.StandbyUser, true
		m.PutEntry("integration/gl", entry)
		m.Restart()
		wantResets(m, "retire/gl", fields{"invalidate": true}, both("invalidated true"))
		wantLogsIn(m, mounttest.StandbyUser, mounttest.StandbyPassword, false)
	})
}

func TestFormerStandbyOfAnotherIntegrationIsNotReset(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		endPair(m)
		gl := m.Read("integrations/gl")
		m.Put("integrations/ap", fields{
			"server_url": gl["server_url"], "ca_cert": gl["ca_cert"], "directory": "idm",
			"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword,
		})
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.StandbyUser: "skipped false"})
		wantLogsIn(m, mounttest.StandbyUser, mounttest.StandbyPassword, true)

		m.Put("rotate/ap", nil)
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.StandbyUser: "skipped true"})
		wantLogsIn(m, mounttest.StandbyUser, m.Read("creds/ap")["password"].(string), true)
	})
}

func TestReplacedUserIsNamedUntilForgotten(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		endPair(m)
		m.Patch("integrations/gl", fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "replace_user": true})
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.User: "skipped false"})
		wantLogsIn(m, mounttest.User, mounttest.Password, true)
		m.RefusedAs(usererror.Invalid, patch, "integrations/gl", fields{"forget_former_users": mounttest.StandbyUser})

		m.Patch("integrations/gl", fields{"forget_former_users": mounttest.User})
		if events := auditEvents(m, nil); fmt.Sprint(events[len(events)-1]["fields"]) != "[former_usernames]" {
			t.Errorf("last event = %v, want a change of former_usernames", events[len(events)-1])
		}
		mounttest.AssertFields(t, "afterwards", wantResets(m, "retire/gl/invalidate", nil, nil), fields{"complete": true})
	})
}

func TestStandbyThatNeverLoggedInIsNotReset(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		const victim = "API_VICTIM"
		mounttest.Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: victim, Password: plantedPassword}))
		endPair(m)
		m.Patch("integrations/gl", fields{"standby_username": victim, "standby_password": "Guessed-Horse-1", "verify_connection": false})
		endPair(m)
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.StandbyUser: "invalidated true", victim: "skipped false"})
		wantLogsIn(m, victim, plantedPassword, true)
	})
}

func TestRetiredPasswordWithoutDirectoryIsNamedUntilForgotten(t *testing.T) {
	withSignedPair(t, func(m *mounttest.Mount) {
		m.Put("retire/gl", nil)
		m.Patch("integrations/gl", fields{"directory": nil})
		wantResets(m, "retire/gl/invalidate", nil, both("skipped false"))
		m.Patch("integrations/gl", fields{"forget_former_users": mounttest.User + "," + mounttest.StandbyUser})
		wantResets(m, "retire/gl/invalidate", nil, map[string]string{mounttest.User: "skipped true"})
		wantInvalidated(m, false)
	})
}
