package oraclesim_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type restLink struct{ Rel, Href string }

// linkPath returns the path and query of the link with the given relation, or "" if there is none that leads to sim.
func linkPath(sim *oraclesim.Server, links []restLink, rel string) string {
	for _, l := range links {
		if path, ok := strings.CutPrefix(l.Href, sim.URL()); ok && l.Rel == rel {
			return path
		}
	}
	return ""
}

func TestFiltersSelectRowsOnEveryPage(t *testing.T) {
	t.Parallel()
	sim := start(t, oraclesim.Config{})
	for target, want := range map[string][]int{
		"invoices?q=Supplier=Supplier+7":                                       {7},
		"invoices?q=Supplier='Supplier+7';InvoiceNumber=InvoiceNumber+7":       {7},
		"invoices?q=Supplier=Supplier+7%3BInvoiceNumber=InvoiceNumber+7":       {7},
		"invoices?q=Supplier=Supplier+7;InvoiceNumber=InvoiceNumber+8":         nil,
		"invoices?q=InvoiceId>=300000000000025;Supplier!=Supplier+27":          {25, 26, 28, 29, 30},
		"invoices?q=InvoiceId>9;InvoiceId<300000000000003":                     {1, 2},
		"invoices?q=InvoiceId>300000000000001;InvoiceId<=300000000000003":      {2, 3},
		"invoices?q=Supplier+like+'S*r+3%25'":                                  {3, 30},
		"invoices?q=Unknown=1":                                                 nil,
		"invoices?q=Supplier":                                                  nil,
		"invoices?finder=PrimaryKey;InvoiceId=300000000000004":                 {4},
		"invoices?finder=PrimaryKey;InvoiceId=300000000000004&q=Supplier=ACME": nil,
		"ledgerBalances?finder=F;mode=Detail,accountingPeriod=PeriodName+2":    {2},
		"ledgerBalances?finder=F;ledgerName=US,accountingPeriod=PeriodName+2":  nil,
	} {
		var rows []int
		for path := root + "/" + target + "&limit=2&totalResults=true"; path != ""; {
			got := get(path).do(t, sim)
			wantStatus(t, got, http.StatusOK)

			var page struct {
				Items        []struct{ InvoiceID, LedgerID int }
				TotalResults int
				Links        []restLink
			}

			must(t, json.Unmarshal([]byte(got.body), &page))
			if page.TotalResults != len(want) {
				t.Errorf("%s: totalResults = %d, want %d", path, page.TotalResults, len(want))
			}

			for _, item := range page.Items {
				rows = append(rows, max(item.InvoiceID, item.LedgerID)%100)
			}
			path = linkPath(sim, page.Links, "next")
		}

		if !slices.Equal(rows, want) {
			t.Errorf("%s: rows = %v, want %v", target, rows, want)
		}
	}
}
