// Package agent implements the daemon. It acts as a fallback for the engine's scheduler and caches the state of every mount.
//
// At every interval the daemon reads each mount's changes since the last report, and requests a sweep if checks or rotations are
// due. It does not check or rotate anything itself, and never holds a password. If a report cannot be read completely, the mount
// keeps its previous data and is marked as down.
package agent
