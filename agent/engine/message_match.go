package engine

import "strings"

// This file holds all functions of this package that recognize a response by its wording. Each is needed because Vault gives no error code
// for the case.

// saysInvalidToken reports whether Vault's 403 is about the token itself, not about its policies.
func saysInvalidToken(message string) bool { return strings.Contains(message, "invalid token") }

// saysNoMount reports whether Vault's 404 is about the mount, not about an entry.
func saysNoMount(message string) bool { return strings.Contains(message, "no handler for route") }

// IsNoMount reports whether err says that nothing is mounted at the path. For a mount whose plugin has not started, Vault adds that it
// found the route.
func IsNoMount(err error) bool {
	cause := FaultOf(err).cause
	return IsKind(err, NotFound) && cause != nil && saysNoMount(cause.Error()) && !strings.Contains(cause.Error(), "route entry found")
}
