// Package notify decides which notifications each receiver gets, and delivers them reliably. Package receiver formats them.
//
// The decisions are pure functions: Look finds the current incidents, and Next compares them with a receiver's Ledger. A message is
// stored before it is sent, and stays stored until the receiver accepts it. After a crash it is sent again with the same ID.
package notify
