package engine

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/vaultauth"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// FaultKind classifies a failed request.
type FaultKind string

// The kinds of a fault.
const (
	// Unreachable means that Vault did not respond in time, or cannot run the plugin.
	Unreachable FaultKind = "unreachable"
	// Sealed means that Vault is sealed.
	Sealed FaultKind = "sealed"
	// StandbyNode means that the request went to a standby node of Vault that cannot reach the active node.
	StandbyNode FaultKind = "standby"
	// Denied means that the Vault token is missing or invalid, or lacks the permission for the request.
	Denied FaultKind = "denied"
	// NotFound means that the mount or the entry does not exist.
	NotFound FaultKind = "not_found"
	// Refused means that the request is invalid. The message is usually the engine's own.
	Refused FaultKind = "refused"
	// TooOld means that the engine is older than the agent.
	TooOld FaultKind = "too_old"
	// Broken means any other error, or a response that cannot be decoded.
	Broken FaultKind = "broken"
)

// Fault is the error of a failed request.
type Fault struct { //nolint:errname // the agent's output calls failed requests faults
	Kind       FaultKind
	Text       string // one sentence that says what went wrong and what to do
	HTTPStatus int    // 0 if there was no response
	// Details are set for a fault of kind Refused.
	usererror.Details
	cause error
}

// Error returns f.Text.
func (f *Fault) Error() string { return f.Text }

// Unwrap returns the underlying error.
func (f *Fault) Unwrap() error { return f.cause }

// IsKind reports whether err is a Fault of one of the kinds.
func IsKind(err error, kinds ...FaultKind) bool {
	var fault *Fault
	return errors.As(err, &fault) && slices.Contains(kinds, fault.Kind)
}

// FaultOf returns the Fault in err's chain, or the zero Fault if there is none.
func FaultOf(err error) Fault {
	if fault, ok := errors.AsType[*Fault](err); ok {
		return *fault
	}
	return Fault{}
}

// IsRotationFailureIn reports whether f describes the same rotation failure as the last one that s records.
func (f *Fault) IsRotationFailureIn(s estate.Status) bool {
	return f.Code == usererror.RotationFailed && f.Failure == string(s.RotationFailure())
}

// call describes a request, for sending it and for error messages.
type call struct {
	mount      string
	path       string // relative to the mount, such as check/gl-prod
	capability string // as in a Vault policy, such as read or update
	entryName  string // name of the integration or other entry in path, such as gl-prod; may be empty

	mountAdvice string // see Client.SetMountAdvice
}

func (c call) fullPath() string { return c.mount + "/" + c.path }

// vaultLoginFault returns the Fault for a session without a token.
func vaultLoginFault(err error) *Fault {
	var failure *vaultauth.Failure
	if !errors.As(err, &failure) {
		return &Fault{Kind: Denied, Text: "the agent is not logged in to Vault: " + err.Error(), cause: err}
	}
	return &Fault{Kind: kindOf(failure.Reason), Text: failure.Text, cause: err}
}

func kindOf(reason vaultauth.Reason) FaultKind {
	switch reason {
	case vaultauth.Unreachable:
		return Unreachable
	case vaultauth.Sealed:
		return Sealed
	case vaultauth.Standby:
		return StandbyNode
	case vaultauth.Refused, vaultauth.Unready:
		return Denied
	}

	return Broken
}

func (c call) fault(err error) *Fault {
	if unavailable := vaultauth.AsOutage(err); unavailable != nil {
		return &Fault{Kind: kindOf(unavailable.Reason), Text: unavailable.Text, cause: err}
	}

	if response, ok := errors.AsType[*api.ResponseError](err); ok {
		return c.errorResponseFault(response)
	}

	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return &Fault{Kind: Broken, Text: vaultauth.NotVaultText, cause: err}
	}
	return &Fault{Kind: Broken, Text: fmt.Sprintf("the response of %s cannot be used: %v", c.fullPath(), err), cause: err}
}

// errorResponseFault converts a response with an error status to a Fault.
func (c call) errorResponseFault(response *api.ResponseError) *Fault {
	message := vaultauth.ErrorResponseText(response)
	fail := func(kind FaultKind, format string, values ...any) *Fault {
		return &Fault{Kind: kind, Text: fmt.Sprintf(format, values...), cause: response}
	}

	pathNamesEntry := c.entryName != ""
	switch {
	case response.StatusCode == http.StatusForbidden && saysInvalidToken(message):
		return fail(Denied, "the agent's Vault token is no longer valid: if you ran a command, log in to Vault and run it again")
	case response.StatusCode == http.StatusForbidden: // most tokens also get this for a mount that does not exist
		return fail(Denied, "Vault denied the agent's token the capability %s on %s: give the token the policy %s with the path of this mount; %s",
			c.capability, c.fullPath(), c.policyFileAdvice(), cmp.Or(c.mountAdvice, "if the engine was moved, correct mounts"))
	case response.StatusCode == http.StatusNotFound && saysNoMount(message):
		return fail(NotFound, "no engine is mounted at %s: %s",
			c.mount, cmp.Or(c.mountAdvice, "if it was moved, correct mounts (vault secrets list shows where it is)"))
	case response.StatusCode == http.StatusNotFound && pathNamesEntry && message != "":
		return fail(NotFound, "%s (mount %s)", message, c.mount)
	case response.StatusCode == http.StatusNotFound, response.StatusCode == http.StatusMethodNotAllowed:
		return fail(NotFound, "%s responded, but not like this engine: %s, and check that the engine's version supports %s",
			c.mount, cmp.Or(c.mountAdvice, "check the mount"), c.firstSegment())
	case response.StatusCode == http.StatusBadRequest && message != "":
		// Remove the hint about password=@FILE, because only the vault command has that syntax.
		return fail(Refused, "%s", strings.TrimSuffix(vaultauth.LongErrorResponseText(response), usererror.FileHint))
	case vaultauth.MayBeAuditFailure(response) && (c.capability == "update" || c.capability == "patch"):
		// Before a write, Vault asks the plugin whether the entry exists. If the plugin cannot run, Vault reports only an internal error,
		// as for an audit failure. For a read it reports the real cause, so only writes need this advice.
		const pluginAdvice = "if the log names the plugin instead, check the plugin's file and its checksum"
		return fail(Broken, "Vault returned 500 for %s (%s): %s; %s", c.fullPath(), message, vaultauth.AuditAdvice, pluginAdvice)
	case vaultauth.MayBeAuditFailure(response):
		return fail(Broken, "Vault returned 500 for %s (%s): %s", c.fullPath(), message, vaultauth.AuditAdvice)
	}

	return fail(Broken, "Vault returned %d for %s (%s): check Vault's log", response.StatusCode, c.fullPath(), cmp.Or(message, "without a message"))
}

// policyFileAdvice returns the name of the Vault policy file that allows the request, for use in an error message.
func (c call) policyFileAdvice() string {
	switch c.firstSegment() {
	case "report", "sweep", "status", "history", "check":
		return "deploy/policies/agent.hcl, or operator.hcl for a person,"
	case "audit":
		return "deploy/policies/auditor.hcl"
	case "rotate":
		return "deploy/policies/operator.hcl, which allows rotate/,"
	}
	return "deploy/policies/operator.hcl"
}

// firstSegment returns the path up to its first slash, such as "check" for "check/gl-prod".
func (c call) firstSegment() string {
	head, _, _ := strings.Cut(c.path, "/")
	return head
}
