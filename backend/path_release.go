package backend

import (
	"context"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
)

func pathRelease(b *backend) *framework.Path {
	const synopsis = "Release the holds on all accounts of a pod after an outage."
	return &framework.Path{
		Pattern: "release$",
		Fields: map[string]*framework.FieldSchema{
			"server_url": {Type: framework.TypeString, Description: "URL of the pod. Required."},
			"count_reset": {
				Type:        framework.TypeBool,
				Description: "Confirm that Oracle did not count the failed logins, or has reset its failed-login counters to 0 (default false).",
			},
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.releasePod, primaryNode, "release", "pod",
				synopsis, responses("OK", map[string]*framework.FieldSchema{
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
This path works like reconcile/ with action=release, for each held integration and fusion
directory of the pod. Each login counts against operator_login_budget. The engine skips paused
integrations, and passwords that a directory shows as expired or replaced. If the lockout guard
allows no login for an account, a warning says why, and when a login will be allowed.

The engine tests one user at a time until Oracle accepts a login, and begins with the user who
has the fewest failed logins. If a login fails before Oracle has accepted any, the engine skips
the users who have only one attempt left, unless you send count_reset=true.

    vault write oracle-financials/release server_url=https://abcd.fa.us2.oraclecloud.com
`,
	}
}

func (b *backend) releasePod(ctx context.Context, req request) (*logical.Response, error) {
	serverURL, warnings, err := patch.ApplyPodURL("server_url", patch.Set(get(req.fields, "server_url", "")), "", "")
	if err != nil {
		return nil, err
	}

	result, err := b.engine.ReleasePod(ctx, serverURL, rotation.ReleaseOptions{
		Actor:      req.actor,
		CountReset: get(req.fields, "count_reset", false),
	})
	if err != nil {
		return nil, err
	}

	data := map[string]any{"released": result.Released, "held": result.Held}
	return &logical.Response{Data: data, Warnings: append(warnings, releaseWarnings(result)...)}, nil
}

// releaseWarnings says for which accounts a release has sent no login, and which still fail.
func releaseWarnings(r rotation.PodReleaseResult) (warnings []string) {
	if len(r.Released)+len(r.Held) == 0 {
		warnings = append(warnings, "no login was sent for any integration, because none on this pod is held. Paused integrations are skipped")
	}
	warnings = append(warnings, deniedLoginWarnings(r)...)

	if len(r.TimedOut) > 0 {
		warnings = append(warnings, "there is no result yet for "+ownerListText(r.TimedOut)+", and the release continues. In a minute, run "+
			"`vault read MOUNT/"+r.TimedOut[0].StatusPath()+"`")
	}
	if len(r.TestedButHeld) > 0 {
		warnings = append(warnings, "no login was accepted for "+ownerListText(r.TestedButHeld)+", and about five failed logins lock an "+
			"account. Before you run this command again, run `vault read MOUNT/"+r.TestedButHeld[0].StatusPath()+"`")
	}
	if len(r.Skipped) > 0 {
		warnings = append(warnings, "no login was sent for "+ownerListText(r.Skipped)+", because Oracle accepted none of the tested logins, "+
			"and each of these accounts has only one attempt left. When the pod accepts logins, run this command again, but if it had no outage, "+
			"run `vault read MOUNT/"+r.Skipped[0].StatusPath()+"`")
	}
	if len(r.Ended) > 0 {
		warnings = append(warnings, "no login was sent for "+ownerListText(r.Ended)+", because the directory shows that the password has "+
			"expired or was replaced. For the fix, run `vault read MOUNT/"+r.Ended[0].StatusPath()+"`")
	}
	if len(r.ReleasedButCritical) > 0 {
		warnings = append(warnings, "the hold is lifted for "+ownerListText(r.ReleasedButCritical)+", but a critical problem remains: "+
			"run `vault read MOUNT/"+r.ReleasedButCritical[0].StatusPath()+"`")
	}
	return warnings
}

// ownerListText lists the first of the owners, each as NAME or directories/NAME.
func ownerListText(owners []account.PasswordOwner) string {
	var names []string
	for _, owner := range owners {
		names = append(names, strings.TrimPrefix(owner.StatusPath(), "status/"))
	}
	return usererror.SomeOf(names)
}

// deniedLoginWarnings returns one warning for each reason for which the lockout guard denied logins of a pod's release. A warning lists the
// accounts denied for that reason, and uses the latest time at which one of their denials ends.
func deniedLoginWarnings(r rotation.PodReleaseResult) (warnings []string) {
	denials := r.Denials
	for len(denials) > 0 {
		first := denials[0]
		var owners []account.PasswordOwner
		var others []rotation.ReleaseDenial
		for _, d := range denials {
			if d.Decision.Denial != first.Decision.Denial {
				others = append(others, d)
				continue
			}
			owners = append(owners, d.Owner)
			first.Decision.Until = clock.Later(first.Decision.Until, d.Decision.Until)
		}

		// count_reset applies to every held account of the pod, so advise it only if this warning lists all of those accounts.
		namesAll := len(owners) == len(r.Denials)+len(r.TestedButHeld)+len(r.TimedOut)+len(r.Skipped)
		why := wording.DenialTextFor(first.Owner, first.Decision, "")
		switch {
		case first.Decision.Denial == lockout.DenyRefusedInARow && namesAll:
			why = wording.DenialText(first.Decision) + ". After you have done that for each account, repeat this command with count_reset=true"
		case first.Decision.Denial == lockout.DenyRefusedInARow:
			why += ". Send count_reset=true only for a single account"
		}
		warnings = append(warnings, "no login was sent for "+ownerListText(owners)+": "+why)
		denials = others
	}
	return warnings
}
