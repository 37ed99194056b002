package engine_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

// limits returns the page size of each request.
func limits(requests []request) []string {
	var all []string
	for _, received := range requests {
		_, after, _ := strings.Cut(received.query, "limit=")
		limit, _, _ := strings.Cut(after, "&")
		all = append(all, limit)
	}
	return all
}

// unaudited sends Vault's response for the case that no audit device could record the real one.
var unaudited = respond(500, `{"errors":["internal error"]}`)

// pagedReport serves a report of the given number of integrations. A page with more than most rows fails, as if it were too large
// for the audit device.
func pagedReport(t *testing.T, integrations, most int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		limit, err := strconv.Atoi(r.URL.Query().Get("limit"))
		if err != nil {
			t.Error(err)
		}
		var rows []string

		for n := range integrations {
			if name := fmt.Sprintf("i-%04d", n); name > r.URL.Query().Get("after") && len(rows) < limit {
				rows = append(rows, fmt.Sprintf(`{"name":%q,"state":"ok"}`, name))
			}
		}

		if len(rows) > most {
			unaudited(w, r)
			return
		}
		fmt.Fprintf(w, `{"data":{"api_level":99,"revision":"A-1","full":true,"counts":{"ok":%d},"integrations":[%s]}}`, integrations, strings.Join(rows, ","))
	}
}

func TestUnauditableReportIsReadInSmallerPages(t *testing.T) {
	e, _, requests := serve(t, pagedReport(t, 100, 70))
	for n, want := range [][]string{{"500", "100", "20", "20", "20", "20", "20", "20"}, {"20", "20", "20", "20", "20", "20"}} {
		*requests = nil
		read := oneshot.Read(t.Context(), e, []string{"m"})
		if !read[0].Up || len(read[0].Statuses) != 100 {
			t.Fatalf("reading %d: %d of 100 integrations, %s", n+1, len(read[0].Statuses), read[0].ReadFault)
		}
		if got := limits(*requests); !slices.Equal(got, want) {
			t.Errorf("reading %d asked for pages of %v, want %v", n+1, got, want)
		}
	}

	// The page size is kept for each mount separately.
	*requests = nil
	if _, err := e.ReadStatusReport(t.Context(), "other", "", ""); err != nil || limits(*requests)[0] != "500" {
		t.Errorf("another mount is asked for pages of %v, %v", limits(*requests), err)
	}
}

func TestPageSizeIsKeptAfterUnrelatedError(t *testing.T) {
	for words, want := range map[string][]string{
		"internal error": {"500", "100", "20", "4"}, // the page size may be the cause
		"1 error occurred:\n\t* storage is gone\n\n": {"500"},
	} {
		e, _, requests := serve(t, respond(500, fmt.Sprintf(`{"errors":[%q]}`, words)))
		for range 2 { // a smaller size that did not help is not remembered
			*requests = nil
			var fault *engine.Fault
			_, err := e.ReadStatusReport(t.Context(), "m", "", "")
			if !errors.As(err, &fault) || fault.Kind != engine.Broken || !strings.Contains(fault.Text, "check Vault's log") {
				t.Errorf("%q: %v", words, err)
			}
			if got := limits(*requests); !slices.Equal(got, want) {
				t.Errorf("%q: asked for pages of %v, want %v", words, got, want)
			}
		}
	}
}
