package notify

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// This file announces a mount's password_end_date, with a list of the integrations that still need a password.

// unusedPasswordCaveat is appended to the message that no integration needs a password any more. It says what Vault cannot see.
const unusedPasswordCaveat = " Where a password is still stored, applications have read only tokens for 35 days. " +
	"Vault cannot see copies of it, or a job that has not run lately."

// deadlineKey returns the key of the incident for a mount's deadline. The key contains the date, so that a change of the date ends the
// incident and may begin a new one.
func deadlineKey(mount string, end time.Time) string { return keyOf("deadline", mount, isoDate(end)) }

// addDeadline records the mount's deadline, and adds an incident if that is near and a password is still needed.
func (f *Findings) addDeadline(mount estate.Mount, now time.Time) {
	if mount.PasswordLoginDeadline == nil {
		return
	}

	end := *mount.PasswordLoginDeadline
	f.PasswordEndDateByMount[mount.Path] = end
	begins := end.Add(-estate.DeadlineWarningPeriod)
	if now.Before(begins) || !now.Before(end) {
		return
	}

	var members []Member
	for _, s := range mount.Statuses {
		if s.AppsMayNeedPassword() {
			members = append(members, listMemberOf(s))
		}
	}
	if len(members) == 0 {
		return
	}

	incident := Incident{
		Key:      deadlineKey(mount.Path, end),
		State:    StatePasswordsEnding,
		Severity: account.SeverityWarning,
		Mount:    mount.Path,
		Title:    f.mountTitle(mount.Path, "password logins may end on "+displayDateText(end)),
		Since:    begins,
	}
	f.Incidents = append(f.Incidents, incident.withListMembers(members))
}

// deadlineText returns the text of the list for the deadline end. The advice depends on which members are watched users.
func deadlineText(end time.Time, members []Member) string {
	const forStored = "a signer and let their applications read tokens, or give connectors a client secret. Then remove the passwords."
	var watched []string
	for _, member := range members {
		if member.Watched {
			watched = append(watched, member.Name)
		}
	}

	advice := "Give these integrations " + forStored
	switch {
	case len(watched) == 0:
	case len(watched) == len(members):
		advice = "These users are only watched. " + estate.WatchedDeadlineAdvice + " " + estate.AfterWatchedMoveAdvice
	default:
		advice = estate.WatchedDeadlineAdvice + " That concerns " + usererror.SomeOf(watched) + ". Give the others " + forStored
	}
	return "Applications that log in by password may lose access on " + displayDateText(end) + ", the unconfirmed deadline for tokens. " +
		advice + " An administrator can change or clear password_end_date in the mount's config."
}

// deadlineCloseReason returns the outcome and the text of the message that ends a deadline incident. The outcome is "" if the incident ends
// because no integration needs a password any more.
func (p *planner) deadlineCloseReason(key string, e SentIncident) (receiver.CloseReason, string) {
	end, isSet := p.findings.PasswordEndDateByMount[e.Mount]
	switch {
	case !isSet:
		return receiver.Closed, "The date was changed: the mount has no deadline for tokens any more."
	case key != deadlineKey(e.Mount, end):
		return receiver.Closed, "The date was changed: the deadline for tokens is " + displayDateText(end) + "."
	case !p.now.Before(end):
		return receiver.Closed, "The deadline for tokens has come, and some integrations may still need their passwords. " +
			"If Oracle rejects one, a separate notification says so."
	case p.findings.receiverScope != nil:
		return "", "No integration that this receiver's match selects needs a password any more." + unusedPasswordCaveat
	}
	return "", "No integration needs a password any more." + unusedPasswordCaveat
}

func displayDateText(at time.Time) string { return at.UTC().Format(clock.DateLayout) }
