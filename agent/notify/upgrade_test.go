package notify_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// troubledEstate returns the problems of which the agent of commit 26a7c401 has told a receiver at start, in testdata. That agent sent a
// message for each of the refusals and of the directory's users, and learned of the replaced password from the action.
func troubledEstate() estate.Snapshot {
	several := func(prefix string, n int, state account.State, changes ...func(*estate.Status)) []estate.Status {
		all := many(n, state, 2, changes...)
		for i := range all {
			all[i].Name = prefix + all[i].Name
		}
		return all
	}
	replaced := func(s *estate.Status) {
		s.RepairCommand = "oracle-financials-agent change-password " + s.Name
		s.DirectoryHasNewerPassword = true
	}
	ofDirectory := func(s *estate.Status) { s.Directory = "fusion" }

	snapshot := snapshotOf(slices.Concat(
		several("changing", 1, account.StateDisabled, disabledUntil(120)),
		several("configured", 3, ok, warnsOf(account.ReasonConfigurationTrouble), ofDirectory),
		several("down", 4, unreachable, on("https://other.example.com")),
		several("expiring", 1, expiring, expires(start.Add(10*day))),
		several("foreign", 1, ok, warnsOf(account.ReasonForeignFailedLogins)),
		several("limited", 12, limited),
		several("locked", 1, locked, replaced),
		several("refused", 5, rejected),
		several("reminded", 11, ok, expires(start.Add(20*day))),
		several("urgent", 1, expiring, expires(start.Add(2*day))),
	)...)
	snapshot.Mounts[0].Directories = []estate.Directory{{
		Mount:         "m",
		Name:          "fusion",
		URL:           pod,
		State:         account.DirectoryOK,
		RepairCommand: "vault write -f m/directories/fusion/rotate",
		Expiry:        new(start.Add(10 * day)),
	}}
	return snapshot
}

func TestStateOf26a7c401SendsNothingTwice(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/stored-by-26a7c401.json")
	if err != nil {
		t.Fatal(err)
	}
	state, err := notify.Decode(data)
	if err != nil {
		t.Fatal(err)
	}

	sentLog := state.Receivers["a"].SentLog
	next := func(snapshot estate.Snapshot, after time.Duration) (sent []receiver.Message) {
		now := start.Add(after)
		sent, sentLog = notify.NextMessages(sentLog, findingsOf(snapshot, nil, now), defaultReceiver(), now)
		return sent
	}

	// Only the directory's own reminder is new.
	var sent []receiver.Message
	for after := time.Minute; after < 2*time.Hour; after += time.Minute {
		sent = append(sent, next(troubledEstate(), after)...)
	}
	if len(sent) != 1 || sent[0].Name != "directories/fusion" {
		t.Fatalf("got %+v", sent)
	}

	// Each alert of the earlier agent ends once.
	open := map[string]bool{sent[0].ProblemKey: true}
	for _, m := range state.Receivers["a"].Pending {
		open[m.ProblemKey] = true
	}
	healthy := troubledEstate()
	healthy.Mounts[0].Directories[0].Expiry = nil
	for i, s := range healthy.Mounts[0].Statuses {
		healthy.Mounts[0].Statuses[i] = integration(s.Name, ok, 3, func(s *estate.Status) { s.LastCheck = new(start.Add(2 * time.Hour)) })
	}
	for _, m := range slices.Concat(next(healthy, 2*time.Hour), next(healthy, 2*time.Hour+day)) {
		if m.Kind != receiver.Resolved || m.CloseReason != "" || !open[m.ProblemKey] {
			t.Errorf("got %+v", m)
		}
		delete(open, m.ProblemKey)
	}
	if len(open) > 0 {
		t.Errorf("these alerts have no end: %v", open)
	}
}

// remindedEstate returns what the agent of commit 7e167ad5 has told an e-mail receiver at start, in testdata. The passwords named split
// had reached their threshold only in part, and nothing showed that the faults last.
func remindedEstate(now time.Time) estate.Snapshot {
	statuses := []estate.Status{integration("module", limited, 2, func(s *estate.Status) {
		s.Reason = account.ReasonModuleError
		s.LastSuccess = s.StateSince
	})}
	statuses = append(statuses, afternoon("early", 3, start.Add(20*day), now)...)
	statuses = append(statuses, afternoon("many", 12, start.Add(12*day), now)...)
	statuses = append(statuses, afternoon("split", 5, start.Add(30*day-15*time.Minute), now)...)
	statuses = append(statuses, afternoon("urgent", 2, start.Add(2*day), now)...)

	snapshot := snapshotOf(statuses...)
	snapshot.Mounts[0].Directories = []estate.Directory{{Mount: "m", Name: "fusion", URL: pod, State: account.DirectoryUnreachable}}
	return snapshot
}

func TestStateOf7e167ad5SendsNothingTwice(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/stored-by-7e167ad5.json")
	if err != nil {
		t.Fatal(err)
	}
	state, err := notify.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	to := subscriber{kind: config.ReceiverEmail, sentLog: state.Receivers["a"].SentLog, now: start}

	// Only the three passwords that had no reminder yet get one.
	sent := to.follow(20*time.Hour, func(now time.Time) estate.Snapshot {
		snapshot := remindedEstate(now)
		snapshot.Mounts[0].Directories[0].Failures = &account.FailureSeries{First: start, Last: start}
		return snapshot
	})
	wantSubjects(t, sent, "03-02 11:10 warning pod.example.com: 3 passwords expire within 30 days")

	// Each alert ends once.
	var opened, ended []string
	for _, m := range slices.Concat(state.Receivers["a"].Pending, sent) {
		opened = append(opened, "resolved "+m.ProblemKey)
	}
	for _, m := range to.follow(time.Hour, func(time.Time) estate.Snapshot { return snapshotOf() }) {
		ended = append(ended, string(m.Kind)+" "+m.ProblemKey)
	}
	slices.Sort(opened)
	slices.Sort(ended)
	if !slices.Equal(opened, ended) {
		t.Errorf("got %q, want %q", ended, opened)
	}
}

// overlappingProblems returns the statuses of which the agent of commit a6eb7c19 has told two receivers, in testdata. It looked at each
// hour up to start. It found no common cause of the users that are checked daily, and had no advice for a pod that refuses tokens.
func overlappingProblems(after time.Duration) (statuses []estate.Status) {
	add := func(prefix string, n int, state account.State, gap time.Duration, changes ...func(*estate.Status)) {
		for i, s := range many(n, state, 2, changes...) {
			began := -time.Duration(i)*gap - 2*time.Hour
			s.Name = prefix + s.Name
			s.StateSince = new(start.Add(began))
			if i == n-1 {
				s.Owner = "tax"
			}
			if began <= after {
				statuses = append(statuses, s)
			}
		}
	}
	withStandby := func(s *estate.Status) { s.Message += " The standby account has a problem too." }

	add("daily", 4, rejected, 2*time.Hour, loggedInAt(-day))
	add("token", 4, rejected, 20*time.Minute, because(account.ReasonTokenRefused))
	add("released", 5, rejected, 0, releaseRefused, on("https://test.example.com"))
	add("limited", 4, limited, time.Minute, withStandby)
	add("rotation", 3, ok, 0, warnsOf(account.ReasonRotationStopped))
	add("foreign", 1, ok, 0, warnsOf(account.ReasonForeignFailedLogins), withStandby)
	add("down", 3, unreachable, time.Minute, on("https://other.example.com"))
	add("locked", 2, locked, time.Hour)
	add("expiring", 3, expiring, 0, expires(start.Add(10*day)), withStandby)
	return statuses
}

// explainedProblems is like overlappingProblems, for the agent of commit 093c1865. That agent found the common causes, and stored Oracle's
// words about the integration explained.
func explainedProblems(after time.Duration) []estate.Status {
	alone := on("https://third.example.com")
	return append(overlappingProblems(after), integration("explained", rejected, 2, alone, startingAt(-day), explained("Account is locked")))
}

// undatedProblems is like explainedProblems, for the agent of commit ad3cd29c. That agent stored that the age of the password named undated
// is assumed, and announced storedDeadline.
func undatedProblems(after time.Duration) []estate.Status {
	assumed := func(s *estate.Status) { s.PasswordSetSource = account.DateAssumed }
	return append(explainedProblems(after), integration("undated", ok, 1, expires(start.Add(20*day)), assumed))
}

// clientProblems is like undatedProblems, for the agents of commit a4e61278 and later. They also told of three old client secrets, of two
// whose identity domain is down, and of retried.
func clientProblems(after time.Duration) []estate.Status {
	statuses := append(undatedProblems(after), retried(lastTry))
	for _, name := range []string{"old-a", "old-b", "old-c"} {
		statuses = append(statuses, integration(name, ok, 2, withClientSecret, warnsOf(account.ReasonClientSecretOld), startingAt(-day)))
	}

	domainDown := func(s *estate.Status) {
		s.Reason = account.ReasonDomainUnreachable
		s.Severity = account.SeverityCritical
		s.FailingDomainURL = "https://idcs.example.com"
	}
	for _, name := range []string{"silent-a", "silent-b"} {
		statuses = append(statuses, integration(name, unreachable, 2, withClientSecret, domainDown, startingAt(-day)))
	}
	return statuses
}

// uncheckedProblems is like clientProblems, for the agents of commit 2d1faaf9 and later. They also told of the lock of stored, which
// has been unchecked since an hour before start.
func uncheckedProblems(after time.Duration) []estate.Status {
	if after < -time.Hour {
		return append(clientProblems(after), storedUser(locked, 2))
	}
	return append(clientProblems(after), storedUser(account.StateUnchecked, 3))
}

// unknownProblems returns the statuses of which the agent of commit 3edc23f3 has told besides uncheckedProblems: two passwords whose expiry
// is unknown, and an entry that storage cannot read. It also told of oldDirectory.
func unknownProblems() []estate.Status {
	unknown := func(s *estate.Status) {
		s.ExpiryUnknown = true
		s.PasswordSet = new(start.Add(-2 * day))
	}
	unreadable := func(s *estate.Status) { s.Severity = account.SeverityCritical }
	return []estate.Status{
		integration("unknown-a", ok, 2, warnsOf(account.ReasonExpiryUnknown), unknown, startingAt(-day)),
		integration("unknown-b", ok, 2, warnsOf(account.ReasonExpiryUnknown), unknown, startingAt(-day), ofTeam("tax")),
		integration("damaged", account.StateUnchecked, 0, because(account.ReasonStorageUnreadable), unreadable, on(""), startingAt(-day)),
	}
}

// oldDirectory returns an identity domain whose client secret is old.
func oldDirectory() estate.Directory {
	return estate.Directory{
		Mount:    "m",
		Name:     "domain",
		URL:      "https://domain.example.com",
		State:    account.DirectoryOK,
		Severity: account.SeverityWarning,
		Reason:   account.DirectoryReasonSecretOld,
		Message:  "What to do about domain.",
	}
}

// watchedProblems returns the statuses of which the agent of commit 06c56471 has told besides those of 3edc23f3's. They are all of watched
// users, on a pod of their own. It also told of undatedDirectory.
func watchedProblems() (statuses []estate.Status) {
	add := func(prefix string, n int, state account.State, change func(*estate.Status)) {
		for _, s := range many(n, state, 2, watched, on("https://watched.example.com"), startingAt(-day), change) {
			s.Name = prefix + s.Name
			statuses = append(statuses, s)
		}
	}

	add("vendor-barred-", 11, locked, func(s *estate.Status) { s.DirectoryView.LockReason = oracle.LockedByAdministrator })
	add("vendor-locked-", 1, locked, func(s *estate.Status) { s.DirectoryView.LockReason = oracle.LockedByPassword })
	add("vendor-failing-", 1, ok, warnsOf(account.ReasonForeignFailedLogins))
	add("vendor-expiring-", 11, ok, expires(start.Add(25*day)))
	return statuses
}

// undatedDirectory returns a fusion directory whose password was stored without its date.
func undatedDirectory() estate.Directory {
	return estate.Directory{
		Mount:    "m",
		Name:     "undated",
		URL:      pod,
		State:    account.DirectoryOK,
		Severity: account.SeverityWarning,
		Reason:   account.DirectoryReasonExpiryUnknown,
		Message:  "What to do about undated.",
	}
}

func storedUser(state account.State, seq int64) estate.Status {
	return integration("stored", state, seq, on("https://fifth.example.com"), startingAt(-day))
}

func withClientSecret(s *estate.Status) {
	s.Access = account.AccessToken
	s.ClientID = "client-" + s.Name
}

// retried returns an integration whose release Oracle has rejected at the given time after start.
func retried(after time.Duration) estate.Status {
	return integration("retried", rejected, 2, on("https://fourth.example.com"), startingAt(-day), releaseRefused, func(s *estate.Status) {
		s.PasswordRefused = true
		s.LastCheck = new(start.Add(after))
	})
}

// lastTry is the time from start to the rejected release of which the agents of commit a4e61278 and later have told.
const lastTry = -10 * time.Hour

// storedDeadline is the time from start to the password_end_date that the agents of commit ad3cd29c and later have announced.
const storedDeadline = 40 * day

func TestStateOfTwoReceiversSendsNothingTwice(t *testing.T) {
	t.Parallel()
	// The check of stored finds the lock again, so its alert lasts.
	lockedAgain := func(after time.Duration) []estate.Status { return append(clientProblems(after), storedUser(locked, 4)) }
	withUnknown := func(after time.Duration) []estate.Status { return append(lockedAgain(after), unknownProblems()...) }
	withWatched := func(after time.Duration) []estate.Status { return append(withUnknown(after), watchedProblems()...) }
	for commit, stored := range map[string]struct {
		problems    func(time.Duration) []estate.Status
		deadline    *time.Time
		directories []estate.Directory
	}{
		"a6eb7c19": {overlappingProblems, nil, nil},
		"093c1865": {explainedProblems, nil, nil},
		"ad3cd29c": {undatedProblems, new(start.Add(storedDeadline)), nil},
		"a4e61278": {clientProblems, new(start.Add(storedDeadline)), nil},
		"2d1faaf9": {lockedAgain, new(start.Add(storedDeadline)), nil},
		"3edc23f3": {withUnknown, new(start.Add(storedDeadline)), []estate.Directory{oldDirectory()}},
		"06c56471": {withWatched, new(start.Add(storedDeadline)), []estate.Directory{oldDirectory(), undatedDirectory()}},
	} {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			continueAndEnd(t, officeStoredBy(t, commit), stored.problems, stored.deadline, stored.directories)
		})
	}
}

func TestStateOf093c1865KeepsTheQuotationForTheEnd(t *testing.T) {
	t.Parallel()
	o := officeStoredBy(t, "093c1865")
	o.Take("admins")

	o.see(time.Minute, append(overlappingProblems(time.Minute), integration("explained", ok, 3, startingAt(time.Minute)))...)

	sent := o.Take("admins")
	if len(sent) != 1 || sent[0].Kind != receiver.Resolved {
		t.Fatalf("got %+v, want the end of one alert", sent)
	}
	wantQuotation(t, sent, "Account is locked")
}

func TestStateOfReleaseContinuesTheDeadline(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, continueDeadline, "ad3cd29c", "a4e61278", "2d1faaf9", "3edc23f3", "06c56471")
}

func continueDeadline(t *testing.T, o *office) {
	t.Helper()
	take := func() []receiver.Message {
		return slices.DeleteFunc(o.Take("admins"), func(m receiver.Message) bool { return !strings.HasPrefix(m.ProblemKey, "deadline/") })
	}
	stored := take()
	if len(stored) != 1 || stored[0].Kind != receiver.Trouble || stored[0].State != notify.StatePasswordsEnding {
		t.Fatalf("got %+v, want one announcement of the deadline", stored)
	}

	var got []string
	for after := day; after <= storedDeadline; after += day {
		o.seeDeadline(after, storedDeadline, integration("gl", ok, 1))
		for _, m := range take() {
			got = append(got, fmt.Sprintf("day %d: %s %q", after/day, m.Kind, m.CloseReason))
			if m.ProblemKey != stored[0].ProblemKey || m.Thread != stored[0].ID {
				t.Errorf("got the key %s in the thread %s, want %s in %s", m.ProblemKey, m.Thread, stored[0].ProblemKey, stored[0].ID)
			}
		}
	}

	want := []string{`day 14: reminder ""`, `day 28: reminder ""`, `day 40: resolved "closed"`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStateOfReleaseKeepsAnAssumedExpiry(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, checkAssumedExpiry, "ad3cd29c", "a4e61278", "2d1faaf9", "3edc23f3", "06c56471")
}

func checkAssumedExpiry(t *testing.T, o *office) {
	t.Helper()
	assumed := slices.DeleteFunc(o.Take("admins"), func(m receiver.Message) bool { return !m.ExpiryFromAssumedAge })

	if len(assumed) != 1 || assumed[0].Name != "undated" || assumed[0].Kind != receiver.Expiry {
		t.Errorf("the messages with an assumed expiry are %+v, want the reminder of undated", assumed)
	}
}

func TestStateOfReleaseAnnouncesOnlyTheNextRejectedLogin(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, checkRejectedLogins, "a4e61278", "2d1faaf9", "3edc23f3", "06c56471")
}

func checkRejectedLogins(t *testing.T, o *office) {
	t.Helper()
	take := func() []receiver.Message {
		return slices.DeleteFunc(o.Take("admins"), func(m receiver.Message) bool { return m.Name != "retried" })
	}
	stored := take()

	o.see(time.Minute, retried(lastTry))
	repeated := take()
	o.see(time.Hour, retried(time.Hour))
	next := take()

	if len(repeated) > 0 {
		t.Errorf("got %+v, want no message about the known login", repeated)
	}
	if len(stored) != 1 || len(next) != 1 || next[0].Thread != stored[0].ID {
		t.Errorf("got %+v, want one message in the thread of %+v", next, stored)
	}
}

func TestStateOfReleaseRemindsOfOldSecretsAfterAMonth(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, checkReminderOfOldSecrets, "a4e61278", "2d1faaf9", "3edc23f3", "06c56471")
}

func checkReminderOfOldSecrets(t *testing.T, o *office) {
	t.Helper()
	o.Take("admins")

	var got []string
	for after := day; after <= 35*day; after += day {
		o.seeDeadline(after, storedDeadline, clientProblems(after)...)
		for _, m := range o.Take("admins") {
			if names := namesIn(m); slices.Contains(names, "old-a") {
				got = append(got, fmt.Sprintf("day %d: %s of %s", after/day, m.Kind, names))
			}
		}
	}

	if want := []string{"day 30: reminder of [old-a old-b old-c]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A critical alert waits three hours for a check, and one of them has passed in the stored state.
func TestStateOfReleaseContinuesTheWaitForACheck(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, continueWaitForCheck, "2d1faaf9", "3edc23f3", "06c56471")
}

func continueWaitForCheck(t *testing.T, o *office) {
	t.Helper()
	o.Take("admins")

	var got []string
	for after := 30 * time.Minute; after <= 4*time.Hour; after += 30 * time.Minute {
		o.seeDeadline(after, storedDeadline, uncheckedProblems(after)...)
		for _, m := range o.Take("admins") {
			if m.Name == "stored" {
				got = append(got, fmt.Sprintf("%v: %s %s as %s", after, m.Name, m.Kind, m.CloseReason))
			}
		}
	}

	if want := []string{"2h0m0s: stored resolved as unchecked"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The agents of commit 3edc23f3 and later put the server into titles and IDs. Their reminders must stay in those threads.
func TestStateOfReleaseRemindsOfUnknownExpiriesAndAnOldDirectory(t *testing.T) {
	t.Parallel()
	forEachStoredState(t, checkRemindersOfUnknownExpiries, "3edc23f3", "06c56471")
}

func checkRemindersOfUnknownExpiries(t *testing.T, o *office) {
	t.Helper()
	titles := map[string]string{} // by ID
	for _, m := range o.Take("admins") {
		titles[m.ID] = m.Title
	}

	mount := snapshotOf(unknownProblems()...).Mounts[0]
	mount.Directories = []estate.Directory{oldDirectory()}
	var got []string
	for after := day; after <= 35*day; after += day {
		for _, m := range o.look(after, mount) {
			if m.State == notify.StateExpiryUnknown || m.Name == "directories/domain" {
				got = append(got, fmt.Sprintf("day %d: %s of %s", after/day, m.Kind, titles[m.Thread]))
			}
		}
	}

	want := []string{
		"day 14: reminder of m/pod.example.com: password expiry unknown",
		"day 28: reminder of m/pod.example.com: password expiry unknown",
		"day 30: reminder of m/directories/domain: client secret old on domain.example.com",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStateOf06c56471RemindsOfWatchedUsersAndAnUndatedDirectory(t *testing.T) {
	t.Parallel()
	o := officeStoredBy(t, "06c56471")
	titles := map[string]string{} // by ID
	for _, m := range o.Take("admins") {
		titles[m.ID] = m.Title
	}

	mount := snapshotOf(watchedProblems()...).Mounts[0]
	mount.Directories = []estate.Directory{undatedDirectory()}
	firstDays := map[string]int{} // by the title of the thread
	for after := day; after <= 15*day; after += day {
		for _, m := range o.look(after, mount) {
			if title := titles[m.Thread]; m.Kind != receiver.Resolved && firstDays[title] == 0 {
				firstDays[title] = int(after / day)
			}
		}
	}

	want := map[string]int{
		"m/vendor-failing-i000: foreign failed logins on watched.example.com":        1,
		"m/vendor-locked-i000: locked on watched.example.com":                        1,
		"m/watched.example.com: 11 watched users locked":                             1,
		"m/watched.example.com: 11 passwords of watched users expire within 30 days": 11,
		"m/directories/undated: expiry unknown on pod.example.com":                   14,
	}
	if !maps.Equal(firstDays, want) {
		t.Errorf("got the first reminders on the days %v, want %v", firstDays, want)
	}
}

// forEachStoredState runs check in a parallel subtest for each commit, with a notifier on the state that its agent has stored.
func forEachStoredState(t *testing.T, check func(*testing.T, *office), commits ...string) {
	t.Helper()
	for _, commit := range commits {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			check(t, officeStoredBy(t, commit))
		})
	}
}

// officeStoredBy starts a notifier with the receivers admins and tax, on the state that the agent of a commit has stored.
func officeStoredBy(t *testing.T, commit string) *office {
	t.Helper()
	data, err := os.ReadFile("testdata/stored-by-" + commit + ".json")
	if err != nil {
		t.Fatal(err)
	}
	disk := notify.Dir(t.TempDir())
	if err := disk.Write(data); err != nil {
		t.Fatal(err)
	}
	return newOfficeOn(t, disk, team("tax"))
}

// continueAndEnd checks that the stored problems cause no message while they last, and that each alert ends once. The mount's
// deadline may be nil. It modifies directories.
func continueAndEnd(t *testing.T, o *office, problems func(after time.Duration) []estate.Status, deadline *time.Time, directories []estate.Directory) {
	t.Helper()
	see := func(after time.Duration, statuses []estate.Status) {
		o.snapshot = snapshotOf(slices.Clone(statuses)...)
		o.snapshot.Mounts[0].PasswordLoginDeadline = deadline
		o.snapshot.Mounts[0].Directories = slices.Clone(directories)
		o.QueueNewMessages(start.Add(after))
	}

	open := map[string]bool{}
	for _, name := range []string{"admins", "tax"} {
		for _, m := range o.Take(name) {
			open[name+" "+m.ProblemKey] = true
		}
	}
	if len(open) == 0 {
		t.Fatal("the stored state has no message")
	}

	for after := time.Minute; after < 12*time.Hour; after += 10 * time.Minute {
		see(after, problems(after))
	}
	if sent := slices.Concat(o.Take("admins"), o.Take("tax")); len(sent) > 0 {
		t.Fatalf("got %+v, want no message", sent)
	}

	// Each alert of the earlier agent ends once.
	healthy := problems(0)
	for i, s := range healthy {
		healthy[i] = integration(s.Name, ok, 3, ofTeam(s.Owner), startingAt(12*time.Hour), unusedPassword)
	}
	for i := range directories {
		directories[i].Reason, directories[i].Severity = account.DirectoryReasonLoggedIn, account.SeverityOK
	}
	see(12*time.Hour, healthy)
	see(12*time.Hour+day, healthy)
	for _, name := range []string{"admins", "tax"} {
		for _, m := range o.Take(name) {
			if m.Kind != receiver.Resolved || m.CloseReason != "" || !open[name+" "+m.ProblemKey] {
				t.Errorf("%s got %+v, want the end of an open alert", name, m)
			}
			delete(open, name+" "+m.ProblemKey)
		}
	}
	if len(open) > 0 {
		t.Errorf("these alerts have no end: %v", open)
	}
}
