package rotation

import (
	"slices"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// This file decides what a module's 403 means for a write whose login Oracle has accepted.

// droppedModulesWarning is the warning of a write that stores modules=none in place of the default module.
const droppedModulesWarning = "the user may not read General Ledger, so it is stored with modules=none, which checks only the login"

// mayDropModules reports whether the write stores modules=none if the user may not read General Ledger, instead of failing. Only an import or
// setup does, if it names no module and no probe. Any other write stays strict, because its caller may never see a warning.
func (p plannedWrite) mayDropModules() bool {
	return p.FromImportCommand && p.ModulesAssumed && len(p.Entry.Probes) == 0
}

// judgePasswordModules returns an error if the findings of an account's password login fail the write. Otherwise it adds their warnings to
// logins. A 403 fails the write only for a module that the write adds, or an old missing privilege would keep a valid password from being stored.
func (p plannedWrite) judgePasswordModules(i account.Integration, f oracle.SurveyResult, logins *loginResults) error {
	prefix := ""
	if i.Rotation.IsStandbyAccount {
		prefix = standbyPrefix
	} else {
		p.dropModulesIfForbidden(f, logins)
	}

	isNew := func(module string) bool { return !p.alreadyChecksModule(i.Account(), module) }
	if p.Verify && !logins.dropsModules && slices.ContainsFunc(modulesWith(f, oracle.NoPrivilege), isNew) {
		return errNoPrivilege("login", f, p.ModulesAssumed)
	}
	logins.warnOfModules(prefix, f)
	return nil
}

// judgeTokenModules returns an error if the findings of a token for the current account of entry fail the write. A 403 fails the write of a
// client secret only for a module that the write adds, or if the write removes the password. Otherwise a missing privilege would keep a
// regenerated secret from being stored.
func (p plannedWrite) judgeTokenModules(entry store.IntegrationEntry, f oracle.SurveyResult, logins *loginResults) error {
	if entry.NoPassword { // with a password, its login has decided
		p.dropModulesIfForbidden(f, logins)
	}

	isNew := func(module string) bool {
		return entry.Client == nil || p.RemovesPassword || !p.alreadyChecksModule(entry.Account(), module)
	}
	if !logins.dropsModules && slices.ContainsFunc(modulesWith(f, oracle.NoPrivilege), isNew) {
		return errNoPrivilege("token", f, p.ModulesAssumed && entry.Username == p.Entry.Username)
	}
	return nil
}

func (p plannedWrite) dropModulesIfForbidden(f oracle.SurveyResult, logins *loginResults) {
	if p.mayDropModules() && len(modulesWith(f, oracle.NoPrivilege)) > 0 {
		logins.dropsModules = true
		logins.warnings = append(logins.warnings, droppedModulesWarning)
	}
}

// alreadyChecksModule reports whether the stored integration checks the module for this account, and with the same probe as the written one.
func (p plannedWrite) alreadyChecksModule(user account.ID, module string) bool {
	sameProbe := p.old.Probes[module] == p.Entry.Probes[module]
	return !p.old.Watched() && sameProbe && slices.Contains(p.old.Modules, oracle.Module(module)) && slices.Contains(p.old.Accounts(), user)
}

// warnOfModules adds a warning with the given prefix for each problem of a module, unless the write drops the modules.
func (l *loginResults) warnOfModules(prefix string, f oracle.SurveyResult) {
	if l.dropsModules {
		return
	}
	for _, warning := range moduleWarnings(f) {
		l.warnings = append(l.warnings, prefix+warning)
	}
}
