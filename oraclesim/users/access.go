package users

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Module is the code of a Fusion product whose resources share a privilege.
type Module string

// The financial modules, and two others that financial connectors use.
const (
	GeneralLedger     Module = "GL"
	Payables          Module = "AP"
	Receivables       Module = "AR"
	FixedAssets       Module = "FA"
	CashManagement    Module = "CM"
	ProjectAccounting Module = "PA"
	// Procurement contains the supplier resources, so a user with access only to Payables may get 403 for them.
	Procurement Module = "PO"
	// Common resources need a login and no privilege.
	Common Module = "COMMON"
)

// FinancialModules returns the modules of Oracle Fusion Financials, in their usual order.
func FinancialModules() []Module {
	return []Module{GeneralLedger, Payables, Receivables, FixedAssets, CashManagement, ProjectAccounting}
}

// FinancialCodes returns the codes of FinancialModules, separated by commas.
func FinancialCodes() string {
	var codes []string
	for _, m := range FinancialModules() {
		codes = append(codes, string(m))
	}
	return strings.Join(codes, ", ")
}

// Access is a user's level of access to the resources of one module.
type Access string

// The access levels.
const (
	// AccessGranted means that the user has the function privilege and data access. Requests return 200 with rows.
	AccessGranted Access = "granted"
	// AccessDenied means that the user lacks the function privilege. Requests return 403.
	AccessDenied Access = "denied"
	// AccessNoData means that the user has the privilege but no data security policy. Requests return 200 with no items (OCI Access
	// Governance, Fusion integration reference: "200 OK" with count 0).
	AccessNoData Access = "no_data"
)

func validateAccess(module Module, access Access) error {
	if err := module.Validate(); err != nil {
		return err
	}
	if module == Common {
		return errors.New("resources of COMMON need no privilege, so there is none to set")
	}

	switch access {
	case AccessGranted, AccessDenied, AccessNoData:
		return nil
	}
	return fmt.Errorf("access %q is unknown: use granted, denied or no_data", access)
}

// Validate returns an error if m is not a known module.
func (m Module) Validate() error {
	if slices.Contains(FinancialModules(), m) || m == Procurement || m == Common {
		return nil
	}
	return fmt.Errorf("module %q is unknown: use %s, PO or COMMON", m, FinancialCodes())
}
