//go:build sim

package installation_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// expiryWarning is the policy's expiry_warning. The domain's own warning period is shorter.
const expiryWarning = 14 * day

// wantExpiryAnnounced asserts that the status warns of each password that expires within expiry_warning (guarantee 8).
func (w *world) wantExpiryAnnounced() {
	expiries := w.expiries()
	for _, name := range names {
		s := w.readStatus("status/" + name)
		expiry, ok := expiries[w.readStatus("integrations/"+name).Username]
		slack := time.Hour
		if w.directory != "domain" && w.knows(w.readStatus("integrations/"+name).Username) && len(w.byHand) > 0 {
			slack = day // without a domain, a password that was set by hand is dated when it is stored, which can be hours later
		}

		expiresSoon := ok && time.Until(expiry) < expiryWarning-slack
		givesWay := s.rotationPrevents(expiry) && s.Severity == "warning" // such an expiry sends nothing, so it must not hide another warning
		if expiresSoon && s.State == "ok" && !givesWay && !s.assumesExpiry() {
			w.fail("guarantee 8: the password of %s expires in %d days, and its status is ok, want a warning: %s",
				name, time.Until(expiry)/day, s.Message)
		}
	}
}

// rotationPrevents reports whether the next rotation precedes the expiry, is at most 15 minutes overdue, and follows no rotation error.
func (s status) rotationPrevents(expiry time.Time) bool {
	return !s.NextRotation.IsZero() && s.NextRotation.Before(expiry) && time.Since(s.NextRotation) <= 15*time.Minute && s.RotationError == ""
}

// approachExpiry leaves the passwords alone until the first one is within expiry_warning of its expiry.
func (w *world) approachExpiry() {
	expiries := slices.Collect(maps.Values(w.expiries()))
	if w.unattended || len(expiries) == 0 {
		return
	}
	w.note("nobody looks until a password is about to expire")
	w.advance(time.Until(slices.MinFunc(expiries, time.Time.Compare)) - expiryWarning + 2*time.Hour)
	w.wantExpiryAnnounced()
	w.wantRepair()
}

func (s status) assumesExpiry() bool {
	return strings.Contains(fmt.Sprint(s.Warnings), "password policy")
}

func (w *world) hidePolicy() {
	for _, unreadable := range []bool{true, false} {
		w.note("the domain's password policy is unreadable: %t", unreadable)
		w.switches(func(s *oraclesim.Switches) { s.DomainPolicyUnreadable = unreadable })
		if unreadable {
			w.start(w.copyOf(w.storage))
		}
		w.runNormally(3 * day)
		if s := w.readStatus("status/gl"); len(w.expiries()) > 0 && s.assumesExpiry() != unreadable {
			w.fail("guarantee 8: the password policy is unreadable: %t, and the warnings are %q", unreadable, s.Warnings)
		}
	}
}

// firewall blocks every request to the pod. Its 403 must not count as a login, not even for a new password.
func (w *world) firewall() {
	w.checkEvery(2 * time.Hour)
	w.advance(time.Minute)

	for _, form := range []oraclesim.Firewall{oraclesim.FirewallText, oraclesim.FirewallHTML} {
		w.note("a firewall blocks the pod, and answers in %s", form)
		w.switches(func(s *oraclesim.Switches) { s.Firewall = form })
		began := time.Now()
		w.wantTrueStatus(failureThreshold)

		s := w.readStatus("status/gl")
		if w.readsPasswords() && w.application != "copy" && w.directory == "domain" && form == oraclesim.FirewallText {
			w.run(write, "rotate/gl", fields{"force": true})
			w.advance(10 * time.Minute)
		}
		if last := w.readStatus("status/gl").LastSuccess; last.After(began) {
			w.fail("guarantee 8: no request reached the pod, but the status shows a login at %s", last.Format(time.DateTime))
		}

		if s.Reason != "blocked_by_firewall" && s.State != "unverified" {
			w.fail("guarantee 3: the status does not name the firewall: %s: %s", s.Reason, s.Message)
		}
		w.switches(func(s *oraclesim.Switches) { s.Firewall = oraclesim.FirewallOff })
		w.wantRecovery(false)
	}
}

// refuseWrites makes Vault's storage read-only while a user is disabled, so that the engine cannot store the failed check.
func (w *world) refuseWrites() {
	w.checkEvery(2 * time.Hour)
	user := w.readStatus("integrations/gl").Username
	w.note("the storage refuses writes, and %s is disabled", user)

	w.storage.SetHook(func(op *mounttest.Op) error {
		if op.IsWrite() {
			return logical.ErrSetupReadOnly
		}
		return op.Do()
	})

	w.must(w.pod.Disable(user))
	w.advance(w.period + 15*time.Minute)
	if s := w.readStatus("status/gl"); s.Severity != "warning" && s.Severity != "critical" {
		w.fail("guarantee 8: no result can be stored, and gl is %s: %s", s.Severity, s.Message)
	}

	// The engine repeats a check that it cannot store every minute, so a long fault costs as much as months without one.
	length := time.Hour
	if w.rand.IntN(16) == 15 {
		length = 20 * time.Hour
	}
	w.advance(length)
	w.note("the storage accepts writes")
	w.storage.SetHook(nil)
	w.wantTrueStatus(1)

	if s := w.readStatus("status/ap"); s.Reason == "storage_failing" {
		w.fail("guarantee 5: the storage works, but: %s", s.Message)
	}
	w.wantAccess(5, "gl")
	w.wantRepair()
}

// lockTokenUser locks a user whose token the engine has cached. The engine must learn of the lock from the directory.
func (w *world) lockTokenUser() {
	w.wantAccess(1, "")
	user := w.readStatus("integrations/gl").Username
	w.note("%s is locked", user)
	w.otherLocks[user]++
	w.wantLockTold("gl", func() { w.must(w.pod.Lock(user)) })
	if s := w.readStatus("status/gl"); s.Severity != "critical" {
		w.fail("guarantee 8: the domain shows a lock, and gl is %s: %s", s.Severity, s.Message)
	}
	w.wantRepair()
}

// A credential is an answer of creds/.
type credential struct {
	Username, Password string
	TTL                int
}

func (w *world) credential(name string) (c credential) {
	secret, err := w.vault.Request(w.t.Context(), read, "creds/"+name, nil)
	w.must(err)
	w.decode(secret, &c)
	return c
}

func (w *world) works(c credential) bool { return w.pod.HasPassword(c.Username, c.Password) }

// obeyTTL plays a reader that keeps each password for its ttl, as Vault Agent does, during a slow rotation.
func (w *world) obeyTTL() {
	if !w.beforeRotation(90 * time.Minute) {
		return
	}
	w.note("a reader obeys ttl, and a password change takes five seconds")
	w.must(w.pod.Inject(w.passwordChanges(oraclesim.Fault{Kind: "slow", Delay: 5 * time.Second})))

	for end := time.Now().Add(2 * time.Hour); time.Now().Before(end); {
		c := w.credential("gl")
		w.advance(time.Duration(c.TTL)*time.Second - time.Millisecond)
		if c.TTL < 1 || c.TTL > 2 && !w.works(c) {
			w.fail("guarantee 8: a password was served with ttl %d, and did not last that long", c.TTL)
		}
		w.advance(time.Millisecond)
	}

	w.pod.ClearFaults()
	c := w.credential("gl")
	for range 2 { // a pair's password survives the first rotation
		answer, err := w.asPerson(write, "rotate/gl", nil)
		if err != nil && strings.Contains(err.Error(), "rotate/gl cas=") && w.works(c) { // and the engine asks before the second
			return
		}
		w.must(err)
		if !w.works(c) {
			if !strings.Contains(fmt.Sprint(answer.Warnings), "ttl") {
				w.fail("guarantee 8: rotate/ ended a password within its ttl of %d, with the warnings %q", c.TTL, answer.Warnings)
			}
			break
		}
	}
}

// crashInRotation replaces the leader while Oracle sets a password. The new leader must not call the replaced password ok.
func (w *world) crashInRotation() {
	if !w.beforeRotation(time.Minute) {
		return
	}
	w.must(w.pod.Inject(w.passwordChanges(oraclesim.Fault{Kind: "slow", Delay: 5 * time.Second})))
	w.advance(time.Minute + 2*time.Second)
	w.note("the leader dies while Oracle sets a password")
	stored := w.copyOf(w.storage)
	w.advance(4 * time.Second)
	w.pod.ClearFaults()
	w.start(stored)
	w.advance(10 * time.Second)
	if s := w.readStatus("status/gl"); s.Severity == "ok" && !w.works(w.credential("gl")) {
		w.fail("guarantee 8: creds/ serves a replaced password, and the status is ok: %s", s.Message)
	}

	w.advance(2 * time.Hour)
	w.wantAccess(7, "")
}
