package engine

import (
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// This file holds all functions of this package that recognize a response by its wording. Each is needed because Vault, or an engine of an
// earlier version, gives no error code for the case. TestReleasedPhrasesStay in package backend lists the engine's phrases on which any
// package depends.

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

var noResultWarning = regexp.MustCompile(`^(no login was sent|no check was made|the check had no result)`)

// saysCheckHadNoResult reports whether one of the warnings says that a check verified nothing. It is needed for engines of earlier
// versions, whose response lacks the field no_result.
func saysCheckHadNoResult(warnings []string) bool {
	return slices.ContainsFunc(warnings, noResultWarning.MatchString)
}

var oracleThrottled = regexp.MustCompile(`\b(HTTP|answers|answered) 429\b`)

// saysThrottled reports whether the message of an engine without error codes names Oracle's 429.
func saysThrottled(message string) bool { return oracleThrottled.MatchString(message) }

// quotesRotationError reports whether the message of an engine without error codes describes the same failure as last_rotation_error.
func quotesRotationError(message, rotationError string) bool {
	_, words := estate.ParseRotationError(rotationError)
	return words != "" && strings.Contains(message, words)
}

// IsUnknownFieldError reports whether err is the refusal of an engine that is too old for a field. Every release refuses a write with an unknown
// field before it acts, and lists the fields that it accepts.
func IsUnknownFieldError(err error, field string) bool {
	fault := FaultOf(err)
	return fault.Kind == Refused && strings.HasPrefix(fault.Text, "unknown field;") && !strings.Contains(fault.Text, field)
}
