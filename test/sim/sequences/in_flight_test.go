//go:build sim

package sequences_test

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// An inFlightLogin is a login that may still reach Oracle.
type inFlightLogin struct {
	until  time.Time
	charge string   // the ID of its charge; empty if its client has given up
	owner  *process // a suspended process that may still store the result; nil if there is none
}

// addInFlight records that a login may still reach Oracle.
func (w *world) addInFlight(name string, f inFlightLogin) {
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	a.inFlight = append(a.inFlight, f)
}

// trackPendingLogins records the pending logins of dead or suspended processes. They may reach Oracle until their deadline.
func (w *world) trackPendingLogins() {
	for name, ledger := range w.ledgers() {
		for _, charge := range ledger.Charges {
			if charge.State != lockout.ChargePending || time.Until(charge.SendDeadline) >= 2*time.Minute {
				continue
			}

			f := inFlightLogin{until: charge.SendDeadline, charge: charge.ID}
			if w.suspended != nil {
				if own, pending := pendingOf(w.suspended.charge(name)); pending && own.ID == charge.ID {
					f.owner = w.suspended
				}
			}

			w.addInFlight(name, f)
		}
	}
}

// clearInFlight is called when p stores a ledger. If p was suspended and has now stored the result of its own login, that login
// can no longer arrive. The engine has to wait only for unanswered logins.
func (w *world) clearInFlight(p *process, name string, stored lockout.Ledger) {
	own, pending := pendingOf(stored)
	w.Lock()
	defer w.Unlock()
	a := w.user(name)
	a.inFlight = slices.DeleteFunc(a.inFlight, func(f inFlightLogin) bool {
		return f.owner == p && (!pending || own.ID != f.charge)
	})
}
