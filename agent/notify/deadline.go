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
const unusedPasswordCaveat = " Some passwords may still be stored, but applications have read only tokens for 35 days. Vault cannot tell whether an " +
	"application keeps its own copy of a password, or whether a rarely run job still needs a password."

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
	const forStored = "a signer (a private key in Vault), and let their applications read tokens. For a connector, you can use a client secret " +
		"instead. Then remove the passwords."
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
		advice = estate.WatchedDeadlineAdvice + " The watched users are " + usererror.SomeOf(watched) + ". Give the other integrations " + forStored
	}
	return "Applications that log in by password may lose access on " + displayDateText(end) + ", when Oracle is reported to start requiring OAuth tokens. " +
		advice + " The date is unconfirmed, and an administrator can change or clear it (password_end_date in the mount's config)."
}

// deadlineCloseReason returns the outcome and the text of the message that ends a deadline incident. The outcome is "" if the incident ends
// because no integration needs a password any more.
func (p *planner) deadlineCloseReason(key string, e SentIncident) (receiver.CloseReason, string) {
	end, isSet := p.findings.PasswordEndDateByMount[e.Mount]
	switch {
	case !isSet:
		return receiver.Closed, "Somebody has cleared password_end_date, so the mount no longer has a deadline for switching to tokens."
	case key != deadlineKey(e.Mount, end):
		return receiver.Closed, "The deadline for switching to tokens was changed to " + displayDateText(end) + "."
	case !p.now.Before(end):
		return receiver.Closed, "The deadline for switching to tokens has arrived, so these reminders end. Some integrations may still need " +
			"their passwords. If Oracle rejects a password, you get a separate notification."
	case p.findings.receiverScope != nil:
		return "", "No integration that this receiver's match selects needs a password any more." + unusedPasswordCaveat
	}
	return "", "No integration needs a password any more." + unusedPasswordCaveat
}

func displayDateText(at time.Time) string { return at.UTC().Format(clock.DateLayout) }
