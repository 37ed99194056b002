package account

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The engine cannot tell a restored snapshot from a restart, so another Vault may have replaced the stored password. This file decides
// whether the password in Oracle is still the stored one.

// maxCheckGap is the longest time without a check after which the engine still assumes that an expired password in Oracle is the stored one.
const maxCheckGap = 7 * Day

// hasCheckGap reports whether checks have paused for longer than maxCheckGap between the last accepted login and now.
func (r Record) hasCheckGap(now time.Time) bool {
	return r.HadCheckGap || (!r.SlotComputedAt.IsZero() && now.Sub(r.SlotComputedAt) > maxCheckGap)
}

// OracleHasStoredPassword reports whether the password in Oracle is taken to be the stored one, so that a scheduled rotation may replace it
// without first logging in with it. The status is the directory's latest report about the account that is rotated, and stored identifies
// that account's stored password.
func (s Snapshot) OracleHasStoredPassword(status oracle.UserStatus, stored lockout.Fingerprint, now time.Time) bool {
	target := s.AccountToRotate()
	workedLast := stored != "" && target.Ledger.AcceptedPassword == stored
	sameDate := !status.PasswordSetAt.IsZero() && status.PasswordSetAt.Equal(target.Ledger.AcceptedPasswordSetAt)
	if workedLast && sameDate {
		return true
	}
	return (status.Expired == oracle.Yes || target.PasswordExpired(now)) && target.expiredPasswordIsStored(status, now)
}

// expiredPasswordIsStored reports whether the expired password in Oracle, which no login can test, is still the stored one. If the
// directory's password date is known both now and for the last accepted login, the two dates decide. Otherwise the engine must have kept
// checking the account, and Oracle must not have refused the password before its expiry.
func (s Snapshot) expiredPasswordIsStored(status oracle.UserStatus, now time.Time) bool {
	r := s.EffectiveRecord()
	switch {
	case !s.Ledger.AcceptedPasswordSetAt.IsZero() && !status.PasswordSetAt.IsZero():
		return !s.Ledger.PasswordDateChanged(status)
	case status.PasswordSetAt.After(clock.Later(r.LastSuccess, s.Integration.CredentialStoredAt).Add(clock.MaxStep)), r.hasCheckGap(now):
		return false
	}
	refusal := s.Refusal()
	refusedEarly := refusal.Charged && refusal.firstRefusedAt.Before(s.Expiry().Add(-Day))
	return status.Expired == oracle.Yes || !refusedEarly
}

// RefusalBlocksRotation reports whether a scheduled rotation is due, but does not run because Oracle rejects the password that it would
// replace.
func (s Snapshot) RefusalBlocksRotation(now time.Time) bool {
	r := s.Integration.Rotation
	due := r.Phase == PhaseIdle && reached(s.NextRotation(now), now)
	return due && r.Method == MethodDirectory && s.AccountToRotate().Refusal().Charged && !s.MayRotateExpiredPassword(now)
}

// ReplacedInOracle reports whether the directory shows a newer password than the stored one. A lock may have prevented the login that
// would confirm it.
func (s Snapshot) ReplacedInOracle() bool {
	status, _ := s.Ledger.FreshStatus()
	return s.refusedAfterOutsideChange() || (s.Ledger.PasswordDateChanged(status) && s.Integration.Rotation.StoredPasswordEverWorked)
}
