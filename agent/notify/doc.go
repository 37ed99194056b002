// Package notify decides which notifications each receiver gets, and delivers them reliably. Package receiver formats them.
//
// The decisions are pure functions: Look finds the current incidents, and Next compares them with a receiver's Ledger. A message is
// stored before it is sent and until the receiver accepts it. So a crash loses no message, and a repeat has the same ID.
package notify
