//go:build sim

package rotation_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestReconcileInEveryPhase(t *testing.T) {
	t.Parallel()
	const (
		stopped = " kept=new1 | stopped_by_person"
		current = "idle | old previous=older | " // of a pair
	)

	cases := []reconcileCase{
		{fusion, sent, "use_pending", "new1", "idle | new1 previous=old kept=new1"},
		{fusion, sent, "adopt", "new1", "idle | new1 previous=old kept=new1"},
		{fusion, sent, "adopt", "old", "idle | old previous=older" + stopped},
		{fusion, unverified, "use_pending", "new1", "idle | new1 previous=old"},
		{fusion, unverified, "adopt", "old", "idle | old previous=older" + stopped},
		{fusion, served, "use_current", "new1", "idle | new1 previous=old"},
		{fusion, served, "use_pending", "new1", "idle | new1 previous=old"},
		{fusion, served, "use_previous", "old", "idle | old" + stopped},
		{fusion, served, "adopt", "old", "idle | old" + stopped},
		{fusion, served, "adopt", "manual", "idle | manual previous=old" + stopped},
		{pair, sent, "use_pending", "new1", "idle | new1 previous=old2 kept=new1 | old previous=older"},
		{pair, unverified, "use_pending", "new1", "idle | new1 previous=old2 | old previous=older"},
	}

	for state, rest := range map[string]string{idle: "", prepared: "", sent: stopped, unverified: stopped, unresolved: stopped} {
		cases = append(cases,
			reconcileCase{pair, state, "use_current", "old2", current + "old2 previous=older2" + rest},
			reconcileCase{pair, state, "use_previous", "older2", current + "older2 previous=old2" + rest},
			reconcileCase{pair, state, "adopt", "manual", current + "manual previous=old2" + rest},
		)

		if state != unresolved {
			cases = append(cases,
				reconcileCase{fusion, state, "use_current", "old", "idle | old previous=older" + rest},
				reconcileCase{fusion, state, "use_previous", "older", "idle | older previous=old" + rest},
				reconcileCase{fusion, state, "adopt", "manual", "idle | manual previous=old" + rest},
			)
		}
	}

	for _, mode := range []mounttest.RotationMode{domain, self, directoryUser} {
		cases = append(cases,
			reconcileCase{mode, unresolved, "use_current", "old", "idle | old previous=older" + stopped},
			reconcileCase{mode, unresolved, "use_pending", "new1", "idle | new1 previous=old kept=new1"},
		)
	}

	for _, tt := range cases {
		tt.run(t)
	}
}

// A rotation of a pair changes the standby. Reconciling the current account must leave that rotation alone.
func TestReconcileOfCurrentAccountKeepsRotation(t *testing.T) {
	t.Parallel()
	for _, state := range []string{idle, sent, unverified, unresolved} {
		runRotation(t, state, pair, func(f *fixture) {
			f.reach(state)
			f.user = mounttest.User
			before := f.state()
			with := func(current string) string { return strings.Replace(before, "old previous=older", current, 1) }
			f.RefusedAs(usererror.NoPassword, write, "reconcile/gl", f.action("use_pending"))

			f.Put("reconcile/gl", f.action("use_current"))
			f.expect("+", before)

			f.setInOracle("manual")
			f.Put("reconcile/gl", f.choose("adopt", "manual"))
			f.expect("+", with("manual previous=old"))

			f.keep("k1")
			f.setInOracle("k1")
			f.Put("reconcile/gl", f.action("use_pending"))
			f.expect("+", with("k1 previous=manual kept=k1"))
		})
	}
}

// Whatever goes wrong in whichever phase, a sweep must not leave the same work due again at once: it would run in a loop.
func TestSweepLeavesNothingDue(t *testing.T) {
	t.Parallel()
	inject := func(f *fixture, fault oraclesim.Fault) { mounttest.Must(f.T, f.pod.Inject(fault)) }
	podDown := func(f *fixture) { inject(f, lostRequest) }
	directoryDown := func(f *fixture) {
		inject(f, oraclesim.Fault{Kind: oraclesim.FaultReset, Domain: true})
		inject(f, oraclesim.Fault{Kind: oraclesim.FaultReset, Path: "/hcmRestApi"})
	}
	operatorLogin := func(f *fixture) { _, _ = f.Do(write, f.path("reconcile"), f.action("use_current")) }
	engineLogin := func(f *fixture) { f.Check() }
	changed := func(f *fixture) { f.setInOracle("other") }
	restored := func(f *fixture) { f.setInOracle("old") }

	keep := func(f *fixture) { f.keep("k1") }
	lock := func(f *fixture) { mounttest.Must(f.T, f.pod.Lock(f.user)) }
	problems := map[string][]step{
		"none":                     nil,
		"pod down":                 {podDown},
		"directory down":           {directoryDown},
		"both down":                {podDown, directoryDown},
		"maintenance":              {func(f *fixture) { inject(f, mounttest.Unavailable) }},
		"password changed":         {changed},
		"refused login":            {changed, engineLogin, restored},
		"refused operator login":   {changed, operatorLogin, restored},
		"unanswered login":         {failingLogin(1, lostRequest), engineLogin},
		"budget of 1":              {budgetOfOne},
		"budget spent":             {budgetOfOne, changed, engineLogin, restored},
		"locked":                   {lock},
		"just unlocked":            {(*fixture).lockAndCheck, (*fixture).unlock},
		"candidate":                {keep},
		"candidate refused":        {keep, changed},
		"candidate and a pod down": {changed, operatorLogin, keep, podDown},
		"one attempt left": {func(f *fixture) {
			for range 4 {
				f.FailLogins(f.user, 1)
			}
		}},
		"permission withdrawn": {func(f *fixture) {
			_, _ = f.Do(logical.PatchOperation, "directories/idm", fields{"allowed_usernames": "NOBODY"})
		}},
		"paused": {func(f *fixture) {
			f.edit(func(entry fields) { entry["paused_until"] = time.Now().Add(account.Day) })
		}},
	}

	for _, mode := range append(mounttest.RotationModes(), directoryUser) {
		for _, state := range []string{idle, prepared, sent, unverified, served, unresolved} {
			for name, problem := range problems {
				runRotation(t, state+"/"+name, mode, func(f *fixture) {
					f.reach(state)
					for _, step := range problem {
						step(f)
					}

					f.setPolicy(fields{"rotation_period": "1h", "check_period": "1h"})
					for wait := 5 * time.Second; wait < 4*time.Hour; wait *= 3 {
						f.Advance(wait)
						before := f.due()
						f.sweep()
						for _, work := range f.due() {
							if slices.Contains(before, work) {
								f.T.Fatalf("%s is due again: %s", work, f.state())
							}
						}
					}
				})
			}
		}
	}
}

// due returns the work that a sweep would do now. The action "rotate" also stands for resuming a rotation, and for a directory's login
// with a candidate. One may follow the other at once, so due adds the phase and the last error to tell them apart.
func (f *fixture) due() (work []string) {
	for _, row := range f.Put("sweep", fields{"dry_run": true}).Data["results"].([]any) {
		result := row.(fields)
		switch result["action"] {
		case "check":
			work = append(work, fmt.Sprint("check ", result["name"]))
		case "rotate":
			rotation := f.stored().Rotation
			work = append(work, fmt.Sprintf("rotate %s (%s, %s)", result["name"], rotation.Turn.Phase, rotation.Error))
		}
	}
	return work
}
