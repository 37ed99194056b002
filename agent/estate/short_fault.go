package estate

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file finds the faults that are not announced yet, because they may be short; see account.LastingFaultThreshold.

// mayBeTransient reports whether there is a fault that is not known to last. A first failure in the future comes from a clock that was
// ahead, and must not hide the fault until that time.
func mayBeTransient(f *account.FailureSeries, now time.Time) bool {
	return f != nil && !f.IsLasting() && f.First.Before(now.Add(CauseWindow))
}

// BrieflyUnreachable reports whether the directory is unreachable, and that is not known to last.
func (d Directory) BrieflyUnreachable(now time.Time) bool { return mayBeTransient(d.Failures, now) }

// BrieflyUnreachable reports whether the signer is unreachable, and that is not known to last.
func (s Signer) BrieflyUnreachable(now time.Time) bool {
	return s.DisplayState(now) == account.SignerUnreachable && mayBeTransient(s.Failures, now)
}

// TransientFaultIntegrations returns the names of the integrations whose problem is a module's error that is not known to last, either from
// their own checks or from those of their pod.
func (m Mount) TransientFaultIntegrations(now time.Time) map[string]bool {
	isShort := func(s Status) bool { return mayBeTransient(s.moduleFault(), now) }
	if !slices.ContainsFunc(m.Statuses, isShort) {
		return nil
	}

	faults := m.moduleFaults(now)
	short := map[string]bool{}
	for _, s := range m.Statuses {
		short[s.Name] = isShort(s)
		for code, module := range s.Modules {
			if !module.Accessible() && faults[podModule{s.Pod(), code}].IsLasting() {
				delete(short, s.Name)
			}
		}
	}
	return short
}

// moduleFault returns the failures of an integration whose problem is a module's error, and otherwise nil. Each accepted login has
// probed the modules.
func (s Status) moduleFault() *account.FailureSeries {
	if s.Reason != account.ReasonModuleError || s.StateSince == nil || s.LastSuccess == nil {
		return nil
	}
	return &account.FailureSeries{First: *s.StateSince, Last: *s.LastSuccess}
}

type podModule struct{ pod, code string }

// moduleFaults returns the failures of each module since its last success for any integration of the pod. A status shows only its last
// check, so failures before the last CauseWindow are left out: a success after them may no longer show.
func (m Mount) moduleFaults(now time.Time) map[podModule]account.FailureSeries {
	successes := m.moduleSuccesses()
	faults := map[podModule]account.FailureSeries{}
	for _, s := range m.Statuses {
		own := s.moduleFault()
		if own == nil {
			continue
		}

		for code, module := range s.Modules {
			key := podModule{s.Pod(), code}
			for _, failure := range []time.Time{own.First, own.Last} {
				if !module.Accessible() && failure.After(successes[key]) && now.Sub(failure) < CauseWindow {
					faults[key] = faults[key].With(failure)
				}
			}
		}
	}
	return faults
}

// moduleSuccesses returns when each module last answered the check of any integration.
func (m Mount) moduleSuccesses() map[podModule]time.Time {
	successes := map[podModule]time.Time{}
	for _, s := range m.Statuses {
		for code, module := range s.Modules {
			if key := (podModule{s.Pod(), code}); module.Accessible() && s.LastSuccess != nil {
				successes[key] = clock.Later(successes[key], *s.LastSuccess)
			}
		}
	}
	return successes
}
