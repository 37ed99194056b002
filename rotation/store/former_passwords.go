package store

import (
	"context"
	"errors"
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A password that has left an integration keeps its age, in case somebody stores it again. The write that removes it puts
// its fingerprint and age into the audit event. When that event is copied to the audit record, the age is also stored
// under the fingerprint, where it can be found without a search. That key is deleted together with the event. That of a client secret
// stays, because no ledger remembers earlier secrets, and a playbook may send one for years.

// A formerPasswordEntry is stored under former_password/ and the fingerprint of the password:
//
//	{"storage_version": 1, "age": {"held_since": "2026-12-05T09:00:00Z", "source": "engine"},
//	 "event_id": "2027-01-04/090000.000000000-0000000d-EBIRXV"}
type formerPasswordEntry struct {
	header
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

// IsFormerPassword reports whether the password has left an integration of a user of this name, within the audit record's retention.
func (s *Store) IsFormerPassword(ctx context.Context, p PasswordsEntry) (bool, error) {
	fingerprint, err := s.fingerprintOnAnyPod(ctx, &p)
	if err != nil {
		return false, err
	}

	found, err := s.disk.get(ctx, formerPasswordKey(fingerprint), &formerPasswordEntry{})
	if StorageFailed(err) {
		return false, err
	}
	return found, nil
}

// formerAge returns the age with which a password last left an integration, or zero. The argument recent has the audit
// events that are stored in the integration's entry.
func (s *Store) formerAge(ctx context.Context, p *PasswordsEntry, recent []account.AuditEvent) (account.AuditAge, error) {
	fingerprint, err := s.fingerprintOnAnyPod(ctx, p)
	if err != nil {
		return account.AuditAge{}, err
	}

	// A crash may have kept these events from being copied, and then their passwords have no key yet.
	for _, event := range slices.Backward(recent) {
		for _, former := range event.FormerPasswords {
			if former.Fingerprint == fingerprint && event.Time.After(s.auditCutoff()) {
				return former.Age, nil
			}
		}
	}

	var entry formerPasswordEntry
	if _, err := s.disk.get(ctx, formerPasswordKey(fingerprint), &entry); StorageFailed(err) {
		return account.AuditAge{}, err
	}
	return entry.Age, nil
}

// saveFormerPasswords stores the ages of the passwords that left an integration in this event.
func (s *Store) saveFormerPasswords(ctx context.Context, event account.AuditEvent) error {
	for _, former := range event.FormerPasswords {
		entry := formerPasswordEntry{Age: former.Age, EventID: event.ID}
		if err := s.disk.putOrDelete(ctx, formerPasswordKey(former.Fingerprint), &entry); err != nil {
			return err
		}
	}
	return nil
}

// deleteFormerPasswords deletes what saveFormerPasswords stored for an event, unless a later event has stored it again.
func (s *Store) deleteFormerPasswords(ctx context.Context, eventID string) error {
	var audit auditEntry
	if _, err := s.disk.get(ctx, auditPrefix+eventID, &audit); StorageFailed(err) {
		return err
	}

	if before := audit.Event.Before.Users; len(before) > 0 && before[0].ClientSecret {
		return nil
	}

	for _, former := range audit.Event.FormerPasswords {
		key := formerPasswordKey(former.Fingerprint)
		var entry formerPasswordEntry
		_, err := s.disk.get(ctx, key, &entry)
		switch {
		case errors.Is(err, ErrDamaged): // of no use to anybody, so delete it
		case err != nil:
			return err
		case entry.EventID > eventID: // IDs sort by time
			continue
		}

		if err := s.disk.putOrDelete(ctx, key, nil); err != nil {
			return err
		}
	}
	return nil
}
