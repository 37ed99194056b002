package backend

import (
	"context"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

func pathRelease(b *backend) *framework.Path {
	const synopsis = "Release all held accounts of a pod after an outage."
	return &framework.Path{
		Pattern: "release$",
		Fields: map[string]*framework.FieldSchema{
			"server_url": {Type: framework.TypeString, Description: "URL of the pod. Required."},
			"count_reset": {
				Type:        framework.TypeBool,
				Description: "Confirm that Oracle did not count the failed logins, or counts from 0 again (default false).",
			},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.releasePod, primaryNode, "release", "pod",
				synopsis, answers("OK", map[string]*framework.FieldSchema{
					"released": {Type: framework.TypeStringSlice, Required: true, Description: "Integrations that are no longer held."},
					"held": {
						Type:        framework.TypeStringSlice,
						Required:    true,
						Description: "Integrations that are still held, or were not tested within 40 seconds.",
					},
				})),
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
Works like reconcile with action=release for each held integration and fusion directory of
the pod. Each login counts against operator_login_budget. Paused integrations are skipped.

    vault write oracle-financials/release server_url=https://abcd.fa.us2.oraclecloud.com
`,
	}
}

func (b *backend) releasePod(ctx context.Context, req request) (*logical.Response, error) {
	serverURL, warnings, err := patch.PodURL("server_url", patch.Set(get(req.fields, "server_url", "")), "", "")
	if err != nil {
		return nil, err
	}

	released, held, err := b.engine.ReleasePod(ctx, serverURL, rotation.ReleaseOptions{
		Actor:      req.actor,
		CountReset: get(req.fields, "count_reset", false),
	})
	if err != nil {
		return nil, err
	}

	if len(held) > 0 {
		warnings = append(warnings, "no login was accepted for "+usererror.SomeOf(held)+", and about five failed logins lock an account: "+
			"before you repeat this command, run `vault read MOUNT/status/"+held[0]+"`")
	}
	return &logical.Response{Data: map[string]any{"released": released, "held": held}, Warnings: warnings}, nil
}
