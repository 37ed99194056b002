package rotation_test

import (
	"errors"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestAcceptedChangeIsVerified(t *testing.T) {
	runScenarios(t, []scenario{
		{
			name: "fusion", mode: fusion,
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "domain", mode: domain,
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "domain, after a verified rotation", mode: domain, given: given(rotateOnce),
			trace: "set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "self-managed", mode: self,
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "fusion pair", mode: pair,
			trace: "login old accepted, set new1 accepted, login new1 accepted",
			state: "idle | new1 previous=old | other",
		},
		{
			name: "domain pair", mode: domainPair,
			trace: "set new1 accepted, login new1 accepted",
			state: "idle | new1 previous=old | other",
		},
		{
			name: "directory", mode: directoryUser,
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "pair does not serve an unverified password", mode: pair, given: given(rotateOnce, ignoreChanges),
			trace: "login old accepted, set new1 accepted, login new1 refused, 1h0m0s, login new1 refused",
			state: "idle | other previous=first | old kept=new1 | not_proved",
		},
		{
			name: "operator repairs a refused account", mode: fusion, requested: true, given: given(refuseEngine(2)),
			trace: "ping, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
	})
}

func TestRefusedChange(t *testing.T) {
	threeTimes := failChanges(breaksRules, breaksRules, breaksRules)
	revokeAdmin := func(f *tracer) {
		mounttest.Must(f.t, f.pod.SetIdentityAdmin(mounttest.AdminUser, false))
		mounttest.Must(f.t, f.pod.SetIdentityAdmin(f.user, false))
	}

	runScenarios(t, []scenario{
		{
			name: "by the rules, once", mode: fusion, given: given(failChanges(breaksRules)),
			trace: "login old accepted, set new1 policy, login old accepted, set new2 accepted, 5s, login new2 accepted",
			state: "idle | new2 previous=old",
		},
		{
			name: "by the rules, twice", mode: domain, given: given(failChanges(breaksRules, breaksRules)),
			trace: "login old accepted, set new1 policy, login old accepted, set new2 policy, login old accepted, set new3 accepted, 5s, login new3 accepted",
			state: "idle | new3 previous=old",
		},
		{
			name: "by the rules, three times", mode: fusion, given: given(threeTimes),
			trace: "login old accepted, set new1 policy, login old accepted, set new2 policy, login old accepted, set new3 policy",
			state: "idle | old | policy_refused",
		},
		{
			name: "by the rules, three times, self-managed", mode: self, given: given(threeTimes),
			trace: "login old accepted, set new1 policy, login old accepted, set new2 policy, login old accepted, set new3 policy",
			state: "idle | old | policy_refused",
		},
		{
			name: "by the rules, and the generator fails", mode: fusion,
			given: given(failChanges(breaksRules), breakGeneratorAfter(1)),
			trace: "login old accepted, set new1 policy",
			state: "idle | old | generator_failed",
		},
		{
			name: "by the rules, and the next request is lost", mode: domain,
			given: given(failChanges(breaksRules, lostRequest)),
			trace: "login old accepted, set new1 policy, login old accepted, set new2 unknown",
			state: "idle | old kept=new2 | not_applied",
		},
		{
			name: "401 for the client", mode: domain, given: given(failChanges(unauthorized, unauthorized)),
			trace: "login old accepted, set new1 denied",
			state: "idle | old | directory_refused",
		},
		{
			name: "401, self-managed", mode: self, given: given(at("before set", 1, setForeignPassword)),
			trace: "login old accepted, set new1 denied",
			state: "idle | old | current_refused",
		},
		{
			name: "403 for the administrator", mode: fusion, given: given(at("before set", 1, revokeAdmin)),
			trace: "login old accepted, set new1 denied",
			state: "idle | old | directory_refused",
		},
		{
			name: "403, self-managed", mode: self, given: given(at("before set", 1, revokeAdmin)),
			trace: "login old accepted, set new1 denied",
			state: "idle | old | directory_refused",
		},
		{
			name: "404", mode: fusion, given: given(failChanges(notFound)),
			trace: "login old accepted, set new1 not_done",
			state: "idle | old | not_done",
		},
		{
			name: "404, self-managed", mode: self, given: given(failChanges(notFound)),
			trace: "login old accepted, set new1 not_done",
			state: "idle | old | not_done",
		},
	})
}

func TestRotationFailsBeforeChange(t *testing.T) {
	noConnection := failRequests(oraclesim.Fault{Kind: oraclesim.FaultDrop})
	forbidden := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 403, Body: oraclesim.BodyADF, AfterLogin: true}
	hideUser := editStatus(func(status *oracle.UserStatus) { status.Found = oracle.No })

	hideID := editStatus(func(status *oracle.UserStatus) { status.ID = "" })
	needPing := func(f *tracer) {
		f.editLedger(f.user, func(ledger *lockout.Ledger) { ledger.PingFirst = true })
	}
	runScenarios(t, []scenario{
		{
			name: "generator fails", mode: fusion, given: given(breakGeneratorAfter(0)),
			state: "idle | old | generator_failed",
		},
		{
			name: "lookup unanswered", mode: fusion, given: given(failLookups(lostRequest)),
			state: "idle | old | directory_unanswered",
		},
		{
			name: "lookup gets 401", mode: fusion, given: given(failLookups(unauthorized)),
			state: "idle | old | directory_refused",
		},
		{
			name: "lookup gets 403", mode: domain, given: given(failLookups(forbidden)),
			state: "idle | old | directory_refused",
		},
		{
			name: "user not found", mode: domain, given: given(hideUser),
			state: "idle | old | no_such_user",
		},
		{
			name: "user without an ID", mode: domain, given: given(hideID),
			state: "idle | old | no_such_user",
		},
		{
			name: "user not allowed", mode: fusion, given: given(at("stored prepared", 1, withdrawPermission)),
			state: "idle | old | directory_forbids",
		},
		{
			name: "permission withdrawn before the change", mode: fusion,
			given: given(at("stored sent", 1, withdrawPermission)),
			trace: "login old accepted",
			state: "idle | old | directory_forbids",
		},
		{
			name: "no connection for the change", mode: fusion, given: given(at("before set", 1, noConnection)),
			trace: "login old accepted",
			state: "idle | old | directory_unanswered",
		},
		{
			name: "first rotation, pod in maintenance", mode: domain, given: given(failRequests(mounttest.Unavailable)),
			state: "idle | old | pod_unanswered", trace: "login old unproved",
		},
		{
			name: "self-managed, login refused", mode: self, given: given(setForeignPassword),
			trace: "login old refused",
			state: "idle | old | current_refused",
		},
		{
			name: "self-managed, login lost", mode: self, given: given(failLogin(lostRequest)),
			trace: "login old unanswered",
			state: "idle | old | directory_unanswered",
		},
		{
			name: "self-managed, reply to the login lost", mode: self, given: given(failLogin(lostReply)),
			trace: "login old unanswered",
			state: "idle | old | directory_unanswered",
		},
		{
			name: "self-managed, lookup gets 403", mode: self, given: given(failLookups(forbidden)),
			trace: "login old accepted",
			state: "idle | old | directory_refused",
		},
		{
			name: "self-managed, user not found", mode: self, given: given(hideUser),
			trace: "login old accepted",
			state: "idle | old | no_such_user",
		},
		{
			name: "self-managed, ping unanswered", mode: self, given: given(needPing, failRequests(lostRequest)),
			trace: "ping",
			state: "idle | old | directory_unanswered",
		},
	})
}

// A rotation repeats the password of an unanswered request, so that fewer passwords can be valid.
func TestCandidateIsSentAgain(t *testing.T) {
	one := keep(time.Hour, "kept")
	applied := func(f *tracer) { mounttest.Must(f.t, f.pod.SetPassword(f.user, keptPassword("kept"))) }

	runScenarios(t, []scenario{
		{
			name: "accepted", mode: fusion, given: given(one),
			trace: "login old accepted, set kept accepted, 5s, login kept accepted",
			state: "idle | kept previous=old kept=kept",
		},
		{
			name: "newest of two", mode: domain, given: given(keep(time.Hour, "older", "newer")),
			trace: "login old accepted, set newer accepted, 5s, login newer accepted",
			state: "idle | newer previous=old kept=older kept=newer",
		},
		{
			name: "refused by the rules", mode: fusion, given: given(one, failChanges(breaksRules)),
			trace: "login old accepted, set kept policy, login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old kept=kept",
		},
		{
			name: "already set", mode: domain, requested: true, given: given(one, applied),
			trace: "ping, set kept policy, ping, set new1 accepted, login new1 accepted",
			state: "idle | new1 previous=old kept=kept",
		},
		{
			name: "lost again", mode: domain, given: given(one, failChanges(lostRequest)),
			trace: "login old accepted, set kept unknown",
			state: "idle | old kept=kept | not_applied",
		},
		{
			name: "404", mode: domain, given: given(one, failChanges(notFound)),
			trace: "login old accepted, set kept not_done",
			state: "idle | old kept=kept | not_done",
		},
		{
			name: "not after a day", mode: fusion, given: given(keep(25*time.Hour, "kept")),
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "standby of a pair", mode: domainPair, given: given(one),
			trace: "set kept accepted, login kept accepted",
			state: "idle | kept previous=old kept=kept | other",
		},
	})
}

// A password follows the rules that apply when it is first sent, and is never exchanged afterwards.
func TestChangedPasswordRules(t *testing.T) {
	rules := func(digits int) action {
		return func(f *tracer) { f.pod.Domain.SetDomainRules(oraclesim.DomainRules{MinNumerals: digits}) }
	}
	hideRules := editStatus(func(status *oracle.UserStatus) { status.Rules.Password = nil })

	const tooMany = 200 // more digits than a password has characters
	check := func(f *tracer) {
		f.write("check/gl", nil)
		f.takeTrace()
	}
	runScenarios(t, []scenario{
		{
			name: "changed", mode: domain, given: given(rules(10)),
			trace: "login old accepted, set new2 accepted, 5s, login new2 accepted",
			state: "idle | new2 previous=old",
		},
		{
			name: "unchanged", mode: domain, given: given(rules(10), check),
			trace: "login old accepted, set new1 accepted, 5s, login new1 accepted",
			state: "idle | new1 previous=old",
		},
		{
			name: "changed after the password was sent", mode: domain, given: given(keep(time.Hour, "kept"), rules(1)),
			trace: "login old accepted, set kept accepted, 5s, login kept accepted",
			state: "idle | kept previous=old kept=kept",
		},
		{
			name: "impossible, then corrected", mode: domain, given: given(rules(tooMany), check, rules(2)),
			trace: "login old accepted, set new2 accepted, 5s, login new2 accepted",
			state: "idle | new2 previous=old",
		},
		{
			name: "impossible, then removed", mode: domain, given: given(rules(tooMany), check, rules(0), hideRules),
			trace: "login old accepted, set new2 accepted, 5s, login new2 accepted",
			state: "idle | new2 previous=old",
		},
		{
			name: "still impossible", mode: domain, given: given(rules(tooMany), check),
			state: "idle | old | generator_failed",
		},
		{
			name: "changed to impossible", mode: domain, given: given(rules(tooMany)),
			trace: "login old accepted",
			state: "idle | old | generator_failed",
		},
	})
}

// breakGeneratorAfter returns an action that selects a Vault password policy, which fails after n passwords.
func breakGeneratorAfter(n int) action {
	return func(f *tracer) {
		const password = "Generated-Horse-5"
		f.VaultPolicy("vault", func() (string, error) { return password, nil })
		f.setPolicy(fields{"password_policy": "vault"})

		f.VaultPolicy("vault", func() (string, error) {
			if n == 0 {
				return "", errors.New("no such policy")
			}
			n--
			return password, nil
		})
	}
}

func keptPassword(name string) string { return "Horse-7-" + name }

// keep returns an action that stores candidates with the given names, as unanswered requests of the given age leave them.
func keep(age time.Duration, names ...string) action {
	return func(f *tracer) {
		var candidates []fields
		for _, name := range names {
			candidates = append(candidates, fields{"password": keptPassword(name), "deadline": time.Now().Add(-age), "own": true})
			f.setName(keptPassword(name), name)
		}

		f.overwrite(f.key, func(stored fields) {
			if standby, isPair := stored["standby"].(fields); isPair {
				stored = standby
			}
			stored["candidates"] = candidates
		})

		f.Backend.InvalidateKey(f.t.Context(), f.key)
	}
}

// While Oracle is slow to confirm a change, the status changes. The sweep leaves it to the running rotation to store that.
func TestSweepStoresNoStateDuringRotation(t *testing.T) {
	t.Parallel()
	runTraced(t, fusion, func(t *testing.T, f *tracer) {
		failChanges(oraclesim.Fault{Kind: oraclesim.FaultSlow, Delay: 25 * time.Second})(f)
		before := len(f.Events())
		at("after set", 1, func(f *tracer) {
			if events := f.Events()[before:]; len(events) > 0 {
				t.Errorf("the history gained %v", events)
			}
		})(f)

		f.write("rotate/gl", nil)
		time.Sleep(time.Minute)
		if state := f.state(); state != "idle | new1 previous=old" {
			t.Errorf("the rotation left %s", state)
		}
	})
}
