//go:build sim

package inbox_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	// lockMailLimit is the time within which a lock is mailed while the identity domain answers.
	lockMailLimit = 2 * time.Minute
	// recoveryMailLimit is the time after an outage of the domain within which a lock of that outage is mailed.
	recoveryMailLimit = 10 * time.Minute

	// These users have a part of their own in the year. The ones after them are locked in turn.
	mistypingUser = 1
	forgottenUser = 2
)

// A watchedYear is a year of watched users. It is also their receiver, which compares each mail with what is true in the pod.
type watchedYear struct {
	*year

	failedLogins map[string]int // how many logins the story has sent as each user
	domainDown   bool           // the domain has its long outage
}

// TestYearsOfWatchedUsers plays one year, or as many as the environment variable YEARS says. SEED chooses other dates.
func TestYearsOfWatchedUsers(t *testing.T) {
	t.Parallel()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	mounttest.Must(t, err)
	years, err := strconv.Atoi(cmp.Or(os.Getenv("YEARS"), "1"))
	mounttest.Must(t, err)

	messages := play(t, func(s *site) {
		y := &watchedYear{
			year:         &year{site: s, random: rand.New(rand.NewPCG(seed, 0)), start: time.Now().Truncate(day)},
			failedLogins: map[string]int{},
		}
		y.startAgent(notify.NopDisk{}, []notify.Destination{{Settings: defaultReceiver("team"), Receiver: y}})
		y.install(years)

		// Send takes any mail about this failed login for false. It happens only once, because no accepted login resets Oracle's counter.
		y.plan(y.between(10*day, 100*day), func() { y.failLogins(mistypingUser, 1) })
		for range years {
			y.planTrouble()
			y.live()
			y.start, y.events = y.start.Add(365*day), nil
		}

		for n := 1; n <= integrations; n++ {
			user := userOf(n)
			if got, want := len(y.pod.Logins(user))+len(y.pod.BearerRequests(user)), y.failedLogins[user]; got != want {
				t.Errorf("the pod got %d logins of %s, want only the story's %d", got, user, want)
			}
		}
	})

	opened := map[string]int{}
	for _, m := range withoutDeadline(t, messages) {
		if m.Kind == receiver.Trouble {
			opened[m.State]++
		}
	}
	t.Logf("%d mails with SEED=%d, which open these problems: %v", len(messages), seed, opened)
	if got := opened[string(account.StateUnreachable)]; got != years {
		t.Errorf("got %d mails about an outage, want %d", got, years)
	}
	if opened[string(account.StateExpired)] == 0 {
		t.Error("got no mail about the forgotten password, want one that it has expired")
	}
	if !slices.ContainsFunc(messages, isDeadline) {
		t.Error("got no mail about the deadline, want its warnings")
	}
}

// install stores the users. Each holder replaces its password about ten days before it expires, but one is once a day late.
func (y *watchedYear) install(years int) {
	end := y.start.Add(time.Duration(years) * 365 * day)
	y.setSwitches(func(switches *oraclesim.Switches) { switches.LockDuration = day })
	y.connectDomain()
	for n := 1; n <= integrations; n++ {
		set := y.start.Add(-y.between(day, 55*day))
		y.watch(n, n, time.Since(set))

		life := y.between(79*day, 82*day)
		if n == forgottenUser {
			life = 91 * day
		}
		for set = set.Add(life); set.Before(end); set = set.Add(y.between(79*day, 82*day)) {
			password := fmt.Sprintf("%s-%d", newPassword, set.Unix())
			time.AfterFunc(time.Until(set), func() { y.changePassword(n, password) })
		}
	}
}

// changePassword sets a password in Fusion. The check stands in for the lookups of each minute, which idle time leaves out.
func (y *watchedYear) changePassword(n int, password string) {
	y.must(y.pod.SetPassword(userOf(n), password))
	y.Put("check/"+nameOf(n), nil)
}

// planTrouble plans a lock for each month of the year, and an outage of the domain. Each quarter Vault restarts, and the domain has a
// short fault.
func (y *watchedYear) planTrouble() {
	for month := range 12 {
		n := forgottenUser + 1 + month
		y.plan(time.Duration(month)*30*day+y.between(day, 30*day), func() {
			y.pass(y.between(0, 5*time.Minute))
			cause := y.lock(n)
			y.awaitLockMail(n, cause, lockMailLimit)
			y.pass(y.between(5*time.Minute, 20*time.Minute))
			y.must(y.pod.Unlock(userOf(n)))
		})
	}

	for quarter := range 4 {
		y.plan(time.Duration(quarter)*90*day+y.between(day, 90*day), func() {
			y.restartVault()
			y.awaitCheck(1 + y.random.IntN(integrations))
			y.failFor(shortFault, domainDirectory.failing(mounttest.Unavailable))
		})
	}

	y.plan(y.between(100*day, 300*day), y.outage)
}

// outage lets the domain fail for hours. One user is locked before that, and another shortly before its end.
func (y *watchedYear) outage() {
	const before, during = integrations, integrations - 1
	y.awaitLockMail(before, y.lock(before), lockMailLimit)

	y.domainDown = true
	y.must(y.pod.Inject(domainDirectory.failing(mounttest.Unavailable)))
	y.pass(y.between(2*time.Hour, 3*time.Hour))
	cause := y.lock(during)
	y.pass(y.between(5*time.Minute, 20*time.Minute))
	y.pod.ClearFaults()
	y.domainDown = false

	y.awaitLockMail(during, cause, recoveryMailLimit)
	y.pass(5 * time.Minute)
	y.must(y.pod.Unlock(userOf(before)))
	y.must(y.pod.Unlock(userOf(during)))
}

// lock locks an even user by an administrator, and an odd one by failed logins. It returns the words by which a mail names that cause.
func (y *watchedYear) lock(n int) (cause string) {
	if n%2 == 0 {
		y.must(y.pod.Lock(userOf(n)))
		return "locked by an administrator"
	}
	y.failLogins(n, oraclesim.DefaultLockThreshold)
	return "locked after failed logins"
}

func (y *watchedYear) failLogins(n, count int) {
	y.failedLogins[userOf(n)] += count
	y.FailLogins(userOf(n), count)
}

// awaitLockMail lets the time limit pass, and checks that a mail has reported the user's lock with its cause.
func (y *watchedYear) awaitLockMail(n int, cause string, limit time.Duration) {
	began := time.Now()
	earlier := len(y.received())
	y.pass(limit)

	for _, m := range y.receivedAfter(earlier) {
		if m.Kind == receiver.Trouble && m.Username == userOf(n) && m.State == string(account.StateLocked) && strings.Contains(m.Text, cause) {
			y.T.Logf("%s: %s, mailed after %s", userOf(n), cause, m.Time.Sub(began))
			return
		}
	}
	y.T.Errorf("got no mail within %s of %s, want one that %s is %s", limit, began, userOf(n), cause)
}

// untrueOfWatchedUsers matches the claim that a login works, and the advice that needs a stored login.
var untrueOfWatchedUsers = regexp.MustCompile(`(?i)can log in|still work|login works|not affected|change-password|release|rotate |retire|signer`)

// Send implements receiver.Receiver.
func (y *watchedYear) Send(ctx context.Context, m receiver.Message) error {
	if untrue := untrueOfWatchedUsers.FindString(m.Text + " " + m.RepairCommand); untrue != "" {
		y.T.Errorf("the mail %q says %q, want nothing about a login or its repair in Vault: %s", m.Title, untrue, m.Text)
	}
	if !y.isTrue(m) {
		y.T.Errorf("%s: got the false mail [%s] %q: %s", m.Time.UTC().Format(time.DateTime), m.Kind, m.Title, m.Text)
	}
	return y.inbox.Send(ctx, m)
}

// isTrue reports whether the pod bears a message out at the moment.
func (y *watchedYear) isTrue(m receiver.Message) bool {
	switch {
	case isDeadline(m):
		return m.Kind == receiver.Resolved || m.MemberCount == integrations
	case strings.HasPrefix(m.Title, "directories/domain") && m.Kind == receiver.Resolved:
		return !y.domainDown
	case strings.HasPrefix(m.Title, "directories/domain"):
		return y.domainDown && strings.Contains(m.Text, "cannot look up the users that it watches")
	}

	// The end of a shared reminder names no members, so the mail that opened it has to.
	users := usersOf(m)
	opening := m
	if m.Kind == receiver.Resolved {
		for _, earlier := range y.received() {
			if earlier.ProblemKey == m.ProblemKey && earlier.Kind != receiver.Resolved {
				opening = earlier
				users = usersOf(earlier)
			}
		}
	}

	return len(users) > 0 && !slices.ContainsFunc(users, func(user string) bool {
		state, err := y.pod.State(user)
		return err != nil || !isTrueOfUser(m, opening, state)
	})
}

// isTrueOfUser reports whether m is true of a user. opening is m, or the last mail about the problem that m ends.
func isTrueOfUser(m, opening receiver.Message, user oraclesim.State) bool {
	namesExpiry := m.Expiry != nil && m.Expiry.UTC().Truncate(day).Equal(user.PasswordExpiry.UTC().Truncate(day))
	switch {
	case m.Kind == receiver.Resolved && m.CloseReason != "": // only a reminder may end without proof, when its date has come
		return opening.Kind == receiver.Expiry && !m.Time.Before(user.PasswordExpiry)
	case m.Kind == receiver.Resolved && opening.State == string(account.StateLocked):
		return !user.Locked && namesExpiry
	case m.Kind == receiver.Resolved:
		return !user.Expired && user.PasswordExpiry.After(*opening.Expiry)
	case m.Kind == receiver.Expiry:
		return namesExpiry && !user.Expired
	case m.Reason == string(account.ReasonLocked):
		return user.Locked
	case m.Reason == string(account.ReasonExpired), m.Reason == string(account.ReasonPastExpiry):
		return user.Expired
	}
	return false
}

// usersOf returns the Oracle users that a message names.
func usersOf(m receiver.Message) (users []string) {
	for _, member := range m.GroupMembers {
		users = append(users, member.Username)
	}
	if len(users) == 0 && m.Username != "" {
		users = append(users, m.Username)
	}
	return users
}
