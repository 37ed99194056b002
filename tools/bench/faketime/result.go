// Package faketime measures the rounds of look-ups over hours of fake time. The measurements are tests, because only a test can use
// testing/synctest. They run at a small size by default. The benchmark sets their flags -size and -out, and reads the results.
package faketime

// Locks is the result of TestLocks. Each field holds the minutes from a lock to its mail, for one way to choose the time of the lock.
type Locks struct {
	AnyTime     []float64 // without regard to rounds and checks
	AfterLookUp []float64 // just after a round has looked the user up
	AfterCheck  []float64 // just after a scheduled check of a user whom the running round has not reached yet
}

// Traffic counts requests to Oracle and writes to storage. It is the result of TestQuietRounds.
type Traffic struct {
	LookUps         int
	PodRequests     int // each is a login
	ClientLogins    int // of the directory's client, at the identity domain
	DirectoryWrites int // to the ledger of the directory's client
	OtherWrites     int // records, ledgers of integration users, history, audit and everything else
}
