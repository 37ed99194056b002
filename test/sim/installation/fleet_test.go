//go:build sim

package installation_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// endImport asserts that no schedule rotates an imported password, and then allows it, unless a copy would end by that.
func (w *world) endImport() {
	w.advance(8 * day) // past the monthly slot
	for _, name := range names {
		if w.readStatus("status/"+name).Version != 1 {
			w.fail("the imported password of %s was rotated", name)
		}
		w.configure(patch, "integrations/"+name, fields{"auto_rotate": w.application != "copy" || w.schedule == "manual"})
	}
	w.advance(time.Hour)
}

// withdrawalTime returns how long applications may keep access after it was withdrawn in Vault.
func (w *world) withdrawalTime() time.Duration {
	return map[string]time.Duration{"direct": time.Second, "proxy": 30 * time.Second, "client": 15 * time.Minute}[w.application]
}

func (w *world) disable() {
	w.wantAccess(1, "")
	path := "integrations/ap"
	if w.hasSigner() {
		path = pick(w, path, "signers/fin")
	}
	w.configure(patch, path, fields{"disabled": true})
	w.advance(w.withdrawalTime())
	if w.application == "client" && w.readsPasswords() {
		w.advance(time.Hour - w.withdrawalTime()) // the longest ttl of creds/
	}

	for _, app := range w.apps {
		stopped := path == "integrations/"+app.name && app.clientCopy == nil || path == "signers/fin" && app.path == "token"
		if err := app.call(); stopped != (err != nil) {
			w.fail("guarantees 4 and 6: with %s disabled, %s/%s gets %v", path, app.path, app.name, err)
		}
	}

	w.wantTrueStatus(0)

	w.advance(pick(w, time.Hour, 3*day))
	w.wantRepair()
}

// movePod gives the pod another address without notice, often just before a rotation.
func (w *world) movePod() {
	if w.rand.IntN(2) == 0 {
		w.nearRotation(-time.Minute)
	}
	from := w.podURL
	w.note("the pod gets a new address")
	w.locked(func() { w.down = from })
	w.podURL = map[string]string{podURL: movedURL, movedURL: podURL}[from]
	w.advance(pick(w, time.Hour, 30*time.Hour))
	if w.hasSigner() {
		w.configure(patch, "signers/fin", fields{"allowed_server_hosts": "localhost," + strings.TrimPrefix(w.podURL, "https://")})
	}

	w.configure(write, "moves/pod", fields{"server_url": from, "new_server_url": w.podURL})
	approved, err := w.asPerson(read, "moves/pod", nil)
	w.must(err)

	for range 2 {
		answer, err := w.asPerson(write, "move/pod", fields{"id": approved.Data["id"]})
		w.must(err)
		w.note("%v", answer.Data)
		if !strings.Contains(fmt.Sprint(answer.Data), "only one may run at a time") {
			break
		}
		w.advance(time.Minute) // a check was running
	}

	w.lastOutage = time.Now()
	w.advance(2 * time.Hour)
	w.wantAccess(3, "")
	w.locked(func() { w.down = "" })
}

// retirePasswords moves the last applications to tokens, and asserts that they keep working after the passwords have expired.
func (w *world) retirePasswords() {
	if w.access != "both" || !w.readsPasswords() {
		return
	}
	w.wantAccess(1, "")

	creds, err := w.vault.Request(w.t.Context(), read, "creds/gl", nil)
	w.must(err)

	retire := func(wantDone bool) {
		for _, name := range names {
			if _, err := w.asPerson(write, "retire/"+name, fields{"invalidate": w.hasDirectory()}); (err == nil) != wantDone {
				w.fail("retire/%s: got the error %v, want success: %t", name, err, wantDone)
			}
		}
	}

	retire(false)
	w.apps = slices.DeleteFunc(w.apps, func(a *application) bool { return a.path == "creds" })
	w.runNormally(36 * day)
	retire(true)
	if w.hasDirectory() && w.pod.HasPassword(fmt.Sprint(creds.Data["username"]), fmt.Sprint(creds.Data["password"])) {
		w.fail("guarantee 6: a retired password still logs in")
	}
	w.runNormally(100 * day) // past the expiry of the last password
}

// wantAudited asserts that the audit record has an event for each password since its first event, and none that is too old.
func (w *world) wantAudited() {
	answer, err := w.asPerson(read, "audit", nil)
	w.must(err)

	var events []struct {
		Name    string
		Time    time.Time
		Version int `json:"credential_version"`
	}

	text, _ := json.Marshal(answer.Data["events"])
	w.must(json.Unmarshal(text, &events))

	versions := map[string]int{}
	for _, e := range events {
		if last := versions[e.Name]; last > 0 && e.Version > last+1 || time.Since(e.Time) > 401*day {
			w.fail("the audit record has %+v after version %d", e, last)
		}
		versions[e.Name] = max(versions[e.Name], e.Version)
	}

	for _, name := range names {
		if want := w.readStatus("status/" + name).Version; versions[name] != want && (versions[name] > 0 || time.Since(w.began) < 400*day) {
			w.fail("the audit record of %s ends with version %d, want %d", name, versions[name], want)
		}
	}
}
