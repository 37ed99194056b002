package estate

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// This file finds the faults that the agent does not announce yet, because they may be transient. A fault is known to last once two of its
// failures are account.LastingFaultThreshold apart.

// mayBeTransient reports whether f is a fault that is not yet known to last. It is false if the first failure lies CauseWindow or more in
// the future. Such a time comes from a clock that was ahead, and would otherwise keep the fault unannounced until then.
func mayBeTransient(f *account.FailureSeries, now time.Time) bool {
	return f != nil && !f.IsLasting() && f.First.Before(now.Add(CauseWindow))
}

// BrieflyUnreachable reports whether the directory is unreachable, and that is not known to last.
func (d Directory) BrieflyUnreachable(now time.Time) bool { return mayBeTransient(d.Failures, now) }

// BrieflyUnreachable reports whether the signer is unreachable, and that is not known to last.
func (s Signer) BrieflyUnreachable(now time.Time) bool {
	return s.Reason == account.SignerReasonUnreachable && mayBeTransient(s.Failures, now)
}

// TransientModuleFaultsByName returns the names of the integrations whose problem is a module's error that may be transient: neither their
// own checks nor those of other integrations of their pod show that it lasts.
func (m Mount) TransientModuleFaultsByName(now time.Time) map[string]bool {
	isTransient := func(s Status) bool { return mayBeTransient(s.moduleFailureSeries(), now) }
	if !slices.ContainsFunc(m.Statuses, isTransient) {
		return nil
	}

	faults := m.moduleFaults(now)
	transient := map[string]bool{}
	for _, s := range m.Statuses {
		transient[s.Name] = isTransient(s)
		for code, module := range s.Modules {
			if !module.Accessible() && faults[podModule{s.Pod(), code}].IsLasting() {
				delete(transient, s.Name)
			}
		}
	}
	return transient
}

// moduleFailureSeries returns the failures of an integration whose problem is a module's error, and otherwise nil. The last failure is at
// LastSuccess, because every accepted login also probes the modules.
func (s Status) moduleFailureSeries() *account.FailureSeries {
	if s.Reason != account.ReasonModuleError || s.StateSince == nil || s.LastSuccess == nil {
		return nil
	}
	return &account.FailureSeries{First: *s.StateSince, Last: *s.LastSuccess}
}

type podModule struct{ pod, moduleCode string }

// moduleFaults returns, for each pod and module, the failures since the module last answered any integration of the pod. It leaves out
// failures older than CauseWindow. A status shows only its last check, so a success that followed such a failure may have been overwritten.
func (m Mount) moduleFaults(now time.Time) map[podModule]account.FailureSeries {
	successes := m.lastSuccessByModule()
	faults := map[podModule]account.FailureSeries{}
	for _, s := range m.Statuses {
		own := s.moduleFailureSeries()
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

// lastSuccessByModule returns when each module last answered the check of any integration.
func (m Mount) lastSuccessByModule() map[podModule]time.Time {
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
