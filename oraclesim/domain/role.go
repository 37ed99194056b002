package domain

import (
	"fmt"
	"net/http"
	"slices"
)

// An AppRole is an administrator role that a client of the identity domain can have (OCI IAM, AppRole Permissions).
type AppRole string

// The app roles. Oracle has more.
const (
	// AppRoleUserAdministrator reads and changes users. It cannot read password policies.
	AppRoleUserAdministrator AppRole = "user_administrator"
	// AppRoleSecurityAdministrator reads password policies and manages certificates and applications.
	AppRoleSecurityAdministrator AppRole = "security_administrator"
	// AppRoleDomainAdministrator may do everything.
	AppRoleDomainAdministrator AppRole = "identity_domain_administrator"
)

// rightsOf returns the rights that the roles grant together.
func rightsOf(roles []AppRole) ([]Right, error) {
	rights := []Right{}
	for _, role := range roles {
		switch role {
		case AppRoleUserAdministrator:
			rights = append(rights, RightReadUsers, RightChangePasswords, RightChangeState)
		case AppRoleSecurityAdministrator:
			rights = append(rights, RightManageCertificates)
		case AppRoleDomainAdministrator:
			rights = append(rights, Rights()...)
		default:
			return nil, fmt.Errorf("app role %q is unknown: use user_administrator, security_administrator or identity_domain_administrator", role)
		}
	}

	slices.Sort(rights)
	return slices.Compact(rights), nil
}

// denial returns the status with which the domain denies a client's request for the named resource type, or 0 if it is allowed.
func (d *Domain) denial(id, name string, right Right) int {
	d.mu.Lock()
	defer d.mu.Unlock()

	c, ok := d.clients[id]
	if !ok {
		return http.StatusForbidden
	}

	allowed := slices.Contains(c.rights, right)
	if c.roles != nil && name == "PasswordPolicies" {
		allowed = slices.Contains(c.roles, AppRoleSecurityAdministrator) || slices.Contains(c.roles, AppRoleDomainAdministrator)
	}

	switch {
	case allowed:
		return 0
	case c.roles == nil:
		return http.StatusForbidden
	}
	return http.StatusUnauthorized
}
