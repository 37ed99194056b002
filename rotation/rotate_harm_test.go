package rotation_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The tests in this file cover what protects the applications from a rotation (guarantee 3).

func (f *fixture) setAccess(module oraclesim.Module, access oraclesim.Access) {
	mounttest.Must(f.T, f.pod.SetPrivilege(f.user, module, access))
}

func (f *fixture) expectServed(user, reason string) {
	f.T.Helper()
	mounttest.AssertFields(f.T, "creds", f.Read("creds/gl"), fields{"username": user})
	mounttest.AssertFields(f.T, "status", f.Read("status/gl"), fields{"reason": reason})
}

func warns(answer *logical.Response, phrase string) bool {
	return answer != nil && strings.Contains(strings.Join(answer.Warnings, " "), phrase)
}

func TestPairDoesNotSwapToStandbyWithLess(t *testing.T) {
	t.Parallel()
	for name, access := range map[string]oraclesim.Access{"no rows": oraclesim.AccessNoData, "no privilege": oraclesim.AccessDenied} {
		runRotation(t, name+", on schedule", pair, func(f *fixture) {
			f.setAccess(oraclesim.GeneralLedger, access)
			f.rotateOnSchedule()
			f.expectServed(mounttest.User, "standby_trouble")
			f.setAccess(oraclesim.GeneralLedger, oraclesim.AccessGranted)
			f.Check()
			f.rotateOnSchedule()
			f.expectServed(mounttest.StandbyUser, "logged_in")
		})

		runRotation(t, name+", requested, and verified later", pair, func(f *fixture) {
			f.failLogin(1, mounttest.Unavailable)
			f.rotate()
			f.setAccess(oraclesim.GeneralLedger, access)
			f.run(3 * time.Hour)
			f.expectServed(mounttest.User, "standby_trouble")
			f.expect("+", "idle | old | new1 previous=old2")
		})

		runRotation(t, name+", requested twice", pair, func(f *fixture) {
			f.setAccess(oraclesim.GeneralLedger, access)
			for _, swaps := range []bool{false, true} {
				if answer := f.Put("rotate/gl", nil); (answer.Data["rotated"] == true) != swaps || !warns(answer, "GL (General Ledger)") {
					f.T.Errorf("want a warning, and rotated to be %t, got %v", swaps, answer)
				}
			}
		})

		runRotation(t, name+", hidden by a wrong password", pair, func(f *fixture) {
			f.setPolicy(fields{"rotation_period": "30d"})
			f.setAccess(oraclesim.GeneralLedger, access)
			f.Check()
			f.setInOracle("other")
			f.Check()
			f.runAction()
			f.expectServed(mounttest.User, "standby_trouble")
		})

		runRotation(t, name+", after a stray 401", pair, func(f *fixture) {
			f.setPolicy(fields{"rotation_period": "30d"})
			f.setAccess(oraclesim.GeneralLedger, access)
			f.refuseOnce()
			f.runAction()
			f.expectServed(mounttest.User, "standby_trouble")
		})
	}
}

// refuseOnce lets the pod refuse the current account's valid password at one check.
func (f *fixture) refuseOnce() {
	mounttest.Must(f.T, f.pod.Inject(oraclesim.Fault{Kind: "status", Status: 401, User: mounttest.User, Count: 1}))
	f.Check()
}

func (f *fixture) runAction() {
	command, _ := mounttest.ParseCommand(mounttest.VaultAction(f.Read("status/gl")))
	f.Ok(command.Operation, command.Path, command.Fields)
}

func TestActionsLeavePairsPreviousPasswordValid(t *testing.T) {
	t.Parallel()
	runRotation(t, "", pair, func(f *fixture) {
		f.setPolicy(fields{"rotation_period": "30d"})
		f.refuseOnce()
		f.runAction()
		f.runAction()
		f.expectServed(mounttest.StandbyUser, "logged_in")
		if !f.pod.HasPassword(mounttest.User, mounttest.Password) {
			f.T.Error("the password that applications have just read has ended")
		}
	})
}

func TestNewModuleIsVerifiedForStandby(t *testing.T) {
	t.Parallel()
	runRotation(t, "no privilege", pair, func(f *fixture) {
		f.setAccess(oraclesim.Payables, oraclesim.AccessDenied)
		if answer := f.Patch("integrations/gl", fields{"modules": "GL,AP"}); !warns(answer, "standby account: it has no privilege") {
			f.T.Errorf("got the warnings %q", answer.Warnings)
		}
		f.expectServed(mounttest.User, "standby_trouble")
	})

	runRotation(t, "refused before", pair, func(f *fixture) {
		f.setInOracle("other")
		f.Check()
		f.pod.ResetLogs()
		if answer := f.Patch("integrations/gl", fields{"modules": "GL,AP"}); !warns(answer, "not verified for these modules") {
			f.T.Errorf("got the warnings %q", answer.Warnings)
		}
		f.expect("", "idle | old | old2")
	})
}

func TestScheduleForSingleAccountWarnsOnce(t *testing.T) {
	t.Parallel()
	const phrase = "a pair of accounts"

	for _, mode := range mounttest.RotationModes() {
		runRotation(t, "", mode, func(f *fixture) {
			for _, tt := range []struct {
				path   string
				fields fields
				starts bool
			}{
				{"policies/default", fields{"rotation_period": "30d"}, true},
				{"policies/default", fields{"rotation_period": "40d"}, false},
				{"integrations/gl", fields{"owner": "treasury"}, false},
				{"integrations/gl", fields{"auto_rotate": false}, false},
				{"policies/default", fields{"rotation_period": 0}, false},
				{"policies/default", fields{"rotate_before_expiry": "21d"}, false},
				{"integrations/gl", fields{"auto_rotate": true, "dry_run": true}, true},
				{"integrations/gl", fields{"auto_rotate": true}, true},
			} {
				if got := warns(f.Patch(tt.path, tt.fields), phrase); got != (tt.starts && mode != pair) {
					f.T.Errorf("%s %v: warns is %t", tt.path, tt.fields, got)
				}
			}
		})
	}
}

func TestRotationOfImportedPasswordWarnsOfCopies(t *testing.T) {
	t.Parallel()
	runRotation(t, "", domain, func(f *fixture) {
		f.Patch("integrations/gl", fields{"auto_rotate": false})
		for _, dryRun := range []bool{true, false} {
			if answer := f.Put("rotate/gl", fields{"dry_run": dryRun, "force": true}); !warns(answer, "keep a copy") {
				f.T.Errorf("dry run %t: got the warnings %q", dryRun, answer.Warnings)
			}
		}
	})
}

func TestWiderAlphabetOnlyAfterRefusal(t *testing.T) {
	t.Parallel()
	runRotation(t, "", fusion, func(f *fixture) {
		rotatesToPlain := func() bool {
			before := f.stored().Password
			for i := 0; i < 30 && f.stored().Password == before; i++ { // a wide password may have a forbidden character too
				f.rotate()
			}
			if f.stored().Password == before {
				f.T.Fatalf("no rotation succeeded: %s", f.state())
			}
			return regexp.MustCompile(`^[\w.-]+$`).MatchString(f.stored().Password)
		}

		for _, forbidden := range []string{"", "-_.", ""} {
			setSwitches(f.Mount, oraclesim.Switches{ForbiddenCharacters: forbidden})
			if plain := rotatesToPlain(); plain != (forbidden == "") {
				f.T.Errorf("Oracle forbids %q, and the password is plain: %t", forbidden, plain)
			}
		}
	})
}

func TestMessageNamesRotationOnlyAfterReleaseHasFailed(t *testing.T) {
	t.Parallel()
	runRotation(t, "", fusion, func(f *fixture) {
		f.setPolicy(fields{"rotation_period": "30d"})
		f.setInOracle("other")
		f.Check()

		for i, names := range []bool{false, true, true} {
			f.Put("reconcile/gl", fields{"action": "release", "count_reset": i == 2})
			f.Advance(2 * time.Hour) // longer than unlock_delay
			status := f.Read("status/gl")
			message, action := fmt.Sprint(status["message"]), fmt.Sprint(status["action"])
			if strings.Contains(message, "request a rotation") != names || !strings.Contains(action, "action=release") {
				f.T.Errorf("after release %d: %s <%s>", i+1, message, action)
			}
		}
	})
}

// After a restore, a proxy may hold a later version of the password than Vault.
func TestFailedLoginsWithLaterVersionCount(t *testing.T) {
	t.Parallel()
	runRotation(t, "", fusion, func(f *fixture) {
		f.setPolicy(fields{"rotation_period": "30d"})
		f.setInOracle("other")
		f.ReadWith("creds/gl", fields{"watch": true, "refused_version": 2, "refused_logins": 3})
		if action := mounttest.VaultAction(f.Check()); !strings.Contains(action, "action=adopt") {
			f.T.Errorf("one more failed login locks the account, and the action is %s", action)
		}
	})
}
