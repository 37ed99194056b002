package rotation

import (
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
)

const (
	// usageHours is how far back reads are counted.
	usageHours = 24
	// maxReaders bounds the entities remembered of one integration and hour; past it the count is a floor.
	maxReaders = 1000
)

// usage counts who reads credentials, in memory only: a storage write for each read would cost more than
// the read. It starts anew with the process. Its zero value is ready.
type usage struct {
	mu     sync.Mutex
	since  time.Time
	byName map[string]*reads
}

type reads struct {
	last    time.Time
	token   time.Time     // the last request for a token
	watched time.Time     // the last read that asked for the password state
	hours   []hourOfReads // those with reads, in no order, at most usageHours: most names are read in few
	readers []Reader      // the last, in no order
}

type hourOfReads struct {
	hour    int64 // hours since 1970
	count   int64
	readers map[string]bool
}

// usageReport is usage as status shows it.
type usageReport struct {
	LastRead   time.Time
	Reads24h   int64
	Readers24h int
	Since      time.Time
}

// Read notes one read by a Vault entity, and under which name Vault shows it; entity is empty for a root token. It reports whether
// this is the first read for a day.
func (u *usage) Read(name, entity, shown string, now time.Time) (first bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	r := u.reads(name, now)
	first = now.Sub(r.last) > account.Day
	r.last = now
	r.readers = withReader(r.readers, Reader{shown, entity, now.UTC().Truncate(time.Second)})
	slot := r.in(now.Unix() / 3600)
	slot.count++
	if len(slot.readers) < maxReaders {
		slot.readers[entity] = true
	}
	return first
}

func (u *usage) reads(name string, now time.Time) *reads {
	u.start(now)
	if u.byName[name] == nil {
		u.byName[name] = &reads{}
	}
	return u.byName[name]
}

// readToken records a request for a token, and reports whether it is the first for a day.
func (u *usage) readToken(name string, now time.Time) (first bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	r := u.reads(name, now)
	first, r.token = now.Sub(r.token) > account.Day, now
	return first
}

// lastReads returns the later of the stored and the counted reads.
func (u *usage) lastReads(name string, stored checkResults) account.Usage {
	last := account.Usage{Token: stored.tokenRead}
	for _, reader := range stored.readers {
		last.Password = clock.Later(last.Password, reader.Time)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if r, found := u.byName[name]; found {
		last.Password, last.Token = clock.Later(last.Password, r.last), clock.Later(last.Token, r.token)
	}
	return account.Usage{Password: last.Password.UTC().Truncate(time.Second), Token: last.Token.UTC().Truncate(time.Second)}
}

// RecordPasswordRead records a reader. With a signer, the severity depends on what applications read.
func (e *Engine) RecordPasswordRead(name string, entry IntegrationEntry, entity, displayName string) {
	if e.Usage.Read(name, entity, displayName, time.Now()) && entry.Signer != "" {
		e.Sweeper.Reschedule(name)
	}
}

// RecordTokenRead records that an application asked for a token, whether or not it got one.
func (e *Engine) RecordTokenRead(name string) {
	if e.Usage.readToken(name, time.Now()) {
		e.Sweeper.Reschedule(name)
	}
}

// recordWatch records that a reader of the password asked for its state.
func (u *usage) recordWatch(name string, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if r, found := u.byName[name]; found {
		r.watched = now
	}
}

// watched reports whether a reader may still rely on a password state that it read.
func (u *usage) watched(name string, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	r, found := u.byName[name]
	return found && now.Sub(r.watched) < account.RotationNotice
}

// in is the place of an hour: its own, that of one which is past, or a new one.
func (r *reads) in(hour int64) *hourOfReads {
	free := len(r.hours)
	for i := range r.hours {
		switch slot := &r.hours[i]; {
		case slot.hour == hour:
			return slot
		case hour-slot.hour >= usageHours:
			free = i
		}
	}
	fresh := hourOfReads{hour: hour, readers: map[string]bool{}}
	if free == len(r.hours) && free < usageHours {
		r.hours = append(r.hours, fresh)
	} else {
		free %= usageHours // a clock that went back may leave more than a day's hours
		r.hours[free] = fresh
	}
	return &r.hours[free]
}

func (u *usage) start(now time.Time) {
	if u.byName == nil {
		u.byName, u.since = map[string]*reads{}, now
	}
}

// Of reports the last 24 hours of one integration.
func (u *usage) Of(name string, now time.Time) usageReport {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.start(now)
	report := usageReport{Since: u.since}
	r, found := u.byName[name]
	if !found {
		return report
	}
	report.LastRead = r.last
	readers := map[string]bool{}
	for _, slot := range r.hours {
		if now.Unix()/3600-slot.hour < usageHours {
			report.Reads24h += slot.count
			for reader := range slot.readers {
				readers[reader] = true
			}
		}
	}
	report.Readers24h = len(readers)
	return report
}

func (u *usage) forget(name string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.byName, name)
}
