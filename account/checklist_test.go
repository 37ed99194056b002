package account_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// marks returns a checklist as one character for each item: account, role, privilege, API, modules, address.
func marks(c account.UserSetupChecklist) string {
	line := ""
	for _, m := range []account.ChecklistItemResult{c.AccountActive, c.RoleAssigned, c.RESTPrivilege, c.APITested, c.ModulesAccessible, c.BaseURLConfirmed} {
		line += map[account.ChecklistItemResult]string{account.Pass: "+", account.Fail: "-", account.Unknown: "?"}[m]
	}
	return line
}

func TestChecklistOf(t *testing.T) {
	t.Parallel()
	never := accounttest.WithLogin(account.LoginNever)
	withRoles := func(known bool, roles ...string) oracle.UserStatus {
		return accounttest.With(accounttest.Counted(0), func(v *oracle.UserStatus) { v.RolesKnown, v.Roles = known, roles })
	}

	tests := map[string]struct {
		changes []accounttest.Change
		want    string
	}{
		"logs in, every module answers": {nil, "++++++"},
		"no module has rows":            {[]accounttest.Change{accounttest.WithModules(oracle.Empty, oracle.Empty)}, "++++++"},
		"a module is forbidden":         {[]accounttest.Change{accounttest.WithModules(oracle.Accessible, oracle.NoPrivilege)}, "+-++-+"},
		"all modules are forbidden":     {[]accounttest.Change{accounttest.WithModules(oracle.NoPrivilege, oracle.NoPrivilege)}, "+----+"},
		"a module is missing":           {[]accounttest.Change{accounttest.WithModules(oracle.Accessible, oracle.Missing)}, "+?++-+"},
		"a module is in error":          {[]accounttest.Change{accounttest.WithModules(oracle.Accessible, oracle.ModuleInError)}, "+?++?+"},
		"never verified":                {[]accounttest.Change{never}, "??????"},
		"refused":                       {[]accounttest.Change{accounttest.WithLogin(account.LoginRefused)}, "???-??"},
		"the address has no Oracle API": {[]accounttest.Change{accounttest.WithFailures(1, account.ReasonNoOracleAPI)}, "+++++-"},
		"the pod is down":               {[]accounttest.Change{accounttest.WithFailures(9, account.ReasonTimeout)}, "++++++"},
		"refused, and locked":           {[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.LockedView())}, "-??-??"},
		"refused, and inactive": {[]accounttest.Change{
			accounttest.WithRefusals(1),
			accounttest.WithView(accounttest.Uncounted(oracle.No)),
		}, "-??-??"},
		"refused, and expired":          {[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.ExpiredView)}, "-??-??"},
		"refused, and no such user":     {[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.NoUserView)}, "-??-??"},
		"refused, and nothing is wrong": {[]accounttest.Change{accounttest.WithRefusals(1), accounttest.WithView(accounttest.Counted(1))}, "+??-??"},
		"refused, whether locked: not known": {[]accounttest.Change{
			accounttest.WithRefusals(1),
			accounttest.WithView(accounttest.Uncounted(oracle.Yes)),
		}, "???-??"},
		"logs in, and expired":       {[]accounttest.Change{accounttest.WithView(accounttest.ExpiredView)}, "-+++++"},
		"never verified, and active": {[]accounttest.Change{never, accounttest.WithView(accounttest.Counted(0))}, "+?????"},
		"never verified, and the usual role": {
			[]accounttest.Change{never, accounttest.WithView(withRoles(true, "X", "ORA_FINANCIAL_INTEGRATION_SPECIALIST_JOB"))},
			"++????",
		},
		"never verified, and its title": {
			[]accounttest.Change{never, accounttest.WithView(withRoles(true, "Financial Integration Specialist"))}, "++????",
		},
		"never verified, and another role":    {[]accounttest.Change{never, accounttest.WithView(withRoles(true, "Accountant"))}, "+?????"},
		"never verified, and no role":         {[]accounttest.Change{never, accounttest.WithView(withRoles(true))}, "+-????"},
		"never verified, and roles not known": {[]accounttest.Change{never, accounttest.WithView(withRoles(false))}, "+?????"},
		"a module is forbidden, usual role": {
			[]accounttest.Change{
				accounttest.WithModules(oracle.Accessible, oracle.NoPrivilege),
				accounttest.WithView(withRoles(true, "Financial Integration Specialist")),
			},
			"++++-+",
		},
		"locked, and a login accepted since": {[]accounttest.Change{accounttest.WithView(accounttest.LockedView()), accounttest.WithAcceptance}, "++++++"},
		"never verified, reported by another directory": {
			[]accounttest.Change{
				never, accounttest.WithView(accounttest.LockedView()),
				func(s *account.Snapshot) { s.Ledger = s.Ledger.OnlyFromDirectory("x") },
			},
			"??????",
		},
	}

	for name, tt := range tests {
		s := accounttest.Snapshot()
		for _, alter := range tt.changes {
			alter(&s)
		}
		if got := marks(account.UserSetupChecklistOf(s)); got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}
