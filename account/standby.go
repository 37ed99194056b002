package account

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// copyWarningPeriod is how long before the expiry of a standby's password the status warns, because an application may still use a copy of
// that password. The job for copies in deploy/README.md rotates earlier than that.
const copyWarningPeriod = 2 * Day

// standbyInTrouble reports whether a pair's standby needs a person.
func (s Snapshot) standbyInTrouble(now time.Time) bool {
	return s.StandbyStopsRotation(now) || s.StandbyCopyExpiresSoon(now)
}

// StandbyCopyExpiresSoon reports whether the standby's password expires within copyWarningPeriod or has expired, in a pair whose applications may
// still use a copy of that password.
func (s Snapshot) StandbyCopyExpiresSoon(now time.Time) bool {
	return reached(s.standbyExpiryWarnFrom(), now)
}

// standbyExpiryWarnFrom returns when the status starts to warn about the expiry of the standby's password. It returns zero unless Oracle
// enforces that expiry and auto_rotate is off, as it is for a pair whose passwords applications copy.
func (s Snapshot) standbyExpiryWarnFrom() time.Time {
	if s.Standby == nil || !s.Integration.NoAutoRotate || s.Standby.Expiry().IsZero() || s.Standby.maxAgeUnenforced() {
		return time.Time{}
	}
	return s.Standby.Expiry().Add(-copyWarningPeriod)
}

// StandbyStopsRotation reports whether a pair's standby has a problem that stops the next rotation.
func (s Snapshot) StandbyStopsRotation(now time.Time) bool {
	if s.Standby == nil {
		return false
	}
	if s.Standby.PasswordExpired(now) && !s.Standby.Ledger.ShowsLockedOrInactive() && !s.rotationBeginsAt(now).IsZero() {
		return false // a scheduled rotation will replace the standby's expired password
	}
	standby := Judge(*s.Standby, now)
	return standby.critical() || standby.Reason == ReasonLoginsHeld || len(s.StandbyLacks()) > 0
}

// StandbyLacks returns the standby's findings for the modules that applications would lose, or whose rows they would lose, with the next
// rotation.
func (s Snapshot) StandbyLacks() []oracle.Finding {
	if s.Standby == nil {
		return nil
	}
	return s.LostBySwap(s.Standby.EffectiveRecord().Modules)
}

// LostBySwap returns those of the standby's findings that are worse than the current account's, which is the access that applications would
// lose if the accounts were swapped. It returns nil if the current account cannot log in, since no access would be lost.
func (s Snapshot) LostBySwap(standby []oracle.Finding) []oracle.Finding {
	record := s.EffectiveRecord()
	if record.LastLoginResult == LoginRefused || s.Ledger.ShowsProblem() {
		return nil
	}
	current := map[oracle.Module]oracle.ModuleResult{}
	for _, f := range record.Modules {
		current[f.Module] = f.Result
	}
	return slices.DeleteFunc(slices.Clone(standby), func(f oracle.Finding) bool { return !isStandbyResultWorse(f.Result, current[f.Module]) })
}

// isStandbyResultWorse reports whether the standby's result for a module is worse than the current account's. A module for which the current
// account has no result, or an error, is assumed to have rows.
func isStandbyResultWorse(standby, current oracle.ModuleResult) bool {
	if current == oracle.NoPrivilege || current == oracle.Missing {
		return false
	}
	return standby != oracle.Accessible && standby != current
}
