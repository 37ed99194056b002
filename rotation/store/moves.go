package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// MoveLifetime is how long a MoveApproval is valid, so that a forgotten approval cannot be used much later. It is also how long the engine
// remembers the new URL and CA certificate of an approval that has ended.
const MoveLifetime = 7 * account.Day

// A MoveApproval is an administrator's permission to change a pod's URL or CA certificate while still using the stored passwords. It is stored
// under move/NAME:
//
//	{"storage_version": 4, "id": "P2XA", "server_url": "https://pod.example", "new_server_url": "https://new.example",
//	 "expiry_time": "2027-01-04T09:00:00Z"}
type MoveApproval struct {
	storageHeader
	ApprovalName string    `json:"-"`
	ID           string    `json:"id"` // new with each write
	From         string    `json:"server_url"`
	To           string    `json:"new_server_url"`
	CACert       *string   `json:"new_ca_cert,omitempty"` // nil leaves each entry's CA certificate unchanged
	Expires      time.Time `json:"expiry_time"`
}

// Target returns an entry's endpoint after the move, and whether the move changes it.
func (m MoveApproval) Target(entry Entry) (target Endpoint, changed bool) {
	target = entry.Endpoint()
	_, isIntegration := entry.(IntegrationEntry)
	if directory, _ := entry.(DirectoryEntry); target.URL != m.From || (!isIntegration && directory.Kind != oracle.FusionDirectory) {
		return target, false
	}
	target.URL = m.To
	if m.CACert != nil {
		target.CACert = *m.CACert
	}
	return target, target != entry.Endpoint()
}

// CAFingerprintText describes the move's certificate authority: its fingerprints, "none" if the move removes it, or "unchanged".
func (m MoveApproval) CAFingerprintText() string {
	if m.CACert == nil {
		return "unchanged"
	}
	return cmp.Or(strings.Join(oracle.CAFingerprints(*m.CACert), ","), "none")
}

// auditValues returns the values that every audit event about the move includes.
func (m MoveApproval) auditValues() map[string]string {
	return map[string]string{"server_url": m.From, "new_server_url": m.To, "new_ca_fingerprint": m.CAFingerprintText()}
}

// LoadMove reads a move from storage. Moves are rare, so they are not cached.
func (s *Store) LoadMove(ctx context.Context, name string) (move MoveApproval, err error) {
	err = s.read(ctx, Reference{kindMove, name}, &move, usererror.UnknownMove)
	move.ApprovalName = name
	return move, err
}

// MoveNames returns the names of all moves.
func (s *Store) MoveNames(ctx context.Context) ([]string, error) { return s.disk.list(ctx, movePrefix) }

// SetMove stores a move, or deletes it if move is nil.
func (s *Store) SetMove(ctx context.Context, name string, move *MoveApproval) error {
	ref := Reference{kindMove, name}
	return s.Update(ctx, ref, func(tx *EntryWriter) error {
		if err := tx.saveEndedMoveApproval(ctx, name); err != nil {
			return err
		}
		if move == nil {
			return tx.Delete(ctx, ref)
		}
		return tx.put(ctx, ref, move, noEdit)
	})
}

func noEdit(*Cache) []Reference { return nil }

// An endedMoveApproval is the new URL and CA certificate that a MoveApproval permitted before it was overwritten or deleted.
type endedMoveApproval struct {
	NewServerURL      string    `json:"new_server_url"`
	CAFingerprintText string    `json:"new_ca_fingerprint"`
	ApprovalEndedAt   time.Time `json:"end_time"`
}

// An endedMoveApprovalsEntry holds the targets of earlier approvals with one name, under move_target/NAME:
//
//	{"storage_version": 4, "targets": [{"new_server_url": "https://new.example", "end_time": "2027-01-04T09:00:00Z"}]}
type endedMoveApprovalsEntry struct {
	storageHeader
	Targets []endedMoveApproval `json:"targets"`
}

// endedMoveApprovals returns the targets of earlier approvals with this name that ended within the last MoveLifetime. A damaged entry counts
// as one unknown target.
func (s *Store) endedMoveApprovals(ctx context.Context, name string) ([]endedMoveApproval, error) {
	var entry endedMoveApprovalsEntry
	_, err := s.disk.get(ctx, formerTargetPrefix+name, &entry)
	if errors.Is(err, ErrDamaged) {
		return []endedMoveApproval{{ApprovalEndedAt: clock.Now()}}, nil
	}
	return slices.DeleteFunc(entry.Targets, func(t endedMoveApproval) bool { return time.Since(t.ApprovalEndedAt) > MoveLifetime }), err
}

// saveEndedMoveApproval adds the new URL and CA certificate of the stored approval to the ended approvals for its name. Call it before the
// approval is overwritten or deleted.
func (tx *EntryWriter) saveEndedMoveApproval(ctx context.Context, name string) error {
	s := tx.store
	var old MoveApproval
	if found, err := s.disk.get(ctx, movePrefix+name, &old); StorageFailed(err) || (err == nil && !found) {
		return err
	}

	targets, err := s.endedMoveApprovals(ctx, name)
	if err != nil {
		return err
	}

	target := endedMoveApproval{
		NewServerURL:      old.To,
		CAFingerprintText: old.CAFingerprintText(),
		ApprovalEndedAt:   clock.Earlier(cmp.Or(old.Expires, clock.Now()), clock.Now()),
	}

	targets = slices.DeleteFunc(targets, func(t endedMoveApproval) bool {
		return t.NewServerURL == target.NewServerURL && t.CAFingerprintText == target.CAFingerprintText
	})
	return tx.putOrDeleteKey(ctx, Reference{kindMove, name}, formerTargetPrefix+name, &endedMoveApprovalsEntry{Targets: append(targets, target)})
}

// An EarlierMoveApprovalDiff says how a move differs from earlier approvals with the same name that ended within the last MoveLifetime. An
// operator may have reviewed one of those instead of the present approval.
type EarlierMoveApprovalDiff struct {
	// URLOrCADiffers is true if an earlier approval had another new URL or CA certificate.
	URLOrCADiffers bool
	// SameURLLackedCA is true if the move sets a CA certificate, and an earlier approval had the same new URL without that certificate. The
	// URL alone then does not show which approval an operator has reviewed.
	SameURLLackedCA bool
}

// DiffEarlierMoveApprovals compares the new URL and CA certificate of a move with those of earlier approvals with the same name.
func (s *Store) DiffEarlierMoveApprovals(ctx context.Context, move MoveApproval) (changes EarlierMoveApprovalDiff, err error) {
	targets, err := s.endedMoveApprovals(ctx, move.ApprovalName)
	addsTrust := move.CACert != nil && *move.CACert != ""
	for _, former := range targets {
		otherCA := former.CAFingerprintText != move.CAFingerprintText()
		changes.URLOrCADiffers = changes.URLOrCADiffers || otherCA || former.NewServerURL != move.To
		sameURL := cmp.Or(former.NewServerURL, move.To) == move.To
		if sameURL && otherCA && addsTrust {
			changes.SameURLLackedCA = true
		}
	}

	return changes, err
}

// AuditMove writes an audit event for each login of an entry that is about to be moved to a new address. If AuditMove fails, the caller
// must send nothing to that address. Otherwise it must call finish with the move's error, or nil, to record the outcome.
func (s *Store) AuditMove(
	ctx context.Context, move MoveApproval, ref Reference, logins []LoginWithFieldNames,
) (finish func(context.Context, error) error, err error) {
	events := make([]account.AuditEvent, len(logins))
	for i, login := range logins {
		attempt := account.AuditEvent{Kind: account.AuditMove, Result: account.ResultRequested, Username: login.Username}
		events[i] = s.newAuditEvent(ctx, Reference{kindMove, move.ApprovalName}, &move, attempt)
		events[i].Values[ref.Noun()] = ref.Name
	}

	return func(ctx context.Context, moveErr error) error {
		for i := range events {
			events[i].Result = account.ResultMoved
			if moveErr != nil {
				events[i].Result = account.ResultFailed
				events[i].Values["error"] = cmp.Or(string(usererror.CodeOf(moveErr)), "internal")
			}
		}
		return s.storeAuditEvents(ctx, events...)
	}, s.storeAuditEvents(ctx, events...)
}
