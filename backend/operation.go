package backend

import (
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
)

// A requiredNode says which of Vault's nodes must run an operation. Other nodes forward the request.
type requiredNode int

const (
	anyNode     requiredNode = iota // any node, including a performance standby
	activeNode                      // the active node of the cluster that received the request
	primaryNode                     // the active node of the primary cluster
)

// newOperation returns an operation that runs do. Its ID in the OpenAPI document is made of verb and noun.
func newOperation(do operation, on requiredNode, verb, noun, summary string, responses map[int][]framework.Response) *framework.PathOperation {
	return &framework.PathOperation{
		Callback:                    handle(do),
		Summary:                     summary,
		Responses:                   responses,
		DisplayAttrs:                &framework.DisplayAttributes{OperationVerb: verb, OperationSuffix: noun},
		ForwardPerformanceStandby:   on != anyNode,
		ForwardPerformanceSecondary: on == primaryNode,
	}
}

// readPath returns the read-only path NOUN/NAME.
func readPath(noun, suffix, synopsis string, content map[string]*framework.FieldSchema, do operation, help string) *framework.Path {
	return &framework.Path{
		Pattern: noun + "/" + namePattern + "$",
		Fields:  map[string]*framework.FieldSchema{"name": nameField("integration")},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(do, anyNode, "read", suffix, synopsis, responses("OK", content)),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: help,
	}
}

// listPath returns the path that lists the entries under noun.
func listPath(noun, synopsis string, do operation) *framework.Path {
	return &framework.Path{
		Pattern: noun + "/?$",
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ListOperation: newOperation(do, anyNode, "list", noun, synopsis, listResponses()),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: fmt.Sprintf("\n    vault list oracle-financials/%s\n", noun),
	}
}

func textField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeString, Description: description}
}

func requiredTextField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeString, Required: true, Description: description}
}

func int64Field(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeInt64, Description: description}
}

func timeField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeTime, Description: description}
}

func mapField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeMap, Description: description}
}

func intField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeInt, Description: description}
}

func boolField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeBool, Description: description}
}

func durationField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeDurationSecond, Description: description}
}

func allowedIntegrationsField() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type: framework.TypeCommaStringSlice,
		Description: "Names of the only integrations that may use this entry. * matches any characters, and letter case matters. An empty list " +
			"allows all integrations (default).",
	}
}

func replaceUserField(confirms string) *framework.FieldSchema {
	return &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: confirms + " (default false). Not stored.",
	}
}

// responses describes a 200 response for OpenAPI. Durations become integers, because responses always use whole seconds.
func responses(description string, content map[string]*framework.FieldSchema) map[int][]framework.Response {
	fields := maps.Clone(content)
	for name, field := range fields {
		if field.Type == framework.TypeDurationSecond {
			inSeconds := *field
			inSeconds.Type = framework.TypeInt64
			inSeconds.Description += " Returned in seconds."
			fields[name] = &inSeconds
		}
	}
	return map[int][]framework.Response{http.StatusOK: {{Description: description, Fields: fields}}}
}

// noContentResponses describes a 204 response for OpenAPI.
func noContentResponses() map[int][]framework.Response {
	return map[int][]framework.Response{http.StatusNoContent: {{Description: http.StatusText(http.StatusNoContent)}}}
}

// emptyOrWarningResponses describes a response for OpenAPI whose status is 204, or 200 if there are warnings.
func emptyOrWarningResponses() map[int][]framework.Response {
	responses := noContentResponses()
	responses[http.StatusOK] = []framework.Response{{Description: "Done, with warnings and no data."}}
	return responses
}

// nameField returns the schema of the name in a path.
func nameField(noun string) *framework.FieldSchema {
	rule := strings.TrimPrefix(nameRule, "names are ")
	return &framework.FieldSchema{
		Type:        framework.TypeString,
		Required:    true,
		Description: fmt.Sprintf("Name of the %s: %s. A new name has at most %d characters.", noun, rule, account.MaxNameLength),
	}
}

func listResponses() map[int][]framework.Response {
	return responses("The names.", map[string]*framework.FieldSchema{
		"keys": {Type: framework.TypeStringSlice, Description: "The names."},
	})
}

func dryRunField() *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeBool, Description: "Show what would happen, without a write or a login (default false)."}
}

func retryRefusedField() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "Try a password even though Oracle rejected it before (default false). The login counts against operator_login_budget. Not stored.",
	}
}

func formerUsernamesField() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type: framework.TypeCommaStringSlice,
		Description: "Read only: users that the integration no longer has, such as a former standby account. Their old passwords or client " +
			"secrets may still work.",
	}
}

func invalidationResultsSchema() *framework.FieldSchema {
	return &framework.FieldSchema{
		Type: framework.TypeSlice,
		Description: "One row for each user whose password is to be invalidated, with username, message, complete and result. The result is " +
			"invalidated, already_invalidated, would_invalidate, unverified, failed or skipped. A row about a client secret also has is_client_secret.",
	}
}

func signerPath(verb string, do operation, synopsis, help string) *framework.Path {
	return &framework.Path{
		Pattern: nounSigners + "/" + namePattern + "/" + verb + "$",
		Fields:  map[string]*framework.FieldSchema{"name": nameField("signer")},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(do, primaryNode, verb, "signer",
				synopsis, responses("The signer after the change.", signerSchema())),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: help,
	}
}

func directoryPath(verb string, fields map[string]*framework.FieldSchema, do operation, synopsis, help string) *framework.Path {
	return &framework.Path{
		Pattern: nounDirectories + "/" + namePattern + "/" + verb + "$",
		Fields:  fields,
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(do, primaryNode, verb, "directory",
				synopsis, responses("The directory after the change.", directorySchema())),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: help,
	}
}

// These constants describe the response fields message, action and warnings in schemas.
const (
	messageHelp = "A short text for people that gives the effect on applications, the cause and the next step."
	actionHelp  = "The command for the safest fix. It is either the agent's change-password, or a vault command for bash or zsh. The message " +
		"says when to run the command. Absent if no command helps."
	warningsHelp = "Other commands that may help, and details that the next step does not depend on."
)
