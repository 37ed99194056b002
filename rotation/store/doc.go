// Package store owns the stored entries of a mount, with their caches and locks. No other package uses Vault's storage.
//
// Store reads entries with their secrets, and every change goes through Update or UpdateEntry. Cache is a copy of the mount without
// secrets, for status, reports and the scheduler.
package store
