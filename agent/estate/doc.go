// Package estate holds the integrations, directories and signers of every mount, as the engine last reported them.
//
// It parses and merges reports, ranks and groups problems, and derives the facts that every output must agree on. It does no I/O and
// never reads the clock. A time that the engine did not report is a nil pointer, not the zero time.
package estate
