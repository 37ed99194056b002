package oracle

import (
	"fmt"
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

// ParseModule parses a code or name, ignoring case: "gl", "General Ledger", "Accounts Payable".
func ParseModule(text string) (Module, error) {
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
	return "", fmt.Errorf("a module must be one of GL, AP, AR, FA, CM, PA, or its full name such as General Ledger")
}

// ParseModules reads a list and returns it without repeats, in the order in which it was written.
func ParseModules(texts []string) ([]Module, error) {
	var list []Module
	for _, text := range texts {
		m, err := ParseModule(text)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(list, m) {
			list = append(list, m)
		}
	}

	if len(list) == 0 {
		return nil, fmt.Errorf("select at least one module of GL, AP, AR, FA, CM, PA")
	}
	return list, nil
}
