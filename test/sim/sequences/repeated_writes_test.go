//go:build sim

package sequences_test

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"

	"github.com/hashicorp/vault/sdk/logical"
	"pgregory.net/rapid"
)

// This file has the actions of playbooks, controllers and cron jobs, which write the same password again and again.

// writeRepeatedly writes the first password several times, to the integration or to its directory.
func (w *world) writeRepeatedly(rt *rapid.T) {
	name, path, by := w.anyUser(rt), "integrations/gl", any(byWrite)
	first := passwords[0]
	if name == mounttest.StandbyUser {
		first = mounttest.StandbyPassword
	}

	fields := map[string]any{w.passwordField(name): first, "verify_connection": rapid.IntRange(0, 3).Draw(rt, "verified") > 0}
	if w.directory == fusionDirectory && rapid.IntRange(0, 2).Draw(rt, "of the directory") == 0 {
		name = mounttest.AdminUser
		path = "directories/d"
		by = byDirectoryWrite
		fields = map[string]any{"password": mounttest.AdminSecret}
	}

	every := time.Duration(rapid.SampledFrom([]int{7, 61, 200}).Draw(rt, "minutes")) * time.Minute
	for range rapid.IntRange(2, 5).Draw(rt, "times") {
		got := w.ask(logical.PatchOperation, path, fields, by)
		w.revive()
		if containsAny(got.text, "a rotation replaced this password on") {
			w.counters.add("replaced passwords, written again", 1)
		}
		w.log("  %s: %v %.100s", name, got.ok, got.text)
		w.sleep(every)
	}
}

// writeConcurrently writes different passwords at the same time. The first write to arrive wins.
func (w *world) writeConcurrently(rt *rapid.T) {
	name, p := w.anyUser(rt), w.process
	if _, exists := w.integration(); !exists || !w.noFaultPending() {
		rt.Skip()
	}
	written := []string{orElse(w.knownToOperators(name), passwords[0])}
	for range rapid.IntRange(1, 2).Draw(rt, "others") {
		written = append(written, rapid.SampledFrom(passwords).Draw(rt, "password"))
	}

	field := w.passwordField(name)
	var writes sync.WaitGroup
	w.setConcurrentWrites(written)

	answers := make([]answer, len(written))
	for i, password := range written {
		writes.Go(func() {
			answers[i] = w.request(p, logical.PatchOperation, "integrations/gl", map[string]any{field: password}, byWrite)
		})
	}
	writes.Wait()

	w.setConcurrentWrites(nil)
	for i, got := range answers {
		w.log("  %s: %v %.100s", w.label(written[i]), got.ok, got.text)
	}
}

func (w *world) setConcurrentWrites(passwords []string) {
	w.Lock()
	defer w.Unlock()
	w.concurrentWrites = passwords
}

// isBeingWritten reports whether writeConcurrently is writing the password at the moment.
func (w *world) isBeingWritten(password string) bool {
	w.Lock()
	defer w.Unlock()
	return slices.Contains(w.concurrentWrites, password)
}

var casAdvice = regexp.MustCompile(`cas=(\d+)`)

// writeAndInsist writes the integration. If the engine refuses the password as replaced by a rotation, but it has been set again
// in Oracle, the write is repeated with the cas value from the error.
func (w *world) writeAndInsist(operation logical.Operation, fields map[string]any, name, password string) answer {
	got := w.ask(operation, "integrations/gl", fields, byWrite)
	told := casAdvice.FindStringSubmatch(got.text)
	_, exists := w.integration()
	if right := w.pod.HasPassword(name, password); told == nil || exists && !right {
		return got // a wrong password is forced only if there is no integration to lose
	}
	version, err := strconv.Atoi(told[1])
	must(w.rt, err)
	fields["cas"] = version
	w.counters.add("old passwords that somebody insists on", 1)

	got = w.ask(operation, "integrations/gl", fields, byWrite)
	if got.ok {
		w.Lock()
		defer w.Unlock()
		delete(w.user(name).replaced, password)
	}
	return got
}

// observeAccepted records that a password has logged in. If the engine generated it, all earlier passwords count as replaced. The
// caller must hold the lock.
func (w *world) observeAccepted(a *userRecord, name, password string) {
	if w.sent[name][password] && password != "" {
		for before := range a.earlier {
			a.replaced[before] = true
		}
	}
	delete(a.replaced, password)
	a.earlier[password] = true
}

// checkNotReplaced checks that a write spends no login on a password that a rotation has replaced (promise 17).
func (w *world) checkNotReplaced(ctx context.Context, p *process, name, password string) {
	by := ctx.Value(byKey{})
	data, asked := p.requestTo("integrations/gl")
	_, insisted := data["cas"]
	if by != byWrite || !asked || insisted {
		return
	}
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	if few := len(a.loggedIn) < 16; few && a.replaced[password] && slices.Contains(passwords, password) {
		w.checker.failf("promise 17: a write spent a login on a password of %s that a rotation has replaced", name)
	}
}
