package users

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Codes of predefined job roles (Oracle Financials and Common Features security references).
const (
	// RoleFinancialIntegrationSpecialist is the job role of an integration user.
	RoleFinancialIntegrationSpecialist = "ORA_FUN_FINANCIAL_INTEGRATION_SPECIALIST_JOB"
	// RoleITSecurityManager is the predefined job role that includes the privilege to use the SCIM API.
	RoleITSecurityManager = "ORA_FND_IT_SECURITY_MANAGER_JOB"
)

// Role is a user's role as shown by SCIM.
type Role struct {
	// Code is "value" in SCIM.
	Code string `json:"code"`
	// Name is "displayName" in SCIM. It defaults to Oracle's name for a predefined role, and to Code for any other.
	Name string `json:"name"`
}

func (r Role) validate() error {
	if r.Code == "" {
		return errors.New("a role needs a code")
	}
	return nil
}

func (r Role) withDefaultName() Role {
	r.Name = cmp.Or(r.Name, map[string]string{
		RoleFinancialIntegrationSpecialist: "Financial Integration Specialist",
		RoleITSecurityManager:              "IT Security Manager",
	}[r.Code], r.Code)
	return r
}

// AddRole assigns a role to a user, replacing any role with the same code.
func (u *Users) AddRole(user string, role Role) error {
	if err := role.validate(); err != nil {
		return err
	}
	return u.change(user, func(a *Account, _ time.Time) { a.addRole(role) })
}

// RemoveRole removes a role from a user.
func (u *Users) RemoveRole(user, code string) error {
	found := false
	err := u.change(user, func(a *Account, _ time.Time) {
		before := len(a.Roles)
		a.Roles = slices.DeleteFunc(a.Roles, func(r Role) bool { return r.Code == code })
		found = len(a.Roles) < before
	})
	if err == nil && !found {
		return fmt.Errorf("user %q has no role %q", user, code)
	}
	return err
}

func (a *Account) addRole(role Role) {
	role = role.withDefaultName()
	if i := slices.IndexFunc(a.Roles, func(r Role) bool { return r.Code == role.Code }); i >= 0 {
		a.Roles[i] = role
		return
	}
	a.Roles = append(a.Roles, role)
}
