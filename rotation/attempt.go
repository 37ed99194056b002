package rotation

import (
	"context"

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
	DirectoryID       string                                        // the ID of the directory that Lookup queries, or empty
	Lookup            LookupFunc                                    // nil without a directory
	// Rotation is the rotation whose new password is sent, or zero for any other password.
	Rotation account.RotationProgress
	// TokenKind says whether a token comes from a signer or a client secret, which selects the guard's rule for sending it.
	// SkipChargeIfRefused means that a refusal of the token is not charged, because it verifies a new client secret, whose user may not exist yet.
	TokenKind           account.LoginKind
	SkipChargeIfRefused bool
	// DryRun means that the Verifier only returns the lockout guard's decision. Nothing is sent or stored.
	DryRun bool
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
	// holdRelease sends the stored password because an operator asked to lift the hold on logins. It is used only if no rotation has left
	// another password that may be valid.
	holdRelease

	// writtenLogin sends the password of an operator's write, to verify it before it is stored.
	writtenLogin
	// confirmedLogin sends a password that an operator vouches for, so it may be one that a rotation has replaced. The operator has sent
	// cas with a write, has adopted the password, or has written a directory without changing its user or secret.
	confirmedLogin
	// writtenRetry verifies the password of a write with retry_refused, or of a move. Unlike writtenLogin, it sends a recently refused
	// password, unless the directory shows that Oracle would refuse it again.
	writtenRetry
	// confirmedRetry verifies the password of a write with both retry_refused and cas. Unlike writtenRetry, it also sends a password that a
	// rotation has replaced.
	confirmedRetry

	// rotationLogin sends a stored, previous or candidate password, to learn before or after a rotation whether it is the valid one.
	rotationLogin
	// rotationRelease sends the stored password to lift the hold on logins. Unlike for holdRelease, the operator chose it with reconcile
	// instead of entering it, and a rotation may have set it.
	rotationRelease
	// rotationProof sends the password that a rotation has just set.
	rotationProof
	// invalidationProof sends the random password that an invalidation has just set, to prove that it has replaced the old one.
	invalidationProof
	// ownPasswordChange is the request in which a user changes its own password. It sends the old one, which was just verified.
	ownPasswordChange
)

// loginAttemptRules say when an attempt is skipped, and how the login ledger records it.
type loginAttemptRules struct {
	skipRejected           bool // skip a password that Oracle refused recently
	skipPredictedRefusal   bool // skip a recently refused password while the directory shows a reason for the refusal
	skipReplacedByRotation bool // skip a password that a rotation has replaced
	// skipReplacedByWrite skips a password that a write is replacing. The write's accepted login ends a hold, and a check that was waiting for
	// the hold to end must not send the old password before the write has stored the new one.
	skipReplacedByWrite bool

	isRelease             bool // an operator lifts a hold, so a refusal may mean that Oracle is still unlocking the account
	mayBeRotationPassword bool // the password may have been set by a rotation
	followsPasswordSet    bool // the engine may just have changed the password, so the directory's earlier answers are outdated
	changesPassword       bool // the request changes the password
}

// rules returns the rules for an attempt of this kind.
func (k AttemptKind) rules() loginAttemptRules {
	switch k {
	case lookupOrToken, storedLogin:
	case engineCheck:
		return loginAttemptRules{skipReplacedByWrite: true}
	case holdRelease:
		return loginAttemptRules{isRelease: true}
	case writtenLogin:
		return loginAttemptRules{skipRejected: true, skipReplacedByRotation: true}
	case confirmedLogin:
		return loginAttemptRules{skipRejected: true}
	case writtenRetry:
		return loginAttemptRules{skipPredictedRefusal: true, skipReplacedByRotation: true}
	case confirmedRetry:
		return loginAttemptRules{skipPredictedRefusal: true}
	case rotationLogin:
		return loginAttemptRules{mayBeRotationPassword: true}
	case rotationRelease:
		return loginAttemptRules{mayBeRotationPassword: true, isRelease: true}
	case rotationProof:
		return loginAttemptRules{mayBeRotationPassword: true, followsPasswordSet: true}
	case invalidationProof:
		return loginAttemptRules{followsPasswordSet: true}
	case ownPasswordChange:
		return loginAttemptRules{changesPassword: true}
	}

	return loginAttemptRules{}
}
