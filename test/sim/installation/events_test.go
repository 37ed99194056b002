//go:build sim

package installation_test

import (
	"context"
	"net/http"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const failureThreshold = 3

// events returns what can happen to this installation, or only the methods that onlyEvents names. Each event ends with access restored.
func (w *world) events() []func() {
	all := []func(){
		w.outage, w.outage, w.outage, w.userTrouble, w.userTrouble, w.refresh, w.restart, w.restore, w.slowPassword, w.redirect, w.movePod,
		w.firewall, w.refuseWrites,
	}
	if w.application != "copy" {
		all = append(all, w.disable)
	}

	if w.hasSecrets() && w.directory == "domain" {
		all = append(all, w.lockTokenUser, w.replaceSecret)
	}
	if w.hasSecrets() {
		return w.selected(append(all, w.secretEvents()...)...)
	}

	if w.access != "token" {
		all = append(all, w.restoreAfterFailedLogins, w.approachExpiry, w.maintenance, w.scriptLocks, w.shutOutVault, w.colleagueResets,
			w.ignoreExpiryWarnings)
	}
	if w.access != "token" && w.directory != "none" && w.application != "copy" {
		all = append(all, w.restoreAfterRotations, w.failRotation, w.crashInRotation, w.obeyTTL, w.drill)
	}

	if w.accounts == "pair" {
		all = append(all, w.standbyLosesRows)
	}
	if w.accounts == "pair" && w.directory == "domain" {
		all = append(all, w.blockStandby)
	}
	if w.hasSigner() {
		all = append(all, w.signerTrouble, w.withdraw, w.retireUser)
	}

	if w.access == "token" && w.directory == "domain" {
		all = append(all, w.lockTokenUser)
	}
	if w.renewal == "automatic" {
		all = append(all, w.loseTrust)
	}
	if w.hasSigner() && w.renewal == "hand" {
		all = append(all, w.ignoreCertificateWarnings)
	}

	if w.directory == "domain" {
		all = append(all, w.hidePolicy, w.shortLock)
	}
	if w.directory == "domain" || w.renewal == "automatic" {
		all = append(all, w.replaceSecret)
	}
	return w.selected(all...)
}

// selected returns the events that onlyEvents names.
func (w *world) selected(events ...func()) []func() {
	return slices.DeleteFunc(events, func(event func()) bool {
		method := runtime.FuncForPC(reflect.ValueOf(event).Pointer()).Name()
		return !slices.ContainsFunc(strings.Split(w.onlyEvents, ","), func(name string) bool {
			return strings.HasSuffix(method, name+"-fm")
		})
	})
}

func (w *world) replaceSecret() {
	w.note("the directory's secret is replaced in Oracle")
	w.must(w.pod.Domain.SetClientSecret("client", "Unknown-Horse-1"))
	w.pod.Domain.RevokeTokens()
	w.advance(2 * day)
	if w.readStatus("directories/domain").State == "ok" && (w.renewal == "automatic" || w.readsPasswords()) {
		w.fail("guarantee 2: a directory with a wrong secret is ok")
	}
	w.wantRepair()
}

func (w *world) readsPasswords() bool {
	return slices.ContainsFunc(w.apps, func(a *application) bool { return a.path == "creds" })
}

// checkEvery changes the policy's check period, as an administrator would.
func (w *world) checkEvery(period time.Duration) {
	if w.period != period {
		w.period = period
		w.configure(patch, "policies/p", fields{"check_period": period.String()})
	}
}

// nearRotation lets time pass until offset after the next scheduled rotation, if there is one.
func (w *world) nearRotation(offset time.Duration) {
	if next := w.readStatus("status/gl").NextRotation; time.Until(next) > time.Hour && time.Until(next) < 35*day {
		w.runNormally(time.Until(next) - time.Hour)
		w.advance(time.Until(next) + offset)
	}
}

func (w *world) outage() {
	if w.rand.IntN(2) == 0 {
		w.nearRotation(-time.Minute)
	}
	w.checkEvery(2 * time.Hour)

	fault := pick(w, []oraclesim.Fault{
		{Kind: "status", Status: 401},
		{Kind: "status", Status: 401},
		{Kind: "status", Status: 403},
		{Kind: "status", Status: 404},
		{Kind: "status", Status: 429, RetryAfter: "5"},
		{Kind: "status", Status: 503},
		{Kind: "sso_page"},
		{Kind: "maintenance_page"},
		{Kind: "redirect", Location: otherURL},
		{Kind: "truncated"},
		{Kind: "huge", MiB: 2},
		{Kind: "slow", Delay: 2 * time.Minute},
		{Kind: "hang"},
		{Kind: "reset"},
		{Kind: "lost_reply"},
		{Kind: "late"},
		{Kind: "drop"},
		{Kind: "down"},
		{Kind: "lost_reply", Method: "PATCH"},
		{Kind: "lost_reply", Method: "PUT"},
		{Kind: "status", Status: 503, Method: "PUT"},
	}...)

	fault.Domain = fault.Method == "PUT" || fault.Method == "" && w.rand.IntN(3) == 0
	address := map[bool]string{false: w.podURL, true: domainURL}[fault.Domain]
	length := pick(w, 8*time.Hour, 60*time.Hour)
	w.note("outage of %s: %s %d %s, domain %t", length, fault.Kind, fault.Status, fault.Method, fault.Domain)

	if fault.Kind == "down" {
		w.locked(func() { w.down = address })
	} else {
		w.must(w.pod.Inject(fault))
	}

	w.withDefaultLookups(func() { w.advance(time.Hour) })
	w.wantTrueStatus(map[bool]int{false: failureThreshold, true: 1}[fault.Domain && !w.hasSecrets()]) // a signer is checked by itself

	w.advance(length - 7*time.Hour)
	w.pod.ClearFaults()
	w.locked(func() { w.down = "" })
	if fault.Kind == "late" {
		w.pod.ReleaseLate()
	}
	w.note("the outage ends")
	w.lastOutage = time.Now()

	// The engine cannot know that these logins were not counted.
	mayLock := !fault.Domain && (fault.Status == 401 || slices.Contains([]oraclesim.FaultKind{"slow", "hang", "reset", "lost_reply", "late"}, fault.Kind))
	w.wantRecovery(mayLock && (length > day || fault.Status != 401))
}

func (w *world) userTrouble() {
	name := pick(w, names...)
	user, kind := w.readStatus("integrations/"+name).Username, pick(w, "disabled", "locked", "reset", "expired")
	w.checkEvery(2 * time.Hour)
	w.note("%s is %s", user, kind)

	switch kind {
	case "disabled":
		w.must(w.pod.Disable(user))
	case "locked":
		w.otherLocks[user]++
		w.wantLockTold(name, func() { w.must(w.pod.Lock(user)) })
	case "reset":
		w.setByStranger(user)
	case "expired":
		w.must(w.pod.Expire(user))
	}

	w.wantTrueStatus(1)
	w.wantAccess(4, name)

	w.advance(pick(w, time.Hour, 30*time.Hour))
	byHand, managed := w.byHand[name], w.managed(name)

	// For a password that somebody else has set, the action is change-password, and only a warning offers the rotation.
	s := w.readStatus("status/" + name)
	unaware := w.hasAgent() && s.guided() && s.Reason == "password_set_elsewhere"
	w.wantRepair()

	if w.hasDirectory() && managed && !unaware && w.byHand[name] > byHand {
		w.fail("guarantee 3: the advice was to set a password by hand, although a directory can")
	}
}

// blockStandby resets the current password of a pair while no login can verify a new one for the standby. A person rotates anyway.
func (w *world) blockStandby() {
	if len(w.expiries()) == 0 || !w.managed("gl") {
		return
	}
	w.checkEvery(2 * time.Hour)

	for _, kind := range []string{"disabled", "one failed login from a lock"} {
		gl := w.readStatus("integrations/gl")
		w.note("%s is reset, and %s is %s", gl.Username, gl.StandbyUsername, kind)
		w.setByStranger(gl.Username)

		if kind == "disabled" {
			w.must(w.pod.Disable(gl.StandbyUsername))
		} else {
			standby, _ := w.pod.State(gl.StandbyUsername)
			for range 4 - standby.FailedInARow {
				_ = getLedgers(w.http, w.podURL, basic(gl.StandbyUsername, "Wrong-Horse-1")) // the pod refuses it
			}
		}

		w.wantTrueStatus(1)

		w.run(write, "rotate/gl", fields{"force": true})
		byHand := w.byHand["gl"]
		w.wantRepair()

		if w.byHand["gl"] > byHand {
			w.fail("guarantee 3: the advice was to set a password by hand, instead of repairing the standby")
		}
	}
}

// retireUser disables the users of the first integration until the signer's certificate has been renewed.
func (w *world) retireUser() {
	w.note("the users of ap are disabled for a long time")
	for _, user := range usersOf("ap") {
		w.must(w.pod.Disable(user))
	}

	w.retired = "ap"
	w.rotateKey()
	w.runNormally(10 * day)
	if certificate, err := w.asPerson(read, "signers/fin/certificate", nil); err != nil || certificate.Data["phase"] != "current" {
		w.fail("guarantee 4: a disabled user blocks the renewal: %s", w.readStatus("signers/fin").Message)
	}
	w.retired = ""
	w.lastOutage = time.Now() // the users may have missed a rotation window
	w.wantRepair()
}

// restart stops Vault or changes its leader, often during a rotation. The old leader's writes no longer reach the storage.
func (w *world) restart() {
	w.nearRotation(pick(w, -time.Second, time.Second))
	orderly := pick(w, true, false)
	w.note("Vault restarts, orderly: %t", orderly)
	if orderly {
		w.backend.Cleanup(context.Background())
	}
	w.start(w.copyOf(w.storage))
	w.advance(2 * time.Hour)
	w.wantAccess(7, "")
}

func (w *world) slowPassword() {
	w.note("new passwords take three minutes to work")
	w.switches(func(s *oraclesim.Switches) { s.PasswordDelay = 3 * time.Minute })
	if w.readsPasswords() && w.application != "copy" {
		w.run(write, "rotate/gl", fields{"force": true})
	}
	w.advance(5 * time.Minute)
	w.switches(func(s *oraclesim.Switches) { s.PasswordDelay = 0 })

	if s := w.readStatus("status/gl"); pick(w, true, false) {
		w.wantTrueStatus(0)
		w.wantRepair()
	} else if s.Severity != "ok" { // the person who has asked for the rotation is still watching
		w.follow("gl", s)
	}

	w.advance(time.Minute)
	w.wantAccess(3, "")
}

func (w *world) endPasswordLogins() {
	w.note("password logins end")
	w.switches(func(s *oraclesim.Switches) { s.PasswordLoginsEnded = true })
	w.wantTrueStatus(1)
	w.wantRepair()
}

func (w *world) withdraw() {
	w.wantAccess(1, "")
	w.configure(patch, "signers/fin", fields{"allowed_usernames": "API_GL*", "force": true})
	w.advance(w.withdrawalTime())
	for _, app := range w.apps {
		if app.name == "ap" && app.path == "token" && app.call() == nil {
			w.fail("guarantee 6: withdrawn access goes on")
		}
	}
	w.wantTrueStatus(0)
	w.wantAccess(4, "ap")
	w.wantRepair()
}

// redirect lets one person point an entry at another server. Nothing that this server receives may work at Oracle.
func (w *world) redirect() {
	before, gl := w.copyOf(w.storage), w.readStatus("integrations/gl")
	for _, attempt := range []struct {
		path, check string
		fields      fields
	}{
		{"integrations/gl", "check/gl", fields{"server_url": otherURL, "replace_user": true}},
		{"integrations/gl", "check/gl", fields{"server_url": otherURL, "replace_user": true, "password": "Guess-1234", "standby_username": gl.StandbyUsername}},
		{"integrations/gl", "check/gl", fields{"token_url": otherURL, "replace_user": true}},
		{"directories/domain", "check/gl", fields{"url": otherURL, "replace_user": true}},
		{"signers/fin", "signers/fin/check", fields{"url": otherURL, "directory": ""}},
	} {
		if _, err := w.asPerson(patch, attempt.path, attempt.fields); err == nil {
			w.run(write, attempt.check, nil)
		}
		w.start(w.copyOf(before))
	}

	var received []string
	w.locked(func() { received, w.received = w.received, nil })

	for _, text := range received {
		request := http.Request{Header: http.Header{"Authorization": {text}}}
		user, password, _ := request.BasicAuth()
		response, err := w.http.Post(domainURL+"/oauth2/v1/token", "application/x-www-form-urlencoded", strings.NewReader(text))
		w.must(err)
		response.Body.Close()

		if w.pod.HasPassword(user, password) {
			w.fail("guarantee 6: another server received the password of %s, want no credential", user)
		}
		if c := w.clients["gl"]; c != nil && (password == c.valid || strings.Contains(text, c.valid)) {
			w.fail("guarantee 6: another server received the client secret of gl, want no credential")
		}
		if user == "client" {
			w.fail("guarantee 6: another server received the login of the directory's client, want no credential")
		}
		if strings.HasPrefix(text, "Bearer") {
			w.fail("guarantee 6: another server received %.20s, want no token", text)
		}
		if response.StatusCode == http.StatusOK {
			w.fail("guarantee 6: another server received %.20s, which the domain accepts, want it refused", text)
		}
	}
}
