package wording

import (
	"fmt"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Repairs, besides granting a privilege, for a user whom every module answers with 403.
const (
	LocationAdvice     = "If location-based access is on, add Vault's outgoing address in Fusion."
	FileTransferAdvice = "If the user only imports and exports files, send modules=GL probes='GL=11.13.18.05/erpintegrations?limit=1'."
)

func moduleNamesWithResult(findings []oracle.Finding, result oracle.ModuleResult) string {
	var names []string
	for _, f := range findings {
		if f.Result == result {
			names = append(names, moduleName(f.Module))
		}
	}
	return strings.Join(names, ", ")
}

func moduleName(m oracle.Module) string { return string(m) + " (" + m.Title() + ")" }

// privilegeAdvice is the repair for a module that answers 403.
const privilegeAdvice = "grant the privilege in Fusion. If applications do not need this resource, name another one in the integration's " +
	"probes field, or deselect the module"

// ForbiddenModulesText lists the modules that answer 403, each with its resource and privilege.
func ForbiddenModulesText(findings []oracle.Finding) string {
	var missing []string
	for _, f := range findings {
		if f.Result == oracle.NoPrivilege {
			missing = append(missing, moduleName(f.Module)+forbiddenResourceClause(f.Probe))
		}
	}
	return strings.Join(missing, "; ")
}

// forbiddenResourceClause returns the words after a module's name that name its resource, and the privilege for it if that is known.
func forbiddenResourceClause(probe string) string {
	name := oracle.ResourceName(probe)
	if privilege := oracle.Privilege(name); privilege != "" {
		return ", whose resource " + name + " needs " + privilege
	}
	return ", at the resource " + name
}

// MissingPrivilegesAdvice lists the modules that answer 403, followed by Oracle's words and the repair. It returns "" if there are none.
func MissingPrivilegesAdvice(findings []oracle.Finding) string {
	if missing := ForbiddenModulesText(findings); missing != "" {
		return Paragraph(missing+".", QuoteForbidden(findings), strings.TrimSuffix(sentence(privilegeAdvice), "."))
	}
	return ""
}

// MissingAccessText describes what an account lacks, as in "gets no rows from GL (General Ledger)".
func MissingAccessText(findings []oracle.Finding) string {
	var parts []string
	add := func(lack, modules string) {
		if modules != "" {
			parts = append(parts, lack+modules)
		}
	}

	add("has no privilege for ", ForbiddenModulesText(findings))
	add("gets no rows from ", moduleNamesWithResult(findings, oracle.Empty))
	add("finds no resource for ", moduleNamesWithResult(findings, oracle.Missing))
	add("gets no usable response from ", moduleNamesWithResult(findings, oracle.ModuleInError))
	return strings.Join(parts, ", and ")
}

func (t messageInput) moduleForbidden() diagnosis {
	return because(fmt.Sprintf("%s has no privilege for %s.", t.Integration.Username, ForbiddenModulesText(t.record.Modules))).
		withDefaultQuote(QuoteForbidden(t.record.Modules)).
		doAndCheck(sentence(privilegeAdvice), t.checkCommand())
}

func (t messageInput) allModulesForbidden() diagnosis {
	answers := "Every selected module returns 403"
	if missing := moduleNamesWithResult(t.record.Modules, oracle.Missing); missing != "" {
		answers = "This pod has no REST resource for " + missing + ", and every other selected module returns 403"
	}
	return because(fmt.Sprintf("%s. %s has no privilege for %s.",
		answers, t.Integration.Username, ForbiddenModulesText(t.record.Modules))).
		withDefaultQuote(QuoteForbidden(t.record.Modules)).
		doAndCheck(sentence(privilegeAdvice), t.checkCommand()).warn(LocationAdvice, FileTransferAdvice)
}

// NotFoundModulesText lists the modules whose resources do not exist, each with the first path that was requested for it.
func NotFoundModulesText(findings []oracle.Finding) string {
	var missing []string
	for _, f := range findings {
		if f.Result == oracle.Missing {
			missing = append(missing, moduleName(f.Module)+" at "+oracle.ProbePath(f.Probe))
		}
	}
	return strings.Join(missing, ", or ")
}

func (t messageInput) moduleMissing() diagnosis {
	return because("This pod has no REST resource for "+NotFoundModulesText(t.record.Modules)+".").
		do("Deselect the module, or set the integration's probes field to a resource that the pod has.", action{})
}

func (t messageInput) moduleError() diagnosis {
	return because("The module "+failedModulesText(t.record.Modules)+".").doAndCheck(sentence(moduleErrorAdvice), t.checkCommand())
}

// moduleErrorAdvice is the next step for a module that gave no usable answer.
const moduleErrorAdvice = "the engine tries again at the next check. If the resource keeps failing, set the integration's probes field to another resource"

// failedModulesText describes the modules that gave no usable answer.
func failedModulesText(findings []oracle.Finding) string {
	var failed []string
	for _, f := range findings {
		if f.Result == oracle.ModuleInError {
			cause := oracle.SurveyResult{Cause: oracle.Answer{HTTPStatus: f.HTTPStatus, Detail: f.Detail}, CauseProbe: f.Probe}
			failed = append(failed, fmt.Sprintf("%s gave no usable response (%s)", moduleName(f.Module), account.SurveyFailureText(cause)))
		}
	}
	return strings.Join(failed, ", and ")
}

// ModuleErrorsAdvice describes the modules that gave no usable answer, followed by the next step. It returns "" if there are none.
func ModuleErrorsAdvice(findings []oracle.Finding) string {
	if failed := failedModulesText(findings); failed != "" {
		return failed + ". " + strings.TrimSuffix(sentence(moduleErrorAdvice), ".")
	}
	return ""
}
