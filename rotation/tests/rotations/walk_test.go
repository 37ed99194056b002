package rotations_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// walk is a sequence of what can happen to a owner, with two processes of the engine on one storage.
type walk struct {
	*world
	dice      *rand.Rand
	processes [2]*process
	busy      [2]chan struct{} // closed when what a stopped process did has ended
	strangers bool             // people and other programs make mistakes, and set passwords by hand
	byHand    int
}

func newWalk(w *world, dice *rand.Rand) *walk {
	one := &walk{world: w, dice: dice, strangers: dice.IntN(2) == 0}
	w.fences = true
	for i := range one.processes {
		one.processes[i] = w.process()
	}
	w.EditPolicy(func(p *account.Policy) {
		p.CheckPeriod = 7 * time.Hour
		p.LoginFailureBudget = 1 + dice.IntN(2)
		p.HoldPeriod = []time.Duration{24 * time.Hour, time.Hour, 0}[dice.IntN(3)]
		p.RotationPeriod = []time.Duration{0, 2 * time.Hour, 30 * time.Hour}[dice.IntN(3)]
	})
	w.counts, w.undated, w.byToken = dice.IntN(2) == 0 && w.byToken, dice.IntN(4) == 0, w.byToken && dice.IntN(3) > 0
	for _, user := range w.users {
		user.Lag = time.Duration(dice.IntN(2)) * 40 * time.Minute
	}
	if dice.IntN(2) == 0 {
		verifiedOnce(w)
	}
	return one
}

// answers are what can become of a request that sets a password.
var answers = []setAnswer{
	setsIt, setsIt, lost, lost, lostButSet, lostButSet, setsLater(3 * time.Second), setsLater(10 * time.Minute), setsLater(20 * time.Hour),
	hangs, hangsButSet, saysSo, lags, breaksRule, denies, forbids, didNothing, unreached,
}

// happens is one thing that happens.
func (o *walk) happens() {
	waits := []time.Duration{0, 0, time.Second, 6 * time.Second, 50 * time.Second, 2 * time.Minute, 10 * time.Minute, time.Hour, 3 * time.Hour, 25 * time.Hour}
	time.Sleep(waits[o.dice.IntN(len(waits))])
	o.carriesOutLocked()
	o.chance()
	i := o.dice.IntN(2)
	if o.busy[i] != nil {
		if o.dice.IntN(2) == 0 {
			o.goesOn(i)
		}
		i = 1 - i
		if o.busy[i] != nil {
			return
		}
	}
	if o.processes[i].isDead() {
		o.say("process %d begins anew", i)
		o.processes[i] = o.process()
	}
	o.does(i)
}

func (o *walk) carriesOutLocked() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.carriesOut()
}

// chance changes how requests travel, and what Oracle makes of them.
func (o *walk) chance() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sets, o.travels = nil, nil
	for range o.dice.IntN(3) {
		o.sets = append(o.sets, answers[o.dice.IntN(len(answers))])
	}
	for range o.dice.IntN(3) {
		if way := rotationtest.Network(o.dice.IntN(int(rotationtest.Networks))); way != rotationtest.StopsAfter && way != rotationtest.StopsBefore && o.dice.IntN(2) == 0 {
			o.travels = append(o.travels, way)
		}
	}
	switch o.dice.IntN(12) {
	case 0:
		o.podDown = !o.podDown
	case 1:
		o.directoryDown = !o.directoryDown
	case 2:
		o.maintained = !o.maintained
	case 3:
		o.forbid(!o.forbidden)
	case 4:
		o.users[gl].Unlock()
		o.user().Unlock()
		o.say("unlocked")
	case 5:
		if o.strangers {
			o.user().Try("somebody's", "")
			o.say("somebody else's login is refused")
		}
	case 6:
		if o.strangers {
			o.setByHand()
		}
	}
}

// setByHand is a person who sets a password in Oracle, and tells nobody.
func (o *walk) setByHand() {
	o.byHand++
	user := o.user()
	user.Password, user.Set = fmt.Sprintf("%s %d", byHand, o.byHand), time.Now()
	o.say("somebody sets %q", user.Password)
}

// does lets a process do something, of which it may die, or in which it may be stopped.
func (o *walk) does(i int) {
	p := o.processes[i]
	act, name := o.act(p)
	p.runsFreely()
	stops := false
	switch o.dice.IntN(6) {
	case 0:
		p.diesAfter(1 + o.dice.IntN(20))
	case 1:
		p.haltsAfter(1 + o.dice.IntN(20))
		stops = true
	}
	o.say("%s: process %d: %s", time.Now().Format(time.DateTime), i, name)
	if !stops {
		act()
		p.awaitDetached()
		return
	}
	done := make(chan struct{})
	go func() {
		act()
		p.awaitDetached()
		close(done)
	}()
	select {
	case <-done:
	case <-p.reached:
		o.say("process %d is stopped", i)
		o.busy[i] = done
	}
}

// goesOn continues a stopped process to the end of what it did.
func (o *walk) goesOn(i int) {
	o.say("%s: process %d goes on", time.Now().Format(time.DateTime), i)
	close(o.processes[i].halted)
	<-o.busy[i]
	o.busy[i] = nil
	o.processes[i].runsFreely()
}

func (o *walk) act(p *process) (act func(), name string) {
	side := []account.Side{account.SideCurrent, account.SideStandby}[o.dice.IntN(2)]
	switch o.dice.IntN(10) {
	case 0, 1:
		return func() { _, _ = p.rotate(account.ByPerson) }, "a person rotates"
	case 2:
		statement := account.Statements()[o.dice.IntN(4)]
		password := o.user().Password
		if o.strangers && o.dice.IntN(2) == 0 {
			password = "a typing error"
		}
		options := account.ReconcileOptions{Statement: statement, Side: side, Password: secret.New(password)}
		return func() { _, _ = p.reconcile(options) }, string(statement)
	case 3:
		if o.credential().Standby == nil {
			side = account.SideCurrent
		}
		return func() { p.check(side, account.ByPerson) }, "a person checks"
	}
	return func() { p.sweepsUntilDone() }, "the sweep"
}

// sweepsUntilDone sweeps as long as something is due, as the engine's loop does.
func (p *process) sweepsUntilDone() {
	for n := 0; p.sweep() && !p.isDead(); n++ {
		if n > 8 {
			p.t.Errorf("the sweep runs in a loop: %s", p.inStore())
			return
		}
	}
}

// holds fails where a promise is broken.
func (o *walk) holds() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.carriesOut()
	for name, user := range o.users {
		if !strings.HasPrefix(user.Password, byHand) && !o.stored(name, user.Password) {
			o.t.Errorf("the live password %q of %s is not stored: %s", user.Password, name, o.inStore())
		}
		if user.Alone > 0 {
			o.t.Errorf("the engine alone locked %s", name)
		}
		if user.Engine > o.credential().Policy.LoginFailureBudget {
			o.t.Errorf("%d logins of %s in a row were refused by the engine alone", user.Engine, name)
		}
	}
	if h := o.credential(); h.Standby != nil && !h.Current.LoggedIn {
		o.t.Errorf("an unverified password of a pair is served: %s", o.inStore())
	}
}

// recovers makes all well again: then the engine, and a person who says which password is live, come back to it.
func (o *walk) recovers() {
	o.say("%s: all is well again", time.Now().Format(time.DateTime))
	for i := range o.processes {
		if o.busy[i] != nil {
			o.goesOn(i)
		}
	}
	o.podDown, o.directoryDown, o.maintained, o.sets, o.travels = false, false, false, nil, nil
	o.forbid(false)
	o.EditPolicy(func(p *account.Policy) { p.RotationPeriod = 0 })
	p := o.process()
	if p.runs(time.Hour); o.isRight() && len(o.queue) == 0 {
		return
	}
	time.Sleep(20 * time.Hour) // nobody looks, until whatever Oracle had to do is done
	for _, user := range o.users {
		user.Unlock()
	}
	p.runs(3 * time.Hour)
	for range 3 {
		if o.isRight() {
			return
		}
		for _, user := range o.users {
			user.Unlock()
		}
		time.Sleep(2 * time.Hour)
		o.user().Try(o.user().Password, "")                                                              // somebody signs in, so that the directory warns no more
		if err := p.verifier.CountReset(o.t.Context(), o.account(), o.credential().Policy); err != nil { // and says so
			o.t.Error(err)
		}
		_, _ = p.reconcile(o.rightStatement())
	}
	if !o.isRight() {
		o.t.Errorf("all is well, and a person cannot settle it: %s; %q is live; %v", o.inStore(), o.user().Password, o.user())
	}
}

// rightStatement is what a person says who has looked.
func (o *walk) rightStatement() account.ReconcileOptions {
	o.carriesOut()
	h, passwords, live := o.credential(), o.target(), secret.New(o.user().Password)
	options := account.ReconcileOptions{Side: account.SideStandby}
	switch {
	case live.Equal(passwords.Stored):
		options.Statement = account.UseCurrent
	case live.Equal(h.Progress.Password):
		options.Statement = account.UsePending
	case live.Equal(passwords.Previous):
		options.Statement = account.UsePrevious
	default:
		options.Statement, options.Password = account.Adopt, live
	}
	return options
}
