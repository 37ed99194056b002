package notify

import (
	"cmp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// Member is an integration, directory or signer in a group.
type Member struct {
	IncidentKey string
	Text        string
	Watched     bool // set only in a list
	receiver.GroupMember
}

func memberOf(i Incident) Member {
	return Member{
		IncidentKey: i.Key,
		Text:        i.Text,
		GroupMember: receiver.GroupMember{
			Name:            i.Name,
			State:           i.State,
			Reason:          i.Reason,
			RepairCommand:   i.RepairCommand,
			IntegrationInfo: i.About,
		},
	}
}

func membersOf(incidents []Incident) (members []Member) {
	for _, i := range incidents {
		members = append(members, memberOf(i))
	}
	return members
}

func symptomsOf(incidents []Incident) (symptoms []estate.Symptom) {
	for _, i := range incidents {
		symptoms = append(symptoms, i.Symptom)
	}
	return symptoms
}

// keysOf returns the members' keys, sorted.
func keysOf(members []Member) (keys []string) {
	for _, member := range members {
		keys = append(keys, member.IncidentKey)
	}
	slices.Sort(keys)
	return keys
}

// listedMembers returns the members that a message lists by name.
func listedMembers(members []Member) (listed []receiver.GroupMember) {
	for _, member := range members[:min(len(members), receiver.MaxMembers)] {
		listed = append(listed, member.GroupMember)
	}
	return listed
}

// sharedIntegrationInfo returns the About of a group. Owner is set if all members have the same owner, the others only for a single member.
func sharedIntegrationInfo(members []Member) receiver.IntegrationInfo {
	switch {
	case len(members) == 1:
		return members[0].IntegrationInfo
	case len(members) == 0, slices.ContainsFunc(members, func(m Member) bool { return m.Owner != members[0].Owner }):
		return receiver.IntegrationInfo{}
	}
	return receiver.IntegrationInfo{Owner: members[0].Owner}
}

// sharedRepairCommand returns the command that all members of a group have in common, or "" if they differ.
func sharedRepairCommand(members []Member) string {
	if len(members) == 0 || slices.ContainsFunc(members, func(m Member) bool { return m.RepairCommand != members[0].RepairCommand }) {
		return ""
	}
	return members[0].RepairCommand
}

// groupMessageText returns the text of a message about several members. It begins with advice or, if that is empty, with the first member's text.
// The additional warnings of all members follow, because those warnings get no reminders of their own.
func groupMessageText(advice string, members []Member) string {
	shared := advice
	affected := map[string][]string{}
	for _, member := range members {
		text, warnings := wording.CutOtherWarnings(member.Text)
		shared = cmp.Or(shared, text)
		for _, warning := range warnings {
			affected[warning] = append(affected[warning], member.Name)
		}
	}

	for _, warning := range sortedKeys(affected) {
		if names := affected[warning]; len(names) < len(members) {
			warning = "For " + usererror.SomeOf(names) + ", " + strings.ToLower(warning[:1]) + warning[1:]
		}
		shared += " " + warning
	}
	return shared
}

// announcedMemberKeys returns the members of the group e that a message has named.
func (e SentIncident) announcedMemberKeys() []string {
	if e.AnnouncedMembers == nil { // no member has joined since the announcement, which listed them all
		return e.Members
	}
	return e.AnnouncedMembers
}

// withMembersUnannounced returns the group e, whose key is given, without the members for which drop is true in AnnouncedMembers. A later
// message then announces those members again.
func (e SentIncident) withMembersUnannounced(key string, drop func(member string) bool) SentIncident {
	e.AnnouncedMembers = slices.DeleteFunc(slices.Clone(e.announcedMemberKeys()), drop)
	if len(e.AnnouncedMembers) == 0 {
		// An empty list would be read back from disk as nil, which means that all were announced. The group's key is a placeholder.
		e.AnnouncedMembers = []string{key}
	}
	return e
}

// newMembersNeedMessage reports whether the open group or outage e has members that are not in named, and a message about them is due.
func (p *planner) newMembersNeedMessage(e SentIncident, named, members []string) bool {
	// If an integration has just entered or left the receiver's scope, the team must learn at once which integrations its alert covers.
	handover := slices.ContainsFunc(members, p.findings.enteredOrLeftScope) || slices.ContainsFunc(named, p.findings.enteredOrLeftScope)
	tooSoon := elapsed(e.LastSentAt, p.now) < estate.CauseWindow && !handover
	if p.waitsForQuietHoursEnd(e.Severity) || tooSoon {
		return false
	}
	return slices.ContainsFunc(members, func(key string) bool { return !containsSorted(named, key) })
}

// announceAgain announces an open incident again, in its thread. Unlike announce, it does not count that as a return of the
// problem.
func (p *planner) announceAgain(i Incident) {
	e := p.sentLog.Entries[i.Key]
	e.Thread = e.thread()
	e = e.withNewID(e.BaseMessageID).afterRepeatSent(i, p.now)
	p.sentLog.Entries[i.Key] = e
	p.messages = append(p.messages, messageOf(i, receiver.Trouble, e.OpeningMessageID, e.Thread, p.now))
}
