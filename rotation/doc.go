// Package rotation checks and rotates the credentials of one mount. It is the only package that starts a login to Oracle.
// Package account makes its decisions, and package oracle sends its requests.
//
// Engine is the entry point. Calls go downwards, and only the scheduler (package sweep) calls the Engine back:
//
//	Engine                      engine.go; schedule.go runs due work
//	Checker, Writer, Rotator    check.go, write.go, rotate.go; settle.go continues an interrupted rotation
//	tokens.Manager              signers, key renewal and the token cache
//	DirectoryClient, Verifier   directoryclient.go, login.go: every login, under the lockout guard
//	store.Store                 entries, caches and locks; every change is a Store.Update
//	jobs.Group                  background goroutines and their deadlines
//
// Storage is written before memory, and before any request to Oracle. So another process can always continue from storage.
//
// CONTRIBUTING.md explains where to add a field, a reason or a kind of entry.
package rotation
