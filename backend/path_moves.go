package backend

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/patch"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func moveFields() map[string]*framework.FieldSchema {
	return map[string]*framework.FieldSchema{
		"server_url":     {Type: framework.TypeString, Description: "The pod's URL as it is stored now. Required."},
		"new_server_url": {Type: framework.TypeString, Description: "The pod's new URL (default: the URL does not change)."},
		"new_ca_cert": {Type: framework.TypeString, Description: "The new value of ca_cert, at most 64 KiB. An empty value removes the CA. If " +
			"you omit the field, each integration and directory keeps its own ca_cert."},
	}
}

func pathMoves(b *backend) *framework.Path {
	fields := moveFields()
	fields["name"] = nameField("move")

	content := moveFields()
	content["id"] = &framework.FieldSchema{Type: framework.TypeString, Description: "Identifies this version of the permission, and changes with " +
		"each write."}
	content["expiry_time"] = &framework.FieldSchema{Type: framework.TypeTime, Description: "When the permission expires, which is 7 days after " +
		"the write."}
	content["new_ca_fingerprint"] = &framework.FieldSchema{
		Type: framework.TypeString,
		Description: "SHA-256 fingerprints of new_ca_cert, separated by commas. The value is none if the move removes the CA, and unchanged if " +
			"the move keeps the CA.",
	}
	content["target_changed"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "True if a move of this name permitted a different URL or CA in the last 7 days. A write to move/ then requires id.",
	}
	content["ca_changed"] = &framework.FieldSchema{
		Type:        framework.TypeBool,
		Description: "True if a move of this name permitted the same URL without these certificates in the last 7 days.",
	}

	op := func(verb, summary string, do operation, responses map[int][]framework.Response) *framework.PathOperation {
		return newOperation(do, primaryNode, verb, "move", summary, responses)
	}

	return &framework.Path{
		Pattern: nounMoves + "/" + namePattern + "$",
		Fields:  fields,
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: op("permit", "Permit a move. A write replaces all fields.", b.moveWrite, responses("The move.", content)),
			logical.ReadOperation:   op("read", "Read a move.", b.moveRead, responses("The move.", content)),
			logical.DeleteOperation: op("delete", "Withdraw the permission.", b.moveDelete, noContentResponses()),
		},
		HelpSynopsis: "An administrator's permission to move a pod to a new URL or certificate authority (CA).",
		HelpDescription: `
The engine sends nothing until an operator writes to move/. Do not give anybody access to both
paths, because that person could send the stored passwords to a new URL.

    vault write oracle-financials/moves/prod server_url=https://abcd.fa.us2.oraclecloud.com \
        new_server_url=https://abcd.fa.ocs.oraclecloud.com
`,
	}
}

func pathMovesList(b *backend) *framework.Path {
	return listPath(nounMoves, "List the moves.", func(ctx context.Context, _ request) (*logical.Response, error) {
		names, err := b.store.MoveNames(ctx)
		return logical.ListResponse(names), err
	})
}

// moveWrite stores the permission for a move. It moves nothing, but warns of what would keep the move from working.
func (b *backend) moveWrite(ctx context.Context, req request) (*logical.Response, error) {
	f := req.fields
	from, fromWarnings, fromErr := patch.ApplyPodURL("server_url", field[string](f, "server_url"), "", "the pod's stored address")
	// new_server_url defaults to the old address, for a move that changes just the certificate authority.
	to, toWarnings, toErr := patch.ApplyPodURL("new_server_url", field[string](f, "new_server_url"), from, "")
	caCert, certWarnings, certErr := patch.ApplyCACert(field[string](f, "new_ca_cert"), "")
	if err := cmp.Or(fromErr, toErr, certErr); err != nil {
		return nil, err
	}
	warnings := slices.Concat(fromWarnings, toWarnings, certWarnings)

	move := store.MoveApproval{
		ApprovalName: req.name,
		ID:           rand.Text(),
		From:         from,
		To:           to,
		Expires:      clock.Now().Add(store.MoveLifetime),
	}
	if req.fields.hasValue("new_ca_cert") { // without new_ca_cert, each entry keeps its own CA certificate
		move.CACert = &caCert
	}
	switch {
	case move.From == move.To && move.CACert == nil:
		return nil, usererror.BadRequest("a move needs new_server_url or new_ca_cert")
	case !oracle.HostAllowed(b.cache.Config().AllowedHosts, move.To):
		return nil, store.NewHostNotAllowedError(b.cache.Config().AllowedHosts, "new_server_url", move.To)
	}

	if err := b.store.SetMove(ctx, req.name, &move); err != nil {
		return nil, err
	}

	// The approval is already stored, so anything that would keep the move from working is reported as a warning, not as an error.
	refs := entriesToMove(b.cache, move)
	if len(refs) == 0 {
		warnings = append(warnings, "this move changes no integration or directory: compare server_url with the URL that they have stored")
	}
	warnings = append(warnings, certAuthorityWarnings(b.cache, move)...)
	for _, ref := range refs {
		if err := b.writer.DryRunMove(ctx, move, ref); err != nil {
			warnings = append(warnings, ref.Label()+" cannot be moved yet: "+err.Error())
			break // one warning is enough: the other entries usually fail for the same reason
		}
	}

	data, err := moveResponseData(ctx, b.store, move)
	if data["target_changed"] == true {
		warnings = append(warnings, "a move of this name permitted another target in the last 7 days. Tell the operator the new target, because "+
			"the operator must confirm it")
	}
	return &logical.Response{Data: data, Warnings: warnings}, err
}

func (b *backend) moveRead(ctx context.Context, req request) (*logical.Response, error) {
	move, err := b.store.LoadMove(ctx, req.name)
	if err != nil {
		return nil, err
	}
	data, err := moveResponseData(ctx, b.store, move)
	return &logical.Response{Data: data}, err
}

func moveResponseData(ctx context.Context, s *store.Store, move store.MoveApproval) (map[string]any, error) {
	changes, err := s.DiffEarlierMoveApprovals(ctx, move)
	data := map[string]any{
		"id":                 move.ID,
		"server_url":         move.From,
		"new_server_url":     move.To,
		"expiry_time":        clock.Stamp(move.Expires),
		"new_ca_fingerprint": move.CAFingerprintText(),
		"target_changed":     changes.URLOrCADiffers,
		"ca_changed":         changes.SameURLLackedCA,
	}
	if move.CACert != nil {
		data["new_ca_cert"] = *move.CACert
	}

	return data, err
}

func (b *backend) moveDelete(ctx context.Context, req request) (*logical.Response, error) {
	return nil, b.store.SetMove(ctx, req.name, nil)
}

// entriesToMove returns the entries whose URL or CA the move changes. Directories come first, because integrations depend on them.
func entriesToMove(cache *store.Cache, move store.MoveApproval) []store.Reference {
	return cache.Find(func(entry store.Entry) bool {
		_, changed := move.Target(entry)
		return changed
	})
}
