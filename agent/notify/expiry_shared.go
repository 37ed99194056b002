package notify

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// People change a pod's passwords at the same time, so those passwords expire minutes apart. A receiver that people read therefore gets one
// reminder for all of them, when the first reaches one of ExpiryReminderDays. A receiver that a program reads gets the reminder for each
// password when that password is due.

// receiverIsReadByPeople reports whether people read the receiver's messages.
func (p *planner) receiverIsReadByPeople() bool {
	switch p.settings.Type { // without a default, so that the linter asks about a new type
	case config.ReceiverEmail, config.ReceiverSlack, config.ReceiverTeams:
		return true
	case config.ReceiverWebhook, config.ReceiverPagerDuty, config.ReceiverAlertmanager:
	}
	return false
}

// coveredByExpiryReminders reports whether i only warns of an expiry of which this receiver is reminded anyway.
func (p *planner) coveredByExpiryReminders(i Incident) bool {
	if !p.receiverIsReadByPeople() || i.Reason != string(account.ReasonExpiring) || !i.usesExpiryReminderDays() {
		return false
	}
	password, _ := p.findings.expiringPassword(i.Key)
	return password.ThresholdDays > 0 && !password.NeedsNoReminder
}

// reminderGroupKey returns a key that e shares with the passwords of its pod that expire on the same date. A directory's password needs different
// advice, so it has a key of its own.
func (e ExpiringPassword) reminderGroupKey() string {
	if e.OfDirectory {
		return e.Key
	}
	return fmt.Sprintln(e.Mount, estate.PodHostPort(e.ServerURL), e.expiryDate(), e.ExpiresByPolicyOnly, e.OfWatchedUser)
}

// remindByDate adds one reminder for each pod and expiry date of the due passwords. The reminder also lists the passwords of that pod and
// date that are not due yet, unless they have already had it.
func (p *planner) remindByDate(due []ExpiringPassword) {
	if len(due) == 0 {
		return
	}

	isDue := map[string]bool{}
	for _, password := range due {
		isDue[password.Key] = true
	}
	others := map[string][]ExpiringPassword{}
	for _, password := range p.findings.Expiries {
		if key := password.reminderGroupKey(); !password.NeedsNoReminder && !isDue[password.Key] {
			others[key] = append(others[key], password)
		}
	}

	// The due password that expires first gives the message its threshold, its severity and its advice.
	for _, passwords := range partition(due, ExpiringPassword.reminderGroupKey) {
		slices.SortStableFunc(passwords, func(a, z ExpiringPassword) int { return a.ExpiresAt.Compare(z.ExpiresAt) })
		first := passwords[0]
		for _, other := range others[first.reminderGroupKey()] {
			if !p.reminded(other, first.ThresholdDays) {
				passwords = append(passwords, other)
			}
		}

		for _, password := range passwords {
			p.recordReminder(password, first.ThresholdDays)
		}
		p.remindOfSameDayExpiries(passwords)
	}
}

// remindOfSameDayExpiries adds one reminder for passwords that expire on one date. It continues the open thread of that date, even if only one
// password is left.
func (p *planner) remindOfSameDayExpiries(passwords []ExpiringPassword) {
	first := passwords[0]
	m := p.groupReminderOf(passwords)
	group := p.sentLog.Entries[m.ProblemKey]
	lowersSeverity := group.isCriticalExpiryReminder() && first.Severity != account.SeverityCritical
	if !group.isOpen() || lowersSeverity || first.OfDirectory {
		p.remindOfBatch(passwords)
		return
	}

	if len(passwords) == 1 {
		m.Title = p.expiryReminderOf(first).Title
	}

	// The entry keeps its earlier members, so that the resolved message counts all passwords that the thread's e-mail subject counted. A
	// reminder that becomes critical has a new subject, so only the members that still expire are kept.
	members := group.Members
	if group.Severity != first.Severity {
		members = p.remainingMembers(m.ProblemKey, group)
	}
	p.announceGroupReminder(m, first, union(members, keysOfPasswords(passwords)))
}
