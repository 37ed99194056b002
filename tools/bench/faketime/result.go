// Package faketime measures look-ups and writes over hours of fake time. The measurements are tests, because only a test can use
// testing/synctest. They run at a small size by default. The benchmark sets their flags -size and -out, and reads the results.
package faketime

import (
	"slices"
	"time"
)

// Locks is the result of TestLocks. Each field holds the minutes from a lock to its mail, for one way to choose the time of the lock.
type Locks struct {
	AnyTime     []float64 // without regard to rounds and checks
	AfterLookUp []float64 // just after a round has looked the user up
	AfterCheck  []float64 // just after a scheduled check of the user
}

// Slowest returns the minutes of the slowest mail.
func (l Locks) Slowest() float64 {
	return slices.Max(slices.Concat(l.AnyTime, l.AfterLookUp, l.AfterCheck))
}

// Traffic counts requests to Oracle and writes to storage. It is the result of TestQuietRounds.
type Traffic struct {
	LookUps         int // requests for one user or several
	PodRequests     int // each is a login
	ClientLogins    int // of the directory's client, at the identity domain
	DirectoryWrites int // to the ledger of the directory's client
	OtherWrites     int // records, ledgers of integration users, history, audit and everything else
	ServiceWrites   int // those of OtherWrites that store the health of the directory or the signer
}

// Load is the result of TestLoad: what rounds and default checks cost.
type Load struct {
	InSecond, InMinute float64 // the most administrative requests that the domain got
	WritesPerCheck     float64 // to storage, on average
}

// DailyWrites is the result of TestDailyWrites: the writes to storage in a day, by what the integrations use.
type DailyWrites struct {
	Alone, Domain, Signer Writes // Signer has the domain too
}

// Writes divides the writes of a mount into those for each integration, and those for its directory and signer.
type Writes struct {
	PerIntegration, Shared float64
}

// Peak returns the largest number of sorted times within any window of the given length.
func Peak(times []time.Time, window time.Duration) float64 {
	most := 0
	first := 0
	for last, at := range times {
		for at.Sub(times[first]) >= window {
			first++
		}
		most = max(most, last-first+1)
	}
	return float64(most)
}
