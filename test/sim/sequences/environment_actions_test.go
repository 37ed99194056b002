//go:build sim

package sequences_test

import (
	"time"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has the actions of Oracle, the network, the storage and the clocks.

func (w *world) timePasses(rt *rapid.T) {
	d := rapid.SampledFrom([]time.Duration{10 * time.Minute, time.Hour, 3 * time.Hour, 7 * time.Hour, 13 * time.Hour}).Draw(rt, "how long")
	w.log("  %v", d)
	w.sleep(d)
}

func (w *world) momentPasses(rt *rapid.T) {
	w.sleep(time.Duration(rapid.IntRange(1, 60).Draw(rt, "seconds")) * time.Second)
}

// restart stops the process as Vault does, or kills it, and starts a new one after a while.
func (w *world) restart(rt *rapid.T) {
	if rapid.Bool().Draw(rt, "killed") {
		w.kill()
	} else {
		w.stop()
	}
	time.Sleep(time.Duration(rapid.IntRange(0, 90).Draw(rt, "seconds")) * time.Second)
	w.boot()
}

func (w *world) storageFails(rt *rapid.T) {
	what := rapid.SampledFrom([]processFault{dieBefore, dieAfter, dieAfter, writeLost, writeFailsAfterStoring}).Draw(rt, "trouble")
	n := rapid.IntRange(1, 12).Draw(rt, "operation")
	if what == writeLost || what == writeFailsAfterStoring {
		n = (n + 1) / 2
	}
	w.log("  at operation %d %s", n, what)
	w.injector.arm(what, n)
}

// setEngineClock changes the engine's clock, as if its machine had restarted with another time.
func (w *world) setEngineClock(rt *rapid.T) {
	by := rapid.SampledFrom([]time.Duration{
		2 * time.Minute, 2 * time.Hour, 30 * 24 * time.Hour, -time.Second, -2 * time.Minute, -time.Hour, -30 * 24 * time.Hour,
	}).Draw(rt, "by")
	w.log("  by %v", by)
	w.applyDelayedChanges()
	w.suspended.kill()
	w.suspended = nil
	w.kill()
	if by > maxChangeDelay { // by the new clock, a password that Oracle does not accept yet would be later than that
		w.awaitPasswordDelays()
	}
	w.shiftTimes(-by)
	w.clockSetBack -= by
	w.forgetDeadlines()
	w.checker.clampTimes(w.engineTime())
	w.forgetRefusals()
	w.forgetWaits()
	w.boot()
}

func (w *world) setPodClock(rt *rapid.T) {
	by := time.Duration(rapid.IntRange(-7200, 7200).Draw(rt, "seconds")) * time.Second
	w.log("  by %v", by)
	w.pod.AdvanceClock(by)
	w.podClockOffset += by
}

func (w *world) passwordSetElsewhere(rt *rapid.T) {
	name, next := w.anyUser(rt), rapid.SampledFrom(passwords).Draw(rt, "password")
	w.log("  of %s, to %s", name, next)
	must(rt, w.pod.SetPassword(name, next))
}

// passwordRestored sets the stored password in Oracle, as an administrator might.
func (w *world) passwordRestored(rt *rapid.T) { w.restore(rt, w.anyUser(rt)) }

func (w *world) restore(rt *rapid.T, name string) {
	if stored := w.storedPassword(name); stored != "" {
		must(rt, w.pod.SetPassword(name, stored))
	}
}

// passwordExpires expires a password. It may also run Oracle's expiry report, which replaces the password.
func (w *world) passwordExpires(rt *rapid.T) {
	must(rt, w.pod.Expire(w.anyUser(rt)))
	if rapid.Bool().Draw(rt, "report") {
		w.pod.RunExpiryReport()
	}
}

// adminLocks locks a user. It skips a user that is already locked, because the checker would blame the wrong party for that lock.
func (w *world) adminLocks(rt *rapid.T) {
	name := w.anyUser(rt)
	if w.truth(name).Locked {
		rt.Skip()
	}
	w.checker.addAdminLock(name)
	must(rt, w.pod.Lock(name))
}

func (w *world) adminUnlocks(rt *rapid.T) {
	must(rt, w.pod.Unlock(w.anyUser(rt)))
	w.forgetRefusals()
}

func (w *world) adminDisables(rt *rapid.T) {
	must(rt, w.pod.Disable(w.anyUser(rt)))
}

func (w *world) adminEnables(rt *rapid.T) {
	name := w.anyUser(rt)
	must(rt, w.pod.Enable(name))
	must(rt, w.pod.SetMustChange(name, rapid.IntRange(0, 3).Draw(rt, "must change") == 0))
}

// injectRequestFault makes the next requests fail. It injects no hang, which would stop the fake clock.
func (w *world) injectRequestFault(rt *rapid.T) {
	kind := rapid.SampledFrom([]oraclesim.FaultKind{
		oraclesim.FaultReset, oraclesim.FaultLostReply, oraclesim.FaultLostReply, oraclesim.FaultLate, oraclesim.FaultStatus,
	}).Draw(rt, "fault")
	fault := oraclesim.Fault{Kind: kind, Path: "/fscmRestApi", Skip: rapid.IntRange(0, 2).Draw(rt, "skip"), Count: rapid.IntRange(1, 3).Draw(rt, "count")}
	if kind == oraclesim.FaultStatus {
		fault.Status = rapid.SampledFrom([]int{429, 500, 503}).Draw(rt, "status")
	}

	if w.kind != noDirectory && rapid.IntRange(0, 2).Draw(rt, "of the directory") == 0 {
		fault.Path, fault.Method = "/hcmRestApi/scim", "GET"
		fault.Domain = w.directory == domainDirectory
		if fault.Domain {
			fault.Path = rapid.SampledFrom([]string{"/oauth2", "/admin/v1/Users", "/admin/v1/PasswordPolicies"}).Draw(rt, "path")
			fault.Method = ""
		}
	}

	if kind == oraclesim.FaultLate && (fault.Domain || w.delaysChange()) {
		rt.Skip() // the pod releases all delayed requests together, so kinds must not be mixed
	}
	w.log("  %+v", fault)
	must(rt, w.pod.Inject(fault))
}

// locations lists how location-based access control may answer. LocationForbidden is left out because of a known limit: as
// documented, the engine takes Oracle's 403 for an accepted login, and cannot tell this one from a missing role.
var locations = []oraclesim.LocationAccess{oraclesim.LocationUnauthorized}

// blockLocation makes the pod refuse the engine's network location until the faults are cleared.
func (w *world) blockLocation(rt *rapid.T) {
	switches := w.usualSwitches
	switches.LocationAccess = rapid.SampledFrom(locations).Draw(rt, "answer")
	switches.LocationAccessCountsLogin = rapid.Bool().Draw(rt, "counts logins")
	w.log("  %s, counts %v", switches.LocationAccess, switches.LocationAccessCountsLogin)
	must(rt, w.pod.SetSwitches(switches))
}

func (w *world) toggleDown(rt *rapid.T) {
	domain, down := rapid.Bool().Draw(rt, "domain"), rapid.Bool().Draw(rt, "down")
	w.log("  domain %v, down %v", domain, down)
	if domain {
		must(rt, w.pod.SetDomainDown(down))
		return
	}
	must(rt, w.pod.SetDown(down))
}
