package account

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// ChecklistItemResult is the result of one checklist item.
type ChecklistItemResult string

// The results of a checklist item.
const (
	Pass    ChecklistItemResult = "pass"
	Fail    ChecklistItemResult = "fail"
	Unknown ChecklistItemResult = "unknown"
)

// UserSetupChecklist is what an administrator ticks off before handing over an integration user.
type UserSetupChecklist struct {
	AccountActive, RoleAssigned, RESTPrivilege, APITested, ModulesAccessible, BaseURLConfirmed ChecklistItemResult
}

// UserSetupChecklistOf returns an integration's checklist. An item stays Unknown until a login or a directory lookup shows its result.
func UserSetupChecklistOf(s Snapshot) UserSetupChecklist {
	r := s.EffectiveRecord()
	list := UserSetupChecklist{Unknown, Unknown, Unknown, Unknown, Unknown, Unknown}
	switch r.LastLoginResult {
	case LoginRefused:
		list.APITested = Fail // any server can answer 401, so BaseURLConfirmed stays Unknown
	case LoginAccepted:
		list.AccountActive = Pass
		list.BaseURLConfirmed = Pass
		list.updateFromModules(r)
	case LoginNever:
	}

	list.updateFromDirectory(s)
	wrongServer := r.FailureReason == ReasonNoOracleAPI || r.FailureReason == ReasonUnexpectedContent || r.FailureReason == ReasonTLSFailure
	if r.InconclusiveCheckCount > 0 && wrongServer {
		list.BaseURLConfirmed = Fail
	}
	return list
}

// integrationSpecialistRole is Oracle's Financial Integration Specialist job role (security reference for Financials). A user with this role passes
// UserSetupChecklist.RoleAssigned. So does a user who can read every selected module, since other roles can grant the same privileges.
const integrationSpecialistRole = "financial integration specialist"

// updateFromDirectory updates the items that a directory lookup answers more reliably than a login.
func (list *UserSetupChecklist) updateFromDirectory(s Snapshot) {
	status, fresh := s.Ledger.FreshStatus()
	if !fresh {
		return
	}

	switch {
	case status.Found == oracle.No && list.AccountActive == Pass: // the user can log in but is missing from the directory
	case lockout.HasProblem(status):
		list.AccountActive = Fail
	case status.Active == oracle.Yes && list.AccountActive == Unknown && status.Locked == oracle.No:
		list.AccountActive = Pass
	}

	switch {
	case slices.ContainsFunc(status.Roles, isIntegrationSpecialistRole):
		list.RoleAssigned = Pass
	case status.RolesKnown && len(status.Roles) == 0 && list.RoleAssigned == Unknown:
		list.RoleAssigned = Fail
	}
}

// isIntegrationSpecialistRole matches integrationSpecialistRole by its display name or its code (ORA_…_FINANCIAL_INTEGRATION_SPECIALIST_JOB).
func isIntegrationSpecialistRole(role string) bool {
	return strings.Contains(strings.ToLower(strings.ReplaceAll(role, "_", " ")), integrationSpecialistRole)
}

func (list *UserSetupChecklist) updateFromModules(r Record) {
	accessibleModules := countResults(r, oracle.Accessible) + countResults(r, oracle.Empty)
	forbidden := countResults(r, oracle.NoPrivilege)
	switch {
	case len(r.Modules) == 0:
		return
	case accessibleModules == len(r.Modules):
		list.RoleAssigned = Pass
		list.ModulesAccessible = Pass
	case forbidden+countResults(r, oracle.Missing) > 0:
		list.ModulesAccessible = Fail
	}

	if forbidden > 0 {
		list.RoleAssigned = Fail
	}

	if accessibleModules > 0 {
		list.RESTPrivilege = Pass
		list.APITested = Pass
	} else if forbidden == len(r.Modules) {
		list.RESTPrivilege = Fail
		list.APITested = Fail
	}
}
