package account

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
)

// A Refusal says whether Oracle refuses an account's stored password, and what the ledger knows about that.
type Refusal struct {
	// StoredPasswordRefused is set if Oracle refused the stored password and has not accepted it since. status/ and creds/ both show it.
	StoredPasswordRefused bool
	// Charged is set while the ledger holds a refused login with the stored password. After an unlock or a reset of Oracle's count, the
	// ledger may hold none although StoredPasswordRefused is set, and the password is then worth another login.
	Charged                       bool
	firstRefusedAt, lastRefusedAt time.Time         // the times of the first and last charges that refused the stored password
	firstReportedBy               *lockout.Reporter // the first application that reported a refusal, or nil if the engine has seen one itself
	onlyRotationLoginRefused      bool              // only the login of an unfinished rotation was refused, which may mean that Oracle applies the change late
}

// Refusal returns whether Oracle refuses the stored password, judged from both the record and the ledger. The record alone is not enough:
// the logins of writes and of applications reach only the ledger, and a crash may come between storing the ledger and the record.
func (s Snapshot) Refusal() Refusal {
	if s.Integration.NoPassword {
		return Refusal{}
	}

	// An accepted login clears the ledger, so a refusal in the ledger is newer than the record's last success.
	r := s.refusalFromCharges()
	switch {
	case r.Charged, s.refusalRecorded(), s.storedDespiteRefusal():
		r.StoredPasswordRefused = true
	case s.servedNewPasswordRefused():
		r.StoredPasswordRefused = true
		r.onlyRotationLoginRefused = true
	}
	return r
}

// refusalFromCharges returns what the ledger's charges show about refusals of the stored password. It does not set
// StoredPasswordRefused.
func (s Snapshot) refusalFromCharges() Refusal {
	var r Refusal
	byEngine := false
	for _, c := range s.Ledger.Charges {
		if !s.isStoredPasswordRefusal(c) {
			continue
		}

		if !r.Charged || c.Time.Before(r.firstRefusedAt) {
			r.firstRefusedAt = c.Time
		}
		r.Charged = true
		r.lastRefusedAt = c.Time
		r.firstReportedBy = cmp.Or(r.firstReportedBy, c.Reporter)
		byEngine = byEngine || c.Reporter == nil
	}

	if byEngine { // the engine saw a refusal itself, so no application's report is needed
		r.firstReportedBy = nil
	}
	return r
}

// isStoredPasswordRefusal reports whether c is a refused login with the stored password.
func (s Snapshot) isStoredPasswordRefusal(c lockout.Charge) bool {
	switch {
	case !isPasswordRefusal(c):
		return false
	case c.Subject == s.Integration.Subject():
		return true
	case s.storedDespiteRefusal(): // a charge does not record its password, so assume the stored one
		return true
	}
	// A write of other fields, such as the modules, starts a new revision with the same password, and copies the refusal to the new record.
	// So if the record shows a refusal, charges of earlier revisions count too, unless they precede the storing of the password.
	return s.refusalRecorded() && c.Subject.IntegrationID == s.Integration.ID && !c.Time.Before(s.Integration.CredentialStoredAt)
}

func isPasswordRefusal(c lockout.Charge) bool { return c.State == lockout.ChargeRefused && !c.Token }

func (s Snapshot) refusalRecorded() bool {
	return s.storedRecordForSubject().LastLoginResult == LoginRefused
}

// refusedBeforeEdit reports whether Oracle refused the stored password before a write that kept the password, but whose new record was
// lost. Call it only if the stored record is of an earlier revision. That record alone cannot tell, because the write may have stored
// another password, or logged in.
func (s Snapshot) refusedBeforeEdit() bool {
	// A refusal after CredentialStoredAt concerns the stored password, unless CredentialStoredAt is earlier than the storing of that
	// password. It is earlier for a standby, where it is the password's date; during a rotation, where it is the time of Oracle's change;
	// and after a write of a new password, because a write reads the clock before it stores.
	i := s.Integration
	if i.NoPassword || i.Rotation.IsStandbyAccount || s.ChecksBarred() || s.Ledger.MayTryNewPassword {
		return false
	}

	return slices.ContainsFunc(s.Ledger.Charges, func(c lockout.Charge) bool {
		counted := c.Subject == s.Record.Subject || (s.Record.LastLoginResult == LoginRefused && c.Subject.IntegrationID == i.ID)
		return isPasswordRefusal(c) && counted && c.Time.After(i.CredentialStoredAt)
	})
}

// storedDespiteRefusal reports whether an operator stored the password without a login, although Oracle had refused it. The
// ledger's flag WroteRejectedPassword does not apply to a password that a rotation has set since, or to the verified
// password of another entry with the same user.
func (s Snapshot) storedDespiteRefusal() bool {
	r := s.Integration.Rotation
	return s.Ledger.WroteRejectedPassword && !r.NewPasswordServed && !r.StoredPasswordEverWorked
}

// servedNewPasswordRefused reports whether applications already read a rotation's new password, and Oracle refused the login that should verify it.
func (s Snapshot) servedNewPasswordRefused() bool {
	r := s.Integration.Rotation
	return s.ChecksBarred() && r.NewPasswordServed && r.NewPasswordRefusals > 0
}

// StillRefusedAfterRelease reports whether Oracle refuses the stored password or the token, and also refused it after an
// operator released the account.
func (s Snapshot) StillRefusedAfterRelease() bool {
	if s.Refusal().StoredPasswordRefused {
		return s.Ledger.ReleaseLoginRefused()
	}
	return s.TokenRecord().LastLoginResult == LoginRefused && s.Ledger.HasRefusedReleaseToken()
}

// FirstRefusedAt returns the time of the first refusal of the stored password that is in the ledger, or zero if there is none.
func (r Refusal) FirstRefusedAt() time.Time { return r.firstRefusedAt }

// OnlyReported reports whether the password counts as refused only because applications reported a refusal, which the engine
// has not seen itself.
func (r Refusal) OnlyReported() bool { return r.firstReportedBy != nil }

// LastLoginRefused reports whether Oracle refused an account's stored password or, if there is none, its token.
func (s Snapshot) LastLoginRefused(side Side) bool {
	if side == SideStandby {
		s = s.AccountToRotate()
	}
	return s.EffectiveRecord().LastLoginResult == LoginRefused
}

// OracleRefusalText returns the text that Oracle sent with its last rejection of the stored password, or "" if it sent none.
func (s Snapshot) OracleRefusalText() string {
	return s.Ledger.LastRefusalExplanation(s.isStoredPasswordRefusal)
}
