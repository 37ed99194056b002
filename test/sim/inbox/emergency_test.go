//go:build sim

package inbox_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file makes up the stories of TestMailIsEnough. A seed decides all their faults before the story begins, so two builds can be compared.

// An emergency is one story of the search.
type emergency struct {
	*shift

	directory string // none, fusion or domain
	kind      string // plain, managed, pair, signer or secret
	workers   int    // see firm.addApplication
	every     time.Duration
	users     int

	fault        string
	outage       time.Duration // the length of that fault
	earlierFault string        // one that has left a failed login in each ledger, or ""
	secondFault  string        // one that has yet to strike, or ""
	gap          time.Duration // between two faults

	reacts    time.Duration // how long the first mail stays unread
	hasSafe   bool          // the operator has the first password of each user, which a rotation may have ended
	restarts  bool          // Vault and the agent restart while the operator works
	colleague int           // the operator's step at which a second person acts on the first mail, or 0
}

var passwordFaults = []string{"changed", "replaced", "expired", "locked", "locked", "suspended", "outage"}

// dice make the choices of a story.
type dice struct{ *rand.Rand }

func (d dice) word(words ...string) string { return words[d.IntN(len(words))] }
func (d dice) number(numbers ...int) int   { return numbers[d.IntN(len(numbers))] }
func (d dice) minutes(numbers ...int) time.Duration {
	return time.Duration(d.number(numbers...)) * time.Minute
}
func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// newEmergency returns the story of a seed. Of five seeds in a row, one has busy proxies, and one has a pair.
func newEmergency(s *site, seed uint64) *emergency {
	d := dice{rand.New(rand.NewPCG(seed, 107))}
	e := &emergency{
		shift:     newShift(newFirm(s, d.Rand), habits{step: d.minutes(1, 3, 10), triesStored: d.oneIn(2)}),
		directory: d.word("none", "fusion", "domain"),
		kind:      d.word("plain", "managed", "managed", "pair"),
		workers:   d.number(0, 0, 0, 1, 1, 2, 3),
		every:     d.minutes(5, 5, 15, 60),
		users:     d.number(1, 1, 1, 3),
		fault:     d.word(passwordFaults...),
		outage:    time.Duration(20+d.IntN(100)) * time.Minute,
		gap:       d.minutes(0, 16, 32),
		reacts:    d.minutes(5, 5, 10, 10, 40, 40, 180, 1560),
		hasSafe:   d.oneIn(2),
		restarts:  d.oneIn(6),
		colleague: d.number(0, 0, 0, 0, 0, 0, 0, 1+d.IntN(4)),
	}
	e.mistypes = d.oneIn(3)
	e.calledAway = d.oneIn(4)
	e.outageGuesses = d.IntN(3)

	if e.directory == "none" { // the other kinds need a directory
		e.kind = "plain"
	}
	switch {
	case seed%5 == 3:
		e.workers = d.number(2, 3)
		e.chooseOtherFault(d, !d.oneIn(5))
	case seed%5 == 4:
		e.choosePair(d)
	case d.oneIn(6):
		e.chooseTokens(d)
	default:
		e.chooseOtherFault(d, d.oneIn(3))
	}

	keepsLocks := d.oneIn(2)
	if keepsLocks {
		s.keepLocks()
	}
	lag := d.minutes(0, 30, 60, 60)
	s.setSwitches(func(switches *oraclesim.Switches) {
		switches.APILockLag = lag
		switches.NoAPILockLag = lag == 0
	})

	e.say("%d %s users, directory %s, %d workers every %s; locks stay: %t, the API lags for %s",
		e.users, e.kind, e.directory, e.workers, e.every, keepsLocks, lag)
	return e
}

func (e *emergency) chooseOtherFault(d dice, hasOne bool) {
	switch {
	case !hasOne:
	case d.oneIn(4):
		e.secondFault = d.word(slices.DeleteFunc(slices.Clone(passwordFaults), func(fault string) bool { return fault == e.fault })...)
		e.gap = time.Duration(d.IntN(120)) * time.Minute
	default:
		e.earlierFault = d.word("dropped connections", "refused write", "rejected check")
	}
}

// choosePair prefers the faults that also reach a fusion directory.
func (e *emergency) choosePair(d dice) {
	e.kind = "pair"
	e.users = 1
	e.directory = d.word("fusion", "fusion", "domain")
	e.fault = d.word(e.fault, e.fault, e.fault, "outage", "outage", "refresh")
	e.chooseOtherFault(d, d.oneIn(5))
}

// chooseTokens adds no other fault, because the manual excepts the refused tokens of separate faults.
func (e *emergency) chooseTokens(d dice) {
	e.kind = d.word("signer", "secret")
	e.directory = d.word("none", "domain")
	e.every = max(e.every, 15*time.Minute)
	e.outage += 50 * time.Minute
	e.fault = d.word("locked by hand", "suspended", "deleted", "outage")
	if e.kind == "secret" {
		e.fault = d.word(e.fault, e.fault, "changed", "inactive client")
	}
}

func (e *emergency) install() {
	f := e.firm
	if e.restarts {
		e.restartDuringSteps()
	}

	entry := fields{}
	switch e.directory {
	case "fusion":
		f.Put("directories/d", f.FusionFields(datedNow()))
		entry["directory"] = "d"
		f.directoryUsers = []string{mounttest.AdminUser}
		e.keepInSafe(mounttest.AdminUser, mounttest.AdminSecret)
	case "domain":
		f.Put("directories/d", f.DomainFields(fields{"allowed_usernames": "API_*," + clientPrefix + "*"}))
		entry["directory"] = "d"
	}

	if e.kind == "signer" || e.kind == "secret" {
		e.installTokens(entry)
	} else {
		e.installPasswords(entry)
	}

	// A proxy sends concurrent requests only with a password that has worked.
	f.Advance(time.Duration(1+f.random.IntN(20)) * time.Minute)
	for _, app := range f.apps {
		app.works = app.call()
	}
	f.work(2 * time.Minute)
}

func (e *emergency) keepInSafe(user, password string) {
	if e.hasSafe {
		e.noteOn(user).password = password
	}
}

func (e *emergency) installPasswords(entry fields) {
	f := e.firm
	for n := 1; n <= e.users; n++ {
		users := []string{userOf(n)}
		if e.kind == "pair" {
			users = append(users, userOf(n)+"_B")
			f.must(f.pod.AddUser(oraclesim.User{Name: users[1], Password: mounttest.Password}))
			entry["standby_username"] = users[1]
			entry["standby_password"] = mounttest.Password
		}
		f.add(n, n, 0, entry)
		e.keepInSafe(userOf(n), mounttest.Password)

		if e.kind == "managed" {
			f.Advance(time.Minute)
			f.Put("rotate/"+nameOf(n), nil)
		}
		f.addApplication(nameOf(n), users, e.workers, e.every)
	}
}

func (e *emergency) installTokens(entry fields) {
	f := e.firm
	f.setSwitches(func(switches *oraclesim.Switches) { switches.DomainTokenLife = 10 * time.Minute }) // no token outlives two calls

	user := userOf
	if e.kind == "secret" {
		user = clientOf
		f.addSecrets(e.users, entry)
	} else {
		f.installTokens(e.users, entry)
	}
	for n := 1; n <= e.users; n++ {
		e.keepInSafe(user(n), mounttest.OAuthSecret)
		f.addTokenReader(nameOf(n), user(n), e.every)
	}
}

// restartDuringSteps lets Vault or the agent restart after two in three of the operator's steps.
func (e *emergency) restartDuringSteps() {
	f := e.firm
	disk := &memoryDisk{}
	startAgent := func() {
		f.startAgent(disk, []notify.Destination{{Settings: defaultReceiver("team"), Receiver: f.site}})
	}
	startAgent()

	e.pass = func(length time.Duration) {
		f.work(length)
		switch f.random.IntN(3) {
		case 0:
			f.say("Vault restarts")
			f.Restart()
			f.Client.NoJitter = true
		case 1:
			f.say("the agent restarts")
			startAgent()
		}
	}
}

// precede plays the earlier fault, and prepares the second one.
func (e *emergency) precede() {
	f := e.firm
	if e.secondFault != "" {
		at := time.Now().Add(e.gap)
		f.afterTick = append(f.afterTick, func() {
			if fault := e.secondFault; fault != "" && time.Now().After(at) {
				e.secondFault = ""
				e.strike(fault)
			}
		})
	}
	if e.earlierFault != "" {
		f.playEarlierFault(e.earlierFault)
		f.work(e.gap)
	}
}

// playEarlierFault plays a fault that leaves a failed login in each ledger, although the passwords stay valid.
func (f *firm) playEarlierFault(fault string) {
	f.say("EARLIER FAULT: %s", fault)
	switch fault {
	case "dropped connections":
		f.must(f.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultReset}))
		f.work(70 * time.Minute)
	case "refused write": // somebody stores passwords before Fusion has them
		f.sendAs(byTypo, func() {
			for _, app := range f.apps {
				f.StatusOf(logical.PatchOperation, "integrations/"+app.name, fields{"password": "Too-Early-12345"})
			}
		})
	case "rejected check":
		f.must(f.pod.Inject(refusesLogins))
		for _, app := range f.apps {
			f.StatusOf(logical.UpdateOperation, "check/"+app.name, nil)
		}
	}
	f.pod.ClearFaults()
}

func (e *emergency) strike(fault string) {
	f := e.firm
	f.say("FAULT: %s", fault)
	clear(f.advised) // no advice has stopped the applications for this fault

	switch {
	case fault == "outage":
		f.rejectEverybody(e.outage)
	case fault == "refresh" && e.directory == "fusion":
		f.must(f.pod.SetPassword(mounttest.AdminUser, strangersPassword))
	}
	for _, app := range f.apps {
		app.works = false
		e.strikeApplication(fault, app)
	}
}

func (e *emergency) strikeApplication(fault string, app *application) {
	f := e.firm
	switch user := app.users[0]; fault {
	case "changed": // by a colleague, who passes the password on
		e.learn(user, e.choosePassword())
		f.setCredential(user, e.noteOn(user).password)
	case "replaced": // by somebody unknown
		f.must(f.pod.SetPassword(user, strangersPassword))
	case "refresh":
		for _, user := range app.users {
			f.must(f.pod.SetPassword(user, strangersPassword))
		}
	case "expired":
		f.must(f.pod.Expire(user))
	case "locked": // the fault itself does not count as a lock
		for range oraclesim.DefaultLockThreshold {
			f.logIn(byStranger, user, "Forgotten-Horse-1")
		}
		f.countLogins()
		f.locks = slices.DeleteFunc(f.locks, func(l lock) bool { return l.user == user && l.failures[len(l.failures)-1] == byStranger })
	case "locked by hand":
		f.must(f.pod.Lock(user))
	case "suspended":
		f.must(f.pod.Disable(user))
	case "deleted":
		f.must(f.pod.RemoveUser(user))
	case "inactive client":
		f.must(f.pod.Domain.SetApplicationActive(user, false))
	}
}

// attendWithColleague is like attend. If the story has a second person, that one follows the first mail too, unless a later mail has
// overtaken it by then. The two share the password safe, and nothing else.
func (e *emergency) attendWithColleague(m receiver.Message) {
	pass := e.pass
	colleagueActs := func() {
		e.colleague = 0
		if !e.overtaken(m) {
			e.newColleague().attend(m)
		}
	}
	e.pass = func(length time.Duration) {
		isFreshReset := func(n *note) bool { return time.Since(n.countReset) < time.Minute }
		confirmsReset := slices.ContainsFunc(slices.Collect(maps.Values(e.notes)), isFreshReset)
		pass(length)
		if confirmsReset { // the colleague's logins would make count_reset false, which the manual excepts
			return
		}
		if e.colleague--; e.colleague == 0 {
			colleagueActs()
		}
	}

	e.attend(m)
	e.pass = pass
	if e.colleague > 0 {
		colleagueActs()
	}
}

func (e *emergency) newColleague() *shift {
	other := newShift(e.firm, e.habits)
	other.say = func(format string, values ...any) { e.firm.say("the colleague "+format, values...) }
	other.isSecond = true
	other.seen = e.seen
	other.outageGuesses = e.outageGuesses
	for user, n := range e.notes {
		other.noteOn(user).password = n.password
	}
	return other
}
