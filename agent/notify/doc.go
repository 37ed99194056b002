// Package notify decides which notifications each receiver gets, and delivers them reliably. Package receiver formats them.
//
// The decisions are pure functions. Look finds the current problems, called incidents. Next compares them with a Ledger, the record of what
// a receiver has been told. A message is stored before it is sent, and stays stored until the receiver accepts it. After a crash the
// message is sent again with the same ID.
package notify
