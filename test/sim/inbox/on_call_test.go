//go:build sim

package inbox_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// This file lets an operator follow mails. The operator reads nothing else but the output of their commands and Fusion's console, sees
// whether an application works, and hears when an outage of the pod is over.

// maxFollowUps limits how many further commands an operator takes from the output of a mail's command.
const maxFollowUps = 2

// A shift is an operator's time on call at a firm.
type shift struct {
	*operator

	firm       *firm
	mistypes   bool // mistypes the next password
	calledAway bool // leaves for 90 minutes after the next error
	hadOutage  bool // Oracle has announced an outage

	seen     int             // the number of mails that have arrived
	attended map[string]bool // the IDs of the mails that were followed
	waiting  map[string]bool // the applications that stay stopped until a mail says that they can log in
}

func newShift(f *firm, h habits) *shift {
	o := newOperator(f.site, h)
	o.pass = f.work
	o.say = f.say
	o.choosePassword = func() string { return fmt.Sprint("By-Hand-", f.random.Uint32()) }

	s := &shift{operator: o, firm: f, attended: map[string]bool{}, waiting: map[string]bool{}}
	f.afterTick = s.glance
	return s
}

// glance starts the waiting applications for which a new mail has good news.
func (s *shift) glance() {
	for _, m := range s.firm.receivedAfter(s.seen) {
		s.seen++
		s.say("MAIL %s %q %s: %s `%s`", m.Kind, m.Title, m.Outcome, m.Text, commandOf(m))

		over := m.Kind == receiver.Resolved && (m.Outcome == "" || m.Outcome == receiver.PartlyResolved)
		if !over && !strings.HasPrefix(m.Text, "Applications still work") {
			continue
		}
		for _, app := range s.firm.apps {
			if s.waiting[app.name] && (m.Name == app.name || (m.Name == "" && !s.namedAfter(s.seen, app.name))) {
				s.start(app)
			}
		}
	}
}

// namedAfter reports whether one of the mails that follow the first n announces a problem of the integration.
func (s *shift) namedAfter(n int, name string) bool {
	return slices.ContainsFunc(s.firm.receivedAfter(n), func(m receiver.Message) bool { return m.Kind != receiver.Resolved && m.Name == name })
}

// unread returns the oldest mail about a problem that no later mail has overtaken.
func (s *shift) unread() (receiver.Message, bool) {
	all := s.firm.received()
	for i, m := range all {
		overtakes := func(later receiver.Message) bool {
			return later.Key == m.Key || slices.ContainsFunc(later.Members, func(member receiver.Member) bool { return member.Name == m.Name })
		}
		if !s.attended[m.ID] && m.Kind != receiver.Resolved && !slices.ContainsFunc(all[i+1:], overtakes) {
			return m, true
		}
	}
	return receiver.Message{}, false
}

func (s *shift) start(app *application) {
	if app.stopped {
		s.say("starts %s", app.name)
		app.next = time.Now()
	}
	app.stopped = false
	s.waiting[app.name] = false
}

func (s *shift) stop(app *application) {
	s.say("stops %s", app.name)
	app.stopped = true
	app.works = false
}

// attend does what a mail says.
func (s *shift) attend(m receiver.Message) {
	s.attended[m.ID] = true
	s.say("acts on %q", m.Title)

	command, _ := mounttest.ParseCommand(commandOf(m))
	switch {
	case len(m.Members) == 0 && s.firm.application(m.Name) != nil:
		s.follow(task{app: s.firm.application(m.Name), user: m.Username, text: m.Text, action: m.Action})
	case command.Path == "release":
		s.releasePod(m, command)
	case strings.Contains(m.Text, "status NAME"):
		if strings.Contains(m.Text, "release it again") && s.hadOutage {
			s.releasePod(m, s.lastPodRelease())
			return
		}
		s.followStatuses(m.Members)
	default:
		for _, member := range m.Members {
			s.follow(task{app: s.firm.application(member.Name), user: member.Username, text: m.Text, action: member.Action})
		}
	}
}

// lastPodRelease returns the command of the last mail that has offered to release the pod.
func (s *shift) lastPodRelease() (last mounttest.Command) {
	for _, m := range s.firm.received() {
		if command, _ := mounttest.ParseCommand(commandOf(m)); command.Path == "release" {
			last = command
		}
	}
	return last
}

// resetsOne matches the warning of a pod's release that asks for the reset of one user's count.
var resetsOne = regexp.MustCompile(`only for (app-\d+) \(user (\w+)\)`)

// releasePod runs the command of a group's mail once the pod accepts logins, and follows its warnings.
func (s *shift) releasePod(m receiver.Message, release mounttest.Command) {
	if release.Path == "" {
		s.followStatuses(m.Members)
		return
	}

	s.pass(max(0, time.Until(s.firm.outageEnds)) + s.step)
	warnings := s.request(byCommand, release).warnings
	one := resetsOne.FindStringSubmatch(warnings)
	switch {
	case !strings.Contains(warnings, "count_reset=true"):
	case !s.hadOutage:
		s.followStatuses(m.Members)
	case one != nil:
		s.resetCount(one[2])
		s.pass(s.step)
		_, rest, _ := strings.Cut(warnings, one[0])
		if answer := s.request(byCommand, mounttest.CommandsIn(rest)[0]); answer.data["severity"] != "ok" {
			s.waitAsTold(fmt.Sprint(answer.data["message"]))
		}
		s.request(byCommand, release)
	default:
		for _, member := range m.Members {
			s.resetCount(member.Username)
		}
		release.Fields["count_reset"] = true
		s.request(byCommand, release)
	}
}

// followStatuses runs the command status for each member of a group, and follows what it prints.
func (s *shift) followStatuses(members []receiver.Member) {
	for _, member := range members {
		if status := s.firm.Read("status/" + member.Name); status["severity"] != "ok" {
			s.follow(task{app: s.firm.application(member.Name)}.after(status))
		}
	}
}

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
	t.user, _ = status["username"].(string)
	t.text, _ = status["message"].(string)
	t.action, _ = status["action"].(string)
	t.followUps++
	return t
}

var (
	namesStandby = regexp.MustCompile(`standby account (API_\w+)`)
	asksUnlock   = regexp.MustCompile(`(?i)(unlock|activate) (the user|the account|it |or |API_)`)
	namesTime    = regexp.MustCompile(`(?:wait until|It tries at) (\d\S+Z)`)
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

	readsOn := t.says("shows the next step") || command.Operation == logical.ReadOperation
	switch {
	case got.data["severity"] == "ok":
		s.start(t.app)
	case got.failure != "":
		s.waiting[t.app.name] = t.app.stopped
		s.followError(t, got.failure)
	case got.data["no_result"] == true && strings.Contains(got.warnings, "count_reset=true"):
		s.waiting[t.app.name] = t.app.stopped
		s.followError(t, got.warnings)
	case readsOn && got.data != nil && t.followUps < maxFollowUps:
		s.waiting[t.app.name] = t.app.stopped
		s.follow(t.after(got.data))
	case t.says("engine has logged in"), s.waiting[t.app.name] && !stops:
		s.waiting[t.app.name] = t.app.stopped
	default:
		s.start(t.app)
	}
}

// followGuide runs change-password, which says to stop the applications that use no proxy.
func (s *shift) followGuide(t task) {
	if !t.app.proxied {
		s.stop(t.app)
	}
	s.firm.advised[t.user] = true

	var code int
	s.firm.sendAs(byCommand, func() { code = s.changePassword(t.app.name, t.user, t.text) })
	s.waiting[t.app.name] = t.app.stopped
	if code < output.ExitCritical {
		s.start(t.app)
	}
}

// chooseCommand returns the command of a task, or one of the repairs that its text has only in words.
func (s *shift) chooseCommand(t task) string {
	if !t.says("If applications fail too") || s.triesStored {
		return t.action
	}

	switch state := s.lookUp(t.user); {
	case state.Locked || state.Disabled:
		return t.action
	case s.knowsPassword(t.user):
		return "vault write oracle-financials/reconcile/" + t.app.name + " action=adopt password=-"
	}
	return "vault write -f oracle-financials/rotate/" + t.app.name
}

// workInFusion takes the steps of a task that precede its command.
func (s *shift) workInFusion(t task, needsPassword bool) {
	mayStayEmpty := t.says("nothing if it is unknown") && !s.noteOn(t.user).storedWrong && !t.says("in Fusion first")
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
	case t.says("test the password in Fusion"):
		s.signIn(t.user)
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

	got := s.request(byCommand, c)
	if got.failure != "" {
		s.pauseAfterError()
	}
	if field := namesField.FindStringSubmatch(got.failure); field != nil {
		c.Fields[field[1]] = field[2]
		return s.request(byCommand, c)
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
	s.noteOn(t.user).storedWrong = true
	if t.says("look at it in Fusion") {
		s.open(t.user)
	}
	if t.says("wait an hour") {
		s.pass(time.Until(s.noteOn(t.user).unlocked.Add(61 * time.Minute)))
	}
	s.follow(t)
}
