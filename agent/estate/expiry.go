package estate

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/wording"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// ExpiresByPolicyOnly reports whether Expiry comes only from the engine's policy. Oracle does not expire such a password.
func (s Status) ExpiresByPolicyOnly() bool {
	notEnforced := s.Rules.MaxAgeEnforced != nil && !*s.Rules.MaxAgeEnforced
	return s.Reason == account.ReasonPastMaxAge || notEnforced
}

// PastExpiry reports whether Expiry has passed, whether or not Oracle enforces it.
func (s Status) PastExpiry(now time.Time) bool { return s.Expiry != nil && !now.Before(*s.Expiry) }

// PastUnenforcedExpiry reports whether Expiry has passed for a password that Oracle does not expire.
func (s Status) PastUnenforcedExpiry(now time.Time) bool {
	return s.ExpiresByPolicyOnly() && s.PastExpiry(now)
}

// ExpiryFromAssumedAge reports whether Expiry rests on the assumption that the password was new when it was stored. Once Expiry has passed,
// that matters only if the expiry is unknown.
func (s Status) ExpiryFromAssumedAge(now time.Time) bool {
	return s.PasswordSetSource == account.DateAssumed && s.Expiry != nil && (s.Expiry.After(now) || s.ExpiryUnknown)
}

// A PasswordFaultBeforeExpiry is the reason why a password does not last until its expiry date.
type PasswordFaultBeforeExpiry int

// The results of Status.PrematurePasswordFault.
const (
	NoPasswordFault    PasswordFaultBeforeExpiry = iota
	PasswordExpired                              // Oracle expired the password early
	PasswordMustChange                           // Oracle requires a new password
	PasswordUnusable                             // the password was replaced, its user is gone, or password logins have ended
	PasswordUnknown                              // it is not known which password is current
)

// PrematurePasswordFault returns why the password is out of use before Expiry, or NoPasswordFault. Expiry is computed from the password's age
// alone, so it does not show that a password was expired, replaced or turned off early. Once Expiry has passed, the result is always
// NoPasswordFault.
func (s Status) PrematurePasswordFault(now time.Time) PasswordFaultBeforeExpiry {
	if s.Access == account.AccessToken || s.PastExpiry(now) {
		return NoPasswordFault
	}
	if s.State == account.StateExpired && s.Reason != account.ReasonCertificateExpired {
		return PasswordExpired
	}

	switch s.Reason { //nolint:exhaustive // the others say nothing about the password
	case account.ReasonMustChange:
		return PasswordMustChange
	case account.ReasonWrongPassword, account.ReasonSetElsewhere, account.ReasonNoSuchUser,
		account.ReasonPasswordLoginsEnded, account.ReasonPasswordTrouble:
		return PasswordUnusable
	case account.ReasonUnresolved, account.ReasonUnsettled:
		return PasswordUnknown
	case account.ReasonLocked, account.ReasonInactive: // the engine reports these even if the password has also expired
		if s.DirectoryView.Expired {
			return PasswordExpired
		}
	}
	return NoPasswordFault
}

// PasswordEndedBeforeExpiry reports whether Expiry lies ahead although the status shows that the password is already out of use.
func (s Status) PasswordEndedBeforeExpiry(now time.Time) bool {
	return s.Expiry != nil && s.PrematurePasswordFault(now) != NoPasswordFault
}

// ReminderFacts returns what the advice about the password's expiry depends on.
func (s Status) ReminderFacts(now time.Time) wording.ReminderFacts {
	onlyTokensRead := s.Token != nil && len(s.Usage.RecentReaders(now)) == 0
	r := wording.ReminderFacts{
		Mount:                       shell.Mount(s.Mount),
		Name:                        s.Name,
		Username:                    s.Username,
		CredentialVersion:           int(s.CredentialVersion),
		Watched:                     s.Watched(),
		Expiry:                      orZero(s.Expiry),
		ExpiresByPolicyOnly:         s.ExpiresByPolicyOnly(),
		AgeAssumed:                  s.ExpiryFromAssumedAge(now),
		Frozen:                      s.Frozen,
		LoginWorks:                  s.State.LoginWorks() && s.InconclusiveCheckCount == 0,
		CanRotate:                   s.Directory != "" || s.NextRotation != nil || s.Frozen,
		ApplicationsFollowRotations: s.ApplicationsFollowRotations(),
		PasswordUnused:              s.PasswordUnused,
		Retirable:                   s.Retirement == account.RetirementAdvised,
		OmitChangePasswordCommand:   s.RotationInProgress() || onlyTokensRead,
	}
	if s.Standby != nil {
		r.StandbyUsername = s.Standby.Username
	}
	if failure, explanation := ParseRotationError(s.RotationError); failure == account.DirectoryRefused {
		r.RotationDenial = explanation
	}

	return r
}

// PasswordExpiredOrReplaced reports whether the password has expired or was replaced, even if the reason is a lock or the wait after one.
func (s Status) PasswordExpiredOrReplaced(now time.Time) bool {
	switch s.Reason { //nolint:exhaustive // the others say nothing about the password
	case account.ReasonExpired, account.ReasonMustChange, account.ReasonSetElsewhere:
		return true
	case account.ReasonLocked, account.ReasonUnlockedWaiting:
		expiredByAge := s.PastExpiry(now) && !s.ExpiresByPolicyOnly()
		return s.DirectoryView.Expired || s.DirectoryView.MustChange || expiredByAge || s.DirectoryHasNewerPassword
	}
	return false
}
