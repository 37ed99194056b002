package account

import (
	"cmp"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// MaxNameLength is the most characters in the name of a new integration, policy, directory or signer. Stored names may be longer.
const MaxNameLength = 128

// MaxUsernameLength is the most characters in a user name or client ID. It is far above Fusion's own limit, and catches a file that was
// pasted by mistake.
const MaxUsernameLength = 256

// An Integration holds the non-secret settings of one Oracle user on one pod.
type Integration struct {
	Name string
	// ID is new each time an integration is created, so that results for a deleted integration never apply to one with the same name.
	ID                string
	CredentialVersion int
	// CredentialStoredAt is when this user name and password were stored.
	CredentialStoredAt time.Time
	// LoginRevision changes with every setting that affects the login. A check's result applies to one revision only.
	LoginRevision int64
	ServerURL     string
	Username      string
	Modules       []oracle.Module // empty if only the login is checked
	Probes        map[oracle.Module]string
	NoPassword    bool              // the integration uses only tokens, or is a watched user
	Watched       bool              // the integration has no login at all; see watched.go
	Client        *ClientSecretInfo // nil unless the integration requests tokens with a client secret
	PasswordSetAt time.Time         // when the password was set in Oracle, as stated by an operator or assumed
	AgeAssumed    bool              // nobody stated PasswordSetAt, so the password may be older
	// Undated means that the age is assumed, and that nothing bounds it: no identity domain has shown it, and no earlier password worked.
	Undated bool
	Policy  string // the name of the policy
	// Directory is the name of the user's directory, or empty. DirectoryID is the ID of the entry that has this name now.
	Directory, DirectoryID string
	DirectoryAllowlistErr  error // why the directory's settings no longer allow this integration or its user, or nil
	DirectoryWrongPodErr   error // why the directory may not set this user's password for ServerURL, or nil
	DirectoryKind          oracle.DirectoryKind
	DirectoryState         DirectoryState // the directory's last known state
	PausedUntil            time.Time
	PauseReason            string
	Disabled               bool // applications get neither passwords nor tokens
	NoAutoRotate           bool // the policy's rotation schedule does not apply
	Rotation               RotationStatus
	Modified               time.Time // when the entry last changed
}

// Subject returns the key that links a login's result to the stored password.
func (i Integration) Subject() lockout.Subject {
	return lockout.Subject{IntegrationID: i.ID, LoginRevision: i.LoginRevision}
}

// Account returns the ID of the integration's Oracle user.
func (i Integration) Account() ID { return IDOf(i.Username, i.ServerURL) }

// DirectoryPermissionError returns why the directory's settings do not let it set this user's password, or nil.
func (i Integration) DirectoryPermissionError() error {
	return cmp.Or(i.DirectoryAllowlistErr, i.DirectoryWrongPodErr)
}

// Rotatable reports whether the engine has a way to set the password, and may use it for this user.
func (i Integration) Rotatable() bool {
	r := i.Rotation
	return r.Method != MethodNone && r.AnyPasswordEverWorked && !r.UserSharedWithDirectory && !i.NoPassword && i.DirectoryPermissionError() == nil
}

// OnlyTokens reports whether applications can log in with tokens, but not with a password.
func (i Integration) OnlyTokens() bool { return i.NoPassword && !i.Watched }

// LoginOnly reports whether the integration has modules=none, so that a check asks only whether Oracle accepts the login.
func (i Integration) LoginOnly() bool { return len(i.Modules) == 0 }

// SelectedModuleProbes returns the requests with which a check probes the selected modules. Without modules, they are those of General
// Ledger, because Fusion's 403 proves a login as well as a row does.
func (i Integration) SelectedModuleProbes() []oracle.ModuleProbes {
	if !i.LoginOnly() {
		return i.moduleProbes(i.Modules)
	}

	probes := oracle.ProbesFor(oracle.GeneralLedger, i.Probes[oracle.GeneralLedger])
	probes.OnlyProvesLogin = true
	return []oracle.ModuleProbes{probes}
}

// UnselectedModuleProbes returns the requests that probe the modules that are not selected. A check uses them to find privileges that the
// user does not need.
func (i Integration) UnselectedModuleProbes() []oracle.ModuleProbes {
	return i.moduleProbes(slices.DeleteFunc(oracle.Modules(), func(m oracle.Module) bool { return slices.Contains(i.Modules, m) }))
}

func (i Integration) moduleProbes(modules []oracle.Module) []oracle.ModuleProbes {
	var probes []oracle.ModuleProbes
	for _, m := range modules {
		probes = append(probes, oracle.ProbesFor(m, i.Probes[m]))
	}
	return probes
}
