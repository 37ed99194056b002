package store

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// A Move is an administrator's permission to change a pod's URL or CA certificate while still using the stored passwords.
type Move struct {
	header
	ID      string    `json:"id"` // new with each write
	From    string    `json:"server_url"`
	To      string    `json:"new_server_url"`
	CACert  *string   `json:"new_ca_cert,omitempty"` // nil leaves each entry's CA certificate unchanged
	Expires time.Time `json:"expiry_time"`
}

// Target returns an entry's endpoint after the move, and whether the move changes it.
func (m Move) Target(entry Entry) (target Endpoint, changed bool) {
	target = entry.Endpoint()
	_, isIntegration := entry.(IntegrationEntry)
	if directory, _ := entry.(DirectoryEntry); target.URL != m.From || !isIntegration && directory.Kind != oracle.FusionDirectory {
		return target, false
	}
	if target.URL = m.To; m.CACert != nil {
		target.CACert = *m.CACert
	}
	return target, target != entry.Endpoint()
}

// Move reads a move from storage. Moves are rare, so they are not cached.
func (s *Store) Move(ctx context.Context, name string) (move Move, err error) {
	err = s.read(ctx, Reference{kindMove, name}, &move, usererror.UnknownMove)
	return move, err
}

// MoveNames returns the names of all moves.
func (s *Store) MoveNames(ctx context.Context) ([]string, error) { return s.disk.list(ctx, movePrefix) }

// SetMove stores a move, or deletes it if move is nil.
func (s *Store) SetMove(ctx context.Context, name string, move *Move) error {
	ref := Reference{kindMove, name}
	return s.Update(ctx, func(tx *Tx) error {
		if move == nil {
			return tx.Delete(ctx, ref)
		}
		return tx.put(ctx, ref, move, noEdit)
	}, ref)
}

func noEdit(*Cache) []Reference { return nil }
