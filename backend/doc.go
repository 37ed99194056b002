// Package backend implements the engine's Vault API: it parses requests, calls package rotation and builds responses. It uses
// neither storage nor locks.
//
// request.go parses and validates a request's fields before they reach Vault's framework. Each API path has its own file, such as
// path_creds.go. patch.go converts a write to an integration, directory or signer into a patch, which package rotation applies and stores.
// operation.go has the parts of schemas that paths share, and response.go those of responses. errors.go has the errors that
// paths share, and converts errors to responses.
package backend
