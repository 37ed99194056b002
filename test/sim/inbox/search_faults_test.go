//go:build sim

package inbox_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has what happens in a plot: faults, and the repairs and relapses that may follow them.

// strangersPassword is one that Vault never gets.
const strangersPassword = "Stranger-Horse-9"

// A theme limits a plot to faults that can hide each other, and to integrations that can have them.
type theme struct {
	directories []string   // "" for none
	kinds       [][]string // each list has the kinds of one plot's integrations
	faults      []func(*plot)
	periods     []time.Duration // of checks
	lengths     []time.Duration // of a plot with frequent checks
}

var (
	warningFaults = []func(*plot){
		(*plot).loseModule, (*plot).loseModuleTogether, (*plot).forgetProgram, (*plot).lockStandby, (*plot).rejectRotations,
	}
	rejections = []func(*plot){(*plot).lockOne, (*plot).expireTogether, (*plot).refuseAll}
	allFaults  = slices.Concat(warningFaults, rejections,
		[]func(*plot){(*plot).deactivate, (*plot).replacePassword, (*plot).takePodDown, (*plot).takeDomainDown})

	mixedKinds = []string{"single", "pair", "tokens", "both"}

	themes = []theme{
		{
			directories: []string{"domain", "domain", "fusion"},
			kinds:       [][]string{{"pair"}, {"single", "pair"}, mixedKinds},
			faults:      warningFaults,
			periods:     []time.Duration{time.Hour, time.Hour, 6 * time.Hour, day},
			lengths:     []time.Duration{40 * time.Hour},
		},
		{
			directories: []string{"", "", "domain", "fusion"},
			kinds:       [][]string{{"single"}, {"tokens"}, mixedKinds},
			faults:      rejections,
			periods:     []time.Duration{15 * time.Minute, 15 * time.Minute, time.Hour, 6 * time.Hour, day},
			lengths:     []time.Duration{14 * time.Hour},
		},
		{
			directories: []string{"", "domain", "fusion"},
			kinds:       [][]string{{"single"}, {"tokens"}, {"single", "pair"}, mixedKinds},
			faults:      allFaults,
			periods:     []time.Duration{15 * time.Minute, time.Hour, time.Hour, 6 * time.Hour, 6 * time.Hour, day},
			lengths:     []time.Duration{14 * time.Hour, 40 * time.Hour},
		},
	}
)

// anySubject prefers the first one, so that faults overlap.
func (p *plot) anySubject() *subject { return oneOf(p, p.subjects[0], oneOf(p, p.subjects...)) }

// statusOf returns the status that the agent has last read.
func (p *plot) statusOf(s *subject) estate.Status {
	statuses := p.snapshot().Mounts[0].Statuses
	return statuses[slices.IndexFunc(statuses, func(status estate.Status) bool { return status.Name == s.name })]
}

// maybeAfter lets something happen after minutes, after hours, or not before the end of the story.
func (p *plot) maybeAfter(happen func()) {
	p.after(p.upTo(oneOf(p, 40*time.Minute, 2*p.period, 8*time.Hour, 30*day)), happen)
}

// try sends an operator's request, which the engine may refuse.
func (p *plot) try(path string, data fields) {
	status, _ := p.StatusOf(logical.UpdateOperation, path, data)
	p.say("an operator writes %s %v: %d", path, data["action"], status)
}

func (p *plot) lockUser(user string) {
	p.say("%s is locked", user)
	p.must(p.pod.Lock(user))
}

func (p *plot) lockOne() { p.lockAndRepair(p.anySubject()) }

func (p *plot) lockAndRepair(s *subject) {
	user := p.statusOf(s).Username
	p.lockUser(user)
	p.maybeAfter(func() {
		p.say("%s is unlocked", user)
		p.must(p.pod.Unlock(user))
		p.after(p.upTo(80*time.Minute), func() {
			p.try("reconcile/"+s.name, fields{"action": "release"})
			p.mayRelapse(s)
		})
	})
}

// mayRelapse lets a program with an old password lock a user who has just been repaired.
func (p *plot) mayRelapse(s *subject) {
	if oneOf(p, true, false) {
		p.after(p.upTo(10*time.Minute), func() { p.lockAndRepair(s) })
	}
}

func (p *plot) lockStandby() {
	for _, s := range p.subjects {
		if standby := p.statusOf(s).Standby; standby != nil && oneOf(p, true, false) {
			p.lockUser(standby.Username)
		}
	}
}

func (p *plot) deactivate() {
	user := p.statusOf(p.anySubject()).Username
	p.say("%s is deactivated", user)
	p.must(p.pod.Disable(user))
	p.maybeAfter(func() {
		p.say("%s is activated", user)
		p.must(p.pod.Enable(user))
	})
}

func (p *plot) replacePassword() {
	s := p.anySubject()
	user := p.statusOf(s).Username
	p.say("somebody sets another password for %s", user)
	p.must(p.pod.SetPassword(user, strangersPassword))
	p.maybeAfter(func() { p.renew(s, account.SideCurrent, user) })
}

// renew unlocks a user, sets a new password, and gives that to the engine.
func (p *plot) renew(s *subject, side account.Side, user string) {
	p.must(p.pod.Unlock(user))
	if s.tokensOnly {
		if strings.Contains(strings.ToLower(p.statusOf(s).Message), "lock and unlock the user") {
			p.must(p.pod.Lock(user))
			p.must(p.pod.Unlock(user))
		}
		p.try("reconcile/"+s.name, fields{"action": "release", "count_reset": true})
		return
	}

	password := fmt.Sprint("Fresh-Horse-", len(p.lines))
	p.must(p.pod.SetPassword(user, password))
	p.PodRequest(http.MethodGet, invoicesPath, user, password, "") // a sign-in resets the count of failed logins
	p.try("reconcile/"+s.name, fields{"action": "adopt", "account": string(side), "password": password, "count_reset": true})
}

// expireTogether lets all passwords expire early. An operator replaces them in turn.
func (p *plot) expireTogether() {
	p.say("all passwords expire")
	delay := p.period
	pace := oneOf(p, 5*time.Minute, 5*time.Minute, 3*time.Hour)
	for _, s := range p.subjects {
		user := p.statusOf(s).Username
		p.must(p.pod.Expire(user))

		delay += p.upTo(pace)
		p.after(delay, func() {
			p.renew(s, account.SideCurrent, user)
			p.mayRelapse(s)
		})
	}
}

func (p *plot) setPrivilege(s *subject, module oraclesim.Module, access oraclesim.Access) {
	p.say("%s: %s is %s", s.name, module, access)
	for _, user := range s.users {
		p.must(p.pod.SetPrivilege(user, module, access))
	}
}

func (p *plot) loseModule() {
	s := p.anySubject()
	module := oneOf(p, oraclesim.Payables, oraclesim.Receivables)
	p.setPrivilege(s, module, oraclesim.AccessDenied)
	p.maybeAfter(func() { p.setPrivilege(s, module, oraclesim.AccessGranted) })
}

// loseModuleTogether changes a role that all users have.
func (p *plot) loseModuleTogether() {
	for _, s := range p.subjects {
		p.setPrivilege(s, oraclesim.Payables, oraclesim.AccessDenied)
	}
}

// forgetProgram starts a program that sends an old password until the end of the story.
func (p *plot) forgetProgram() {
	user := p.statusOf(p.anySubject()).Username
	every := oneOf(p, 30*time.Minute, 6*time.Hour, 30*day)
	p.say("a program fails a login of %s every %s", user, every)

	var logIn func()
	logIn = func() {
		p.PodRequest(http.MethodGet, invoicesPath, user, "Forgotten-Horse-1", "")
		p.after(every, logIn)
	}
	logIn()
}

func (p *plot) rejectRotations() {
	p.say("Oracle rejects new passwords")
	p.setMinimumAge(100 * day)
}

// inject starts a fault of the pod or its domain, and reports whether it has. There is only one at a time.
func (p *plot) inject(fault oraclesim.Fault, length time.Duration) bool {
	if mounttest.HasFault(p.pod) {
		return false
	}

	p.say("every request gets %d for %s; at the domain: %t", fault.Status, length, fault.Domain)
	p.must(p.pod.Inject(fault))
	p.after(length, p.pod.ClearFaults)
	return true
}

// refuseAll lets the pod answer 401 to everybody. A user may be locked meanwhile, and an operator may release the pod early or late.
func (p *plot) refuseAll() {
	length := p.upTo(time.Hour) + oneOf(p, time.Hour, p.period, day)
	if !p.inject(refusesLogins, length) {
		return
	}

	if oneOf(p, true, false) {
		p.after(p.upTo(length), p.lockOne)
	}
	for range p.random.IntN(3) {
		p.after(oneOf(p, p.upTo(length), length+p.upTo(time.Hour)), p.releasePod)
	}
}

// releasePod notes each integration for which the release has sent a login to the recovered pod.
func (p *plot) releasePod() {
	logins := func(s *subject) int {
		user := p.statusOf(s).Username
		return len(p.pod.Logins(user)) + len(p.pod.BearerRequests(user))
	}
	before := map[*subject]int{}
	for _, s := range p.subjects {
		before[s] = logins(s)
	}

	p.try("release", fields{"server_url": p.Sim.URL()})
	for _, s := range p.subjects {
		if logins(s) > before[s] && !mounttest.HasFault(p.pod) {
			s.released = time.Now()
		}
	}
}

func (p *plot) takePodDown() { p.inject(mounttest.Unavailable, p.upTo(6*time.Hour)) }

func (p *plot) takeDomainDown() {
	p.inject(domainDirectory.failing(mounttest.Unavailable), p.upTo(3*time.Hour))
}

// repairEverything ends all faults and programs, and then does what is left for an operator.
func (p *plot) repairEverything() {
	p.say("everything is repaired")
	p.events = nil
	p.pod.ClearFaults()
	p.setMinimumAge(0)
	for _, s := range p.subjects {
		for _, user := range s.users {
			p.must(p.pod.Enable(user))
			p.must(p.pod.Unlock(user))
			p.must(p.pod.SetPrivilege(user, oraclesim.Payables, oraclesim.AccessGranted))
			p.must(p.pod.SetPrivilege(user, oraclesim.Receivables, oraclesim.AccessGranted))
		}
	}

	// Oracle's API lags behind an unlock, and the operator's login budget may be used up.
	for range 2 {
		p.run(70 * time.Minute)
		p.try("release", fields{"server_url": p.Sim.URL(), "count_reset": true})
		p.poll()
		for _, s := range p.subjects {
			p.repair(s)
		}
	}
}

// repair gives new passwords to an integration that has a problem or a password that expires soon.
func (p *plot) repair(s *subject) {
	status := p.statusOf(s)
	for n, one := range status.Accounts() {
		state, err := p.pod.State(one.Username)
		p.must(err)
		if old := time.Since(state.PasswordSet) > 30*day; old || !one.OK() || len(s.troubles) > 0 {
			p.renew(s, []account.Side{account.SideCurrent, account.SideStandby}[n], one.Username)
		}
	}

	if status.RotationError != "" {
		p.try("rotate/"+s.name, nil)
	}
}
