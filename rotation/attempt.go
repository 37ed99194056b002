package rotation

import (
	"context"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// Attempt describes one login with which a Verifier checks a credential.
type Attempt struct {
	Kind              AttemptKind
	Subject           lockout.Subject // the stored credential being tested; zero if the credential is not stored
	IntegrationID     string          // identifies the password, together with CredentialVersion
	CredentialVersion int
	Endpoint          oracle.Endpoint
	Fingerprint       lockout.Fingerprint // the password's fingerprint
	EntryID           string              // ID of the entry that logs in; set if several entries may share the user
	Policy            account.Policy
	Login             func(ctx context.Context) oracle.SurveyResult // sends the login
	Permit            sweep.Permit                                  // optional; held while requests are sent
	DirectoryID       string                                        // the ID of the directory that Look queries, or empty
	Lookup            LookupFunc                                    // nil without a directory
	// Release means that an operator sends a password that Oracle may have refused already, which must not spend the last attempt.
	Release bool
	// TokenKind selects the guard's rule for a token. Uncounted means that a refusal of the token is not charged, because it verifies a
	// new client secret, whose user may not exist yet.
	TokenKind account.LoginKind
	Uncounted bool
	// DryRun means that only the guard's decision is wanted. Nothing is sent or stored.
	DryRun bool
	// LastStorageWriteAt is when the caller last wrote to storage, or zero. A recent write proves that this Vault node is still active.
	LastStorageWriteAt time.Time
	// BeforeSend, if not nil, is called after the login is recorded in the ledger. An error cancels the login. A rotation uses the hook to
	// read from storage whether another process has taken over. Because each process writes before it reads, at least one of the two
	// notices the other.
	BeforeSend func(ctx context.Context) error
}

// An AttemptKind says why a password is sent. It selects the rules that apply in addition to the lockout guard's budgets.
type AttemptKind int

const (
	// lookupOrToken only asks a directory about the user, or sends a token.
	lookupOrToken AttemptKind = iota

	// storedLogin sends a stored password or client secret: for a request to a directory, or because an operator asked for a login.
	storedLogin
	// engineCheck is a check on the engine's login budget.
	engineCheck
	// holdRelease sends the stored password because an operator asked to lift the hold on logins. No other password can be valid.
	holdRelease

	// writtenLogin verifies a write.
	writtenLogin
	// confirmedLogin sends a password that an operator vouches for, so it may be one that a rotation has replaced. The operator has sent
	// cas with a write, has adopted the password, or has written a directory without changing its user or secret.
	confirmedLogin
	// writtenRetry is like writtenLogin, for a write with retry_refused and for a move.
	writtenRetry
	// confirmedRetry is like writtenRetry, for a write with cas.
	confirmedRetry

	// rotationLogin sends a stored, previous or candidate password, to learn before or after a rotation whether it is the valid one.
	rotationLogin
	// rotationRelease is like holdRelease, for an operator who chose among the passwords of a rotation instead of entering one.
	rotationRelease
	// rotationProof sends the password that a rotation has just set.
	rotationProof
	// invalidationProof sends the password that an invalidation has just set, and will discard.
	invalidationProof
	// ownPasswordChange is the request in which a user changes its own password. It sends the old one, which was just verified.
	ownPasswordChange
)

// attemptRules say when an attempt is skipped, and how the login ledger records it.
type attemptRules struct {
	skipRejected         bool // skip a password that Oracle refused recently
	skipPredictedRefusal bool // skip such a password only while the directory shows a reason for the refusal
	skipReplaced         bool // skip a password that a rotation has replaced
	// skipJustReplaced skips a password that a write is replacing. The write ends a hold with its login, and a check that is waiting for
	// that must not log in with the old password before the write is stored.
	skipJustReplaced bool

	isRelease             bool // a refusal may just mean that Oracle has not finished unlocking the account
	mayBeRotationPassword bool // the password may have been set by a rotation
	followsPasswordSet    bool // the engine may just have changed the password, so the directory's earlier answers are outdated
	changesPassword       bool // the request changes the password
}

// rules returns the rules for an attempt of this kind.
func (k AttemptKind) rules() attemptRules {
	switch k {
	case lookupOrToken, storedLogin:
	case engineCheck:
		return attemptRules{skipJustReplaced: true}
	case holdRelease:
		return attemptRules{isRelease: true}
	case writtenLogin:
		return attemptRules{skipRejected: true, skipReplaced: true}
	case confirmedLogin:
		return attemptRules{skipRejected: true}
	case writtenRetry:
		return attemptRules{skipPredictedRefusal: true, skipReplaced: true}
	case confirmedRetry:
		return attemptRules{skipPredictedRefusal: true}
	case rotationLogin:
		return attemptRules{mayBeRotationPassword: true}
	case rotationRelease:
		return attemptRules{mayBeRotationPassword: true, isRelease: true}
	case rotationProof:
		return attemptRules{mayBeRotationPassword: true, followsPasswordSet: true}
	case invalidationProof:
		return attemptRules{followsPasswordSet: true}
	case ownPasswordChange:
		return attemptRules{changesPassword: true}
	}

	return attemptRules{}
}
