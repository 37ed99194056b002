package notify

import (
	"maps"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file reports failed repairs: logins that Oracle has rejected after a release, a rotation, an unlock or a reset of its count of
// failed logins. The problem is unchanged, which normally causes no message. But people may have stopped applications until the engine has
// logged in, and are waiting for the result.

// repairLoginRefused reports whether Oracle has rejected the login of a release, or of the rotation that repairs a pair.
func (i Incident) repairLoginRefused() bool {
	return i.Symptom.RefusedAfterRelease || i.Symptom.NewPasswordRefused
}

// hasUnreportedFailedRepair reports whether Oracle has rejected the login after a repair of i, and no message about the open entry e has
// reported that rejection.
func (e SentIncident) hasUnreportedFailedRepair(i Incident, now time.Time) bool {
	told, found := e.SentAtByFingerprint[recentFailedReleaseKey]
	toldToday := told.After(e.ChangeSentAt) && elapsed(told, now) < account.Day
	if e.Fingerprint == endedPasswordFingerprint && toldToday {
		return false // report once a day, because the engine tries again after each lock that ends by itself
	}
	return (found || i.repairLoginRefused()) && i.Symptom.PasswordRefusedAt.After(told)
}

// withFailedRepairReported returns e with the last rejected login of i recorded as reported, so that a later rejection counts as a failed
// repair. It does so only if a repair has failed, a rejection is already recorded, or the user has one attempt left. It records the time of
// the login instead of the current time, because Vault's clock may differ from the agent's.
func (e SentIncident) withFailedRepairReported(i Incident) SentIncident {
	_, found := e.SentAtByFingerprint[recentFailedReleaseKey]
	if !i.Symptom.PasswordRefusedAt.IsZero() && (found || i.repairLoginRefused() || i.Symptom.NextFailedLoginLocks) {
		recent := map[string]time.Time{}
		maps.Copy(recent, e.SentAtByFingerprint)
		recent[recentFailedReleaseKey] = i.Symptom.PasswordRefusedAt
		e.SentAtByFingerprint = recent
	}
	return e
}

// announceFailedRepair announces i again in its thread. If i belongs to an open group, it is marked as an unannounced member instead, so
// that a message about the group lists it within an hour.
func (p *planner) announceFailedRepair(i Incident, e SentIncident) {
	p.sentLog.Entries[i.Key] = e.withFailedRepairReported(i)
	if group := p.sentLog.Entries[e.GroupKey]; group.isOpen() {
		p.sentLog.Entries[e.GroupKey] = group.withMembersUnannounced(e.GroupKey, func(member string) bool { return member == i.Key })
		return
	}
	p.announceAgain(i)
}
