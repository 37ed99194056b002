// Package backend implements the engine's Vault API: it parses requests, calls package rotation and builds responses. It uses
// neither storage nor locks.
//
// request.go parses and validates a request's fields before they reach Vault's framework. Each API path has its own file, such as
// path_creds.go. The *_merge.go files apply a write's fields to the stored entry, and package rotation stores the result.
package backend
