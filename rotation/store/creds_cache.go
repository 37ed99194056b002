package store

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
)

// credsCache keeps the passwords that applications read in the active node's memory. Reading them from storage would cut throughput by a
// third. An entry is removed before each write, and is not cached again until a write has succeeded. The whole cache is cleared after
// maxReadGap without reads, because this process may have been suspended while another node became active.
type credsCache struct {
	mu              sync.RWMutex
	lastReadAt      time.Time                   // time of the last read, accurate to maxReadGap/8
	entries         map[string]IntegrationEntry // nil while the cache is off
	changeCount     int64                       // counts writes and invalidations, so that Read does not cache an entry that changed while it was loaded
	writing         map[string]int              // the number of writes in progress, by integration name
	lastWriteFailed map[string]bool
	writeFailed     chan struct{} // signals a failed write
}

func (s *credsCache) enable() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = map[string]IntegrationEntry{}
	s.changeCount++
}

func (s *credsCache) disable() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = nil
	s.changeCount++
}

func (s *credsCache) clearAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.entries)
	s.changeCount++
}

func (s *credsCache) clearOne(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, name)
	s.changeCount++
}

// maxReadGap is the time without reads after which the cache is cleared. Electing another active Vault node takes at least as long.
const maxReadGap = time.Second

// elapsedIncludingSleep returns the longer of the monotonic and wall-clock intervals, because the monotonic clock may stop during system sleep.
func elapsedIncludingSleep(last, now time.Time) time.Duration {
	return max(now.Sub(last), now.Round(0).Sub(last.Round(0)).Abs())
}

// clearAfterReadGap records a read, and clears the cache if the previous read was too long ago.
func (s *credsCache) clearAfterReadGap(now time.Time) {
	s.mu.RLock()
	pause := elapsedIncludingSleep(s.lastReadAt, now)
	s.mu.RUnlock()
	if pause < maxReadGap/8 {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if elapsedIncludingSleep(s.lastReadAt, now) >= maxReadGap {
		clear(s.entries)
		s.changeCount++
	}
	s.lastReadAt = now
}

// Read returns a cached entry, or loads and caches it. The caller must not modify the entry.
func (s *credsCache) Read(ctx context.Context, name string, load func(context.Context, string) (IntegrationEntry, error)) (IntegrationEntry, error) {
	s.clearAfterReadGap(clock.Monotonic())
	s.mu.RLock()
	entry, found := s.entries[name]
	before := s.changeCount
	s.mu.RUnlock()

	if found {
		return entry, nil
	}

	entry, err := load(ctx, name)
	if err != nil {
		return entry, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.entries != nil && s.changeCount == before && s.writing[name] == 0 && !s.lastWriteFailed[name] {
		s.entries[name] = entry.withOnlyServedSecrets()
	}
	return entry, nil
}

// withOnlyServedSecrets returns the entry with only the passwords that applications read.
func (e IntegrationEntry) withOnlyServedSecrets() IntegrationEntry {
	served := e.withoutSecretsOrAudit()
	served.Password = e.Password
	served.Client = e.Client
	served.ProxyPassword = e.ProxyPassword
	if e.Rotation.progress().Propagating() {
		served.Rotation.Progress = e.Rotation.Progress
	}
	return served
}

// WithConfirmedNewPassword returns the entry to serve to a reader without watch, which cannot be told to wait. While the engine gives the pod
// time to accept a new password that Oracle has confirmed, the result has that password, and the CredentialVersion and CredentialStoredAt that
// it will be stored with. Otherwise the result is e.
func (e IntegrationEntry) WithConfirmedNewPassword() IntegrationEntry {
	if progress := e.Rotation.progress(); progress.Propagating() {
		e.Password = e.Rotation.Progress.Password
		e.CredentialVersion++
		e.CredentialStoredAt = progress.NewPasswordServedSince(clock.Now())
	}
	return e
}

// PasswordUnknown reports whether Oracle may have replaced the password that applications read, by a request whose outcome is not known.
func (e IntegrationEntry) PasswordUnknown() bool {
	return e.Standby == nil && e.Rotation.Phase() == account.PhaseSent
}

// bypassDuringWrite runs the storage operation do. If the key is an integration's, that integration is not cached while the operation runs.
func (s *credsCache) bypassDuringWrite(key string, do func() error) error {
	name, is := strings.CutPrefix(key, integrationPrefix)
	if !is || s == nil {
		return do()
	}
	s.beginWrite(name)
	err := do()
	s.endWrite(name, err == nil)
	return err
}

func (s *credsCache) beginWrite(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writing == nil {
		s.writing = map[string]int{}
		s.lastWriteFailed = map[string]bool{}
	}
	delete(s.entries, name)
	s.writing[name]++
	s.changeCount++
}

func (s *credsCache) endWrite(name string, succeeded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.changeCount++
	s.writing[name]--
	if s.writing[name] == 0 {
		delete(s.writing, name)
	}

	if succeeded {
		delete(s.lastWriteFailed, name)
		return
	}

	s.lastWriteFailed[name] = true
	jobs.Signal(s.writeFailed)
}

func (s *credsCache) failedWrites() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Sorted(maps.Keys(s.lastWriteFailed))
}
