// Package agent implements the daemon, which backs up the engine's scheduler and keeps the last known state of every mount.
//
// At every interval the daemon starts a sweep of each mount and reads the changes since the last report. It does not check or
// rotate anything itself, and never holds a password. If a report cannot be read completely, the mount keeps its previous data and
// is marked as down.
package agent
