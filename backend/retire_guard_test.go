package backend_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// withOwnCopy plays a story about gl as setup stores it, after it has got a directory and a signer. Its application has its own copy of the
// password.
func withOwnCopy(t *testing.T, story func(m *mounttest.Mount)) {
	t.Helper()
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.AddDirectories("domain")
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin", "auto_rotate": false})
		story(m)
	})
}

// readTokensWeekly lets an application read a token now, and after each of so many weeks.
func readTokensWeekly(m *mounttest.Mount, weeks int) {
	m.T.Helper()
	m.Read("token/gl")
	for range weeks {
		m.Advance(7 * account.Day)
		m.Read("token/gl")
	}
}

// wantInvalidationRefused checks that an invalidation and its dry run are refused, and that the copy of the password still works.
func wantInvalidationRefused(m *mounttest.Mount) {
	m.T.Helper()
	for _, dryRun := range []bool{true, false} {
		m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/gl", map[string]any{"invalidate": true, "dry_run": dryRun}, "force=true")
	}
	if !m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
		m.T.Fatal("the copy of the password no longer works")
	}
}

func wantInvalidation(m *mounttest.Mount, fields map[string]any) {
	m.T.Helper()
	answer := m.Put("retire/gl", mounttest.Merge(map[string]any{"invalidate": true}, fields)).Data

	mounttest.AssertFields(m.T, "the invalidation", answer, map[string]any{"result": "retired", "invalidated": true})
	if m.Sim.Pod().HasPassword(mounttest.User, mounttest.Password) {
		m.T.Error("the old password still works")
	}
}

func TestOneReadOfATokenEndsNoCopy(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		m.Advance(40 * account.Day) // a long recording proves nothing
		m.Read("token/gl")
		wantInvalidationRefused(m)
		mounttest.AssertFields(m.T, "after the refusal", m.Read("status/gl"), map[string]any{"access": "both"})

		m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/gl", nil, "force=true")
		m.Put("retire/gl", map[string]any{"force": true})
		wantInvalidationRefused(m)

		m.Advance(account.UsageWindow)
		wantInvalidationRefused(m)
		wantInvalidation(m, map[string]any{"force": true})
	})
}

func TestMoveIsProvedAcrossRemovalAndRestarts(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		readTokensWeekly(m, 2)
		m.Put("retire/gl", map[string]any{"force": true})
		m.Restart()
		readTokensWeekly(m, 2)
		m.Advance(7*account.Day - time.Minute)
		m.Restart()
		wantInvalidationRefused(m)

		m.Advance(time.Minute)

		mounttest.AssertFields(m.T, "after 35 days", m.Read("status/gl"), map[string]any{"token_move_proved": true})
		wantInvalidation(m, nil)
	})
}

func TestWhatStartsTheProofAgain(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(*mounttest.Mount){
		"a gap in the reads of tokens": func(m *mounttest.Mount) { m.Advance(account.UsageWindow) },
		"a gap and a restart":          func(m *mounttest.Mount) { m.Advance(account.UsageWindow); m.Restart() },
		"a read of the password":       func(m *mounttest.Mount) { m.Read("creds/gl") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				readTokensWeekly(m, 1)
				interrupt(m)

				readTokensWeekly(m, 4)
				wantInvalidationRefused(m)
				readTokensWeekly(m, 1)
				wantInvalidation(m, nil)
			})
		})
	}
}

func TestReadsOfTokensAreStoredWithoutChecks(t *testing.T) {
	t.Parallel()
	withOwnCopy(t, func(m *mounttest.Mount) {
		pauseChecks(m)
		for range 6 {
			m.Read("token/gl")
			m.Advance(time.Minute)
			m.Restart()
			m.Advance(7 * account.Day)
		}

		mounttest.AssertFields(m.T, "the status", m.Read("status/gl"), map[string]any{"token_move_proved": true})
	})
}

func TestRejectedPasswordIsCriticalUntilTheMoveIsProved(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*mounttest.Mount){
		"replaced": func(m *mounttest.Mount) { m.ChangePassword("Somebody-Elses-1") },
		"expired":  func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Expire(mounttest.User)) },
		"ended": func(m *mounttest.Mount) {
			mounttest.Must(m.T, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				readTokensWeekly(m, 4)
				fault(m)
				status := m.Check()
				mounttest.AssertFields(m.T, "after 28 days", status, map[string]any{"severity": "critical", "password_refused": true})
				if advice := mounttest.AdviceOf(status); strings.Contains(advice, "change-password") || !strings.Contains(advice, "/retire/gl") {
					m.T.Errorf("got %q, want the advice for an unused password", advice)
				}

				readTokensWeekly(m, 1)
				mounttest.AssertFields(m.T, "after 35 days", m.Read("status/gl"), map[string]any{"severity": "warning", "password_refused": true})
			})
		})
	}
}

// The operator runs whatever the status offers, before and after the application has moved.
func TestLateMoveCanFollowEveryAction(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ readsPassword, movesInTime bool }{
		"a copy, moved in time":    {false, true},
		"a copy, moved too late":   {false, false},
		"a reader, moved in time":  {true, true},
		"a reader, moved too late": {true, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				m.Put("config", map[string]any{"password_end_date": time.Now().Add(11 * account.Day).Format(time.DateOnly)})
				runApplication := func(moved bool) {
					m.Advance(2 * time.Hour)
					if moved {
						m.Read("token/gl")
					} else if tc.readsPassword {
						m.Read("creds/gl")
					}
				}
				followAction := func() map[string]any {
					action, ok := mounttest.ParseCommand(m.Read("status/gl")["action"].(string))
					if !ok {
						m.T.Fatalf("the status has no vault command: %v", m.Read("status/gl"))
					}
					m.Ok(action.Operation, action.Path, action.Fields)
					return m.Read("status/gl")
				}

				runApplication(false)
				runApplication(tc.movesInTime)
				m.Advance(11 * account.Day)
				mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{PasswordLoginsEnded: true}))
				m.CheckAndAssert("at the deadline", map[string]any{"severity": "critical", "reason": "password_logins_ended"})
				runApplication(tc.movesInTime)

				if !tc.movesInTime {
					mounttest.AssertFields(m.T, "before the move", followAction(), map[string]any{"severity": "critical", "access": "both"})
					runApplication(true)
				}
				mounttest.AssertFields(m.T, "after the move", followAction(), map[string]any{"severity": "ok", "access": "token"})
			})
		})
	}
}

func TestWriteRemovesAPasswordOnlyAfterAProvedMove(t *testing.T) {
	t.Parallel()
	removal := map[string]any{"password": nil}
	for name, tc := range map[string]struct {
		weeks  int
		proved bool
	}{"one token": {0, false}, "four weeks": {4, false}, "five weeks": {5, true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				readTokensWeekly(m, tc.weeks)

				if tc.proved {
					m.Patch("integrations/gl", removal)
				} else {
					offered := mounttest.CommandsIn(m.RefusedAs(usererror.ReplacesUser, logical.PatchOperation, "integrations/gl", removal, "/retire/gl"))[0]
					m.Ok(offered.Operation, offered.Path, offered.Fields)
				}

				mounttest.AssertFields(t, "the status", m.Read("status/gl"), map[string]any{"access": "token"})
			})
		})
	}
}

func TestKeptPasswordFailsTheRequest(t *testing.T) {
	t.Parallel()
	for name, read := range map[string][]string{
		"nothing": nil, "the password": {"creds/gl"}, "a token": {"token/gl"}, "both": {"creds/gl", "token/gl"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withOwnCopy(t, func(m *mounttest.Mount) {
				for _, path := range read {
					m.Read(path)
				}

				for _, fields := range []map[string]any{nil, {"dry_run": true}, {"invalidate": true}} {
					m.RefusedAs(usererror.PasswordNeeded, logical.UpdateOperation, "retire/gl", fields, "force=true")
				}

				if !m.OracleAccepts(m.Read("creds/gl")) {
					m.T.Error("an application that reads the password cannot log in")
				}
			})
		})
	}
}
