//go:build sim

package inbox_test

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file lets the operator take the steps of one mail or status, and of what its command prints.

// maxFollowUps limits how many further commands an operator takes from the output of a mail's command.
const maxFollowUps = 3

// A task is a text with steps, and its command.
type task struct {
	app          *application
	user         string
	text, action string
	followUps    int
}

func (t task) says(words string) bool {
	return strings.Contains(strings.ToLower(t.text), strings.ToLower(words))
}

// after returns the task in a status that a command has printed.
func (t task) after(status fields) task {
	if user, found := status["username"].(string); found {
		t.user = user
	}
	t.text, _ = status["message"].(string)
	t.action, _ = status["action"].(string)
	t.followUps++
	return t
}

var (
	namesStandby = regexp.MustCompile(`standby account (API_\w+)`)
	asksUnlock   = regexp.MustCompile(`(?i)(unlock|activate) (the user|the account|it |or |API_)`)
	namesTime    = regexp.MustCompile(`(?:wait until|next login is on) (\d\S+Z)`)
	namesField   = regexp.MustCompile(`repeat the write with (\w+)=(\w+)`)
)

// follow takes the steps of a task, runs its command, and starts the application unless the text says to wait.
func (s *shift) follow(t task) {
	if t.followUps > 0 {
		s.say("reads: %s `%s`", t.text, t.action)
	}
	if standby := namesStandby.FindStringSubmatch(t.text); standby != nil {
		t.user = standby[1]
	}
	if t.app.readsTokens {
		s.followForTokens(t)
		return
	}
	if strings.Contains(t.action, "change-password") {
		s.followGuide(t)
		return
	}

	stops := t.says("stop all applications")
	if stops && (!t.app.works || !t.says("whose logins fail")) {
		s.stop(t.app)
		s.firm.advised[t.user] = true
		s.pass(s.step)
	}

	command, isCommand := mounttest.ParseCommand(s.chooseCommand(t))
	s.workInFusion(t, command.Secret != "")

	var got answer
	if isCommand {
		got = s.paste(t, command)
	}

	readsOn := t.says("shows the next step") || (command.Operation == logical.ReadOperation && got.data["message"] != t.text)
	switch {
	case got.data["severity"] == "ok":
		s.start(t.app)
	case got.failure != "":
		s.waiting[t.app.name] = t.app.stopped
		s.followError(t, got.failure)
		if strings.HasPrefix(command.Path, "rotate/") && strings.Contains(got.failure, "To see the directory") {
			s.paste(t, command) // the directory was only in the way
		}
	case got.data["no_result"] == true && strings.Contains(got.warnings, "count_reset=true"):
		s.waiting[t.app.name] = t.app.stopped
		s.followError(t, got.warnings)
	case readsOn && got.data != nil && t.followUps < maxFollowUps:
		s.waiting[t.app.name] = t.app.stopped
		s.follow(t.after(got.data))
	case t.says("engine has logged in"), t.after(got.data).says("engine has logged in"), s.waiting[t.app.name] && !stops:
		s.waiting[t.app.name] = t.app.stopped
	default:
		s.start(t.app)
	}
}

// followGuide runs change-password, which says to stop the applications that use no proxy.
func (s *shift) followGuide(t task) {
	guide := &dialogue{operator: s.operator, user: t.user, read: t.text, appWorks: t.app.works, yields: s.isSecond}
	guide.stopApp = func() {
		if !t.app.proxied {
			s.stop(t.app)
		}
		s.firm.advised[t.user] = true
	}
	guide.entered = func(password string) {
		s.firm.countLogins()
		s.firm.sender = s.firm.senderOf(t.user, password)
	}

	var code int
	s.firm.sendAs(byCommand, func() { code = guide.run(t.app.name) })
	s.waiting[t.app.name] = t.app.stopped
	if code < output.ExitCritical {
		s.start(t.app)
	}
	if commands := mounttest.CommandsIn(guide.read); guide.declined && len(commands) > 0 {
		s.follow(task{app: t.app, user: t.user, action: commands[0].Line, followUps: t.followUps + 1})
	}
}

// followForTokens is like follow, for an integration without a password or for its signer.
func (s *shift) followForTokens(t task) {
	s.pass(s.step)
	for _, app := range s.firm.apps {
		if app == t.app || t.app.name == signerSubject {
			s.repairTokenUser(t, app.users[0])
		}
	}

	command, isCommand := mounttest.ParseCommand(t.action)
	if isCommand && (command.Secret == "" || s.knowsPassword(t.user)) {
		if got := s.paste(t, command); strings.Contains(got.warnings, "count_reset=true") {
			s.followError(t, got.warnings)
		}
	}
}

var asksForActiveUser = regexp.MustCompile(`(?i)active user|user is (active|in that domain)|create the user|unlock|for locks`)

// repairTokenUser takes the steps of a task in Fusion and in the identity domain.
func (s *shift) repairTokenUser(t task, user string) {
	if asksForActiveUser.MatchString(t.text) {
		if !s.lookUp(user).exists {
			s.say("creates %s", user)
			s.firm.must(s.firm.pod.AddUser(oraclesim.User{Name: user, Password: newPassword}))
		}
		s.open(user)
	}
	if t.says("application is active") && strings.HasPrefix(user, clientPrefix) {
		s.firm.must(s.firm.pod.Domain.SetApplicationActive(user, true))
	}
}

// chooseCommand returns the command of a task, or one of the repairs that its text has only in words.
func (s *shift) chooseCommand(t task) string {
	if t.says("If the whole pod was failing, release the hold") && s.guessOutage() {
		s.pass(time.Hour)
		return "vault write oracle-financials/directories/d/reconcile action=release"
	}
	if !t.says("If applications fail too") {
		return t.action
	}

	known := s.noteOn(t.user)
	triesAgain := s.triesStored && !known.storedWrong
	known.storedWrong = true // whoever comes here again has tried it
	switch page := s.lookUp(t.user); {
	case triesAgain, page.locked, page.disabled:
		return t.action
	case t.says("too, fix the directory"):
		s.follow(s.taskFor("directories/d", "", "", "").after(s.firm.Read("directories/d")))
	case s.knowsPassword(t.user):
		return "vault write oracle-financials/reconcile/" + t.app.name + " action=adopt password=-"
	}
	return "vault write -f oracle-financials/rotate/" + t.app.name
}

// workInFusion takes the steps of a task that precede its command.
func (s *shift) workInFusion(t task, needsPassword bool) {
	mayStayEmpty := t.says("nothing if it is unknown") && !s.noteOn(t.user).storedWrong && !t.says("set one in Fusion first")
	if needsPassword && (t.says("set a new password") || (!s.knowsPassword(t.user) && !mayStayEmpty)) {
		s.setPassword(t.user)
	}

	began := time.Now()
	if asksUnlock.MatchString(t.text) && s.open(t.user) {
		s.firm.advised[t.user] = true
	}
	switch {
	case t.says("sign in once") && s.noteOn(t.user).countReset.Before(began):
		s.resetCount(t.user)
	case t.says("lock and unlock it,"):
		s.lockAndUnlock(t.user)
	}
	if needsPassword && !mayStayEmpty && !s.knowsPassword(t.user) { // the sign-in has disproved it
		s.setPassword(t.user)
	}

	s.pass(s.step)
	if t.says("first wait 1h") || t.says("wait 1h after") {
		s.pass(time.Until(s.noteOn(t.user).unlocked.Add(61 * time.Minute)))
	}
	if t.says("wait until 20") {
		s.waitAsTold(t.text)
	}
}

// waitAsTold waits until a minute after the time that a text names, if any.
func (s *shift) waitAsTold(text string) {
	if found := namesTime.FindStringSubmatch(text); found != nil {
		at, err := time.Parse(time.RFC3339, found[1])
		s.firm.must(err)
		s.pass(time.Until(at) + time.Minute)
	}
}

// An answer is what a vault command prints.
type answer struct {
	data     fields
	warnings string
	failure  string
}

func (s *shift) request(by sender, c mounttest.Command) (got answer) {
	s.say("runs %s", c.Line)
	s.firm.sendAs(by, func() {
		response, err := s.firm.Do(c.Operation, c.Path, c.Fields)
		if err := cmp.Or(err, response.Error()); err != nil {
			got.failure = err.Error()
			return
		}
		got.data = response.Data
		got.warnings = strings.Join(response.Warnings, " ")
	})

	if printed := got.failure + got.warnings; printed != "" {
		s.say("  it prints: %s", printed)
	}
	return got
}

// paste runs a command, and enters the password if it asks for one that the operator knows.
func (s *shift) paste(t task, c mounttest.Command) answer {
	password := ""
	if c.Secret != "" {
		if s.knowsPassword(t.user) {
			password = s.noteOn(t.user).password
		}
		c.Fields[c.Secret] = password
	}

	if password != "" && s.mistypes {
		s.mistypes = false
		c.Fields[c.Secret] = password[1:]
		got := s.request(byTypo, c)
		if got.failure == "" {
			return got
		}

		s.pauseAfterError()
		s.pass(s.step)
		c.Fields[c.Secret] = password
	}

	got := s.request(s.firm.senderOf(t.user, password), c)
	switch {
	case got.failure == "" && strings.HasPrefix(c.Path, "rotate/") && len(t.app.users) == 1:
		s.noteOn(t.user).password = ""
	case password != "" && strings.Contains(got.failure, "rejected"):
		s.doubt(t.user)
	}
	if got.failure != "" {
		s.pauseAfterError()
	}
	if field := namesField.FindStringSubmatch(got.failure); field != nil {
		c.Fields[field[1]] = field[2]
		return s.request(s.firm.senderOf(t.user, password), c)
	}
	return got
}

func (s *shift) pauseAfterError() {
	if s.calledAway {
		s.calledAway = false
		s.pass(90 * time.Minute)
	}
}

// followError takes the steps and runs the first command that an error or a warning names. The operator removes no directory.
func (s *shift) followError(t task, text string) {
	commands := mounttest.CommandsIn(text)
	if len(commands) == 0 || t.followUps >= maxFollowUps || strings.Contains(commands[0].Line, "directory=null") {
		return
	}

	t.text = text
	t.action = commands[0].Line
	t.followUps++
	if !t.says("needs password") { // that error follows an empty password, which shows nothing
		s.noteOn(t.user).storedWrong = true
	}
	if t.says("look at it in Fusion") {
		s.open(t.user)
	}
	if t.says("wait an hour") {
		s.pass(time.Until(s.noteOn(t.user).unlocked.Add(61 * time.Minute)))
	}
	s.follow(t)
}
