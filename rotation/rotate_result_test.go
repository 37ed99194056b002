package rotation_test

import (
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// lastEvent returns the integration's newest event, and checks that it is the only one since the event with number seq.
func (f *fixture) lastEvent(seq any) fields {
	f.T.Helper()
	events := f.ConsistentEvents("history")
	last := events[len(events)-1]
	if last["seq"] != seq.(int64)+1 {
		f.T.Errorf("want one event after number %v: %v", seq, events)
	}
	return last
}

// stopRetries stores the result of ten failed rotations.
func (f *fixture) stopRetries() {
	f.edit(func(entry fields) {
		rotation, _ := entry["rotation"].(fields)
		failed := fields{"retry": account.BackoffState{Failures: account.MaxRotationRetries, Stopped: true}, "error": account.NotDone}
		entry["rotation"] = mounttest.Merge(failed, rotation)
	})
}

func (f *fixture) expectNoRetries() {
	f.T.Helper()
	if retry := f.Entry(f.key)["rotation"].(fields)["retry"]; retry != nil {
		f.T.Errorf("the retries were not reset: %v", retry)
	}
}

func TestSuccessfulRotationIsRecorded(t *testing.T) {
	t.Parallel()
	for mode, want := range map[mounttest.RotationMode]struct{ logins, state string }{
		fusion:        {"+", "idle | new1 previous=old"},
		domain:        {"+", "idle | new1 previous=old"},
		self:          {"+++", "idle | new1 previous=old"},
		pair:          {"+", "idle | new1 previous=old2 | old"},
		directoryUser: {"+++", "idle | new1 previous=old"},
	} {
		runRotation(t, "after failures", mode, func(f *fixture) {
			f.stopRetries()
			f.Advance(time.Hour)
			seq := f.Read("status/gl")["event_seq"]
			answer := f.Put(f.path("rotate"), nil).Data
			f.expect(want.logins, want.state)
			f.expectInOracle("new1")
			f.expectNoRetries()

			now := mounttest.FormatTime(time.Now())
			mounttest.AssertFields(f.T, "answer", answer, fields{"last_rotation_time": now, "last_success_time": now, "password_set_time": now})

			if mode == directoryUser {
				return
			}
			mounttest.AssertFields(f.T, "event", f.lastEvent(seq), fields{"kind": "rotation", "time": now, "actor": "unknown"})
			mounttest.AssertFields(f.T, "entry", f.Entry(f.key), fields{"password_set_source": "engine", "own": true, "known_user": true})
		})
	}
}

// Results and failed logins are recorded for a login revision. Those of the replaced password must not apply to the new one.
func TestRotationChangesLoginRevision(t *testing.T) {
	t.Parallel()
	for _, mode := range []mounttest.RotationMode{fusion, self, pair, directoryUser} {
		runRotation(t, "requested", mode, func(f *fixture) {
			before := f.stored().LoginRevision
			f.Put(f.path("rotate"), nil)
			if after := f.stored().LoginRevision; after <= before {
				f.T.Errorf("the login revision is %d, and was %d", after, before)
			}
		})
	}
}

func TestFailedRotationIsRecorded(t *testing.T) {
	t.Parallel()
	runRotation(t, "HTTP 401", domain, func(f *fixture) {
		before := f.Read("status/gl")
		f.failChanges(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401})
		f.rotateOnSchedule()
		f.expect("+", "idle | old | directory_refused")
		mounttest.AssertFields(f.T, "event", f.lastEvent(before["event_seq"]), fields{"kind": "rotation", "actor": account.ActorEngine})

		f.setPolicy(fields{"rotation_period": "1h"})
		status := f.Read("status/gl")
		mounttest.AssertFields(f.T, "status", status, fields{"last_rotation_time": nil, "last_success_time": before["last_success_time"]})
		if text := status["last_rotation_error"].(string); !strings.Contains(text, "HTTP 401") {
			f.T.Errorf("last_rotation_error is %q", text)
		}
		if wait := time.Until(f.statusTime("next_rotation_time")); wait < 40*time.Second || wait > 80*time.Second {
			f.T.Errorf("the retry is in %v, want about a minute", wait)
		}
	})
}

// Subscribers to Vault's events learn of each new password and of each failure, and of nothing else.
func TestRotationResultIsSentToEventBus(t *testing.T) {
	t.Parallel()
	candidateWorks := func(f *fixture) {
		f.keep("k1")
		f.setInOracle("k1")
		f.Check()
	}

	useCurrent := func(f *fixture) { f.Put("reconcile/gl", f.action("use_current")) }
	for name, tt := range map[string]struct {
		steps []step
		want  string
	}{
		"rotated":                   {[]step{(*fixture).rotate}, "rotate"},
		"new password refused":      {[]step{(*fixture).ignoreChanges, (*fixture).rotate}, "rotate-fail"},
		"candidate works":           {[]step{candidateWorks}, "rotate"},
		"stored password confirmed": {[]step{useCurrent}, ""},
	} {
		runRotation(t, name, fusion, func(f *fixture) {
			bus := f.RestartWithBus()
			for _, step := range tt.steps {
				step(f)
			}

			var got []string
			for _, event := range bus.Take() {
				if kind := strings.TrimPrefix(event.Kind, "oracle-financials/"); strings.HasPrefix(kind, "rotate") {
					got = append(got, kind)
				}
			}

			if strings.Join(got, " ") != tt.want {
				f.T.Errorf("got the events %q, want %q", got, tt.want)
			}
		})
	}
}

// The history shows once that a new password is unverified, however often its verification is postponed.
func TestUnverifiedRotationIsRecordedOnce(t *testing.T) {
	t.Parallel()
	runRotation(t, "pod unavailable", domain, func(f *fixture) {
		seq := f.Read("status/gl")["event_seq"]
		outage := mounttest.Unavailable
		outage.Path = "/fscmRestApi"
		outage.Skip = 1 // the ping before the rotation
		mounttest.Must(f.T, f.pod.Inject(outage))
		f.rotate()
		f.run(10 * time.Minute)

		f.expect("", "unverified new1 | old")
		mounttest.AssertFields(f.T, "event", f.lastEvent(seq), fields{"kind": "rotation"})
	})
}

// A rotation stores its check record after the password. If a crash loses that record, an earlier one may say that no login has verified
// the password.
func TestResumedRotationThatLosesItsRecordIsUncheckedUntilTheNextCheck(t *testing.T) {
	t.Parallel()
	runRotation(t, "crash", domain, func(f *fixture) {
		f.rotateOnce()
		f.failLogin(1, mounttest.Unavailable)
		f.rotate()
		mounttest.AssertFields(f.T, "without a login", f.Read("status/gl"), fields{"rotation_phase": "unverified"})

		disk := f.WrapStorage(mounttest.FailPuts("record/"))
		f.rotate()
		f.Stop()
		disk.SetHook(nil)
		f.Restart()

		f.run(5 * time.Minute)
		mounttest.AssertFields(f.T, "after the restart", f.Read("status/gl"), fields{"rotation_phase": "idle", "reason": "never_checked"})
		if !f.pod.HasPassword(f.user, f.Read("creds/gl")["password"].(string)) {
			f.T.Error("applications read a password that Oracle does not accept")
		}

		f.run(time.Until(f.statusTime("next_check_time")) + time.Minute)
		mounttest.AssertFields(f.T, "after the next check", f.Read("status/gl"), fields{"state": "ok"})
	})
}
