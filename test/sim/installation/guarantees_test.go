//go:build sim

package installation_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestInstallation plays a few setups until each event has happened. YEARS=5 plays every pair of configuration values for that
// long; SETUP and SEED repeat one run, and EVENT plays only the events in a comma-separated list. SETUPS=2 plays only two
// of the setups, and the next SEED plays the next two. Each list ends with secretSetups.
func TestInstallation(t *testing.T) {
	years, _ := strconv.Atoi(os.Getenv("YEARS"))
	seed, _ := strconv.ParseUint(os.Getenv("SEED"), 10, 64)

	var setups []setup
	for name := range strings.FieldsSeq(cmp.Or(os.Getenv("SETUP"), `
		pair-password-domain-expiry-hand-proxy-never
		pair-password-fusion-expiry-hand-proxy-never pair-both-domain-expiry-automatic-direct-late
		single-password-self-monthly-hand-direct-never single-password-none-manual-hand-direct-never
		single-password-domain-quarter-hand-client-never single-password-fusion-manual-hand-copy-never
		pair-password-domain-period-hand-direct-never single-both-none-manual-hand-client-never
		single-token-domain-manual-hand-proxy-early single-password-domain-expiry-hand-direct-never
		single-password-fusion-period-hand-direct-never single-password-domain-expiry-hand-copy-never`)) {
		setups = append(setups, parseSetup(name))
	}

	if testing.Short() {
		setups = setups[:min(len(setups), 7)]
	}
	if years > 0 && os.Getenv("SETUP") == "" {
		setups = allPairs()
	}
	if os.Getenv("SETUP") == "" {
		setups = append(setups, secretSetups...)
	}
	if count, _ := strconv.Atoi(os.Getenv("SETUPS")); count > 0 && count < len(setups) {
		first := int(seed%uint64(len(setups))) * count % len(setups)
		setups = slices.Concat(setups, setups)[first : first+count]
	}

	for _, s := range setups {
		events := os.Getenv("EVENT")
		if events == "" && testing.Short() && years == 0 {
			events = shortEvents[s.access]
		}
		simulate(t, story{setup: s, seed: seed, years: years, onlyEvents: events})
	}
}

// shortEvents holds the events that -short plays with client secrets, by access. Days with tokens are expensive.
var shortEvents = map[string]string{
	"secret": "regenerateUnannounced,deactivateApplication,loseUser,silenceDomain,endGrant,ignoreOldSecret,restore,redirect",
	"moving": "regenerateUnannounced,refresh,restart,disable",
}

// TestSmokeInstallation is the short run for make test. The first setup plays the commonest events, and TestInstallation plays it in full.
// Days with tokens are several times as expensive, so the others play only their own events, and begin with a short quiet period.
func TestSmokeInstallation(t *testing.T) {
	simulate(t, story{setup: parseSetup("pair-password-domain-expiry-hand-proxy-never"), onlyEvents: "outage,scriptLocks,shortLock,restart"})
	simulate(t, story{
		setup:      parseSetup("single-token-domain-manual-automatic-client-never"),
		onlyEvents: "signerTrouble,withdraw,retireUser,lockTokenUser,loseTrust",
	})
	simulate(t, story{setup: parseSetup("single-both-none-manual-hand-direct-last"), onlyEvents: "approachExpiry"})
}

// A story holds all settings of one simulation.
type story struct {
	setup
	seed       uint64
	years      int    // the least length; with 0, each event happens once
	onlyEvents string // in the format of EVENT
}

// hasAgent reports whether the operator can run the agent's commands. A proxy is part of the agent; other setups have it with every
// other seed. Without it, the mails stand for an alert that only names what to look at.
func (s story) hasAgent() bool {
	return s.application == "proxy" || (s.seed+s.checksum())%2 == 1
}

// command returns the shell command that plays the story again.
func (s story) command() string {
	return fmt.Sprintf("YEARS=%d SETUP=%s SEED=%d EVENT=%s go test -tags sim -count=1 -run '^TestInstallation$' ./test/sim/installation",
		s.years, s.setup, s.seed, s.onlyEvents)
}

// simulate plays a story in a parallel subtest.
func simulate(t *testing.T, s story) {
	t.Run(s.String(), func(t *testing.T) {
		t.Parallel()
		defer func() {
			if t.Failed() {
				t.Log("repeat with:", s.command())
			}
		}()
		synctest.Test(t, func(t *testing.T) { newWorld(t, s).play() })
	})
}

func (w *world) play() {
	atLeast := time.Duration(w.years) * 365 * day
	w.install()
	w.endImport()

	// If the schedule got no warning, the integrations must work without an operator.
	w.unattended = w.schedule != "manual" && w.application != "copy" && !w.hasSecrets() &&
		!slices.ContainsFunc(names, func(name string) bool { return len(w.readStatus("status/"+name).Warnings) > 0 })

	// These do most harm before the first rotation, when no login has shown yet that the directory's passwords work.
	for _, event := range w.selected(w.shutOutVault, w.scriptLocks, w.maintenance) {
		event()
	}

	quiet := pick(w, 10*day, 170*day, 170*day)
	if w.unattended {
		quiet = 170 * day // twice the lifetime of a password
	}
	if w.unattended && atLeast > 0 {
		quiet = 365 * day
	}
	if w.access == "moving" || w.hasSecrets() && atLeast == 0 { // the deadline, or the limit of a secret, must not pass meanwhile
		quiet = 10 * day
	}

	snapshot, healthy := w.copyOf(w.storage), time.Now()
	w.runNormally(quiet)
	if w.unattended || w.hasSecrets() {
		w.wantSilence(healthy)
	}

	if quiet > 100*day && w.rotates() && w.onlyEvents == "" {
		w.runCopy(snapshot)
	}

	end, ends := map[string]time.Duration{"early": 200 * day, "late": max(340*day, atLeast*3/4)}[w.passwordsEnd]
	if w.access == "moving" {
		w.awaitDeadline()
		w.moveToSecrets()
	}

	played := 0
	for played == 0 || time.Since(w.began) < atLeast {
		events := w.events()
		if len(events) == 0 {
			w.t.Skip("EVENT names no event of this setup")
		}

		for _, i := range w.rand.Perm(len(events)) {
			if ends && time.Since(w.began) > end && !w.pod.Switches().PasswordLoginsEnded {
				w.endPasswordLogins()
			}
			w.playEvent(events[i])
			played++
			if atLeast > 0 && time.Since(w.began) > atLeast {
				break
			}
		}
	}

	if w.passwordsEnd == "last" { // after the last event
		w.endPasswordLogins()
	}
	w.retirePasswords()
	if w.hasSigner() {
		w.outliveCertificate()
	}
	w.t.Logf("%d days, %d events, %d commands pasted, %d of them from action, agent: %t",
		time.Since(w.began)/day, played, w.commandsRun, w.actionsRun, w.hasAgent())
}

// playEvent plays an event and some quiet days.
func (w *world) playEvent(event func()) {
	began := time.Now()
	event()
	w.checkEvery(day)
	w.wantAudited()

	w.runNormally(time.Duration(1+w.rand.IntN(10)) * day)
	w.wantExported(began)
}

// runNormally lets time pass while Oracle works. Operators read their mail every few days, but leave to the engine what it is
// configured to do (guarantee 1).
func (w *world) runNormally(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		w.wantAccess(1, w.retired)
		w.wantExpiryAnnounced()
		w.wantOldSecretsAnnounced()

		clear(w.tried)
		w.attendAll(true)
		expiries := w.expiries()

		// Look for the warning about a standby's expiry before time passes, because the next rotation removes it.
		maps.DeleteFunc(expiries, func(user string, _ time.Time) bool { return w.standbyMayExpire(user) })
		w.advanceWithPlaybook(min(time.Until(end), 4*day+7*time.Minute))
		if w.unattended {
			w.wantRotatedInTime(expiries)
		}
	}
}

// attendAll follows the advice for everything that a message has named. If routine is set, it skips a signer with a directory, and
// integrations that run unattended.
func (w *world) attendAll(routine bool) {
	for _, path := range w.directories() {
		if w.mail.tellsOf(path) {
			w.follow("", w.readStatus(path))
		}
	}

	if w.hasSigner() && w.mail.tellsOf("signers/fin") && !w.ignoresSigner && (!routine || w.renewal != "automatic") {
		w.follow("", w.readStatus("signers/fin"))
	}

	for _, name := range names {
		if name != w.retired && (!routine || !w.unattended) {
			w.attend(name)
		}
	}
}

// directories returns the paths of the directories that can work.
func (w *world) directories() (paths []string) {
	if w.directory == "fusion" && !w.pod.Switches().PasswordLoginsEnded {
		paths = append(paths, "directories/fusion")
	}
	if w.directory == "domain" || w.renewal == "automatic" {
		paths = append(paths, "directories/domain")
	}
	return paths
}

// wantNoLocks asserts that the engine, package client and the proxy have locked no account (guarantee 7), nor has the advice (3).
func (w *world) wantNoLocks() {
	for _, s := range w.pod.States() {
		if s.Locks > w.otherLocks[s.Name] && w.advised[s.Name] {
			w.fail("guarantee 3: %s was locked while a person followed the advice, by the last of these logins:%s", s.Name, w.lastLoginsOf(s.Name))
		}
		if s.Locks > w.otherLocks[s.Name] && !w.unguardedFailure[s.Name] {
			w.fail("guarantee 7: %s was locked by the last of these logins:%s", s.Name, w.lastLoginsOf(s.Name))
		}
		w.otherLocks[s.Name] = max(w.otherLocks[s.Name], s.Locks)
	}
}

// lastLoginsOf returns a line for each of the user's last logins, because the same seed need not repeat a lock.
func (w *world) lastLoginsOf(user string) (lines string) {
	logins := w.pod.Logins(user)
	for _, login := range logins[max(0, len(logins)-12):] {
		lines += fmt.Sprintf("\n%s %q logs in: %s", login.Time.UTC().Format(time.DateTime), login.ClientAgent, login.Reason)
	}
	return lines + "\nThe simulation has noticed that"
}

// findProblem returns an error if an application fails or a status is critical. It ignores the integration named except.
func (w *world) findProblem(except string) error {
	w.wantNoLocks()
	for _, name := range names {
		if name == except {
			continue
		}
		if err, s := w.failure(name), w.readStatus("status/"+name); err != nil || s.Severity == "critical" {
			return fmt.Errorf("%w, and %s is %s, %s: %s", cmp.Or(err, errors.New("applications get in")), name, s.Severity, s.Reason, s.Message)
		}
	}
	return nil
}

func (w *world) wantAccess(guarantee int, except string) {
	if err := w.findProblem(except); err != nil {
		w.fail("guarantee %d: %v", guarantee, err)
	}
}

// wantTrueStatus asserts that if an application keeps failing for the given number of checks, its integration is critical in the
// status and the report (guarantee 2).
func (w *world) wantTrueStatus(checks int) {
	failing := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return w.failure(name) == nil })
	w.advance(time.Duration(checks)*w.period + 5*time.Minute)

	for _, name := range failing {
		s := w.readStatus("status/" + name)
		answer, err := w.asPerson(read, "report", nil)
		w.must(err)

		type row struct{ Name, Severity string }
		var report struct{ Integrations []row }
		w.decode(answer, &report)
		if s.Severity == "critical" && !slices.Contains(report.Integrations, row{name, "critical"}) {
			w.fail("guarantee 2: the report has %v, want %s critical as in its status", report.Integrations, name)
		}

		if err := w.failure(name); err != nil && s.Severity != "critical" {
			w.fail("guarantee 2: %v, and %s is %s, %s: %s", err, name, s.Severity, s.Reason, s.Message)
		}
	}
}

// wantRepair asserts that following the advice a few times restores access (guarantee 3).
func (w *world) wantRepair() {
	clear(w.tried)
	w.advance(2 * agentDelay)
	for range 5 {
		w.attendAll(false)
		w.advance(3 * time.Hour)
		if w.findProblem("") == nil && !slices.ContainsFunc(names, w.standbyFails) {
			return
		}
	}
	w.advance(w.period)
	w.wantAccess(3, "")
}

// wantRecovery asserts that access returns after an outage without an operator, or with one command if a login could lock the
// account (guarantee 5).
func (w *world) wantRecovery(mayLock bool) {
	// The engine does not leave a rotation window. If the outage covered the last one before the expiry, it asks for a person.
	missedWindow := w.schedule == "quarter" && slices.ContainsFunc(names, func(name string) bool {
		s := w.readStatus("status/" + name)
		return strings.Contains(fmt.Sprint(s.Message, s.Warnings), "before the next rotation")
	})
	w.advance(27 * time.Hour)
	if mayLock && w.findProblem("") != nil {
		w.configure(write, "release", fields{"server_url": w.podURL, "count_reset": true})
		w.advance(2 * time.Hour)
	}
	if missedWindow && w.findProblem("") != nil {
		w.wantRepair()
	}

	w.wantAccess(5, "")

	for _, name := range names {
		if s := w.readStatus("status/" + name); s.Reason == "rotation_stopped" && s.NextRotation.IsZero() { // a missed window only warns
			w.fail("guarantee 5: %s", s.Message)
		}
	}
}

func (w *world) standbyFails(name string) bool {
	return w.readStatus("status/"+name).Reason == "standby_trouble"
}
