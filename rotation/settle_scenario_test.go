package rotation_test

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A scenario is one rotation, from its start until it ends or needs an operator.
type scenario struct {
	name      string
	mode      mounttest.RotationMode
	requested bool // by an operator; otherwise the rotation is scheduled
	given     []action
	trace     string // see tracer.trace
	state     string // see fixture.state
}

func runScenarios(t *testing.T, scenarios []scenario) {
	t.Parallel()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			runTraced(t, s.mode, s.play)
		})
	}
}

func (s scenario) play(t *testing.T, f *tracer) {
	for _, action := range s.given {
		action(f)
	}
	ended := make(chan struct{})
	end := sync.OnceFunc(func() { close(ended) })
	f.process.onPoint(func(point string) {
		f.assertLivePasswordStored()
		if point == "stored idle" || point == "stored unresolved" {
			end()
		}
	})
	if s.requested {
		f.write(f.path("rotate"), nil)
	} else {
		f.scheduleRotation()
	}
	select {
	case <-ended:
	case <-time.After(3 * time.Hour):
	}
	synctest.Wait()
	if trace, state := f.takeTrace(), f.state(); trace != s.trace || state != s.state {
		t.Errorf("\n got %s\n     %s\nwant %s\n     %s", trace, state, s.trace, s.state)
	}

	status := f.Read(f.path("status"))
	code, _, _ := strings.Cut(fmt.Sprint(cmp.Or(status["last_rotation_error"], "")), ":")
	if !strings.HasPrefix(s.state, fmt.Sprint(status["rotation_phase"])) || !strings.Contains(s.state, code) {
		t.Errorf("the status shows the phase %v and the error %q", status["rotation_phase"], code)
	}
	retry := f.entry().Rotation.Retry
	if failed := strings.HasPrefix(s.state, "idle") && code != ""; failed != (retry.Failures == 1 && time.Until(retry.NotBefore) == time.Minute) {
		t.Errorf("the retry is %+v; want one in a minute, and only after a failure", retry)
	}
	if progress := f.entry().Rotation.Progress; progress != nil && !progress.SettleBackoff.NotBefore.After(time.Now()) {
		t.Errorf("the unfinished rotation continues without a wait: %+v", progress.SettleBackoff)
	}
}

func given(steps ...action) []action { return steps }

// at returns an action that runs another when the process passes a point for the n-th time.
func at(point string, n int32, then action) action {
	return func(f *tracer) {
		var passed atomic.Int32
		f.process.onPoint(func(current string) {
			if current == point && passed.Add(1) == n {
				then(f)
			}
		})
	}
}

func budget(n int) action {
	return func(f *tracer) { f.setPolicy(fields{"login_failure_budget": n}) }
}

// failLogin returns an action that applies the fault to the user's next request.
func failLogin(fault oraclesim.Fault) action {
	return func(f *tracer) {
		fault.User = f.user
		fault.Count = 1
		f.must(f.pod.Inject(fault))
	}
}

// failLookups returns an action that applies the fault to all lookups in the directory.
func failLookups(fault oraclesim.Fault) action {
	return func(f *tracer) {
		fault.Domain = usesDomain(f.mode)
		fault.Method = "GET"
		fault.Path = "/hcmRestApi/scim"
		if fault.Domain {
			fault.Path = "/admin/v1/Users"
		}
		f.must(f.pod.Inject(fault))
	}
}

func editStatus(edit func(*oracle.UserStatus)) action {
	return func(f *tracer) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.editStatus = edit
	}
}

func hideDates(f *tracer) {
	editStatus(func(status *oracle.UserStatus) { status.PasswordSetAt = time.Time{} })(f)
}

func setForeignPassword(f *tracer) { mounttest.Must(f.t, f.pod.SetPassword(f.user, foreignPassword)) }

func withdrawPermission(f *tracer) {
	f.Patch("directories/idm", fields{"allowed_usernames": "NOBODY", "force": true})
}

// ignoreChanges makes Fusion confirm password changes without applying them.
func ignoreChanges(f *tracer) {
	switches := f.pod.Switches()
	switches.ScimPasswordIgnored = true
	mounttest.Must(f.t, f.pod.SetSwitches(switches))
}

// rotateOnce completes a rotation, after which the engine trusts the directory's confirmations.
func rotateOnce(f *tracer) {
	f.write(f.path("rotate"), nil)
	f.setName(mounttest.Password, "first")
	f.setName(mounttest.StandbyPassword, "first")
	f.reset()
}

// refuseEngine returns an action in which somebody else sets a password, and n scheduled checks fail.
func refuseEngine(n int) action {
	return func(f *tracer) {
		setForeignPassword(f)
		f.setPolicy(fields{"check_period": "10m", "hold_period": "1h"})
		for deadline := time.Now().Add(account.Day); f.pod.FailedInARow(f.user) < n && time.Now().Before(deadline); {
			time.Sleep(10 * time.Minute)
			synctest.Wait()
		}
		f.setPolicy(fields{"check_period": "30d", "hold_period": "1d"})
		f.takeTrace()
	}
}
