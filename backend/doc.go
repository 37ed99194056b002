// Package backend implements the engine's Vault API: it parses requests, calls package rotation and builds responses. It uses
// neither storage nor locks.
//
// request.go parses and validates the fields before Vault's framework sees them. Each path has its own file, path_NOUN.go. The
// merge files compute the entry that results from a write, and package rotation stores it.
package backend
