package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

func pathInfo(b *backend) *framework.Path {
	return &framework.Path{
		Pattern: "info$",
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: newOperation(b.info, anyNode, "read", "info",
				"Read the version of the plugin.", responses("The version.", map[string]*framework.FieldSchema{
					"name":        textField("The plugin's name."),
					"version":     textField("Its version."),
					"commit":      textField("Commit from which the plugin was built."),
					"build_time":  textField("Time of the commit."),
					"sdk_version": textField("Version of the Vault SDK that the plugin uses."),
				})),
		},
		HelpSynopsis:    "Version of the running plugin.",
		HelpDescription: "\n    vault read oracle-financials/info\n",
	}
}

func (b *backend) info(context.Context, request) (*logical.Response, error) {
	return &logical.Response{Data: map[string]any{
		"name":        b.version.Name,
		"version":     b.version.Version,
		"commit":      b.version.Commit,
		"build_time":  b.version.BuildTime,
		"sdk_version": b.version.SDKVersion,
	}}, nil
}
