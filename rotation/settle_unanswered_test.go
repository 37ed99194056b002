package rotation_test

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// Fusion does not show when a password was set, so the engine repeats the request once before it spends a login.
func TestUnansweredChangeInFusion(t *testing.T) {
	const (
		once  = "login old accepted, set new1 unknown, 5s, ping, "
		twice = once + "set new1 unknown, 5s, ping, ping, "
	)

	lostTwice := failChanges(lostRequest, lostRequest)
	appliedButHangs := at("before set", 1, func(f *tracer) {
		mounttest.Must(f.t, f.pod.SetPassword(f.user, f.entry().Rotation.Progress.Password.Reveal()))
	})
	runScenarios(t, []scenario{
		{
			name: "request lost", mode: fusion, given: given(failChanges(lostRequest)),
			trace: once + "set new1 accepted, 5s, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "reply lost", mode: fusion, given: given(failChanges(lostReply)),
			trace: once + "set new1 policy, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "hangs", mode: fusion, given: given(failChanges(hangs)),
			trace: "login old accepted, 30s, set new1 unknown, 5s, ping, set new1 accepted, 5s, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "applied, and hangs", mode: fusion, given: given(failChanges(hangs), appliedButHangs),
			trace: "login old accepted, 30s, set new1 unknown, 5s, ping, set new1 policy, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "both requests lost", mode: fusion, given: given(lostTwice),
			trace: twice + "login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "second request applied", mode: fusion, given: given(failChanges(lostRequest, lostReply)),
			trace: twice + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "second request gets 401", mode: fusion, given: given(failChanges(lostRequest, unauthorized)),
			trace: once + "set new1 denied, ping, login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "second request gets 404", mode: fusion, given: given(failChanges(lostReply, notFound)),
			trace: once + "set new1 not_done, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "second request ignored", mode: fusion, given: given(failChanges(lostRequest), ignoreChanges),
			trace: once + "set new1 accepted, 5s, ping, login new1 refused, 1h0m0s, login new1 refused",
			state: "idle | old kept=new1 | not_proved",
		},
		{
			name: "second request ignored, after a verified rotation", mode: fusion,
			given: given(rotateOnce, failChanges(lostRequest), ignoreChanges),
			trace: once + "set new1 accepted, 5s, ping, login new1 refused, 1h0m0s, login new1 refused",
			state: "idle | new1? previous=old kept=new1 | not_proved",
		},
		{
			name: "directory unavailable afterwards", mode: fusion,
			given: given(failChanges(lostReply), at("after set", 1, failLookups(mounttest.SsoPage))),
			trace: once + "ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "permission withdrawn afterwards", mode: fusion,
			given: given(failChanges(lostRequest), at("stored sent", 2, withdrawPermission)),
			trace: once + "login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "first login lost too", mode: fusion, given: given(lostTwice, at("after set", 2, failLogin(lostRequest))),
			trace: twice + "login new1 unanswered, 1m0s, ping, login new1 refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "first login gets 503", mode: fusion,
			given: given(lostTwice, at("after set", 2, failLogin(mounttest.Unavailable))),
			trace: twice + "login new1 unproved, 1m0s, login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "neither password works", mode: fusion, given: given(lostTwice, at("after set", 1, setForeignPassword)),
			trace: twice + "login new1 refused, login old refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "budget of one", mode: fusion, given: given(lostTwice, budget(1)),
			trace: twice + "login new1 refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "budget of one, applied", mode: fusion, given: given(failChanges(lostRequest, lostReply), budget(1)),
			trace: twice + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "budget of one, login lost", mode: fusion, given: given(lostTwice, budget(1), at("after set", 2, failLogin(lostRequest))),
			trace: twice + "login new1 unanswered",
			state: "sent new1 | old | outcome_unknown",
		},
		{
			name: "during a hold", mode: fusion, requested: true, given: given(refuseEngine(1), lostTwice),
			trace: "ping, set new1 unknown, 5s, ping, set new1 unknown, 5s, ping, ping, login new1 refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "budget spent", mode: fusion, requested: true, given: given(refuseEngine(2), lostTwice),
			trace: "ping, set new1 unknown, 5s, ping, set new1 unknown, 5s, ping",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "pair, request lost", mode: pair, given: given(failChanges(lostRequest)),
			trace: once + "set new1 accepted, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1 | other",
		},
		{
			name: "pair, reply lost", mode: pair, given: given(failChanges(lostReply)),
			trace: once + "set new1 policy, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1 | other",
		},
		{
			name: "pair, neither password works", mode: pair,
			given: given(lostTwice, at("after set", 1, setForeignPassword)),
			trace: once + "set new1 unknown, 5s, ping, ping, login new1 refused, login old refused",
			state: "unresolved new1 | other | old | outcome_unknown",
		},
	})
}

// An identity domain shows when a password was set. If that date is unchanged, the engine needs no login.
func TestUnansweredChangeInDomain(t *testing.T) {
	const lost = "login old accepted, set new1 unknown, 5s, ping, "
	lock := func(f *tracer) { mounttest.Must(f.t, f.pod.Lock(f.user)) }

	failFourLogins := func(f *tracer) {
		for range 4 {
			f.pod.LoginWith(f.user, foreignPassword, httptest.NewRequest("GET", "/", nil))
		}
	}

	unlockedHalfAnHourAgo := func(f *tracer) {
		lock(f)
		f.write("check/gl", nil)
		mounttest.Must(f.t, f.pod.Unlock(f.user))
		f.write("check/gl", nil)
		time.Sleep(30 * time.Minute)
	}

	runScenarios(t, []scenario{
		{
			name: "request lost", mode: domain, given: given(failChanges(lostRequest)),
			trace: "login old accepted, set new1 unknown",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "request delayed", mode: domain, given: given(failChanges(oraclesim.Fault{Kind: oraclesim.FaultLate})),
			trace: "login old accepted, set new1 unknown",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "reply lost", mode: domain, given: given(failChanges(lostReply)),
			trace: lost + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "somebody else sets a password", mode: domain,
			given: given(failChanges(lostRequest), at("after set", 1, setForeignPassword)),
			trace: lost + "login new1 refused, login old refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "no dates, request lost", mode: domain, given: given(hideDates, failChanges(lostRequest)),
			trace: lost + "login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "no dates, reply lost", mode: domain, given: given(hideDates, failChanges(lostReply)),
			trace: lost + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "no dates, budget of one", mode: domain, given: given(hideDates, failChanges(lostRequest), budget(1)),
			trace: lost + "login new1 refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "domain unavailable afterwards", mode: domain,
			given: given(failChanges(lostRequest), at("after set", 1, failLookups(mounttest.SsoPage))),
			trace: lost + "login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "budget spent", mode: domain, requested: true, given: given(refuseEngine(2), failChanges(lostReply)),
			trace: "ping, set new1 unknown",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "soon after an unlock", mode: domain, requested: true,
			given: given(unlockedHalfAnHourAgo, failChanges(lostReply)),
			trace: "ping, set new1 unknown, 30m0s, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "one more refusal would lock", mode: domain,
			given: given(failChanges(lostReply), at("after set", 1, failFourLogins)),
			trace: "login old accepted, set new1 unknown",
			state: "sent new1 | old | outcome_unknown",
		},
		{
			name: "locked", mode: domain, given: given(failChanges(lostReply), at("after set", 1, lock)),
			trace: "login old accepted, set new1 unknown",
			state: "sent new1 | old | outcome_unknown",
		},
		{
			name: "pair, request lost", mode: domainPair, given: given(failChanges(lostRequest)),
			trace: "set new1 unknown",
			state: "idle | other | old kept=new1 | not_applied",
		},
		{
			name: "pair, reply lost", mode: domainPair, given: given(failChanges(lostReply)),
			trace: "set new1 unknown, 5s, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1 | other",
		},
	})
}

// A user who changes its own password cannot repeat the request, because it is unknown which password would authenticate it.
func TestUnansweredChangeOfOwnPassword(t *testing.T) {
	const lost = "login old accepted, set new1 unknown, 5s, ping, "
	runScenarios(t, []scenario{
		{
			name: "request lost", mode: self, given: given(failChanges(lostRequest)),
			trace: lost + "login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "reply lost", mode: self, given: given(failChanges(lostReply)),
			trace: lost + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "budget of one, request lost", mode: self, given: given(failChanges(lostRequest), budget(1)),
			trace: lost + "login new1 refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "budget of one, reply lost", mode: self, given: given(failChanges(lostReply), budget(1)),
			trace: lost + "login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
		{
			name: "somebody else sets a password", mode: self,
			given: given(failChanges(lostReply), at("before set", 1, setForeignPassword)),
			trace: lost + "login new1 refused, login old refused",
			state: "unresolved new1 | old | outcome_unknown",
		},
		{
			name: "directory, request lost", mode: directoryUser, given: given(failChanges(lostRequest)),
			trace: "login old accepted, set new1 unknown, 5s, ping, login new1 refused, login old accepted",
			state: "idle | old kept=new1 | not_applied",
		},
		{
			name: "directory, reply lost", mode: directoryUser, given: given(failChanges(lostReply)),
			trace: "login old accepted, set new1 unknown, 5s, ping, login new1 accepted",
			state: "idle | new1 previous=old kept=new1",
		},
	})
}

// The directory's stored password may have been replaced, so each lookup could count towards a lock of its user.
func TestDirectoryIsNotUsedWhileItsChangeIsUnanswered(t *testing.T) {
	t.Parallel()
	runTraced(t, directoryUser, func(t *testing.T, f *tracer) {
		f.write("integrations/gl", fields{
			"server_url": f.Sim.URL(), "username": mounttest.User, "password": mounttest.Password, "directory": "idm",
		})
		failChanges(lostReply)(f)
		f.write("directories/idm/rotate", nil)
		f.pod.ResetLogs()
		f.write("check/gl", nil)

		if admin, user := f.pod.Logins(mounttest.AdminUser), f.pod.Logins(mounttest.User); len(admin) > 0 || len(user) == 0 {
			t.Errorf("the check logged in %d times as the directory's user, and %d times as its own", len(admin), len(user))
		}
	})
}

func TestUnsuccessfulSettlingIsReported(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		given []action
		want  string // the results of the history's rotation events
	}{
		"not applied":            {given(failChanges(lostRequest, lostRequest)), "failed"},
		"neither password works": {given(failChanges(lostRequest, lostRequest), at("after set", 1, setForeignPassword)), "unresolved"},
		"new password refused":   {given(failChanges(lostRequest), ignoreChanges), "unverified"},
	} {
		runTraced(t, fusion, func(t *testing.T, f *tracer) {
			for _, action := range tt.given {
				action(f)
			}
			f.scheduleRotation()
			time.Sleep(30 * time.Second)

			var results []string
			for _, event := range f.Events() {
				if event["kind"] == "rotation" {
					results = append(results, fmt.Sprint(event["result"]))
				}
			}

			if got := strings.Join(results, ", "); got != tt.want {
				t.Errorf("%s: the history shows %q, want %q", name, got, tt.want)
			}
			synctest.Wait()

			sent := f.events.Take()
			if !slices.ContainsFunc(sent, func(e mounttest.SentEvent) bool { return e.Kind == "oracle-financials/rotate-fail" }) {
				t.Errorf("%s: Vault got no event about the failure: %v", name, sent)
			}
		})
	}
}

// While the account is locked, the engine asks the directory every minute, and tells an operator why it does not log in.
func TestSettlingIsRetriedDuringLock(t *testing.T) {
	t.Parallel()
	runTraced(t, domain, func(t *testing.T, f *tracer) {
		failChanges(lostReply)(f)
		at("after set", 1, func(f *tracer) { mounttest.Must(t, f.pod.Lock(f.user)) })(f)
		f.scheduleRotation()
		time.Sleep(5 * time.Second)

		for _, want := range []time.Duration{time.Minute, time.Minute, time.Minute} {
			synctest.Wait()
			if wait := time.Until(f.entry().Rotation.Progress.SettleBackoff.NotBefore); wait != want {
				t.Errorf("the next attempt is in %v, want %v", wait, want)
			}
			time.Sleep(want)
		}
		synctest.Wait()

		warnings := strings.Join(f.write("rotate/gl", nil).Warnings, " ")
		if !strings.Contains(warnings, "no login was sent, because the directory shows that the account is locked") {
			t.Errorf("rotate warned %q", warnings)
		}
	})
}
