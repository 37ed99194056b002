package store

import (
	"context"
	"errors"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A password that was removed from an integration keeps its age, in case somebody stores it again. The write that removes it puts its
// fingerprint and age into the audit event. When that event is copied to the audit record, the age is also stored in a formerPasswordAgeEntry
// under the fingerprint, where it can be found without a search. That entry is deleted together with the event. The entry of a client
// secret is never deleted, because no login ledger remembers earlier secrets, and automation such as a playbook may keep sending an
// outdated secret for years.

// A formerPasswordAgeEntry holds the age of a password that was removed from an integration. Its key is former_password/ followed by the
// password's fingerprint:
//
//	{"storage_version": 4, "age": {"held_since": "2026-12-05T09:00:00Z", "source": "engine"},
//	 "event_id": "2027-01-04/090000.000000000-0000000d-EBIRXV"}
type formerPasswordAgeEntry struct {
	storageHeader
	Age     account.AuditAge `json:"age"`
	EventID string           `json:"event_id"` // the last event in which the password left an integration
}

func formerPasswordKey(fingerprint lockout.Fingerprint) string {
	return formerPasswordPrefix + string(fingerprint)
}

// fingerprintOnAnyPod returns a fingerprint of the password and its user name that does not depend on the pod's address.
func (s *Store) fingerprintOnAnyPod(ctx context.Context, p *PasswordsEntry) (lockout.Fingerprint, error) {
	return s.fingerprints.fingerprint(ctx, p.userIDWithoutPod(), p.Password.Value)
}

// IsRemovedPassword reports whether p's password was removed from an integration with p's user name, on any pod, within the retention period
// of the audit record.
func (s *Store) IsRemovedPassword(ctx context.Context, p PasswordsEntry) (bool, error) {
	fingerprint, err := s.fingerprintOnAnyPod(ctx, &p)
	if err != nil {
		return false, err
	}

	found, err := s.disk.get(ctx, formerPasswordKey(fingerprint), &formerPasswordAgeEntry{})
	if StorageFailed(err) {
		return false, err
	}
	return found, nil
}

// passwordAgeWhenRemoved returns the age that p's password had when it was last removed from an integration, or zero if no removal is known. The
// argument recent holds the audit events that are stored in the integration's entry.
func (s *Store) passwordAgeWhenRemoved(ctx context.Context, p *PasswordsEntry, recent []account.AuditEvent) (account.AuditAge, error) {
	fingerprint, err := s.fingerprintOnAnyPod(ctx, p)
	if err != nil {
		return account.AuditAge{}, err
	}

	// Search the entry's own events first. After a crash they may be missing from the audit record, and then the passwords that they
	// removed have no formerPasswordAgeEntry yet.
	for _, event := range slices.Backward(recent) {
		for _, former := range event.FormerPasswords {
			if former.Fingerprint == fingerprint && event.Time.After(s.auditCutoff()) {
				return former.Age, nil
			}
		}
	}

	var entry formerPasswordAgeEntry
	if _, err := s.disk.get(ctx, formerPasswordKey(fingerprint), &entry); StorageFailed(err) {
		return account.AuditAge{}, err
	}
	return entry.Age, nil
}

// saveFormerPasswordAges stores the ages of the passwords that left an integration in this event.
func (s *Store) saveFormerPasswordAges(ctx context.Context, event account.AuditEvent) error {
	for _, former := range event.FormerPasswords {
		entry := formerPasswordAgeEntry{Age: former.Age, EventID: event.ID}
		if err := s.disk.putOrDelete(ctx, formerPasswordKey(former.Fingerprint), &entry); err != nil {
			return err
		}
	}
	return nil
}

// deleteFormerPasswordAges deletes what saveFormerPasswordAges stored for an event, unless a later event has stored it again.
func (s *Store) deleteFormerPasswordAges(ctx context.Context, eventID string) error {
	var audit auditEventEntry
	if _, err := s.disk.get(ctx, auditPrefix+eventID, &audit); StorageFailed(err) {
		return err
	}

	if before := audit.Event.Before.Users; len(before) > 0 && before[0].ClientSecret {
		return nil
	}

	for _, former := range audit.Event.FormerPasswords {
		key := formerPasswordKey(former.Fingerprint)
		var entry formerPasswordAgeEntry
		_, err := s.disk.get(ctx, key, &entry)
		switch {
		case errors.Is(err, ErrDamaged): // a damaged entry is useless, so delete it
		case err != nil:
			return err
		case entry.EventID > eventID: // a later event has stored the entry again; event IDs sort by time
			continue
		}

		if err := s.disk.putOrDelete(ctx, key, nil); err != nil {
			return err
		}
	}
	return nil
}
