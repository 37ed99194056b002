//go:build sim

package inbox_test

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// This file plays a company through the months around the deadline for tokens. Its operator knows only the mails.

// The company's integrations, by their numbers.
const (
	plain = iota + 1
	copied
	scheduled
	pair
	scheduledByFusion
	signed
	moved
	tokensOnly
)

// A migration is a site with one integration of each kind, and an application for each.
type migration struct {
	*site

	justMoved []int // the integrations whose status the operator reads next, as their mail has asked

	readsTokens map[int]bool
	slow        bool      // the application of signed cannot read tokens
	endedAt     time.Time // when Oracle ended password logins
	heedsNotice bool      // the operator acts on the announcement of the deadline
	attended    int       // the number of mails that the operator has read
}

// newMigration installs the company two days before the deadline is announced. No password expires during a story.
func newMigration(s *site) *migration {
	s.Advance(time.Until(mounttest.Deadline.Add(-62*day + 9*time.Hour)))
	s.setSwitches(func(switches *oraclesim.Switches) { switches.PasswordMaxAge = 365 * day })
	s.Put("policies/default", fields{"password_max_age": "365d", "rotation_schedule": "0 22 21 * *"})
	s.Put("directories/domain", s.DomainFields(nil))
	s.Put("directories/fusion", s.FusionFields(mounttest.Merge(datedNow(), fields{"policy": "default"})))
	s.addSigner(nil)

	standby := userOf(pair) + "B"
	s.must(s.pod.AddUser(oraclesim.User{Name: standby, Password: mounttest.Password}))
	s.add(plain, copied, 0, nil)
	s.add(scheduled, scheduled, 0, fields{"directory": "domain"})
	s.add(pair, pair, 0, fields{"directory": "domain", "standby_username": standby, "standby_password": mounttest.Password})
	s.add(scheduledByFusion, scheduledByFusion, 0, fields{"directory": "fusion"})
	s.add(signed, tokensOnly, 0, fields{"signer": "fin"})
	s.Read("token/" + nameOf(tokensOnly))
	s.Put("retire/"+nameOf(tokensOnly), fields{"force": true})

	return &migration{site: s, readsTokens: map[int]bool{moved: true, tokensOnly: true}}
}

func passwordsEndOnTime(s *site) {
	m := newMigration(s)

	m.endPasswordsAt(mounttest.Deadline)
	m.work(day)
	m.finish()
}

// passwordsEndEarly plays a test pod, which Oracle updates two weeks before production.
func passwordsEndEarly(s *site) {
	m := newMigration(s)

	m.endPasswordsAt(mounttest.Deadline.Add(-14 * day))
	m.work(day)
	m.finish()
}

// passwordsEndLate ends password logins on the day of the scheduled rotations, and nobody reads the mail until they are due.
func passwordsEndLate(s *site) {
	m := newMigration(s)

	m.endPasswordsAt(mounttest.Deadline.Add(21 * day))
	m.pollEvery(skipInterval, 36*time.Hour)
	m.work(day)
	m.finish()
}

// passwordsEndForTwoDays lets Oracle relent before the slowest application can read tokens.
func passwordsEndForTwoDays(s *site) {
	m := newMigration(s)
	m.slow = true

	m.endPasswordsAt(mounttest.Deadline)
	m.work(2 * day)
	m.setSwitches(func(switches *oraclesim.Switches) { switches.PasswordLoginsEnded = false })
	m.work(day)
	m.finish()
}

// passwordsNeverEnd has a user who is disabled for two hours after the deadline, which at first looks like the end of password logins.
func passwordsNeverEnd(s *site) {
	m := newMigration(s)
	m.idleUntil(mounttest.Deadline.Add(10 * day))

	m.must(m.pod.Disable(userOf(plain)))
	m.work(2 * time.Hour)
	m.must(m.pod.Enable(userOf(plain)))
	m.work(day)
	m.finish()
}

func deadlineHeeded(s *site) {
	m := newMigration(s)
	m.heedsNotice = true

	m.endPasswordsAt(mounttest.Deadline)
	m.work(day)
	m.finish()
}

// endPasswordsAt lets Oracle end password logins three hours after the given midnight, when the hourly checks have spread.
func (m *migration) endPasswordsAt(midnight time.Time) {
	m.idleUntil(midnight)
	m.work(3 * time.Hour)

	m.setSwitches(func(switches *oraclesim.Switches) { switches.PasswordLoginsEnded = true })
	m.endedAt = time.Now()
}

// idleUntil lets weeks pass with rare checks. Applications run, and the operator reads the mail, every fourth day.
func (m *migration) idleUntil(end time.Time) {
	m.setPeriods("4d", "2d")
	for time.Now().Before(end) {
		m.runApplications()
		m.pollEvery(12*time.Hour, min(4*day, time.Until(end)))
		m.attend()
	}
}

// work lets time pass with hourly checks. The operator reads the mail every four hours.
func (m *migration) work(length time.Duration) {
	m.setPeriods("1h", "1h")
	for end := time.Now().Add(length); time.Now().Before(end); {
		m.runApplications()
		m.pollEvery(skipInterval, min(4*time.Hour, time.Until(end)))
		m.attend()
	}
}

// finish checks that applications work, that ten more days are quiet, and that nobody was locked or lost a valid password.
func (m *migration) finish() {
	before := len(m.received())
	m.idleUntil(time.Now().Add(10 * day))
	for _, mail := range m.receivedAfter(before) {
		m.T.Errorf("after the repairs, the inbox gets %q", mail.Title)
	}

	for n := plain; n <= tokensOnly; n++ {
		if !m.works(n) {
			m.T.Errorf("the application of %s cannot log in", nameOf(n))
		}
	}

	for _, user := range m.pod.States() {
		if user.Locks > 0 {
			m.T.Errorf("%s was locked", user.Name)
		}
		if m.pod.Switches().PasswordLoginsEnded && user.PasswordSet.After(m.endedAt) {
			m.T.Errorf("the password of %s was replaced after password logins had ended", user.Name)
		}
	}
}

func (m *migration) runApplications() {
	for n := plain; n <= tokensOnly; n++ {
		m.works(n)
	}
}

// works reports whether the application of an integration gets into Oracle.
func (m *migration) works(n int) bool {
	const path = "/fscmRestApi/resources/latest/ledgersLOV?limit=1"
	if n == copied && !m.readsTokens[n] {
		return m.PodRequest(http.MethodGet, path, userOf(n), mounttest.Password, "") == http.StatusOK
	}

	source := map[bool]string{false: "creds/", true: "token/"}[m.readsTokens[n]]
	answer, err := m.Do(logical.ReadOperation, source+nameOf(n), nil)
	if err != nil || answer.IsError() {
		return false
	}
	if password, found := answer.Data["password"].(string); found {
		return m.PodRequest(http.MethodGet, path, answer.Data["username"].(string), password, "") == http.StatusOK
	}

	request, err := http.NewRequestWithContext(m.T.Context(), http.MethodGet, m.Sim.URL()+path, nil)
	m.must(err)
	request.Header.Set("Authorization", "Bearer "+answer.Data["token"].(string))
	response, err := mounttest.HTTPClient(m.Sim).Do(request)
	m.must(err)
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// attend takes the next step for the applications that it has moved last time, and follows the latest mail of each problem that is not over.
func (m *migration) attend() {
	moved := m.justMoved
	m.justMoved = nil
	for _, n := range moved {
		m.followStatus(n)
	}

	mails := m.receivedAfter(m.attended)
	m.attended += len(mails)

	for i, mail := range mails {
		superseded := slices.ContainsFunc(mails[i+1:], func(later receiver.Message) bool { return later.ProblemKey == mail.ProblemKey })
		if superseded || mail.Kind == receiver.Resolved || (isDeadline(mail) && !m.heedsNotice) {
			continue
		}

		if directory, found := strings.CutPrefix(mail.Name, "directories/"); found {
			m.followForDirectory(directory, mail.Text)
		}
		for n := plain; n <= tokensOnly; n++ {
			isMember := slices.ContainsFunc(mail.GroupMembers, func(member receiver.GroupMember) bool { return member.Name == nameOf(n) })
			if mail.Name == nameOf(n) || isMember {
				m.follow(n, mail.Text, commandOf(mail))
			}
		}
	}
}

// follow takes the first repair that a message names for an integration.
func (m *migration) follow(n int, text, action string) {
	says := func(words string) bool { return strings.Contains(text, words) }
	slow := n == signed && m.slow

	switch {
	case says("a signer"):
		if _, err := m.Do(logical.PatchOperation, "integrations/"+nameOf(n), fields{"signer": "fin"}); err == nil && !slow {
			m.readsTokens[n] = m.Read("status/" + nameOf(n))["access"] != "password"
		}
	case says("status command for each integration"):
		m.followStatus(n)
	case slow && says("release the hold") && m.works(n):
		m.Put("reconcile/"+nameOf(n), fields{"action": "release"})
	case slow, action == "":
	case says("applications read tokens from") && says("shows the next step"):
		m.readsTokens[n] = true
		m.justMoved = append(m.justMoved, n)
	case says("applications read tokens from"), says("retire the unused password"):
		m.retire(n, action)
	case says("use tokens and retire the password"):
		m.retire(n, "vault write -f oracle-financials/retire/"+nameOf(n))
	default:
		m.T.Errorf("for %s, the operator cannot follow: %s", nameOf(n), text)
	}
}

func (m *migration) followStatus(n int) {
	status := m.Read("status/" + nameOf(n))
	action, _ := status["action"].(string)
	m.follow(n, status["message"].(string), action)
}

// retire lets an application read tokens, and runs the command that retires its password, again with force if the error says so.
func (m *migration) retire(n int, action string) {
	m.readsTokens[n] = true
	command, _ := mounttest.ParseCommand(action)
	if _, text := m.StatusOf(logical.UpdateOperation, command.Path, command.Fields); strings.Contains(text, "force=true") {
		m.Put(command.Path, fields{"force": true})
	}
}

func (m *migration) followForDirectory(name, text string) {
	if !strings.Contains(text, "remove this directory from its integrations, and delete it") {
		m.T.Errorf("for the directory %s, the operator cannot follow: %s", name, text)
		return
	}

	for n := plain; n <= tokensOnly; n++ {
		if m.Read("integrations/" + nameOf(n))["directory"] == name {
			m.Patch("integrations/"+nameOf(n), fields{"directory": nil})
		}
	}
	m.Ok(logical.DeleteOperation, "directories/"+name, fields{"force": strings.Contains(text, "force=true")})
}
