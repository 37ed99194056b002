package fusion

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// Resource is one REST resource of the pod under /fscmRestApi/resources/{version}/.
type Resource struct {
	// Name is the case-sensitive path segment.
	Name string
	// Module is the module whose privilege grants access.
	Module users.Module
	// Attributes names the columns of a row. The first is the numeric key, and the others are strings. The default is "Id" and
	// "Name".
	Attributes []string
	// NeedsFinder makes the resource return 400 unless the request has a "finder" or "q" query parameter.
	NeedsFinder bool
	// Empty makes the resource a collection without rows.
	Empty bool
}

// rowsPerResource exceeds the default page size of 25, so that tests can exercise paging.
const rowsPerResource = 30

// standardResources returns resources named as in Oracle's REST guides: Financials for ledgers, payables, receivables, assets and
// cash management, Project Management for projects, and Procurement for suppliers. Some connector guides use chartOfAccounts and
// customers, but Oracle's guides do not, so these names return 404.
func standardResources() []Resource {
	return []Resource{
		{Name: "ledgersLOV", Module: users.GeneralLedger, Attributes: []string{"LedgerId", "Name"}},
		{Name: "chartOfAccountsLOV", Module: users.GeneralLedger, Attributes: []string{"ChartOfAccountsId", "Name"}},
		{Name: "accountCombinationsLOV", Module: users.GeneralLedger, Attributes: []string{"CodeCombinationId", "Concatenated"}},
		{Name: "accountingPeriodsLOV", Module: users.GeneralLedger, Attributes: []string{"PeriodNumber", "PeriodNameId"}},
		// A balance is identified by ledger, account combination, period and currency, so a GET needs a "finder" parameter
		// (ledgerBalances, Get all ledger balances).
		{
			Name:        "ledgerBalances",
			Module:      users.GeneralLedger,
			NeedsFinder: true,
			Attributes:  []string{"LedgerId", "LedgerName", "PeriodName", "Currency"},
		},
		{Name: "invoices", Module: users.Payables, Attributes: []string{"InvoiceId", "InvoiceNumber", "Supplier"}},
		{Name: "payablesPayments", Module: users.Payables, Attributes: []string{"CheckId", "PaymentNumber"}},
		{Name: "receivablesInvoices", Module: users.Receivables, Attributes: []string{"CustomerTransactionId", "TransactionNumber"}},
		{Name: "standardReceipts", Module: users.Receivables, Attributes: []string{"StandardReceiptId", "ReceiptNumber"}},
		{
			Name:        "receivablesCustomerAccountActivities",
			Module:      users.Receivables,
			NeedsFinder: true,
			Attributes:  []string{"AccountId", "AccountNumber"},
		},
		{
			Name:        "receivablesCustomerAccountSiteActivities",
			Module:      users.Receivables,
			NeedsFinder: true,
			Attributes:  []string{"BillToSiteUseId", "BillToSiteNumber"},
		},
		{Name: "fixedAssetBooksLOV", Module: users.FixedAssets, Attributes: []string{"BookControlId", "BookTypeName"}},
		{Name: "cashBankAccounts", Module: users.CashManagement, Attributes: []string{"BankAccountId", "BankAccountName"}},
		{Name: "cashBankAccountsLOV", Module: users.CashManagement, Attributes: []string{"BankAccountId", "BankAccountName"}},
		{Name: "cashBanks", Module: users.CashManagement, Attributes: []string{"BankPartyId", "BankName"}},
		{Name: "cashBankBranches", Module: users.CashManagement, Attributes: []string{"BranchPartyId", "BankBranchName"}},
		{Name: "projects", Module: users.ProjectAccounting, Attributes: []string{"ProjectId", "ProjectName"}},
		{Name: "suppliers", Module: users.Procurement, Attributes: []string{"SupplierId", "Supplier"}},
		{Name: "suppliersLOV", Module: users.Procurement, Attributes: []string{"VendorId", "Supplier"}},
		{Name: "businessUnitsLOV", Module: users.Common, Attributes: []string{"BusinessUnitId", "Name"}},
		// One real pod answered a plain GET with an empty collection. The privilege that a real pod demands is not simulated.
		{Name: "erpintegrations", Module: users.Common, Empty: true, Attributes: []string{"ReqstId", "OperationName"}},
	}
}

// A Catalogue holds the resources under /fscmRestApi/resources/{version}/. It is safe for concurrent use.
type Catalogue struct {
	mu        sync.Mutex
	resources map[string]Resource
}

// NewCatalogue returns a catalogue with the standard resources.
func NewCatalogue() *Catalogue {
	c := &Catalogue{resources: make(map[string]Resource)}
	for _, r := range standardResources() {
		c.resources[r.Name] = r
	}
	return c
}

func (c *Catalogue) resource(name string) (Resource, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, known := c.resources[name]
	return r, known
}

// RemoveModule removes all resources of a module. They then return 404, as if the product had not been provisioned.
func (c *Catalogue) RemoveModule(module users.Module) error {
	if err := module.Validate(); err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	for name, r := range c.resources {
		if r.Module == module {
			delete(c.resources, name)
		}
	}
	return nil
}

// RemoveResource removes the named resource.
func (c *Catalogue) RemoveResource(name string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.resources[name]; !ok {
		return fmt.Errorf("the pod has no resource %q", name)
	}
	delete(c.resources, name)
	return nil
}

// AddResource adds a resource, or replaces the one of the same name.
func (c *Catalogue) AddResource(r Resource) error {
	if r.Name == "" || strings.Contains(r.Name, "/") {
		return fmt.Errorf("resource name %q must be one non-empty path segment", r.Name)
	}
	if err := r.Module.Validate(); err != nil {
		return fmt.Errorf("resource %q: %w", r.Name, err)
	}

	if len(r.Attributes) == 0 {
		r.Attributes = []string{"Id", "Name"}
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	c.resources[r.Name] = r
	return nil
}

// Resources returns all resources, sorted by name.
func (c *Catalogue) Resources() []Resource {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.resources), func(a, b Resource) int { return strings.Compare(a.Name, b.Name) })
}
