package notify

import (
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// expiringPassword returns the upcoming expiry of the integration with this key, and reports whether there is one.
func (f *Findings) expiringPassword(key string) (ExpiringPassword, bool) {
	at, found := slices.BinarySearchFunc(f.Expiries, key, func(e ExpiringPassword, key string) int { return strings.Compare(e.Key, key) })
	if !found {
		return ExpiringPassword{}, false
	}
	return f.Expiries[at], true
}

// stillExpiresOn reports whether the password with this key still expires on the given day, and has not expired yet.
func (p *planner) stillExpiresOn(key, day string) bool {
	due, found := p.findings.expiringPassword(key)
	return found && due.expiryDate() == day
}

// remindOfExpiries adds a reminder for each password that has reached a new threshold, such as 14 or 7 days before its expiry. A password
// that has passed several thresholds at once gets only one reminder.
func (p *planner) remindOfExpiries() {
	var due []ExpiringPassword
	alerted := p.criticalAlerts()
	for _, password := range p.findings.Expiries {
		password.alreadyReminded = p.reminded(password, password.ThresholdDays)
		if !p.needsExpiryReminder(password, alerted[password.Key]) {
			continue
		}

		// The reminder is recorded even if today's alert makes it redundant. Otherwise it would be sent a day later, instead of being skipped.
		p.recordReminder(password, password.ThresholdDays)
		if password.Severity == account.SeverityCritical || !p.alertedInLast24Hours(password.Key) {
			due = append(due, password)
		}
	}

	if p.receiverIsReadByPeople() {
		p.remindByDate(due)
		return
	}
	for _, batch := range splitIntoMessageBatches(due, ExpiringPassword.groupKey) {
		p.remindOfBatch(batch)
	}
}

// reminded reports whether the receiver has had the password's reminder for this threshold, or a later one.
func (p *planner) reminded(password ExpiringPassword, threshold int) bool {
	last := p.sentLog.Expiries[password.Key]
	return last.ExpiryDate == password.expiryDate() && last.ThresholdDays <= threshold
}

func (p *planner) recordReminder(password ExpiringPassword, threshold int) {
	p.sentLog.Expiries[password.Key] = SentExpiryReminder{ExpiryDate: password.expiryDate(), ThresholdDays: threshold, Mount: password.Mount}
}

// remindOfBatch adds one reminder for one or more passwords.
func (p *planner) remindOfBatch(passwords []ExpiringPassword) {
	if len(passwords) > 1 {
		p.remindOfGroup(passwords)
	} else {
		p.remindOfPassword(passwords[0])
	}
}

// groupKey returns the key of the passwords that can share a reminder with e.
func (e ExpiringPassword) groupKey() string {
	return fmt.Sprintln(e.Mount, estate.PodHostPort(e.ServerURL), e.expiryDate(), e.ThresholdDays, e.ExpiresByPolicyOnly, e.OfWatchedUser)
}

// needsExpiryReminder reports whether a reminder of the password's expiry is due for this receiver.
func (p *planner) needsExpiryReminder(password ExpiringPassword, hasCriticalAlert bool) bool {
	switch {
	case password.NeedsNoReminder, password.ThresholdDays == 0, !p.wants(password.Severity):
		return false
	case password.Severity == account.SeverityCritical:
		// A critical reminder never waits, and is sent again whenever no critical alert is open.
		return !password.alreadyReminded || !hasCriticalAlert
	}
	return !password.alreadyReminded && !p.inQuietHours && !p.expiryReminderWaits(password)
}

// criticalAlerts returns the keys that have an open critical alert, either their own or the reminder of a group.
func (p *planner) criticalAlerts() map[string]bool {
	alerted := map[string]bool{}
	for key, e := range p.sentLog.Entries {
		if e.isOpenCriticalProblem() || e.isCriticalExpiryReminder() {
			alerted[key] = true
		}
		if e.isCriticalExpiryReminder() {
			for _, member := range e.Members {
				alerted[member] = true
			}
		}
	}

	return alerted
}

// expiryReminderWaits reports whether a reminder that is only a warning should wait for a worse problem to end.
func (p *planner) expiryReminderWaits(due ExpiringPassword) bool {
	// The reminder waits during another critical problem, until the receiver has been told that the problem is over.
	const expiring = string(account.ReasonExpiring)
	if i := p.incidentsByKey[due.Key]; i.Severity == account.SeverityCritical && i.Reason != expiring {
		return true
	}
	if e := p.sentLog.Entries[due.Key]; e.isOpenCriticalProblem() && e.Reason != expiring {
		return true
	}

	// The reminder also waits while the pod is unreachable or the signer is failing, except in the last days before the expiry.
	return p.findings.IncidentKeysToKeepOpen[due.Key] && due.ThresholdDays > estate.UrgentDays
}

// alertedInLast24Hours reports whether the integration got its own alert in the last 24 hours. Such an alert already shows the expiry
// date, so a reminder that is only a warning would be redundant.
func (p *planner) alertedInLast24Hours(key string) bool {
	e, known := p.sentLog.Entries[key]
	return known && e.hasOwnAlert() && e.GroupKey == "" && !e.isExpiryReminder() && elapsed(e.ChangeSentAt, p.now) < account.Day
}

// remindOfPassword adds the expiry reminder for one password.
func (p *planner) remindOfPassword(due ExpiringPassword) {
	e, known := p.sentLog.Entries[due.Key]
	m := p.expiryReminderOf(due)
	m.Thread = e.openThread()
	if due.alreadyReminded { // a repeated reminder needs a new ID, because receivers may drop a message whose ID they have seen
		m.ID = fmt.Sprintf("%s/%d", m.ID, p.now.Unix())
	}

	// The reminder is recorded as an incident, which is resolved when the expiry date changes or passes.
	hasOpenIncident := known && !e.Resolved && !e.isExpiryReminder()
	moreSevere := m.Severity == account.SeverityCritical && !e.isOpenCriticalProblem()
	if !hasOpenIncident || moreSevere {
		p.announceExpiryReminder(m, due.expiryDate(), nil)
		return
	}

	// The reminder is sent as part of the password's open incident. If that incident belongs to a group, it has then had a message of its
	// own, and so needs its own resolved message.
	if e.GroupKey != "" && e.SuspendedExpiryWarning == nil {
		e.AlsoAnnouncedAlone = true
		p.sentLog.Entries[due.Key] = e
	}
	p.messages = append(p.messages, m)
}

// expiryReminderOf returns the reminder for one password.
func (p *planner) expiryReminderOf(due ExpiringPassword) receiver.Message {
	verb := "expires"
	if due.ExpiresByPolicyOnly {
		verb = "reaches its maximum age"
	}

	id := fmt.Sprintf("%s/%s/expiry/%s/%d", due.Mount, due.Name, due.expiryDate(), due.ThresholdDays)
	m := receiver.Message{
		ID:                   p.findings.idOnServer(due.ServerURL, id),
		ProblemKey:           due.Key,
		Kind:                 receiver.Expiry,
		Severity:             due.Severity,
		State:                StateExpiry,
		Title:                p.findings.entryTitle(due.Mount, due.Name, due.ServerURL, "password "+verb+" "+inDays(due.ThresholdDays)),
		Text:                 due.Text,
		RepairCommand:        due.RepairCommand,
		Time:                 p.now,
		Since:                p.now,
		Mount:                due.Mount,
		Name:                 due.Name,
		ServerURL:            due.ServerURL,
		Expiry:               &due.ExpiresAt,
		HideExpiry:           due.ExpiresByPolicyOnly,
		ExpiryFromAssumedAge: due.ExpiryFromAssumedAge,
		IntegrationInfo:      due.About,
	}

	// StateExpiry means that nothing else is wrong, so a current incident's state takes its place.
	if i, current := p.incidentsByKey[due.Key]; current {
		m.State = i.State
		m.Reason = i.Reason
		m.Since = i.Since
	} else if due.OnlyProblem && due.Severity == account.SeverityWarning && p.receiverIsReadByPeople() {
		// An incident that only warns of the expiry is omitted for this receiver, so the reminder shows that incident's state and reason.
		m.State = string(account.StateExpiring)
		m.Reason = string(account.ReasonExpiring)
	}
	return m
}

// remindOfGroup adds one reminder for many passwords of a pod that expire on the same day.
func (p *planner) remindOfGroup(passwords []ExpiringPassword) {
	first := passwords[0]
	m := p.groupReminderOf(passwords)
	keys := keysOfPasswords(passwords)

	// If the open reminder with this key covers other passwords, which expire at another hour of that day, this group gets its own key.
	// Otherwise it would replace their alert.
	isOther := func(member string) bool { return !slices.Contains(keys, member) }
	if e := p.sentLog.Entries[m.ProblemKey]; !e.Resolved && slices.ContainsFunc(p.remainingMembers(m.ProblemKey, e), isOther) {
		m.ProblemKey += "/" + first.Name
	}

	p.announceGroupReminder(m, first, keys)
}

func keysOfPasswords(passwords []ExpiringPassword) (keys []string) {
	for _, password := range passwords {
		keys = append(keys, password.Key)
	}
	return keys
}

// announceGroupReminder announces the reminder m for the passwords with the given keys. It gives m an ID, and continues the thread that is
// open for m.ProblemKey, if there is one.
func (p *planner) announceGroupReminder(m receiver.Message, first ExpiringPassword, keys []string) {
	m.ID = fmt.Sprintf("%s/%d/%d", m.ProblemKey, first.ThresholdDays, p.now.Unix())
	m.Thread = p.sentLog.Entries[m.ProblemKey].openThread()
	p.announceExpiryReminder(m, first.expiryDate(), keys)
}

// groupReminderOf returns the reminder for a group of passwords, without an ID.
func (p *planner) groupReminderOf(passwords []ExpiringPassword) receiver.Message {
	first := passwords[0]
	key := keyOf("expiry", first.Mount, estate.PodHostPort(first.ServerURL), first.expiryDate())
	verb := "expire"
	if first.ExpiresByPolicyOnly {
		key += "/max-age"
		verb = "reach their maximum age"
	}
	noun := "passwords"
	if first.OfWatchedUser {
		key += "/watched"
		noun = "passwords of watched users"
	}

	var members []Member
	for _, password := range passwords {
		members = append(members, Member{
			IncidentKey: password.Key,
			Text:        password.Text,
			GroupMember: receiver.GroupMember{
				Name:            password.Name,
				State:           p.findings.StatesByKey[password.Key],
				RepairCommand:   password.RepairCommand,
				IntegrationInfo: password.About,
			},
		})
	}

	problem := fmt.Sprintf("%d %s %s %s", len(passwords), noun, verb, inDays(first.ThresholdDays))
	return receiver.Message{
		ProblemKey:           key,
		Kind:                 receiver.Expiry,
		Severity:             first.Severity,
		State:                StateExpiry,
		Title:                p.findings.podTitle(first.Mount, first.ServerURL, problem),
		Text:                 groupMessageText("", members),
		RepairCommand:        sharedRepairCommand(members),
		Time:                 p.now,
		Since:                p.now,
		Mount:                first.Mount,
		ServerURL:            first.ServerURL,
		IntegrationInfo:      sharedIntegrationInfo(members),
		Expiry:               &first.ExpiresAt,
		HideExpiry:           first.ExpiresByPolicyOnly,
		ExpiryFromAssumedAge: slices.ContainsFunc(passwords, func(e ExpiringPassword) bool { return e.ExpiryFromAssumedAge }),
		GroupMembers:         listedMembers(members),
		MemberCount:          len(members),
	}
}

// announceExpiryReminder adds the expiry reminder m, and records it as an open incident. For a group, members holds the keys of its passwords.
func (p *planner) announceExpiryReminder(m receiver.Message, day string, members []string) {
	before := p.sentLog.Entries[m.ProblemKey]
	fingerprint := StateExpiry + "/" + day
	e := before.afterMessageSent(fingerprint, p.now).withNewID(m.ID).afterReopening()
	e.Thread = m.Thread
	e.Title, e.QuotedOracleText = e.inheritedTitleAndQuote(before, m.Title, m.OracleQuote, m.Severity)

	e.Fingerprint = fingerprint
	e.State = m.State
	e.Reason = m.Reason
	e.Severity = m.Severity
	e.Mount = m.Mount
	e.Name = m.Name
	e.ServerURL = m.ServerURL
	e.About = m.IntegrationInfo
	e.Since = p.now
	e.Members = members
	e.ExpiryDate = day

	// This comes last, because it compares the new severity and kind with the earlier ones.
	e.EndedAlerts = e.endedAlertsAfter(before, p.now)
	p.sentLog.Entries[m.ProblemKey] = e

	m.ID = e.OpeningMessageID
	m.ReplacedAlert = e.replacedAlert(before)
	p.messages = append(p.messages, m)
}

func inDays(days int) string {
	if days == 1 {
		return "within a day"
	}
	return fmt.Sprintf("within %d days", days)
}
