package oracle

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Module is the customary code of a Fusion Financials module.
type Module string

// The modules an integration can select.
const (
	GeneralLedger     Module = "GL"
	Payables          Module = "AP"
	Receivables       Module = "AR"
	FixedAssets       Module = "FA"
	CashManagement    Module = "CM"
	ProjectAccounting Module = "PA"
)

// Modules lists every module, in the order in which they are shown.
func Modules() []Module {
	return []Module{GeneralLedger, Payables, Receivables, FixedAssets, CashManagement, ProjectAccounting}
}

// ModuleCodes returns the code of every module, for help texts and errors.
func ModuleCodes() []string {
	var codes []string
	for _, m := range Modules() {
		codes = append(codes, string(m))
	}
	return codes
}

// Title returns the module's name in Oracle's menus.
func (m Module) Title() string {
	switch m {
	case GeneralLedger:
		return "General Ledger"
	case Payables:
		return "Payables"
	case Receivables:
		return "Receivables"
	case FixedAssets:
		return "Fixed Assets"
	case CashManagement:
		return "Cash Management"
	case ProjectAccounting:
		return "Project Accounting"
	}

	return string(m)
}

var errModule = fmt.Errorf("a module must be one of %s, or its full name such as General Ledger", strings.Join(ModuleCodes(), ", "))

// moduleLabel matches two names of a module, the second in brackets. In a checklist, a box precedes them.
var moduleLabel = regexp.MustCompile(`^[\s☐☑☒]*([^()]+)\(([^()]+)\)\s*$`)

// ParseModule parses a code, a name or both, ignoring case: "gl", "Accounts Payable", "General Ledger (GL)".
func ParseModule(text string) (Module, error) {
	if names := moduleLabel.FindStringSubmatch(text); names != nil {
		first, err := ParseModule(names[1])
		if second, _ := ParseModule(names[2]); second != first {
			return "", errModule
		}
		return first, err
	}

	folded := strings.Join(strings.Fields(strings.ToLower(text)), " ")
	switch strings.TrimPrefix(folded, "accounts ") {
	case "payable", "payables":
		return Payables, nil
	case "receivable", "receivables":
		return Receivables, nil
	}

	for _, m := range Modules() {
		if folded == strings.ToLower(string(m)) || folded == strings.ToLower(m.Title()) {
			return m, nil
		}
	}
	return "", errModule
}

// NoModules is the word for an empty list of modules, with which only the login is checked.
const NoModules = "none"

// ParseModules reads a list and returns it without repeats, in the order in which it was written. For NoModules it returns an empty list.
func ParseModules(texts []string) ([]Module, error) {
	var list []Module
	for _, text := range texts {
		if strings.EqualFold(strings.TrimSpace(text), NoModules) {
			if len(texts) > 1 {
				return nil, errors.New("none stands alone: name either modules, or none to check only the login")
			}
			return []Module{}, nil
		}

		m, err := ParseModule(text)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(list, m) {
			list = append(list, m)
		}
	}

	if len(list) == 0 {
		return nil, fmt.Errorf("select at least one module of %s, or none to check only the login", strings.Join(ModuleCodes(), ", "))
	}
	return list, nil
}
