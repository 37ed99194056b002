package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/login"
)

// Kind is what stood between the agent and an answer of the engine.
type Kind string

// The kinds of a fault.
const (
	// Unreachable is no answer of Vault's, or none in time.
	Unreachable Kind = "unreachable"
	// Sealed is a Vault that waits to be unsealed.
	Sealed Kind = "sealed"
	// Standby is a node that is not the active one and reaches none.
	Standby Kind = "standby"
	// Denied is a token that Vault does not take, or that may not do this; or no login at all.
	Denied Kind = "denied"
	// NotFound is a mount that is not there, or a name that the engine does not know.
	NotFound Kind = "not_found"
	// Refused is a mistake in what was asked, in the engine's own words.
	Refused Kind = "refused"
	// Broken is an answer that the agent cannot make sense of.
	Broken Kind = "broken"
)

// Kinds lists every kind.
func Kinds() []Kind { return []Kind{Unreachable, Sealed, Standby, Denied, NotFound, Refused, Broken} }

// Fault is a request that brought no answer to work with.
type Fault struct { //nolint:errname // the contract of the agent's packages calls it so
	Kind  Kind
	Text  string // one sentence for people, with what to do next
	cause error
}

// Error is the sentence.
func (f *Fault) Error() string { return f.Text }

// Unwrap is what lay under it.
func (f *Fault) Unwrap() error { return f.cause }

// IsKind reports whether err is a Fault of one of the kinds.
func IsKind(err error, kinds ...Kind) bool {
	var fault *Fault
	return errors.As(err, &fault) && slices.Contains(kinds, fault.Kind)
}

// ask is one request, for what is said of its failure.
type ask struct {
	mount string
	path  string // below the mount: report, sweep, check/gl-prod
	verb  string // the capability that it takes: read or update
	name  string // of the integration; empty for the mount as a whole
}

// where is the path in full.
func (a ask) where() string { return a.mount + "/" + a.path }

// noLogin is the fault of a session that has no token.
func noLogin(err error) *Fault {
	var failure *login.Failure
	if !errors.As(err, &failure) {
		return &Fault{Kind: Denied, Text: "the agent is not logged in to Vault: " + err.Error(), cause: err}
	}
	return &Fault{Kind: kindOf(failure.Reason), Text: failure.Text, cause: err}
}

// kindOf is what the session's reason is here.
func kindOf(reason login.Reason) Kind {
	switch reason {
	case login.Unreachable:
		return Unreachable
	case login.Sealed:
		return Sealed
	case login.Standby:
		return Standby
	case login.Refused, login.Unready:
		return Denied
	}
	return Broken
}

// fault says what an error of the API's client means for a request.
func (a ask) fault(err error) *Fault {
	if unavailable := login.Unavailable(err); unavailable != nil {
		return &Fault{Kind: kindOf(unavailable.Reason), Text: unavailable.Text, cause: err}
	}
	var answer *api.ResponseError
	if errors.As(err, &answer) {
		return a.refusal(answer)
	}
	var syntax *json.SyntaxError
	if errors.As(err, &syntax) {
		return &Fault{Kind: Broken, Text: login.NotVault, cause: err}
	}
	return &Fault{Kind: Broken, Text: fmt.Sprintf("the answer of %s cannot be used: %v", a.where(), err), cause: err}
}

// refusal reads an answer that is not a 2xx, and speaks of this request.
func (a ask) refusal(answer *api.ResponseError) *Fault {
	words := login.Words(answer)
	fail := func(kind Kind, format string, values ...any) *Fault {
		return &Fault{Kind: kind, Text: fmt.Sprintf(format, values...), cause: answer}
	}
	switch {
	case answer.StatusCode == http.StatusForbidden && strings.Contains(words, "invalid token"):
		return fail(Denied, "the agent's Vault token is no longer valid: the daemon logs in again by itself; if you ran a command, run it again")
	case answer.StatusCode == http.StatusForbidden:
		return fail(Denied, "Vault denied the agent's token the capability %s on %s: give the token the policy %s with the path of this mount; if the engine was moved, correct mounts", a.verb, a.where(), a.policy())
	case answer.StatusCode == http.StatusNotFound && strings.Contains(words, "no handler for route"):
		return fail(NotFound, "no engine is mounted at %s: if it was moved, correct mounts (vault secrets list shows where it is)", a.mount)
	case answer.StatusCode == http.StatusNotFound && a.name != "" && words != "":
		return fail(NotFound, "%s (mount %s)", words, a.mount)
	case answer.StatusCode == http.StatusNotFound, answer.StatusCode == http.StatusMethodNotAllowed:
		return fail(NotFound, "%s answered, but not like this engine: check the mount, and check that the engine's version supports %s", a.mount, a.verbPath())
	case answer.StatusCode == http.StatusBadRequest && words != "":
		return fail(Refused, "%s", words)
	case isUnaudited(answer):
		return fail(Broken, "Vault answered 500 for %s (%s): usually no audit device could record the response, because it is full, unavailable, or writes to syslog, "+
			"which rejects large entries: check Vault's log, and add an audit device of type file", a.where(), words)
	}
	return fail(Broken, "Vault answered %d for %s (%s): check Vault's log", answer.StatusCode, a.where(), orNothing(words))
}

// policy returns the shipped policy that allows the request.
func (a ask) policy() string {
	switch a.verbPath() {
	case "report", "sweep", "status", "history", "check":
		return "deploy/policies/agent.hcl"
	case "audit":
		return "deploy/policies/auditor.hcl"
	case "rotate":
		return "deploy/policies/operator.hcl, which allows rotate/,"
	}
	return "deploy/policies/operator.hcl"
}

// verbPath is the path without a name.
func (a ask) verbPath() string {
	head, _, _ := strings.Cut(a.path, "/")
	return head
}

func orNothing(words string) string {
	if words == "" {
		return "without a message"
	}
	return words
}
