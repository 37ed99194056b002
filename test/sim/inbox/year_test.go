//go:build sim

package inbox_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

const (
	yearIntegrations = 8
	yearUpdates      = 4
)

// A year is a healthy installation whose pod has four updates. Each month Vault restarts, and the pod, a module and the identity domain
// each have a short fault.
type year struct {
	*site

	random *rand.Rand
	start  time.Time
	events []event
}

type event struct {
	at     time.Time
	happen func()
}

// The environment variable SEED chooses other dates.
func TestHealthyYear(t *testing.T) {
	t.Parallel()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	mounttest.Must(t, err)

	for _, setup := range []struct {
		name    string
		updates bool
		mails   int
		install func(*year)
	}{
		{"by-hand", true, 24, (*year).changedByHand},
		{"rotated", true, 10, (*year).rotated},
		{"tokens", true, 15, (*year).onlyTokens},
		{"client-secrets", false, 0, (*year).clientSecrets},
	} {
		t.Run(setup.name, func(t *testing.T) {
			t.Parallel()
			messages := play(t, func(s *site) {
				y := &year{site: s, random: rand.New(rand.NewPCG(seed, 0)), start: time.Now().Truncate(day)}
				setup.install(y)
				y.run(setup.updates)
			})

			messages = withoutDeadline(t, messages)
			t.Logf("%d mails with SEED=%d", len(messages), seed)
			if len(messages) > setup.mails {
				t.Errorf("got %d mails, want at most %d", len(messages), setup.mails)
			}
			if setup.updates {
				checkYear(t, messages)
			}
		})
	}
}

// checkYear checks that each update is announced, and that all other problems are reminders that call nobody.
func checkYear(t *testing.T, messages []receiver.Message) {
	updates := 0
	for _, m := range messages {
		t.Logf("%s [%s] %s", m.Time.UTC().Format(time.DateTime), m.Severity, m.Title)
		isReminder := m.State == notify.StateExpiry || m.State == string(estate.SignerCertificateExpiring)
		switch {
		case m.Kind == receiver.Resolved:
		case m.State == string(account.StateUnreachable) && m.MemberCount >= yearIntegrations:
			updates++
		case !isReminder || m.Severity != account.SeverityWarning:
			t.Errorf("got the mail %q, want only updates and early reminders", m.Title)
		}
	}

	if updates != yearUpdates {
		t.Errorf("%d updates were announced, want %d", updates, yearUpdates)
	}
}

// between returns a random duration in whole seconds.
func (y *year) between(least, most time.Duration) time.Duration {
	return least + time.Duration(y.random.Int64N(int64(most-least))).Truncate(time.Second)
}

func (y *year) plan(sinceStart time.Duration, happen func()) {
	y.events = append(y.events, event{y.start.Add(sinceStart), happen})
}

// changedByHand lets somebody replace all passwords in one sitting, about ten days before they expire.
func (y *year) changedByHand() {
	set := -y.between(day, 20*day).Truncate(day)
	first := y.start.Add(set + y.between(7*time.Hour, 17*time.Hour))
	for n := 1; n <= yearIntegrations; n++ {
		y.add(n, n, time.Since(first)-y.between(0, 3*time.Hour), fields{"modules": "GL,AP"})
	}

	for set < 365*day {
		set += y.between(79*day, 82*day).Truncate(day)
		password := fmt.Sprintf("%s-%d", newPassword, set/day)
		y.plan(set+y.between(7*time.Hour, 13*time.Hour), func() { y.replaceAll(1, yearIntegrations, password) })
	}
}

func (y *year) rotated() {
	y.Put("directories/domain", y.DomainFields(nil))
	y.Put("policies/default", fields{"rotation_period": "30d"})
	for n := 1; n <= yearIntegrations; n++ {
		y.add(n, n, y.between(0, 25*day), fields{"modules": "GL,AP", "directory": "domain"})
		y.pass(y.between(time.Minute, time.Hour))
	}
}

// onlyTokens lets somebody import the signer's next certificate after about two weeks.
func (y *year) onlyTokens() {
	life := y.between(250*day, 365*day).Truncate(day)
	y.addSigner(fields{"certificate_ttl": life.String()})
	y.addTokens(yearIntegrations, fields{"modules": "GL,AP"})
	y.plan(life-y.between(13*day, 18*day), func() { y.TrustSigner("fin") })
}

func (y *year) clientSecrets() { y.addSecrets(yearIntegrations, fields{"modules": "GL,AP"}) }

// run lets the year pass. Without updates, the pod has only short faults.
func (y *year) run(updates bool) {
	for month := range 12 {
		inMonth := func() time.Duration { return time.Duration(month)*30*day + y.between(day, 30*day) }
		y.plan(inMonth(), y.restartVault)

		wholePod := part{}
		for _, p := range []part{wholePod, module, domainDirectory} {
			y.plan(inMonth(), func() {
				y.awaitCheck(1 + y.random.IntN(yearIntegrations))
				y.failFor(shortFault, p.failing(mounttest.Unavailable))
			})
		}

		if updates && month%3 == 1 {
			y.plan(inMonth(), func() { y.failFor(y.between(2*time.Hour, 4*time.Hour), mounttest.Unavailable) })
		}
	}
	y.live()
}

// live lets the year pass with its planned events.
func (y *year) live() {
	slices.SortFunc(y.events, func(a, z event) int { return a.at.Compare(z.at) })

	// Checks and lookups are frequent only around the events, so that the year passes quickly.
	end := y.start.Add(365 * day)
	for _, e := range y.events {
		if e.at.After(end) {
			break
		}
		y.idleUntil(e.at)

		y.setPeriods("15m", "1m")
		y.pass(20 * time.Minute)
		e.happen()
		y.pass(40 * time.Minute)
	}
	y.idleUntil(end)
}

func (y *year) idleUntil(end time.Time) {
	y.setPeriods("1d", "13h")
	advance := func(d time.Duration) { y.pollEvery(skipInterval, d) }
	mounttest.Idle(time.Until(end), advance, func(pace mounttest.Pace) {
		y.idle = pace != mounttest.DefaultPace
		if y.idle {
			y.setPeriods("5d", "13h") // until the next event
		}
	})
}

func (y *year) restartVault() {
	y.Stop()
	y.Advance(y.between(20*time.Second, 3*time.Minute))
	y.Restart()
	y.Client.NoJitter = true
}
