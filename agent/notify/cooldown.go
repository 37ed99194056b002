package notify

import (
	"maps"
	"math"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
)

const (
	// Cooldown is the minimum time between identical messages about one incident, except for a lock or the start of a critical one. If a
	// non-critical incident keeps coming back (flapping), the longer FlapCooldown applies instead.
	Cooldown = 15 * time.Minute

	// FlapThreshold is how often an incident must come back to count as flapping. Each return must be within a day of the last.
	FlapThreshold = 2

	// FlapCooldown is how long a problem that keeps coming back must stay away before its incident is resolved.
	FlapCooldown = 4 * time.Hour
)

// Besides fingerprints, SentIncident.SentAtByFingerprint has these keys.
const (
	recentResolvedKey      = "over"     // the incident was reported as resolved
	recentEasedKey         = "easier"   // the incident was reported as no longer critical
	recentFailedReleaseKey = "released" // the rejection of a repair's login was reported; see SentIncident.withFailedRepairReported
	recentPodAdviceKey     = "pod"      // an outage was reported with the advice for the whole pod
)

// afterMessageSent returns a copy of e that records a message with this fingerprint as sent now.
func (e SentIncident) afterMessageSent(fingerprint string, now time.Time) SentIncident {
	recent := map[string]time.Time{fingerprint: now}
	for other, at := range e.SentAtByFingerprint {
		if other != fingerprint && elapsed(at, now) < account.Day {
			recent[other] = at
		}
	}

	e.SentAtByFingerprint = recent
	e.LastSentAt = now
	e.ChangeSentAt = now
	e.ProblemGoneSince = time.Time{}
	return e
}

// sentWithin reports whether a message with this fingerprint was sent less than period ago.
func (e SentIncident) sentWithin(period time.Duration, fingerprint string, now time.Time) bool {
	at, sent := e.SentAtByFingerprint[fingerprint]
	return sent && elapsed(at, now) < period
}

// withFlapCounted returns e with Flaps incremented if the same problem was announced within the last day, and with Flaps reset otherwise.
func (e SentIncident) withFlapCounted(fingerprint string, now time.Time) SentIncident {
	if e.sentWithin(account.Day, fingerprint, now) {
		e.Flaps++
	} else {
		e.Flaps = 0
	}
	return e
}

// flapping reports whether the incident keeps coming back. The message that resolves such an incident is delayed.
func (e SentIncident) flapping() bool { return e.Flaps >= FlapThreshold }

// inCooldownFor reports whether the announcement of i must wait because of the recent messages that e records. The wait limits the messages
// about a problem that comes and goes.
func (e SentIncident) inCooldownFor(i Incident, now time.Time) bool {
	critical := i.Severity == account.SeverityCritical
	cooldown := Cooldown
	if e.flapping() && !critical {
		cooldown = FlapCooldown
	}
	repeated := e.sentWithin(cooldown, i.fingerprint(), now)

	switch {
	case critical && !e.isOpenCriticalProblem():
		// The start of a critical problem never waits.
		return false
	case critical && i.State == string(account.StateLocked) && !i.isGroup():
		// Neither does a lock, because whoever has just unlocked the user takes it for repaired. The message in between has its own cooldown.
		return false
	case !critical && e.isOpenCriticalProblem():
		// A drop from critical to a lower severity waits if the last such drop was recent, or if the problem keeps coming back.
		return e.sentWithin(Cooldown, recentEasedKey, now) || (e.flapping() && repeated)
	}
	return repeated
}

// withoutCooldown returns e without the record of its last announcement, so that the same problem can be announced again at once.
func (e SentIncident) withoutCooldown() SentIncident {
	e.SentAtByFingerprint = maps.Clone(e.SentAtByFingerprint)
	delete(e.SentAtByFingerprint, e.Fingerprint)
	return e
}

// withoutWarningHistory returns e without the records of earlier warnings, so that they count as new when they return.
func (e SentIncident) withoutWarningHistory() SentIncident {
	e.SentAtByFingerprint = maps.Clone(e.SentAtByFingerprint)
	maps.DeleteFunc(e.SentAtByFingerprint, func(fingerprint string, _ time.Time) bool {
		return fingerprint != e.Fingerprint && strings.HasSuffix(fingerprint, "/"+string(account.SeverityWarning))
	})
	return e
}

// maxClockSkew is how far a recorded time may lie in the future and still count as recent.
const maxClockSkew = time.Hour

// elapsed returns the age of a timestamp. A timestamp far in the future came from a wrong clock, and counts as very old.
func elapsed(at, now time.Time) time.Duration {
	age := now.Sub(at)
	if age < -maxClockSkew {
		return math.MaxInt64
	}
	return max(age, 0)
}
