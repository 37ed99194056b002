//go:build sim

package inbox_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// This file lets an operator follow mails. The operator reads nothing else but the output of their commands and Fusion's console, and sees
// whether an application works.

// A shift is an operator's time on call at a firm.
type shift struct {
	*operator

	firm       *firm
	mistypes   bool // mistypes the next password
	calledAway bool // leaves for 90 minutes after the next error

	isSecond bool // knows that a colleague is on call too

	outageGuesses int // see guessOutage

	seen     int             // the number of mails that have arrived
	attended map[string]bool // the IDs of the mails that were followed
	waiting  map[string]bool // the applications that stay stopped until a mail says that they can log in
}

func newShift(f *firm, h habits) *shift {
	o := newOperator(f.site, h)
	o.pass = f.work
	o.say = f.say
	o.beforeReset = f.noteNewPassword
	o.choosePassword = func() string { return fmt.Sprint("By-Hand-", f.random.Uint32()) }

	s := &shift{operator: o, firm: f, attended: map[string]bool{}, waiting: map[string]bool{}}
	f.afterTick = append(f.afterTick, s.glance)
	return s
}

// glance starts the waiting applications for which a new mail has good news.
func (s *shift) glance() {
	for _, m := range s.firm.receivedAfter(s.seen) {
		s.seen++
		s.say("gets the MAIL %s %q %s: %s `%s`", m.Kind, m.Title, m.CloseReason, m.Text, commandOf(m))

		over := m.Kind == receiver.Resolved && (m.CloseReason == "" || m.CloseReason == receiver.PartlyResolved)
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
	for _, m := range s.firm.received() {
		if !s.attended[m.ID] && m.Kind != receiver.Resolved && !s.overtaken(m) {
			return m, true
		}
	}
	return receiver.Message{}, false
}

// overtaken reports whether a later mail is about the same problem as m.
func (s *shift) overtaken(m receiver.Message) bool {
	all := s.firm.received()
	after := slices.IndexFunc(all, func(other receiver.Message) bool { return other.ID == m.ID }) + 1
	return slices.ContainsFunc(all[after:], func(later receiver.Message) bool {
		return later.ProblemKey == m.ProblemKey ||
			slices.ContainsFunc(later.GroupMembers, func(member receiver.GroupMember) bool { return member.Name == m.Name })
	})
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

	if len(m.GroupMembers) == 0 {
		s.follow(s.taskFor(m.Name, m.Username, m.Text, m.RepairCommand))
		return
	}

	hadOutage := s.guessOutage()
	switch command, _ := mounttest.ParseCommand(commandOf(m)); {
	case command.Path == "release":
		s.releasePod(m, command, hadOutage)
	case strings.Contains(m.Text, "same release command") && hadOutage:
		s.releasePod(m, s.lastPodRelease(), hadOutage)
	case strings.Contains(m.Text, "status command for each integration"):
		s.followStatuses(m.GroupMembers)
	default:
		for _, member := range m.GroupMembers {
			s.follow(s.taskFor(member.Name, member.Username, m.Text, member.RepairCommand))
		}
	}
}

// guessOutage reports whether the operator takes the pod's rejections for an outage, as long as nothing has shown their cause.
func (s *shift) guessOutage() bool {
	s.outageGuesses--
	return s.outageGuesses >= 0
}

// taskFor returns the task in a mail about an integration, a directory or a signer. No application belongs to the last two.
func (s *shift) taskFor(name, user, text, action string) task {
	app := s.firm.application(name)
	if app == nil {
		app = &application{name: name, works: true, readsTokens: name == signerSubject}
		user = mounttest.AdminUser
	}
	return task{app: app, user: user, text: text, action: action}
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

// releasePod runs the command of a group's mail, and follows its warnings.
func (s *shift) releasePod(m receiver.Message, release mounttest.Command, hadOutage bool) {
	if release.Path == "" {
		s.followStatuses(m.GroupMembers)
		return
	}

	if strings.Contains(m.Text, "top all applications whose logins fail") {
		s.stopFailing(m.GroupMembers)
	}
	for _, app := range s.firm.apps {
		if app.readsTokens {
			s.repairTokenUser(task{text: m.Text}, app.users[0])
		}
	}

	s.pass(s.step)
	switch warnings := s.request(byCommand, release).warnings; {
	case !hadOutage && strings.Contains(warnings, "if it had no outage"):
		s.followStatuses(m.GroupMembers)
	case !strings.Contains(warnings, "count_reset=true"):
	case hadOutage && strings.Contains(warnings, "repeat this command with count_reset=true"):
		for _, member := range m.GroupMembers {
			if strings.Contains(warnings, member.Name) || strings.Contains(warnings, " more: ") {
				s.resetCount(member.Username)
			}
		}
		release.Fields["count_reset"] = true
		s.request(byCommand, release)
	default:
		s.followStatuses(m.GroupMembers)
	}
}

// stopFailing stops those of the members' applications that fail, until a mail has good news.
func (s *shift) stopFailing(members []receiver.GroupMember) {
	for _, member := range members {
		if app := s.firm.application(member.Name); app != nil && !app.works {
			s.stop(app)
			s.waiting[app.name] = true
		}
	}
}

// followStatuses runs the command status for each member of a group, and follows what it prints.
func (s *shift) followStatuses(members []receiver.GroupMember) {
	for _, member := range members {
		app := s.firm.application(member.Name)
		if app == nil {
			continue
		}
		if status := s.firm.Read("status/" + member.Name); status["severity"] != "ok" {
			s.follow(task{app: app}.after(status))
		}
	}
}
