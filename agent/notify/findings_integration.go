package notify

import (
	"cmp"
	"strconv"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// unconfirmedAfter is how long a password change may be unconfirmed before that becomes an incident. A slow directory takes less time.
const unconfirmedAfter = 2 * time.Minute

// addIntegration records an integration's state and expiry, and adds an incident if it has a problem that nothing else reports.
func (f *Findings) addIntegration(status estate.Status, failing failingByHost, faults incidentSuppressors, now time.Time) {
	key := keyOf("integration", status.Mount, status.Name)
	f.StatesByKey[key] = string(status.State)
	f.noteVerified(key, status.StateSince, status.LastCheck)
	if status.State == account.StatePaused {
		f.PauseMessages[key] = status.Message
	}
	if status.Access == account.AccessToken {
		f.HasNoPasswordByKey[key] = true
	}
	if status.Watched() {
		f.WatchedUserKeys[key] = true
	}

	if mayBeUnreachable(status, now) {
		failing.add(maybeUnreachableIncidentOf(key, status, now))
	}
	expiryIsCritical := f.addExpiry(key, status, now)
	if status.NeedsNoRepair() { // the list of its pod reports an unknown expiry
		return
	}

	signer := status.FaultySigner()
	switch {
	case isInconclusive(status, now), faults.briefModuleErrors[status.Name]:
		f.IncidentKeysToKeepOpen[key] = true
	case status.Reason == account.ReasonExpiring && (expiryIsCritical || status.RotatesInTime(now) || status.FreezeDefersReminder(now)):
		// No warning is needed: a critical expiry reminder is sent instead, a rotation will replace the password in time, or it is too early.
	case status.DirectoryExpiring:
		// The directory's own password is expiring, and the reminders about that password report the problem.
	case faults.failingSigners[signer]:
		// The signer is reported once, not for each of its integrations. An earlier incident of the integration stays open meanwhile,
		// unless the integration is ok or expiring.
		if status.State != account.StateOK && status.State != account.StateExpiring {
			f.IncidentKeysToKeepOpen[key] = true
		}
	case status.Unreachable() && !status.Watched(): // no request of a watched user reaches the pod, so it is no part of an outage
		failing.add(hostIncidentOf(key, status, now))
	default:
		incident := incidentOf(key, status, now)
		incident.Title = f.entryTitle(status.Mount, status.Name, status.ServerURL, problemName(incident.State, incident.Reason))
		f.Incidents = append(f.Incidents, incident)
	}
}

// isInconclusive reports whether a status neither justifies an incident of its own yet, nor proves that an earlier incident is over.
func isInconclusive(status estate.Status, now time.Time) bool {
	beganWithin := func(period time.Duration) bool {
		return status.StateSince != nil && now.Sub(*status.StateSince) < period
	}

	switch {
	case status.Reason == account.ReasonStorageFailing: // failing storage is reported once, for the whole mount
		return true
	case status.Watched() && status.State == account.StateUnchecked: // the directory's incident says that watched users cannot be seen
		return true
	case status.Reason == account.ReasonExpiring && !status.Critical(): // past the expiry, the status is outdated
		return status.PastExpiry(now)
	case status.Reason == account.ReasonUnconfirmed && !status.Critical():
		return beganWithin(unconfirmedAfter)
	}
	return status.InPlannedChange(now) && beganWithin(estate.PlannedChangeTimeout)
}

// incidentOf returns the incident for the problem that a status shows, without a title, which the member of an outage does not need.
func incidentOf(key string, status estate.Status, now time.Time) Incident {
	// An expiry that Oracle does not enforce is misleading, unless the problem is that the password is past its maximum age.
	unenforcedExpiry := status.ExpiresByPolicyOnly() && status.Reason != account.ReasonPastMaxAge

	incident := Incident{
		Key:                       key,
		LastEventSeq:              strconv.FormatInt(status.LastEventSeq, 10),
		State:                     string(status.State),
		Reason:                    string(status.Reason),
		Severity:                  status.Severity,
		Text:                      status.Message,
		RepairCommand:             status.RepairCommand,
		Mount:                     status.Mount,
		Name:                      status.Name,
		ServerURL:                 status.ServerURL,
		About:                     integrationInfoOf(status),
		Expiry:                    status.Expiry,
		Symptom:                   status.Symptom(),
		Groupable:                 true,
		HideExpiry:                status.PasswordEndedBeforeExpiry(now) || unenforcedExpiry,
		ExpiryFromAssumedAge:      status.ExpiryFromAssumedAge(now),
		PasswordExpiredOrReplaced: status.PasswordExpiredOrReplaced(now),
		InPlannedChange:           status.InPlannedChange(now),
	}
	if status.StateSince != nil {
		incident.Since = *status.StateSince
	}

	// The password was never checked, and a hold without an end prevents the check until a person acts, so this needs a warning.
	heldUntilReleased := status.Held && status.HeldUntil == nil
	if status.Reason == account.ReasonNeverChecked && !status.Critical() && heldUntilReleased {
		incident.Severity = account.SeverityWarning
	}
	return incident
}

// hostIncidentOf returns the incident of an integration whose last check got no answer. Its ServerURL is that of the host that did not
// answer.
func hostIncidentOf(key string, status estate.Status, now time.Time) Incident {
	incident := incidentOf(key, status, now)
	incident.ServerURL = cmp.Or(status.FailingDomainURL, incident.ServerURL)
	return incident
}

func integrationInfoOf(status estate.Status) receiver.IntegrationInfo {
	return receiver.IntegrationInfo{Username: status.Username, Owner: status.Owner, Description: status.Description}
}

// mayBeUnreachable reports whether the last check of an integration has failed, and further checks will show whether it is unreachable.
// The check of a watched user says nothing about the pod, because it asks only the identity domain.
func mayBeUnreachable(status estate.Status, now time.Time) bool {
	checked := status.State.LoginWorks() || status.State == account.StateUnchecked
	return status.InconclusiveCheckCount > 0 && checked && !status.Watched() && !status.HeldAt(now) && !status.IsPausedAt(now)
}

// maybeUnreachableIncidentOf returns the incident of an integration that may be unreachable, for FailingHost.Failing. The incident has the lowest
// severity, and begins at the integration's last check.
func maybeUnreachableIncidentOf(key string, status estate.Status, now time.Time) Incident {
	incident := hostIncidentOf(key, status, now)
	incident.SuspectedUnreachable = true
	incident.Severity = account.SeverityOK
	incident.Since = *cmp.Or(status.LastCheck, &now)
	return incident
}
