package account

import (
	"cmp"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/shell"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Snapshot is everything a decision about an integration needs.
type Snapshot struct {
	Integration Integration
	Policy      Policy
	Record      Record
	Ledger      lockout.Ledger
	// Standby is the other account of a pair, or nil.
	Standby *Snapshot
	// Token holds the signer and the results of token checks. It is nil if the integration has neither a signer nor a client secret.
	Token       *TokenAccess
	HostAllowed bool
	// MountConfigModifiedAt is when the mount's settings last changed.
	MountConfigModifiedAt time.Time
	DirectoryModifiedAt   time.Time // when the integration's directory or its policy last changed
	PasswordLoginsEndAt   time.Time // the mount's password_end_date, or zero

	PolicyFrozen bool // the stored policy has disable_automated_rotation; in Policy, auto_rotate=false sets that field too

	EntryValidationMessages []string // a sentence for each validation rule that the stored entry breaks, and for a command that repairs it
	StorageFailing          bool     // the last attempt to write to storage, or to store this integration's results, failed
	// Unreadable is an entry that the integration needs and storage cannot read, or nil. If it is set, the other fields may be wrong.
	Unreadable              *UnreadableEntry
	Usage                   Usage       // zero for an integration without tokens
	DirectoryPasswordExpiry ExpiryTimes // the age of a fusion directory's own password
	// StandbyCachedUntil is when the last ttl ends with which a pair's previous password was served. Both accounts' snapshots have it.
	StandbyCachedUntil time.Time
	// PodPasswordLoginAt is when any integration last logged in to this pod by password.
	PodPasswordLoginAt time.Time
	Mount              shell.Mount // the mount's path, which the commands in advice name; set by WithMount
}

// EffectiveRecord returns the check results for the stored credential, correcting for a crash between two storage writes. It drops results
// that belong to the previous password. It adds a refusal that the record lacks, unless only the login of an unfinished rotation was
// refused, which that rotation still has to settle.
func (s Snapshot) EffectiveRecord() Record {
	r := s.storedRecordForSubject()
	if s.Integration.OnlyTokens() {
		return s.tokenOnlyRecord(r)
	}

	refusal := s.Refusal()
	if !refusal.StoredPasswordRefused || refusal.onlyRotationLoginRefused || r.LastLoginResult == LoginRefused {
		return r
	}

	// Show the refusal as if a check had found it. An application's report is not a check, so it leaves LastCheck unchanged.
	r.LastLoginResult = LoginRefused
	r.Modules = nil
	r.InconclusiveCheckCount = 0
	r.FailureReason = ""
	if !refusal.OnlyReported() {
		r.LastCheck = cmp.Or(refusal.lastRefusedAt, s.Integration.CredentialStoredAt)
	}
	return r
}

// RecordWithAdvancedSlot returns the record to store after a token check. If a scheduled check was due, the record gets the time of
// the next check.
func (s Snapshot) RecordWithAdvancedSlot(now time.Time) Record {
	r := s.storedRecordForSubject()
	if !s.NextCheckSlot(now).After(now) {
		r = r.withNextCheckSlot(s, now)
	}
	return r
}

// storedRecordForSubject returns the stored record. If the record belongs to another revision of the login, its check results are dropped,
// except for a refusal of the password that is still stored.
func (s Snapshot) storedRecordForSubject() Record {
	subject := s.Integration.Subject()
	if s.Record.Subject == subject {
		return s.Record
	}

	// The schedule and the reported state belong to the integration, and outlast its credential.
	r := Record{Subject: subject}
	if s.Record.Subject.IntegrationID == s.Integration.ID {
		r.NextCheckSlot = s.Record.NextCheckSlot
		r.SlotComputedAt = s.Record.SlotComputedAt
		r.CheckScheduleKey = s.Record.CheckScheduleKey
		r.ReportedState = s.Record.ReportedState

		if s.refusedBeforeEdit() {
			r = r.withLoginOf(s.Record)
			r.LastLoginResult = LoginRefused // the old record may lack a refusal that an application has reported
		}
	}

	// If Oracle has accepted the new credential, a check is due at once, because there are no results for its modules yet.
	if at := s.Integration.CredentialStoredAt; s.Integration.Rotation.StoredPasswordEverWorked && !at.IsZero() {
		r.NextCheckSlot = at
		r.SlotComputedAt = at
		r.CheckScheduleKey = s.Policy.CheckScheduleKey()
	}
	return r
}

// UserStatus returns the directory's last report about the user, even if it is outdated.
func (s Snapshot) UserStatus() (status oracle.UserStatus, observed time.Time, found bool) {
	if s.Ledger.Observation == nil {
		return oracle.UserStatus{}, time.Time{}, false
	}
	return s.Ledger.Observation.Status, s.Ledger.Observation.ObservedAt, true
}

// Accounts returns the integration's account and, for a pair, its standby.
func (s Snapshot) Accounts() []Snapshot {
	if s.Standby != nil {
		return []Snapshot{s, *s.Standby}
	}
	return []Snapshot{s}
}

// WithMount returns s with Mount set, also in the standby, so that the commands in its advice name that mount.
func (s Snapshot) WithMount(mount string) Snapshot {
	s.Mount = shell.Mount(mount)
	if s.Standby != nil {
		s.Standby = new(s.Standby.WithMount(mount))
	}
	return s
}

// ExcludedByDirectory returns the first of the integration's accounts that the settings of its directory no longer allow.
func (s Snapshot) ExcludedByDirectory() (i Integration, found bool) {
	i = s.Integration
	if i.DirectoryAllowlistErr == nil && s.Standby != nil {
		i = s.Standby.Integration
	}
	return i, i.DirectoryAllowlistErr != nil
}
