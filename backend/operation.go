package backend

import (
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

// A node says which of Vault's nodes must run an operation. Other nodes forward the request.
type node int

const (
	anyNode     node = iota // also a performance standby
	activeNode              // the active node of the cluster that received the request
	primaryNode             // the active node of the primary cluster
)

// newOperation returns an operation that runs do. Its ID in the OpenAPI document is made of verb and noun.
func newOperation(do operation, on node, verb, noun, summary string, responses map[int][]framework.Response) *framework.PathOperation {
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
			logical.ReadOperation: newOperation(do, anyNode, "read", suffix, synopsis, answers("OK", content)),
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
			logical.ListOperation: newOperation(do, anyNode, "list", noun, synopsis, listAnswer()),
		},
		HelpSynopsis:    synopsis,
		HelpDescription: fmt.Sprintf("\n    vault list oracle-financials/%s\n", noun),
	}
}

func textField(description string) *framework.FieldSchema {
	return &framework.FieldSchema{Type: framework.TypeString, Description: description}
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
