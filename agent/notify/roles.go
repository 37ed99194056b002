package notify

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// roleChangeMaxAge is the age up to which a role change is announced. It matches how long the engine reports the change.
const roleChangeMaxAge = 35 * account.Day

// addRoleChange adds the last change of the Oracle roles of an integration's user. Each change gets its own incident key. With a shared
// key, its message could replace a pending message or be merged into an open alert.
func (f *Findings) addRoleChange(status estate.Status, now time.Time) {
	change := status.RolesChange
	if change == nil || now.Sub(change.Time) > roleChangeMaxAge {
		return
	}

	text := "Applications may have gained or lost access, because roles changed in Oracle. " +
		"If the change was not planned, undo it in Fusion's Security Console."
	if len(change.Added) > 0 {
		text += "\nAdded: " + strings.Join(change.Added, ", ")
	}
	if len(change.Removed) > 0 {
		text += "\nRemoved: " + strings.Join(change.Removed, ", ")
	}

	// The hash distinguishes two changes within one second.
	hash := sha256.Sum256(fmt.Append(nil, change.Username, change.Added, change.Removed))
	event := fmt.Sprintf("%d-%.4x", change.Time.Unix(), hash)

	about := integrationInfoOf(status)
	about.Username = change.Username // it may be the standby
	f.RoleChanges = append(f.RoleChanges, Incident{
		Key:       keyOf("roles", status.Mount, status.Name, event),
		State:     StateRolesChanged,
		Severity:  account.SeverityWarning,
		Title:     f.entryTitle(status.Mount, status.Name, status.ServerURL, "roles of "+change.Username+" changed"),
		Text:      text,
		Since:     change.Time,
		Mount:     status.Mount,
		Name:      status.Name,
		ServerURL: status.ServerURL,
		About:     about,
	})
}

// announceRoleChanges announces each role change once. The same change of many users on a pod becomes one message.
func (p *planner) announceRoleChanges() {
	messages := slices.Clone(p.sentLog.DelayedRoleMessages)
	sameChange := func(i Incident) string { return keyOf("roles", i.Mount, estate.PodHostPort(i.ServerURL), i.Text) }
	for _, batch := range splitIntoMessageBatches(p.recordNewRoleChanges(), sameChange) {
		i := batch[0]
		if len(batch) > 1 {
			i = p.mergeIncidents(batch)
			i.Key = batch[0].Key + "/group"
			i.Title = p.findings.podTitle(i.Mount, i.ServerURL, fmt.Sprintf("roles of %d users changed", len(batch)))
		}
		messages = append(messages, messageOf(i, receiver.Roles, p.findings.idOnServer(i.ServerURL, i.Key), "", p.now))
	}

	// During quiet hours the finished messages wait in the sent log. The engine reports only a user's last change, so building them later
	// would miss a role that was granted and revoked overnight.
	if p.inQuietHours {
		p.sentLog.DelayedRoleMessages = messages
		return
	}

	p.messages = append(p.messages, messages...)
	p.sentLog.DelayedRoleMessages = nil
}

// recordNewRoleChanges adds the role changes that are new to the receiver to the sent log, and returns them. It forgets those that are too
// old to be found again.
func (p *planner) recordNewRoleChanges() (changes []Incident) {
	maps.DeleteFunc(p.sentLog.RoleChangeTimes, func(_ string, at time.Time) bool {
		return p.now.Sub(at) > roleChangeMaxAge+account.Day
	})

	for _, i := range p.findings.RoleChanges {
		if _, recorded := p.sentLog.RoleChangeTimes[i.Key]; recorded || !p.wants(i.Severity) {
			continue
		}

		if p.sentLog.RoleChangeTimes == nil {
			p.sentLog.RoleChangeTimes = map[string]time.Time{}
		}
		p.sentLog.RoleChangeTimes[i.Key] = i.Since
		changes = append(changes, i)
	}
	return changes
}
