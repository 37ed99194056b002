//go:build sim

package inbox_test

import (
	"context"
	"io"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file has what the operator of every story does in Fusion, and answers to change-password.

// habits say how an operator works.
type habits struct {
	step           time.Duration // how long one step takes
	triesStored    bool          // tests the stored password before setting another
	closesTerminal bool          // abandons change-password after the step in Fusion
}

// An operator is the person on call.
type operator struct {
	habits

	site  *site
	notes map[string]*note // by user

	pass           func(time.Duration) // lets time pass while the operator works
	choosePassword func() string
	beforeReset    func(user string)                  // is called before the operator replaces a password
	say            func(format string, values ...any) // adds a line to the story
}

// A note holds what an operator knows about a user.
type note struct {
	password    string    // the one that the operator believes to be valid, or ""
	isNew       bool      // it was set during this shift, so the operator blames Oracle for its first rejection
	storedWrong bool      // the operator believes that the password in Vault is wrong
	unlocked    time.Time // when the operator last unlocked or activated the user
	countReset  time.Time // when the operator last made Oracle count failed logins from 0
}

func newOperator(s *site, h habits) *operator {
	return &operator{habits: h, site: s, notes: map[string]*note{}, pass: s.pass, beforeReset: func(string) {}, say: func(string, ...any) {}}
}

func (o *operator) noteOn(user string) *note {
	if o.notes[user] == nil {
		o.notes[user] = &note{}
	}
	return o.notes[user]
}

// learn tells the operator the password that is to replace the one in Vault.
func (o *operator) learn(user, password string) {
	o.noteOn(user).password = password
	o.noteOn(user).isNew = true
	o.noteOn(user).storedWrong = true
}

// doubt tells the operator that Oracle has rejected the noted password.
func (o *operator) doubt(user string) {
	n := o.noteOn(user)
	if !n.isNew {
		n.password = ""
	}
	n.isNew = false
}

// A consolePage is what Fusion's Security Console shows of a user.
type consolePage struct{ exists, locked, disabled, expired bool }

func (o *operator) lookUp(user string) consolePage {
	state, err := o.site.pod.State(user)
	return consolePage{exists: err == nil, locked: state.Locked, disabled: state.Disabled, expired: state.Expired}
}

// knowsPassword reports whether the operator has a password that neither the console nor a rejection has disproved.
func (o *operator) knowsPassword(user string) bool {
	return o.noteOn(user).password != "" && !o.lookUp(user).expired
}

func (o *operator) setPassword(user string) {
	o.say("sets a password for %s", user)
	o.beforeReset(user)
	o.learn(user, o.choosePassword())
	o.site.must(o.site.pod.SetPassword(user, o.noteOn(user).password))
}

// open unlocks and activates a user, and reports whether that was necessary.
func (o *operator) open(user string) bool {
	state := o.lookUp(user)
	if !state.locked && !state.disabled {
		return false
	}

	o.say("unlocks or activates %s", user)
	o.site.must(o.site.pod.Unlock(user))
	o.site.must(o.site.pod.Enable(user))
	o.noteOn(user).unlocked = time.Now()
	if state.locked {
		o.noteOn(user).countReset = time.Now()
	}
	return true
}

// signIn stands for a sign-in in a browser, and reports whether that has worked. The simulated pod has only the API, so it is left out
// while that lags behind an unlock.
func (o *operator) signIn(by sender, user string) bool {
	state, err := o.site.pod.State(user)
	o.site.must(err)
	if !o.knowsPassword(user) || state.Locked || !state.APILockedUntil.IsZero() {
		return false
	}

	if !o.site.logIn(by, user, o.noteOn(user).password) {
		o.say("cannot sign in as %s", user)
		o.doubt(user)
		return false
	}
	o.say("signs in as %s", user)
	o.noteOn(user).countReset = time.Now()
	return true
}

// resetCount makes Oracle count a user's failed logins from 0. Without the password, the only way is to lock and unlock the user.
func (o *operator) resetCount(user string) {
	if o.signIn(byTypo, user) {
		return
	}

	o.lockAndUnlock(user)
}

func (o *operator) lockAndUnlock(user string) {
	o.site.must(o.site.pod.Lock(user))
	o.open(user)
}

// A dialogue is a byhand.Person for one run of change-password. The operator answers truthfully.
type dialogue struct {
	*operator

	user        string
	read        string // the mail, and all that the command has printed
	sinceAnswer string // what it has printed since the last answer
	unverified  bool   // the command has said that it has stored a password without a login
	menus       int

	appWorks bool
	yields   bool                  // the operator leaves a change that has begun to the colleague
	stopApp  func()                // or nil
	entered  func(password string) // or nil; is called with "" at the next menu
	declined bool                  // the operator has changed nothing, because the application works
}

// run runs change-password for an integration, and returns the exit code.
func (d *dialogue) run(name string) int {
	d.say("runs change-password %s", name)
	return byhand.ChangePassword(d.site.T.Context(), d.site.engine, d, estate.Status{Mount: mountPath, Name: name}, time.Now())
}

func (d *dialogue) ShowHeading(text string) { d.Say(text) }

func (d *dialogue) Say(text string) {
	d.read += " " + text
	d.sinceAnswer += " " + text
	d.unverified = d.unverified || strings.Contains(text, "stored without a login")
}

//nolint:contextcheck // the agent's polls use the test's context
func (d *dialogue) Ask(_ context.Context, question string) (answer string, err error) {
	defer func() {
		d.say("  %s %s", question, answer)
		d.sinceAnswer = ""
	}()

	switch asks := func(words string) bool { return strings.Contains(question, words) }; {
	case asks("(done/keep/"):
		return d.workInFusion()
	case asks("(done/"):
		d.open(d.user)
		return "done", nil
	case asks("What next"):
		return d.chooseNext(question)
	case asks("YYYY-MM-DD"):
		return "today", nil
	case asks("Did somebody unlock"):
		return yesIf(time.Since(d.noteOn(d.user).unlocked) < time.Hour), nil
	case asks("Has somebody unlocked"):
		return yesIf(time.Since(d.noteOn(d.user).countReset) < 30*time.Minute), nil
	case d.yields && strings.Contains(d.read, "If a colleague is still at it"):
		return "", io.EOF
	case asks("Are the applications stopped"):
		d.declined = d.appWorks && strings.Contains(d.read, "answer no and change nothing")
		if !d.declined && d.stopApp != nil {
			d.stopApp()
		}
		return yesIf(!d.declined), nil
	case asks("(yes/no)"):
		return "yes", nil
	}

	d.site.T.Errorf("change-password asks %q", question)
	return "", io.EOF
}

func yesIf(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}

func (d *dialogue) workInFusion() (string, error) {
	d.pass(d.step)
	known := d.noteOn(d.user)
	if !d.lookUp(d.user).exists {
		d.learn(d.user, d.choosePassword())
		d.site.must(d.site.pod.AddUser(oraclesim.User{Name: d.user, Password: known.password}))
	}

	if d.lookUp(d.user).disabled && strings.Contains(d.read, "If you activate the user, lock and unlock it") {
		d.site.must(d.site.pod.Lock(d.user))
	}
	opened := d.open(d.user)
	keeps := strings.Contains(d.read, "answer keep") && !known.storedWrong && (opened || d.triesStored)
	known.storedWrong = true // whoever comes here again has tried it
	if keeps {
		return "keep", nil
	}

	if !d.knowsPassword(d.user) {
		d.setPassword(d.user)
		if strings.Contains(d.read, "If you set a password, sign in") {
			d.signIn(byPerson, d.user)
		}
	}
	if d.closesTerminal {
		return "", io.EOF
	}
	return "done", nil
}

// chooseNext answers a menu. The operator gives up at the fourth.
func (d *dialogue) chooseNext(question string) (string, error) {
	d.enter("")
	untested := strings.Contains(d.sinceAnswer, "lock and unlock the user, and then choose ")
	if !d.unverified && !untested {
		d.doubt(d.user)
	}
	d.menus++
	if d.menus > 3 {
		return "", io.EOF
	}

	d.pass(d.step)
	switch {
	case strings.Contains(question, "(wait/"):
		return "wait", nil
	case strings.Contains(question, "/retry/") && untested:
		d.resetCount(d.user)
		return "retry", nil
	case strings.Contains(question, "/store/") && !d.knowsPassword(d.user):
		return "quit", nil
	case strings.Contains(question, "/store/"):
		d.open(d.user)
		return "store", nil
	case untested:
		d.resetCount(d.user)
		return "test", nil
	case d.unverified:
		d.unverified = false
		return "test", nil
	}
	return "change", nil
}

// AskSecret types the password without a mistake. The command asks twice, so a mistake would cost no login.
func (d *dialogue) AskSecret(context.Context, string) (secret.Value, error) {
	time.Sleep(time.Second)
	d.enter(d.noteOn(d.user).password)
	return secret.New(d.noteOn(d.user).password), nil
}

func (d *dialogue) enter(password string) {
	if d.entered != nil {
		d.entered(password)
	}
}

func (d *dialogue) Wait(_ context.Context, length time.Duration) error {
	d.pass(length)
	return nil
}
