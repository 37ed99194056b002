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
	say            func(format string, values ...any) // adds a line to the story
}

// A note holds what an operator knows about a user.
type note struct {
	password    string
	storedWrong bool      // the password in Vault is known to be wrong
	unlocked    time.Time // when the operator last unlocked or activated the user
	countReset  time.Time // when the operator last made Oracle count failed logins from 0
	ownLocks    int       // how often the operator has locked the user for that
}

func newOperator(s *site, h habits) *operator {
	return &operator{habits: h, site: s, notes: map[string]*note{}, pass: s.pass, say: func(string, ...any) {}}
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
	o.noteOn(user).storedWrong = true
}

// lookUp returns what Fusion's Security Console shows of a user.
func (o *operator) lookUp(user string) oraclesim.State {
	state, err := o.site.pod.State(user)
	o.site.must(err)
	return state
}

// knowsPassword reports whether the noted password is valid. The console shows that by the date of the last change and by the expiry.
func (o *operator) knowsPassword(user string) bool {
	return o.site.pod.HasPassword(user, o.noteOn(user).password) && !o.lookUp(user).Expired
}

func (o *operator) setPassword(user string) {
	o.say("sets a password for %s", user)
	o.learn(user, o.choosePassword())
	o.site.must(o.site.pod.SetPassword(user, o.noteOn(user).password))
}

// open unlocks and activates a user, and reports whether that was necessary.
func (o *operator) open(user string) bool {
	state := o.lookUp(user)
	if !state.Locked && !state.Disabled {
		return false
	}

	o.say("unlocks or activates %s", user)
	o.site.must(o.site.pod.Unlock(user))
	o.site.must(o.site.pod.Enable(user))
	o.noteOn(user).unlocked = time.Now()
	if state.Locked {
		o.noteOn(user).countReset = time.Now()
	}
	return true
}

// signIn stands for a sign-in in a browser. The simulated pod has only the API, so it is left out while that lags behind an unlock.
func (o *operator) signIn(user string) {
	password := o.noteOn(user).password
	if reason, _ := o.site.pod.TryPassword(user, password); reason == oraclesim.ReasonAccepted && o.site.logIn(byPerson, user, password) {
		o.say("signs in as %s", user)
		o.noteOn(user).countReset = time.Now()
	}
}

// resetCount makes Oracle count a user's failed logins from 0. Without the password, the only way is to lock and unlock the user.
func (o *operator) resetCount(user string) {
	if o.knowsPassword(user) {
		o.signIn(user)
		return
	}

	o.site.must(o.site.pod.Lock(user))
	o.noteOn(user).ownLocks++
	o.open(user)
}

// changePassword runs change-password after the operator has read a mail with the given text, and returns the exit code.
func (o *operator) changePassword(name, user, mail string) int {
	o.say("runs change-password %s", name)
	person := &dialogue{operator: o, user: user, read: mail}
	return byhand.Change(o.site.T.Context(), o.site.engine, person, estate.Status{Mount: mountPath, Name: name}, time.Now())
}

// A dialogue is a byhand.Person for one run of change-password. The operator answers truthfully.
type dialogue struct {
	*operator

	user       string
	read       string // the mail, and all that the command has printed
	unverified bool   // the command has said that it has stored a password without a login
	menus      int
}

func (d *dialogue) Step(text string) { d.Say(text) }

func (d *dialogue) Say(text string) {
	d.read += " " + text
	d.unverified = d.unverified || strings.Contains(text, "stored without a login")
}

//nolint:contextcheck // the agent's polls use the test's context
func (d *dialogue) Ask(_ context.Context, question string) (answer string, err error) {
	defer func() { d.say("  %s %s", question, answer) }()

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
	if _, err := d.site.pod.State(d.user); err != nil { // the user was deleted
		d.site.must(d.site.pod.AddUser(oraclesim.User{Name: d.user, Password: known.password}))
	}

	opened := d.open(d.user)
	keeps := strings.Contains(d.read, "answer keep") && !known.storedWrong && (opened || d.triesStored)
	known.storedWrong = true // whoever comes here again has tried it
	if keeps {
		return "keep", nil
	}

	if !d.knowsPassword(d.user) {
		d.setPassword(d.user)
	}
	if strings.Contains(d.read, "sign in to Fusion once") {
		d.signIn(d.user)
	}
	if d.closesTerminal {
		return "", io.EOF
	}
	return "done", nil
}

// chooseNext answers a menu. The operator gives up at the fourth.
func (d *dialogue) chooseNext(question string) (string, error) {
	d.menus++
	if d.menus > 3 {
		return "", io.EOF
	}

	d.pass(d.step)
	switch {
	case strings.Contains(question, "(wait/"):
		return "wait", nil
	case strings.Contains(question, "/store/"):
		d.open(d.user)
		return "store", nil
	case d.unverified:
		d.unverified = false
		return "test", nil
	}
	return "change", nil
}

// AskSecret types the password without a mistake. The command asks twice, so a mistake would cost no login.
func (d *dialogue) AskSecret(context.Context, string) (secret.Value, error) {
	time.Sleep(time.Second)
	return secret.New(d.noteOn(d.user).password), nil
}

func (d *dialogue) Wait(_ context.Context, length time.Duration) error {
	d.pass(length)
	return nil
}
