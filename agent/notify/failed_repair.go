package notify

import (
	"maps"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

// This file tells people of a login that has failed after a release, a rotation, an unlock or a reset of Oracle's count, although the
// problem is the one they know. They may have stopped applications until the engine has logged in.

// repairFailed reports whether Oracle has rejected the login of a release, or of the rotation that repairs a pair.
func (i Incident) repairFailed() bool { return i.Symptom.ReleaseRefused || i.Symptom.RotationUnproved }

// missesLastTry reports whether i has such a login, and no message about the open entry e has followed it.
func (e SentIncident) missesLastTry(i Incident, now time.Time) bool {
	told, found := e.Recent[releasedFingerprint]
	toldToday := told.After(e.Changed) && elapsed(told, now) < account.Day
	if e.Fingerprint == lockedByEndedPassword && toldToday {
		return false // the engine tries again after each lock that ends by itself
	}
	return (found || i.repairFailed()) && i.Symptom.LastTry.After(told)
}

// withLastTry returns e with the last login of i recorded as told, if a later one would be such a login. It records the time of the login,
// because Vault's clock may differ from the agent's.
func (e SentIncident) withLastTry(i Incident) SentIncident {
	_, found := e.Recent[releasedFingerprint]
	if !i.Symptom.LastTry.IsZero() && (found || i.repairFailed() || i.Symptom.LastAttempt) {
		recent := map[string]time.Time{}
		maps.Copy(recent, e.Recent)
		recent[releasedFingerprint] = i.Symptom.LastTry
		e.Recent = recent
	}
	return e
}

// announceLastTry announces i again in its thread. A member of a group counts as not named instead, so it is announced within an hour.
func (p *planner) announceLastTry(i Incident, e SentIncident) {
	p.sentLog.Entries[i.Key] = e.withLastTry(i)
	if group := p.sentLog.Entries[e.Group]; group.isOpen() {
		p.sentLog.Entries[e.Group] = group.withoutNamed(e.Group, func(member string) bool { return member == i.Key })
		return
	}
	p.announceAgain(i)
}
