package notify

import (
	"maps"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file tells people of a login that has failed after a release, a rotation, an unlock or a reset of Oracle's count, although the
// problem is the one they know. They may have stopped applications until the engine has logged in.

// repairFailed reports whether Oracle has rejected the login of a release, or of the rotation that repairs a pair.
func (i Incident) repairFailed() bool {
	return i.Symptom.RefusedAfterRelease || i.Symptom.NewPasswordRefused
}

// hasUnreportedFailedRepair reports whether i has such a login, and no message about the open entry e has followed it.
func (e SentIncident) hasUnreportedFailedRepair(i Incident, now time.Time) bool {
	told, found := e.SentAtByFingerprint[recentFailedReleaseKey]
	toldToday := told.After(e.ChangeSentAt) && elapsed(told, now) < account.Day
	if e.Fingerprint == endedPasswordFingerprint && toldToday {
		return false // the engine tries again after each lock that ends by itself
	}
	return (found || i.repairFailed()) && i.Symptom.PasswordRefusedAt.After(told)
}

// withFailedRepairReported returns e with the last login of i recorded as told, if a later one would be such a login. It records the time of the login,
// because Vault's clock may differ from the agent's.
func (e SentIncident) withFailedRepairReported(i Incident) SentIncident {
	_, found := e.SentAtByFingerprint[recentFailedReleaseKey]
	if !i.Symptom.PasswordRefusedAt.IsZero() && (found || i.repairFailed() || i.Symptom.HasOneAttemptLeft) {
		recent := map[string]time.Time{}
		maps.Copy(recent, e.SentAtByFingerprint)
		recent[recentFailedReleaseKey] = i.Symptom.PasswordRefusedAt
		e.SentAtByFingerprint = recent
	}
	return e
}

// announceFailedRepair announces i again in its thread. A member of a group counts as not named instead, so it is announced within an hour.
func (p *planner) announceFailedRepair(i Incident, e SentIncident) {
	p.sentLog.Entries[i.Key] = e.withFailedRepairReported(i)
	if group := p.sentLog.Entries[e.Group]; group.isOpen() {
		p.sentLog.Entries[e.Group] = group.withMembersUnannounced(e.Group, func(member string) bool { return member == i.Key })
		return
	}
	p.announceAgain(i)
}
