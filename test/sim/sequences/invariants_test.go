//go:build sim

package sequences_test

import (
	"encoding/json"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// invariants checks the status and storage after every step, and fails the sequence if any promise was broken.
func (w *world) invariants(rt *rapid.T) {
	status := w.status()
	if status != nil {
		w.counters.add("status "+status["state"].(string), 1)
		w.checkConfirmed(w.current(), status)
		w.checkRefusal(status)
		if standby, found := status["standby"].(map[string]any); found {
			w.checkConfirmed(standby["username"].(string), standby)
		}
	}

	w.checkPasswordStored()
	w.checkCreds()
	if broken := w.checker.report(); broken != "" {
		w.logStatus(answer{data: status})
		for name, ledger := range w.ledgers() {
			text, _ := json.Marshal(ledger) // only for the log
			w.log("  ledger of %s: %s", name, text)
		}
		w.logState()
		rt.Fatal(broken)
	}
}

// logState logs each user's state in Oracle and in storage, to help explain a broken promise.
func (w *world) logState() {
	for _, name := range append(w.users(), mounttest.AdminUser) {
		w.log("  in Oracle: %+v", w.truth(name))
		w.log("  %s has %s", name, w.label(w.live(name)))
		passwords, current, turn, _ := w.storedFor(name)
		for i, password := range passwords {
			passwords[i] = w.label(password)
		}
		w.log("  stored %v, current %s, turn %+v", passwords, w.label(current), turn)
	}
}

// status reads the integration's status. It returns nil if there is no integration, or the storage fails.
func (w *world) status() map[string]any {
	got := w.ask(logical.ReadOperation, "status/gl", nil, nil)
	w.revive()
	if !got.ok {
		return nil
	}
	return got.data
}

// checkRefusal compares the status with creds/ (promise 18). It skips a healthy account without refused logins, because a read with watch
// delays the next rotation, and most sequences should rotate without that delay.
func (w *world) checkRefusal(status map[string]any) {
	if status["state"] == "ok" && status["refused_logins"] == 0 {
		return
	}
	if _, armed := w.injector.state(); armed {
		return // a read would trigger the armed fault
	}
	creds := w.ask(logical.ReadOperation, "creds/gl", map[string]any{"watch": true}, nil)
	w.revive()
	if !creds.ok {
		return
	}

	w.counters.add("creds "+creds.data["password_state"].(string), 1)
	if err := mounttest.CompareRefusal(status, creds.data); err != nil {
		w.checker.failf("promise 18: %v", err)
	}
}

// checkConfirmed compares a state that the status reports as confirmed with the model (promise 4).
func (w *world) checkConfirmed(name string, status map[string]any) {
	// A check stores its result only after the directory has answered.
	if status["confidence"] != "confirmed" || w.spy.activeLookUps.Load() > 0 {
		return
	}
	w.Lock()
	defer w.Unlock()
	a := w.user(name)

	last, tried := a.answers[w.storedPassword(name)]
	lie := func(why string) {
		w.checker.failf("promise 4: %v (%v) of %s is called confirmed, but %s", status["state"], status["reason"], name, why)
	}
	switch status["state"] {
	case "locked":
		w.checkObserved(a, status, lie, func(s oraclesim.State) bool { return s.Locked })
	case "disabled":
		flips := w.pod.Switches().ActiveFlipsOnLock
		w.checkObserved(a, status, lie, func(s oraclesim.State) bool { return s.Disabled || flips && s.Locked })
	case "must_change":
		w.checkObserved(a, status, lie, func(s oraclesim.State) bool { return s.MustChange })
	case "expired":
		w.checkObserved(a, status, lie, func(s oraclesim.State) bool { return s.Expired })
	case "rejected":
		if !a.uncertain && (!tried || last) && !a.pendingRefused && !a.unrecorded {
			lie("Oracle did not refuse this password last")
		}

	case "ok", "limited":
		if !a.uncertain && (!tried || !last) {
			lie("Oracle did not accept this password last")
		}
	case "unreachable":
		if reason := status["reason"]; !a.uncertain && !a.unanswered && reason != "login_unanswered" {
			lie("the pod answered the last question")
		}
	}
}

// checkObserved checks that a directory was asked at the time that the status shows, that the state was true then, and that no
// login has been accepted since.
func (w *world) checkObserved(a *userRecord, status map[string]any, lie func(string), so func(oraclesim.State) bool) {
	view, _ := status["directory_view"].(map[string]any)
	observed, err := time.Parse(time.RFC3339, view["observed_time"].(string))
	if err != nil {
		lie(err.Error())
		return
	}

	// Responses show times of the fake clock, in whole seconds.
	observed = observed.Add(-w.clockSetBack)

	const near = 2 * time.Second
	told := 0
	for _, s := range a.observations {
		if observed.Sub(s.at) > -near && observed.Sub(s.until) < near && so(s.truth) {
			told = max(told, s.seq)
		}
	}

	switch {
	case told == 0:
		lie("it was not so when the directory was asked")
	case a.accepted > told && !a.uncertain:
		lie("a login was accepted since")
	}
}
