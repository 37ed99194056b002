package users

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
)

// ErrUnknownUser is returned, wrapped, if a user does not exist.
var ErrUnknownUser = errors.New("the pod has no such user")

// User is an account to create.
type User struct {
	// Name is the case-insensitive login name. It must not contain a colon (RFC 7617).
	Name string
	// Password is the password in clear text. It must not be empty.
	Password string
	// PasswordSet is when the password was set, on the pod's clock. Zero means now.
	PasswordSet time.Time
	// PasswordMaxAge is the lifetime of the user's passwords, or NeverExpires. Zero means Switches.PasswordMaxAge.
	PasswordMaxAge time.Duration
	// Disabled creates a suspended user ("active": false in Fusion SCIM).
	Disabled bool
	// Access is the user's access to each module. Unlisted modules are denied, but a nil map grants all six financial modules.
	Access map[Module]Access
	// IdentityAdmin grants the privilege "Use REST Service - Identity Integration"
	// (ASE_REST_SERVICE_ACCESS_IDENTITY_INTEGRATION_PRIV), which SCIM and the simulator's userAccounts require. It is independent of
	// Roles, because any custom role may include it.
	IdentityAdmin bool
	// Federated creates a user who must use single sign-on or a second factor, so every Basic login is refused.
	Federated bool
	// MustChange creates a user who must change the password at the next sign-in.
	MustChange bool
	// Roles lists the roles that SCIM shows. They grant no access. Nil means RoleFinancialIntegrationSpecialist.
	Roles []Role
}

func (u User) validate() error {
	switch {
	case u.Name == "":
		return errors.New("a user needs a name")
	case strings.Contains(u.Name, ":"):
		return fmt.Errorf("user name %q holds a colon, which a Basic header cannot carry", u.Name)
	case u.Password == "":
		return fmt.Errorf("user %q needs a password", u.Name)
	}

	for module, access := range u.Access {
		if err := validateAccess(module, access); err != nil {
			return fmt.Errorf("user %q: %w", u.Name, err)
		}
	}

	for _, role := range u.Roles {
		if err := role.validate(); err != nil {
			return fmt.Errorf("user %q: %w", u.Name, err)
		}
	}
	return nil
}

// AddUser creates a user. It returns an error if the name is taken, ignoring case.
func (u *Users) AddUser(added User) error {
	if err := added.validate(); err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if _, exists := u.accounts[accountKey(added.Name)]; exists {
		return fmt.Errorf("user %q exists already", added.Name)
	}
	u.accounts[accountKey(added.Name)] = u.newAccount(added)
	return nil
}

// newAccount builds the account of a new user. The caller must hold u.mu.
func (u *Users) newAccount(added User) *Account {
	now := u.now()
	u.created++
	key := accountKey(added.Name)
	u.generations[key]++

	a := &Account{
		Name:          added.Name,
		Number:        u.created,
		ID:            strings.ToUpper(scim.Identifier("fusion", key, u.generations[key])),
		DomainID:      scim.Identifier("domain", key, u.generations[key]),
		Created:       now,
		Modified:      now,
		Disabled:      added.Disabled,
		identityAdmin: added.IdentityAdmin,
		federated:     added.Federated,
		access:        make(map[Module]Access),
	}

	a.passwordMaxAge = cmp.Or(added.PasswordMaxAge, u.switches.MaxAge())
	if added.Access == nil {
		for _, module := range FinancialModules() {
			a.access[module] = AccessGranted
		}
	}

	maps.Copy(a.access, added.Access)

	if added.Roles == nil {
		added.Roles = []Role{{Code: RoleFinancialIntegrationSpecialist}}
	}

	for _, role := range added.Roles {
		a.addRole(role)
	}

	set := added.PasswordSet
	if set.IsZero() {
		set = now
	}

	a.setPassword(added.Password, set)
	a.MustChange = added.MustChange
	ownCopy := *a
	ownCopy.history = slices.Clone(a.history)
	a.domainCopy = &ownCopy
	return a
}

// RemoveUser deletes a user with its logins and password changes. A new user with the same name gets a different ID.
func (u *Users) RemoveUser(user string) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if _, ok := u.accounts[accountKey(user)]; !ok {
		return fmt.Errorf("user %q: %w", user, ErrUnknownUser)
	}
	delete(u.accounts, accountKey(user))
	return nil
}
