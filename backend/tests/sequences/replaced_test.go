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

// What playbooks, controllers and cron jobs do: they write what they have, again and again.

// writtenAgain lets one write the same password several times, to the integration or to its directory.
func (w *world) writtenAgain(rt *rapid.T) {
	name, path, by := w.anyUser(rt), "integrations/gl", any(writing)
	first := passwords[0]
	if name == mounttest.StandbyUser {
		first = mounttest.StandbyPassword
	}
	fields := map[string]any{w.field(name): first, "verify_connection": rapid.IntRange(0, 3).Draw(rt, "verified") > 0}
	if w.directory == fusionDirectory && rapid.IntRange(0, 2).Draw(rt, "of the directory") == 0 {
		name, path, by, fields = mounttest.AdminUser, "directories/d", writingD, map[string]any{"password": mounttest.AdminSecret}
	}
	every := time.Duration(rapid.SampledFrom([]int{7, 61, 200}).Draw(rt, "minutes")) * time.Minute
	for range rapid.IntRange(2, 5).Draw(rt, "times") {
		got := w.ask(logical.PatchOperation, path, fields, by)
		w.revive()
		if says(got.text, "a rotation replaced this password on") {
			w.stage.Counters.Add("replaced passwords, written again", 1)
		}
		w.log("  %s: %v %.100s", name, got.ok, got.text)
		w.sleep(every)
	}
}

// severalWrite lets people write different passwords at the same time; whoever is first has his taken.
func (w *world) severalWrite(rt *rapid.T) {
	name, p := w.anyUser(rt), w.process
	if _, exists := w.gl(); !exists || !w.untroubled() {
		rt.Skip()
	}
	written := []string{orElse(w.told(name), passwords[0])}
	for range rapid.IntRange(1, 2).Draw(rt, "others") {
		written = append(written, rapid.SampledFrom(passwords).Draw(rt, "password"))
	}
	field := w.field(name)
	var writes sync.WaitGroup
	w.writing(written)
	w.tick()
	answers := make([]answer, len(written))
	for i, password := range written {
		writes.Go(func() {
			answers[i] = w.request(p, logical.PatchOperation, "integrations/gl", map[string]any{field: password}, writing)
		})
	}
	writes.Wait()
	w.writing(nil)
	for i, got := range answers {
		w.log("  %s: %v %.100s", w.secret(written[i]), got.ok, got.text)
	}
}

func (w *world) writing(passwords []string) {
	w.Lock()
	defer w.Unlock()
	w.several = passwords
}

// isWritten says whether a password is one of those that several people write just now.
func (w *world) isWritten(password string) bool {
	w.Lock()
	defer w.Unlock()
	return slices.Contains(w.several, password)
}

var insistence = regexp.MustCompile(`cas=(\d+)`)

// insists writes the integration. Whoever is told that the password was replaced, and knows that it was set again in
// Oracle, says so.
func (w *world) insists(operation logical.Operation, fields map[string]any, name, password string) answer {
	got := w.ask(operation, "integrations/gl", fields, writing)
	told := insistence.FindStringSubmatch(got.text)
	_, exists := w.gl()
	if right := w.stage.Pod.HasPassword(name, password); told == nil || exists && !right {
		return got // without an integration there is nothing to be lost
	}
	version, err := strconv.Atoi(told[1])
	mounttest.MustRapid(w.rt, err)
	fields["cas"] = version
	w.stage.Counters.Add("old passwords that somebody insists on", 1)
	if got = w.ask(operation, "integrations/gl", fields, writing); got.ok {
		w.Lock()
		defer w.Unlock()
		delete(w.of(name).replaced, password)
	}
	return got
}

// replacedBy notes which passwords are over when one has logged in that the engine set. The caller holds the lock.
func (w *world) replacedBy(a *userRecord, name, password string) {
	if w.sent[name][password] && password != "" {
		for before := range a.before {
			a.replaced[before] = true
		}
	}
	delete(a.replaced, password)
	a.before[password] = true
}

// mayWrite: no write spends a login on a password that a rotation has replaced (promise 17).
func (w *world) mayWrite(ctx context.Context, p *process, name, password string) {
	by := ctx.Value(byKey{})
	data, asked := p.asks("integrations/gl")
	_, insists := data["cas"]
	if by != writing || !asked || insists {
		return
	}
	w.Lock()
	defer w.Unlock()
	a := w.of(name)
	if few := len(a.loggedIn) < 16; few && a.replaced[password] && slices.Contains(passwords, password) {
		w.book.fault("promise 17: a write spent a login on a password of %s that a rotation has replaced", name)
	}
}
