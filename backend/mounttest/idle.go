package mounttest

import (
	"os"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

const (
	// activeTime is how long a wait keeps the default pace, for the consequences of what has just happened.
	activeTime = 10 * time.Minute
	// shortWait is the length up to which a whole wait keeps the default pace.
	shortWait = 30 * time.Minute
)

// A Pace is a lookup_period. Rounds of lookups are most of the cost of a wait.
type Pace time.Duration

// DefaultPace is the pace of a mount with default settings.
const DefaultPace = Pace(store.DefaultLookupPeriod)

// Config returns the fields of config that set the pace.
func (p Pace) Config() map[string]any {
	return map[string]any{"lookup_period": time.Duration(p).String()}
}

// Idle lets d pass by calling advance, and makes a long wait cheap. After the first minutes it calls setPace with up to an hour, and at
// the end with DefaultPace. setPace configures the mount, and may slow down other periodic work. If FULL_PACE is set, as in make soak,
// the whole wait keeps the default pace.
//
// Time with a fault is not idle, so call advance itself while one lasts or is armed.
func Idle(d time.Duration, advance func(time.Duration), setPace func(Pace)) {
	if d <= shortWait || os.Getenv("FULL_PACE") != "" {
		advance(d)
		return
	}

	// After a whole number of periods of whole minutes, the rounds continue at the same instants as at the default pace.
	idle := d - activeTime
	rounds := idle/time.Hour + 1
	period := (idle / rounds).Truncate(store.DefaultLookupPeriod)
	idle = idle.Truncate(period)

	advance(d - idle)
	setPace(Pace(period))
	advance(idle)
	setPace(DefaultPace)
}

// Idle is like Advance, for a long wait of a mount with an identity domain and the default lookup_period.
func (m *Mount) Idle(d time.Duration) {
	if HasFault(m.Sim.Pod()) {
		m.Advance(d)
		return
	}
	Idle(d, m.Advance, func(p Pace) { m.Put("config", p.Config()) })
}

// HasFault reports whether the pod or its identity domain is down, or has an injected fault.
func HasFault(pod *oraclesim.Pod) bool {
	return len(pod.Faults()) > 0 || pod.IsDown() || pod.IsDomainDown()
}
