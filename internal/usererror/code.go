package usererror

import "net/http"

// A Code identifies the cause of an Error. Callers and tests match on the code, because the error text may change.
type Code string

// The codes.
const (
	Invalid           Code = "invalid"             // a field is missing, malformed or contradicts another
	UnknownField      Code = "unknown_field"       // the path has no such field
	NotFound          Code = "not_found"           // no entry has this name
	MissingReference  Code = "missing_reference"   // a named policy, directory or signer does not exist
	InUse             Code = "in_use"              // another entry refers to this one, or has its OAuth client
	UserTaken         Code = "user_taken"          // another integration has this user
	ReplacesUser      Code = "replaces_user"       // the write cannot be undone, and lacks replace_user
	SecretRequired    Code = "secret_required"     // a write that changes the URL, user or CA certificate must resend the secret
	HostNotAllowed    Code = "host_not_allowed"    // allowed_hosts excludes the host
	NotPermitted      Code = "not_permitted"       // a directory's or signer's allowlist excludes the integration
	ExcludesEntry     Code = "excludes_entry"      // a list would no longer allow a stored entry, and the write lacks force
	CASMismatch       Code = "cas_mismatch"        // cas is not the current version
	Conflict          Code = "conflict"            // another write came first
	TryAgain          Code = "try_again"           // the request can be repeated as it is
	NoPassword        Code = "no_password"         // the entry has no such password
	Disabled          Code = "disabled"            // the integration or its signer is disabled
	NoSigner          Code = "no_signer"           // the integration has no signer
	PasswordNeeded    Code = "password_needed"     // the password cannot be removed or omitted, or a request that ends it lacks force
	PasswordReplaced  Code = "password_replaced"   // a rotation has replaced this password
	PasswordWithheld  Code = "password_withheld"   // the password is known not to work, so applications must stop sending it
	BadPasswordPolicy Code = "bad_password_policy" // Vault's password policy generates no usable password
	RotationOpen      Code = "rotation_open"       // a rotation is not finished
	RotationFailed    Code = "rotation_failed"     // a rotation changed nothing
	LoginHeld         Code = "login_held"          // the lockout guard allows no login
	LoginRefused      Code = "login_refused"       // Oracle refused the login
	LoginUnanswered   Code = "login_unanswered"    // a login got no answer, and may count as failed
	Unreachable       Code = "unreachable"         // Oracle could not be asked
	NoPrivilege       Code = "no_privilege"        // the login works, but lacks a privilege
	SignerUntrusted   Code = "signer_untrusted"    // the identity domain has accepted no key of the signer
	TokenDenied       Code = "token_denied"        // the identity domain issues no token for the user
	TokenRefused      Code = "token_refused"       // the pod refused a token
)

// Status returns the HTTP status of an error with this code.
func (c Code) Status() int {
	switch c {
	case NotFound:
		return http.StatusNotFound
	case Disabled:
		return http.StatusForbidden
	case TryAgain:
		return http.StatusServiceUnavailable
	default:
		return http.StatusBadRequest
	}
}
