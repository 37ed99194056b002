package notify

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// addUnknownExpiries adds a list for each pod that has passwords whose expiry is unknown. It has them whatever else their status shows, so
// that no other problem ends it, and it hides none.
func (f *Findings) addUnknownExpiries(mount estate.Mount) {
	byPod := map[string][]estate.Status{}
	for _, s := range mount.Statuses {
		if s.ExpiryUnknown {
			pod := estate.PodHostPort(s.ServerURL)
			byPod[pod] = append(byPod[pod], s)
		}
	}

	for pod, statuses := range byPod {
		var members []Member
		var stored []time.Time
		for _, s := range statuses {
			member := listMemberOf(s)
			member.RepairCommand = wording.DateCommand(shell.Mount(s.Mount), s.Name)
			members = append(members, member)
			if s.PasswordSet != nil {
				stored = append(stored, *s.PasswordSet)
			}
		}

		incident := Incident{
			Key:       keyOf("undated", mount.Path, pod),
			State:     StateExpiryUnknown,
			Reason:    string(account.ReasonExpiryUnknown),
			Severity:  account.SeverityWarning,
			Mount:     mount.Path,
			ServerURL: statuses[0].ServerURL,
			Title:     f.podTitle(mount.Path, pod, "password expiry unknown"),
			Text: "Applications may lose access without a reminder, because Vault does not know when these passwords were set, or when they expire. " +
				"For each integration, run the command with the date on which its password was set in Fusion. " + wording.NoGuessAdvice,
		}
		if len(stored) > 0 {
			incident.Since = slices.MinFunc(stored, time.Time.Compare)
		}
		f.Incidents = append(f.Incidents, incident.withListMembers(members))
	}
}
