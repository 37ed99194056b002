package backend

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// moveBatchTime is the time after which a request to move/ begins to move no further integration or directory. It is far below
// requestTimeout, so that the logins that verify the last entry can finish.
const moveBatchTime = 6 * time.Second

func pathMove(b *backend) *framework.Path {
	const synopsis = "Move all integrations and fusion directories of a pod to the new URL or CA that an administrator has permitted."
	return &framework.Path{
		Pattern: "move/" + namePattern + "$",
		Fields: map[string]*framework.FieldSchema{
			"name":    nameField("move"),
			"id":      {Type: framework.TypeString, Description: "Move only if moves/:name still has this id. Required if moves/:name shows target_changed."},
			"after":   {Type: framework.TypeString, Description: "To continue, send the value that the previous response returned in next."},
			"dry_run": dryRunField(),
		},
		Operations: map[logical.Operation]framework.OperationHandler{
			logical.UpdateOperation: newOperation(b.movePod, primaryNode, "move", "pod",
				synopsis, responses("OK", map[string]*framework.FieldSchema{
					"results": {
						Type:     framework.TypeSlice,
						Required: true,
						Description: "For each entry: entry_type, name, result (moved, would_move or failed), " +
							"error, and untested_usernames for users that move without a login.",
					},
					"next": {Type: framework.TypeString, Description: "Present if entries remain to be moved. To continue, send this value in " +
						"the field after."},
				})),
		},
		HelpSynopsis: synopsis,
		HelpDescription: `
The engine changes an integration or directory only if its login works at the new URL. The
exception is an account whose rotation is unfinished, or whose password is known not to work.
Such an account moves without a login, so that you can fix it at the new URL. Passwords keep
their age, and each attempt is written to the audit record.

One request works for only a few seconds. If the response has the field next, send another
request with that value in the field after. The agent's move command does this for you. If you
run a move again, the engine tries a rejected password again, as far as operator_login_budget
allows.

    vault write oracle-financials/move/prod id=ID

To see the move and its id first:

    vault read oracle-financials/moves/prod
`,
	}
}

// movePod applies an approved move to the pod's integrations and directories, one after the other, for about moveBatchTime. If entries
// remain, the response's field next says where the following request continues.
func (b *backend) movePod(ctx context.Context, req request) (*logical.Response, error) {
	move, err := loadValidMoveApproval(ctx, b.store, req)
	if err != nil {
		return nil, err
	}

	results := []any{}
	lastDone := get(req.fields, "after", "")
	start := clock.Monotonic()
	for _, ref := range entriesToMove(b.cache, move) {
		// The entries are sorted by kind and name, so every position up to lastDone was handled by an earlier request.
		position := string(ref.Kind) + ref.Name
		if position <= lastDone {
			continue
		}

		// Each request handles at least one entry, so that a client that repeats the request eventually finishes the move.
		if len(results) > 0 && time.Since(start) > moveBatchTime {
			return &logical.Response{Data: map[string]any{"results": results, "next": lastDone}}, nil
		}

		results = append(results, moveEntry(ctx, b.writer, req, move, ref))
		lastDone = position
	}

	return &logical.Response{Data: map[string]any{"results": results}, Warnings: certAuthorityWarnings(b.cache, move)}, nil
}

// moveEntry moves one integration or directory, or only checks the move in a dry run. It returns the entry's row of results.
func moveEntry(ctx context.Context, writer *rotation.Writer, req request, move store.MoveApproval, ref store.Reference) map[string]any {
	row := map[string]any{"entry_type": ref.Noun(), "name": ref.Name}
	untested := writer.UntestedUsers(move, ref)

	var err error
	if get(req.fields, "dry_run", false) {
		row["result"] = "would_move"
		err = writer.DryRunMove(ctx, move, ref)
	} else {
		row["result"] = "moved"
		err = writer.Move(ctx, move, ref, req.actor)
	}

	if err != nil {
		message := shell.Mount(req.MountPoint).Fill(err.Error())
		row["result"] = "failed"
		row["error"] = strings.Replace(message, usererror.SkipLoginHint, "Then repeat the move.", 1)
	} else if len(untested) > 0 {
		row["untested_usernames"] = untested
	}
	return row
}

// loadValidMoveApproval returns the approved move that the request names. It returns an error if the approval has expired, if the request's id does
// not match, or if the request has no id although the move's target has changed recently.
func loadValidMoveApproval(ctx context.Context, s *store.Store, req request) (store.MoveApproval, error) {
	move, err := s.LoadMove(ctx, req.name)
	if err != nil {
		return move, err
	}

	changes, err := s.DiffEarlierMoveApprovals(ctx, move)
	switch {
	case err != nil:
		return move, err
	case !clock.Now().Before(move.Expires):
		return move, usererror.New(usererror.NotPermitted,
			"the permission has expired: ask an administrator to renew it with `%s`", renewMoveCommand(req.name, move))
	case get(req.fields, "id", move.ID) != move.ID:
		return move, usererror.New(usererror.CASMismatch, "an administrator has changed the move: to see it, run `vault read MOUNT/moves/%s`", req.name)
	case changes.URLOrCADiffers && !req.fields.hasValue("id"):
		return move, usererror.New(usererror.CASMismatch, "a move of this name permitted another address or CA in the last 7 days. Run `vault "+
			"read MOUNT/moves/%s`, check new_server_url and new_ca_fingerprint, and send the id that you see there", req.name)
	}

	return move, nil
}

// renewMoveCommand returns the vault command with which an administrator renews the expired approval of a move.
func renewMoveCommand(name string, move store.MoveApproval) string {
	fields := []string{"server_url=" + shell.Pod(move.From), "new_server_url=" + shell.Pod(move.To)}
	if move.CACert != nil && *move.CACert == "" {
		fields = append(fields, "new_ca_cert=")
	} else if move.CACert != nil {
		fields = append(fields, "new_ca_cert=@FILE")
	}
	return shell.AnyMount.Write(nounMoves+"/"+name, fields...)
}
