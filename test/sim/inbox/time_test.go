//go:build sim

package inbox_test

import (
	"slices"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

const (
	// skipInterval is the interval of the agent during skip.
	skipInterval = 10 * time.Minute
	// idlePollPeriod is how often the agent reads the report in idle time while the engine writes nothing.
	idlePollPeriod = 6 * time.Hour
)

// pass lets time pass while the agent polls at its default interval.
func (s *site) pass(length time.Duration) { s.wait(config.Defaults().Interval, length) }

// skip is like pass with fewer polls, for weeks in which only dates approach.
func (s *site) skip(length time.Duration) { s.wait(skipInterval, length) }

// wait lets time pass while the agent polls. A long wait without a fault is idle time, unless it ends within the story's first day.
func (s *site) wait(interval, length time.Duration) {
	end := time.Now().Add(length)
	advance := func(d time.Duration) { s.pollEvery(interval, d) }
	if end.Sub(s.began) <= day || mounttest.HasFault(s.pod) {
		advance(length)
		return
	}

	mounttest.Idle(length, advance, func(pace mounttest.Pace) {
		s.idle = pace != mounttest.DefaultPace
		if s.hasDomain() {
			s.Put("config", pace.Config())
		}

		if s.idle && length > 7*day { // idle weeks have fewer checks and polls too
			s.checkDailyUntil(end.Add(-3 * time.Hour))
			interval = skipInterval
		}
	})
}

// checkDailyUntil gives each integration a policy with daily checks. It restores the default policy at what would have been the first
// usual check after end, because mails show the minutes of later checks.
func (s *site) checkDailyUntil(end time.Time) {
	s.readReport()
	s.Put("policies/daily", fields{"check_period": "1d"})
	for _, status := range s.snapshot().Mounts[0].Statuses {
		slot := *status.NextCheck
		for slot.Before(end) {
			slot = account.Policy{CheckPeriod: s.period}.NextCheckSlot(status.Name, slot)
		}

		s.Patch("integrations/"+status.Name, fields{"policy": "daily"})
		time.AfterFunc(time.Until(slot), func() {
			s.Put("check/"+status.Name, nil)
			s.Patch("integrations/"+status.Name, fields{"policy": "default"})
		})
	}
}

func (s *site) setPeriods(checks, lookups string) {
	s.Patch("policies/default", fields{"check_period": checks})
	s.Put("config", fields{"lookup_period": lookups})
}

func (s *site) hasDomain() bool {
	return slices.ContainsFunc(s.snapshot().Mounts[0].Directories, func(d estate.Directory) bool {
		return d.Type == string(oracle.IdentityDomain)
	})
}

// pollEvery lets time pass while the agent polls. In idle time it leaves out most reads that would find no change. The notifier still
// looks at each interval, so that reminders come at the same instants.
func (s *site) pollEvery(interval, length time.Duration) {
	for end := time.Now().Add(length); time.Now().Before(end); {
		next := time.Now().Truncate(interval).Add(interval)
		s.Advance(time.Until(clock.Earlier(next, end)))
		if next.After(end) {
			return
		}

		if !s.idle || s.written.Load() || next.Equal(next.Truncate(idlePollPeriod)) {
			s.readReport()
		}
		s.look()
	}
}

func (s *site) poll() {
	s.readReport()
	s.look()
}

func (s *site) readReport() {
	s.written.Store(false)
	mount := s.snapshot().Mounts[0]
	report, err := s.engine.ReadStatusReport(s.T.Context(), mountPath, mount.Revision, "")
	s.must(err)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.mount = mount.WithReport(report)
}

// look lets the notifier send what is due.
func (s *site) look() {
	s.notifier.QueueNewMessages(time.Now())
	synctest.Wait()
	s.pod.ForgetRequests()
}
