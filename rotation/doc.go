// Package rotation checks and rotates the credentials of one mount. It is the only package that starts a login to Oracle. It relies on
// package account for decisions, and on package oracle to send requests.
//
// NewMountComponents builds the parts, and package backend calls those that MountComponents lists. Each layer calls the layers listed below
// it. Only the scheduler (package sweep) calls back into the Engine:
//
//	Engine                      engine.go; check.go runs a check, schedule.go due work, and lookup_schedule.go the rounds of lookups
//	Writer, Rotator             write*.go, rotate*.go; settle.go continues an interrupted rotation
//	tokens.Manager              signers, key renewal and the token cache
//	package patch               makes the next entry from the stored one and an operator's write
//	DirectoryClient, Verifier   directoryclient.go, login.go: every login, under the lockout guard
//	store.Store                 entries, caches and locks; every change of an entry is a Store.Update
//	jobs.Group                  background goroutines and their deadlines
//
// Each change is stored before it is cached or sent to Oracle, so that another process can always continue from the stored state.
//
// docs/contributors/recipes.md explains where to add a field, a reason or a kind of entry.
package rotation
