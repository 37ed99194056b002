//go:build sim

package inbox_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// A teamStory happens to a company with four receivers. Each inbox is a file in testdata/teams, which is empty if no message has come.
type teamStory struct {
	name string
	// The most messages for each receiver, ends included.
	admins, onCall, treasury, payables int
	// handedOver is the name of an integration that both teams may hear of.
	handedOver string
	play       func(*company)
}

// A company is a site whose own inbox belongs to the administrators, who hear of everything.
type company struct {
	*site

	onCall   inbox // critical problems of the production pod
	treasury inbox
	payables inbox
	owners   map[string]string // the first owner of each integration
}

const (
	treasury = "Treasury Europe"
	payables = "Payables"
)

func newCompany(s *site) *company {
	c := &company{site: s, owners: map[string]string{}}
	s.notifier.SetReceivers(c.receivers())
	return c
}

func (c *company) receivers() []notify.Destination {
	pager := defaultReceiver("on-call")
	pager.Type = config.ReceiverPagerDuty
	pager.MinSeverity = account.SeverityCritical
	pager.Match.Pods = []string{c.Sim.HostPort()}

	channel := defaultReceiver("treasury")
	channel.Type = config.ReceiverTeams
	channel.Match.Owners = []string{"Treasury*"}

	list := defaultReceiver("payables")
	list.Match.Owners = []string{payables}

	return []notify.Destination{
		{Settings: defaultReceiver("admins"), Receiver: c.site},
		{Settings: pager, Receiver: &c.onCall},
		{Settings: channel, Receiver: &c.treasury},
		{Settings: list, Receiver: &c.payables},
	}
}

func TestGalleryOfTeams(t *testing.T) {
	t.Parallel()
	for _, story := range teamStories {
		t.Run(story.name, func(t *testing.T) {
			t.Parallel()
			var c *company
			play(t, func(s *site) {
				c = newCompany(s)
				story.play(c)
			})

			delete(c.owners, story.handedOver)
			c.checkNamesNone(t, c.treasury.received(), payables)
			c.checkNamesNone(t, c.payables.received(), treasury)

			folder := filepath.Join("testdata", "teams", story.name)
			mounttest.Must(t, os.MkdirAll(folder, 0o750))
			checkInbox(t, filepath.Join(folder, "admins.txt"), c.received(), story.admins)
			checkInbox(t, filepath.Join(folder, "on-call.txt"), c.onCall.received(), story.onCall)
			checkInbox(t, filepath.Join(folder, "treasury.txt"), c.treasury.received(), story.treasury)
			checkInbox(t, filepath.Join(folder, "payables.txt"), c.payables.received(), story.payables)
		})
	}
}

var nameOrUser = regexp.MustCompile(`(?:app-|API_)(\d\d)`)

// checkNamesNone checks that no field of the messages names an integration or a user of the owner.
func (c *company) checkNamesNone(t *testing.T, messages []receiver.Message, owner string) {
	for _, m := range messages {
		for _, found := range nameOrUser.FindAllStringSubmatch(fmt.Sprint(m), -1) {
			if c.owners["app-"+found[1]] == owner {
				t.Errorf("another team's message %q names %s of %s", m.Title, found[0], owner)
			}
		}
	}
}

// checkInbox checks that the messages keep their budget, leave no alert open, and are those of the file when sent as mails.
func checkInbox(t *testing.T, file string, messages []receiver.Message, most int) {
	if least := min(1, most); len(messages) < least || len(messages) > most {
		t.Errorf("%s: got %d messages, want %d to %d", file, len(messages), least, most)
	}

	open := map[string]bool{}
	for _, m := range messages {
		open[m.ProblemKey] = true
		if m.Kind == receiver.Resolved {
			delete(open, m.ProblemKey)
		}
	}
	if len(open) > 0 {
		t.Errorf("%s: the alerts %q stay open", file, slices.Sorted(maps.Keys(open)))
	}

	mails := deliver(t, messages)
	for _, mail := range mails {
		checkMail(t, mail)
	}
	compare(t, file, mails)
}
