package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

func pathInfo(b *backend) *framework.Path {
	text := func(description string) *framework.FieldSchema {
		return &framework.FieldSchema{Type: framework.TypeString, Description: description}
	}
	return &framework.Path{
		Pattern:      "info$",
		DisplayAttrs: &framework.DisplayAttributes{OperationPrefix: operationPrefix},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.ReadOperation: &framework.PathOperation{
				Callback: handle(b.info), Summary: "Read the version of the plugin.",
				Responses: answers("The version.", map[string]*framework.FieldSchema{
					"name": text("The plugin's name."), "version": text("Its version."), "commit": text("Commit from which it was built."),
					"build_time": text("Time of that commit."), "sdk_version": text("Version of the Vault SDK that it uses."),
				}),
				DisplayAttrs: &framework.DisplayAttributes{OperationVerb: "read", OperationSuffix: "info"},
			},
		},
		HelpSynopsis:    "Version of the running plugin.",
		HelpDescription: "\n    vault read oracle-financials/info\n",
	}
}

func (b *backend) info(context.Context, request) (*logical.Response, error) {
	return &logical.Response{Data: map[string]any{
		"name": b.version.Name, "version": b.version.Version, "commit": b.version.Commit,
		"build_time": b.version.BuildTime, "sdk_version": b.version.SDKVersion,
	}}, nil
}
