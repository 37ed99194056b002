//go:build sim

package inbox_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// quietUser is the integration whose application can do without a proxy.
const quietUser = 11

// A busyPod is a firm whose 20 applications call through proxies, which leave each user its spare attempt when the pod rejects it.
type busyPod struct{ *shift }

// TestPodWithBusyProxies releases such a pod after outages, and after faults that only look like one.
func TestPodWithBusyProxies(t *testing.T) {
	t.Parallel()
	for name, story := range map[string]struct {
		workers          int
		domain, oneQuiet bool
		play             func(busyPod)

		resets, down int // at most, and exactly
	}{
		"outage":                     {workers: 3, play: outageAndMail},
		"outage with a domain":       {workers: 3, domain: true, play: outageAndMail},
		"outage with a quiet user":   {workers: 3, oneQuiet: true, play: outageAndMail},
		"release during the outage":  {workers: 2, play: releaseTooEarly, resets: 1},
		"release by the agent":       {workers: 3, play: releaseByAgent, resets: 1},
		"five were wrong before":     {workers: 3, play: fiveWrongBefore, down: 5},
		"an unrelated user recovers": {workers: 3, oneQuiet: true, play: unrelatedRecovery, down: 5},
		"a reset during the outage":  {workers: 3, play: resetTooEarly, resets: 1, down: integrations},
		"refresh":                    {workers: 3, play: refresh, down: integrations},
		"dropped, then a refresh":    {workers: 3, play: following("dropped connections", refresh), down: integrations},
		"dropped, then an outage":    {workers: 3, play: following("dropped connections", outageAndMails)},
		"a write, then a refresh":    {workers: 3, play: following("refused write", refresh), down: integrations},
		"a write, then an outage":    {workers: 3, play: following("refused write", outageAndMails)},
		"refresh, and one set back":  {workers: 3, play: refreshWithOneSetBack, down: integrations - 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, func(s *site) {
				p := newBusyPod(s, story.workers, story.domain, story.oneQuiet)
				defer p.firm.tellIfFailed()

				story.play(p)
				p.pass(70 * time.Minute) // for the engine's retries

				resets, down := p.tally()
				if locks := len(p.firm.locks); resets > story.resets || locks > 0 || down != story.down {
					s.T.Errorf("got %d resets, %d locks and %d applications down, want at most %d, none and %d",
						resets, locks, down, story.resets, story.down)
				}
				if p.firm.endedPasswords > 0 {
					s.T.Errorf("the advice has ended %d valid passwords, want none", p.firm.endedPasswords)
				}
			})
		})
	}
}

func newBusyPod(s *site, workers int, domain, oneQuiet bool) busyPod {
	f := newFirm(s, rand.New(rand.NewPCG(1, 1)))
	f.tick = 5 * time.Minute
	f.maxInFlight = 2 // as for a proxy that never rests, while these applications call only every 20 minutes
	s.keepLocks()

	entry := fields{}
	if domain {
		s.Put("directories/domain", s.DomainFields(nil))
		entry["directory"] = "domain"
	}
	s.add(1, integrations, 0, entry)
	for n := 1; n <= integrations; n++ {
		f.addApplication(nameOf(n), []string{userOf(n)}, workers, 20*time.Minute)
	}
	if oneQuiet { // it calls too rarely to fail during a story
		f.application(nameOf(quietUser)).call = func() bool { return s.Read("status/" + nameOf(quietUser))["state"] == "ok" }
	}

	f.work(time.Hour)
	return busyPod{newShift(f, habits{step: 3 * time.Minute})}
}

func (p busyPod) tally() (resets, down int) {
	for _, app := range p.firm.apps {
		if !p.noteOn(app.users[0]).countReset.IsZero() {
			resets++
		}
		if !app.works {
			down++
		}
	}
	return resets, down
}

func (p busyPod) outage() {
	p.outageGuesses = math.MaxInt // Oracle has announced it
	p.firm.rejectEverybody(70 * time.Minute)
}

// attendAll follows mails until none is unread.
func (p busyPod) attendAll() {
	for m, found := p.unread(); found; m, found = p.unread() {
		p.attend(m)
		p.pass(p.firm.tick)
	}
}

func (p busyPod) replacePasswords(first, last int) {
	for n := first; n <= last; n++ {
		p.firm.must(p.firm.pod.SetPassword(userOf(n), strangersPassword))
	}
}

func (p busyPod) release() (warnings string) {
	command, _ := mounttest.ParseCommand("vault write oracle-financials/release server_url=" + p.firm.Sim.URL())
	return p.request(byCommand, command).warnings
}

func outageAndMail(p busyPod) {
	p.outage()
	p.pass(80 * time.Minute)
	p.attendAll()
}

// outageAndMails also follows the mails of the hour after the first ones.
func outageAndMails(p busyPod) {
	outageAndMail(p)
	p.pass(70 * time.Minute)
	p.attendAll()
}

// following returns a story that begins 20 minutes after another fault. By then, the proxies have reset Oracle's counts.
func following(earlierFault string, story func(busyPod)) func(busyPod) {
	return func(p busyPod) {
		p.firm.playEarlierFault(earlierFault)
		p.pass(20 * time.Minute)
		story(p)
	}
}

func releaseTooEarly(p busyPod) {
	p.outage()
	p.pass(40 * time.Minute)
	p.release()
	p.pass(70 * time.Minute)
	p.attendAll()
}

// resetTooEarly spends four logins of one user, who then needs count_reset. For the pod, that would spend every other's last attempt.
func resetTooEarly(p busyPod) {
	p.firm.rejectEverybody(day)
	p.pass(80 * time.Minute)
	for range 3 {
		p.firm.Put("reconcile/"+nameOf(1), fields{"action": "release", "count_reset": p.noteOn(userOf(1)).countReset.IsZero()})
		p.noteOn(userOf(1)).countReset = time.Now()
		p.pass(70 * time.Minute)
	}

	if warnings := p.release(); !strings.Contains(warnings, "for app-01: ") || strings.Contains(warnings, "command with count_reset=true") {
		p.firm.T.Errorf("got the warnings %q, want one for app-01, and no count_reset for the whole pod", warnings)
	}
}

// runRelease runs the agent's release for the whole pod.
func (s *site) runRelease(dryRun bool) fleet.Report {
	s.readReport()
	all := s.snapshot()
	runner := fleet.Runner{Limits: fleet.ConcurrencyLimits{MaxConcurrentTasks: 4, MaxConcurrentTasksPerPod: 4}, DryRun: dryRun}
	return fleet.Report{Results: runner.Run(s.T.Context(), fleet.ReleaseTasks(s.engine, all, all.Statuses(), fleet.ReleaseOptions{}))}
}

// releaseByAgent runs the agent's command during the outage, which costs one user its spare attempt, and again after it.
func releaseByAgent(p busyPod) {
	f := p.firm
	failures := func(dryRun bool) []fleet.Result {
		return slices.DeleteFunc(f.runRelease(dryRun).Results, func(r fleet.Result) bool { return r.Outcome.Succeeded() })
	}
	p.outage()
	p.pass(40 * time.Minute)

	failed := failures(false)
	untested := slices.DeleteFunc(slices.Clone(failed), func(r fleet.Result) bool { return r.RepairCommand != "" || len(r.Warnings) == 0 })
	if len(failed) != integrations || len(untested) != integrations-1 {
		f.T.Errorf("during the outage, got %d failures, %d of them with only a warning, want all and all but one", len(failed), len(untested))
	}

	p.pass(40 * time.Minute)
	planned, failed := failures(true), failures(false)
	if len(planned) != 1 || len(failed) != 1 || failed[0].RepairCommand != "" {
		f.T.Fatalf("after the outage, got the failures %v of the dry run and %v of the release, want one each, without an action", planned, failed)
	}

	p.pass(time.Hour) // for the operators' budget
	release := mounttest.CommandsIn(strings.Join(failed[0].Warnings, " "))[0]
	p.resetCount(f.application(failed[0].Name).users[0])
	p.request(byCommand, release)
}

// An activation leaves Oracle's count as it is, so the login after it could be the fifth.
func TestActivationWithWrongPasswordLocksNobody(t *testing.T) {
	t.Parallel()
	for name, entry := range map[string]fields{"no directory": nil, "a fusion directory": {"directory": "d"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, func(s *site) {
				f := newFirm(s, rand.New(rand.NewPCG(1, 1)))
				s.Put("directories/d", s.FusionFields(datedNow()))
				s.add(1, 1, 0, entry)
				f.addApplication(nameOf(1), []string{userOf(1)}, 3, 5*time.Minute)
				f.work(20 * time.Minute)

				s.must(s.pod.SetPassword(userOf(1), strangersPassword))
				f.work(10 * time.Minute)
				s.must(s.pod.Disable(userOf(1)))
				f.work(2 * time.Hour)

				newShift(f, habits{step: 3 * time.Minute}).followForHours()
			})
		})
	}
}

// A lock explains the rejection, so the result of the agent's release keeps that cause and its repair.
func TestReleaseByAgentNamesALock(t *testing.T) {
	t.Parallel()
	play(t, func(s *site) {
		s.keepLocks()
		s.Put("directories/domain", s.DomainFields(nil))
		s.add(1, 1, 0, fields{"directory": "domain"})
		mail := s.lockVisibly(1)

		got := s.runRelease(false).Results[0]
		if got.RepairCommand == "" || got.RepairCommand != mail.RepairCommand {
			s.T.Errorf("got %q with the action %q, want %q", got.Message, got.RepairCommand, mail.RepairCommand)
		}
	})
}

func fiveWrongBefore(p busyPod) {
	p.replacePasswords(1, 5)
	p.pass(3 * time.Hour)
	p.outage()
	p.pass(80 * time.Minute)
	p.release()
}

func unrelatedRecovery(p busyPod) {
	f := p.firm
	f.must(f.pod.Inject(oraclesim.Fault{Kind: refusesLogins.Kind, Status: refusesLogins.Status, User: userOf(quietUser)}))
	p.pass(3 * time.Hour)
	p.replacePasswords(1, 5)
	p.pass(40 * time.Minute)

	f.pod.ClearFaults()
	p.release()
}

func refresh(p busyPod) {
	p.replacePasswords(1, integrations)
	p.pass(80 * time.Minute)
	p.release()
}

func refreshWithOneSetBack(p busyPod) {
	f := p.firm
	refresh(p)

	f.must(f.pod.SetPassword(userOf(1), mounttest.Password))
	f.logIn(byPerson, userOf(1), mounttest.Password)
	f.Put("reconcile/"+nameOf(1), fields{"action": "release", "count_reset": true})
	p.release()
	p.release()
}
