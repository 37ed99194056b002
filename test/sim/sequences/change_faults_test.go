//go:build sim

package sequences_test

import (
	"slices"
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has the actions that disturb password changes, or take away the right to make them.

// injectChangeFault makes the next password changes fail. They are lost, applied without an answer, applied late, refused, or get
// an answer that does not show the result.
func (w *world) injectChangeFault(rt *rapid.T) {
	w.spy.late.Wait()
	fault := oraclesim.Fault{Method: "PATCH", Path: "/hcmRestApi/scim", Count: rapid.IntRange(1, 3).Draw(rt, "count")}
	if w.directory == domainDirectory {
		fault.Method, fault.Path, fault.Domain = "PUT", "/admin/v1/UserPasswordChanger", true
	}
	fault.Kind = rapid.SampledFrom([]oraclesim.FaultKind{
		oraclesim.FaultReset, oraclesim.FaultLostReply, oraclesim.FaultLostReply,
		oraclesim.FaultLate, oraclesim.FaultLate, oraclesim.FaultStatus, oraclesim.FaultTruncated,
	}).Draw(rt, "fault")

	switch fault.Kind {
	case oraclesim.FaultStatus:
		fault.Status = rapid.SampledFrom([]int{400, 401, 403, 404, 409, 429, 500, 503}).Draw(rt, "status")
		fault.Body = rapid.SampledFrom([]oraclesim.BodyForm{oraclesim.BodyADF, oraclesim.BodyHTML, oraclesim.BodyEmpty}).Draw(rt, "body")
		fault.AfterLogin = true

	case oraclesim.FaultLate:
		late := func(f oraclesim.Fault) bool { return f.Kind == oraclesim.FaultLate && !setsPassword(f) }
		if slices.ContainsFunc(w.pod.Faults(), late) {
			rt.Skip() // the pod releases all delayed requests together, so kinds must not be mixed
		}

	default:
	}

	w.log("  %+v", fault)
	must(rt, w.pod.Inject(fault))
}

// maxChangeDelay is how long Oracle may delay a password change. The engine remembers a change for one day.
const maxChangeDelay = 23 * time.Hour

// delayedChangesArrive makes Oracle apply the delayed password changes. Their logins count for the party that sent them.
func (w *world) delayedChangesArrive(rt *rapid.T) {
	if !w.applyDelayedChanges() {
		rt.Skip()
	}
}

// applyDelayedChanges makes Oracle apply the delayed password changes, and reports whether there were any.
func (w *world) applyDelayedChanges() bool {
	w.Lock()
	held := w.held
	w.held = 0
	w.Unlock()
	if held == 0 {
		return false
	}

	w.log("  %d held back arrive", held)
	w.counters.add("set requests carried out late", held)
	asOf := w.newLoginInfo()
	asOf.change, asOf.late = true, true

	w.countLoginAs(asOf, mounttest.AdminUser, engine, func() bool {
		w.countLoginAs(asOf, mounttest.User, engine, func() bool {
			w.pod.ReleaseLate()
			return false
		})
		return false
	})
	return true
}

// applyOverdueChanges applies the delayed password changes once they are older than maxChangeDelay.
func (w *world) applyOverdueChanges() {
	w.Lock()
	held, since := w.held, w.heldSince
	if held == 0 {
		w.heldSince = time.Now()
	}
	w.Unlock()
	if held > 0 && time.Since(since) > maxChangeDelay {
		w.applyDelayedChanges()
	}
}

// forgetDeadlines is called after the engine's clock was set while no process ran.
func (w *world) forgetDeadlines() {
	w.eachUser(func(a *userRecord) { a.inFlight = nil }) // by the new clock their deadlines may have passed
	w.Lock()
	defer w.Unlock()
	w.sending, w.setting, w.served = map[string]storedChange{}, nil, nil
}

// changeRights takes away something that is needed to set passwords, or gives everything back.
func (w *world) changeRights(rt *rapid.T) {
	pod := w.pod
	what := []string{"give it back", "the right to set"}
	switch w.directory {
	case fusionDirectory:
		what = append(what, "the user is disabled", "another password")
	case domainDirectory:
		what = append(what, "another secret", "its tokens")
	}

	took := rapid.SampledFrom(what).Draw(rt, "what")
	w.log("  %s", took)

	switch took {
	case "give it back":
		w.restoreRights(rt)
	case "the right to set":
		w.allowChanges(rt, false)
	case "the user is disabled":
		must(rt, pod.Disable(mounttest.AdminUser))
	case "another password":
		must(rt, pod.SetPassword(mounttest.AdminUser, "Admin-Horse-88"))
	case "another secret":
		must(rt, pod.Domain.SetClientSecret(mounttest.ClientID, "Client-Horse-66"))
	case "its tokens":
		pod.Domain.RevokeTokens()
	}
}

func (w *world) allowChanges(rt *rapid.T, may bool) {
	switch {
	case w.directory == domainDirectory && may:
		w.setClientRights(rt, oraclesim.Rights())
	case w.directory == domainDirectory:
		w.setClientRights(rt, []oraclesim.Right{oraclesim.RightReadUsers})
	case w.directory == fusionDirectory:
		must(rt, w.pod.SetIdentityAdmin(mounttest.AdminUser, may))
	default:
		must(rt, w.pod.SetIdentityAdmin(mounttest.User, may))
	}
}

// restoreRights makes password changes possible again. If somebody else has set the password of the directory's user, it sets the
// stored one.
func (w *world) restoreRights(rt *rapid.T) {
	w.allowChanges(rt, true)
	if w.directory != fusionDirectory {
		return
	}
	must(rt, w.pod.Enable(mounttest.AdminUser))
	must(rt, w.pod.Unlock(mounttest.AdminUser))
	if d, exists := w.directoryEntry(); exists && w.changedByHand(mounttest.AdminUser) {
		must(rt, w.pod.SetPassword(mounttest.AdminUser, d.Secret))
	}
}
