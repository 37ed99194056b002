package notify

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// A list is an incident that names the integrations with a task that takes weeks: the deadline for tokens, or an unknown expiry. It stands
// beside their own incidents. Unlike for an outage, a change of its members causes no message.

// listReminderInterval is the least time between two messages of a list. Five of them fit into estate.DeadlineWarningPeriod.
const listReminderInterval = 14 * account.Day

// isList reports whether the incidents with this state are lists.
func isList(state string) bool { return state == StatePasswordsEnding || state == StateExpiryUnknown }

func listMemberOf(s estate.Status) Member {
	return Member{
		IncidentKey: keyOf("integration", s.Mount, s.Name),
		Watched:     s.Watched(),
		GroupMember: receiver.GroupMember{
			Name:            s.Name,
			State:           string(s.State),
			Reason:          string(s.Reason),
			IntegrationInfo: integrationInfoOf(s),
		},
	}
}

// withListMembers returns the list i with these members. Its About has only their common owner and no user name, so that the e-mail subject
// stays the same when the members change.
func (i Incident) withListMembers(members []Member) Incident {
	i.Members = members
	i.About = receiver.IntegrationInfo{Owner: sharedIntegrationInfo(members).Owner}
	i.RepairCommand = sharedRepairCommand(members)
	if i.State == StatePasswordsEnding {
		i.Text = deadlineText(i.Since.Add(estate.DeadlineWarningPeriod), members)
	}
	return i
}

// narrowLists leaves in each list only the members in the scope, and removes one that has none. It modifies incidents.
func narrowLists(incidents []Incident, s receiverScope) []Incident {
	for n, i := range incidents {
		if isList(i.State) {
			incidents[n] = i.withListMembers(filter(i.Members, func(m *Member) bool { return s[m.IncidentKey] }))
		}
	}
	return slices.DeleteFunc(incidents, func(i Incident) bool { return isList(i.State) && len(i.Members) == 0 })
}
