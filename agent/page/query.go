package page

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// The names of the query parameters.
const (
	keyText     = "q"
	keyState    = "state"
	keySeverity = "severity"
	keyMount    = "mount"
	keyStep     = "step"
	keySort     = "sort"
	keyPage     = "page"
	keySize     = "size"
	keyRefresh  = "refresh"

	refreshOn = "on"
)

// sortColumn is a sort order of the list.
type sortColumn string

const (
	byUrgency   sortColumn = "" // by severity, then by expiry
	byState     sortColumn = "state"
	byName      sortColumn = "name"
	byAccount   sortColumn = "account"
	byExpiry    sortColumn = "expiry"
	byLastCheck sortColumn = "last_check"
	byNextCheck sortColumn = "next_check"
	byGuard     sortColumn = "guard"
	byRotation  sortColumn = "rotation"

	descendingTag = "-" // a prefix that reverses the order
)

func sortColumns() []sortColumn {
	return []sortColumn{byUrgency, byState, byName, byAccount, byExpiry, byLastCheck, byNextCheck, byGuard, byRotation}
}

// severityAttention is the filter value that selects all integrations that need attention.
const severityAttention = "hand"

// The values of the step filter that select several steps.
const (
	stepUnfinished     = "open"   // the migration to tokens is not finished
	stepPasswordNeeded = "needed" // applications may need the password
)

const (
	defaultSize    = 50
	maxSearchRunes = 200 // the maximum length of a search, in runes
)

// pageSizes returns the allowed page sizes. They are limited because browsers are slow with thousands of rows.
func pageSizes() []int { return []int{25, defaultSize, 100, 250, 500} }

// query holds the filters, and the list's order and page. By default it selects all integrations, the most urgent first.
type query struct {
	SearchText    string
	State         string
	Severity      string // an account.Severity or severityAttention
	Mount         string
	MigrationStep string // an estate.MigrationStep, stepUnfinished or stepPasswordNeeded; if set, the list shows migration steps
	Sort          sortColumn
	Descending    bool
	Page          int // starts at 1
	Size          int
	Refresh       bool
}

// readQuery parses the query parameters. It ignores invalid values, so that old bookmarks keep working.
func readQuery(values url.Values) query {
	q := query{
		SearchText: firstRunes(strings.TrimSpace(values.Get(keyText)), maxSearchRunes),
		State:      values.Get(keyState),
		Mount:      values.Get(keyMount),
		Page:       1,
		Size:       defaultSize,
		Refresh:    values.Get(keyRefresh) == refreshOn,
	}

	switch severity := values.Get(keySeverity); severity {
	case severityAttention, string(account.SeverityCritical), string(account.SeverityWarning), string(account.SeverityUnknown), string(account.SeverityOK):
		q.Severity = severity
	}

	step := values.Get(keyStep)
	if step == stepUnfinished || step == stepPasswordNeeded || slices.Contains(displayedMigrationSteps(), estate.MigrationStep(step)) {
		q.MigrationStep = step
	}

	name, down := strings.CutPrefix(values.Get(keySort), descendingTag)
	if name != "" && slices.Contains(sortColumns(), sortColumn(name)) {
		q.Sort = sortColumn(name)
		q.Descending = down
	}

	if n, err := strconv.Atoi(values.Get(keyPage)); err == nil && n > 1 {
		q.Page = n
	}

	for _, size := range pageSizes() {
		if values.Get(keySize) == strconv.Itoa(size) {
			q.Size = size
		}
	}
	return q
}

func firstRunes(text string, n int) string {
	if runes := []rune(text); len(runes) > n {
		return string(runes[:n])
	}
	return text
}

// listLink returns the URL of q's list of integrations, relative to the index.
func (q query) listLink() string { return q.topOfPageLink() + "#integrations" }

// topOfPageLink returns the URL of the index page for q, relative to the index. Unlike listLink, it leads to the top of the page, where the
// filters and the problems are.
func (q query) topOfPageLink() string {
	values := url.Values{}
	set := func(key, value string) {
		if value != "" {
			values.Set(key, value)
		}
	}

	set(keyText, q.SearchText)
	set(keyState, q.State)
	set(keySeverity, q.Severity)
	set(keyMount, q.Mount)
	set(keyStep, q.MigrationStep)
	set(keySort, q.sortText())

	if q.Page > 1 {
		set(keyPage, strconv.Itoa(q.Page))
	}
	if q.Size != defaultSize && q.Size != 0 {
		set(keySize, strconv.Itoa(q.Size))
	}
	if q.Refresh {
		set(keyRefresh, refreshOn)
	}

	return "?" + values.Encode()
}

// linkTo returns a link to another page, which refreshes itself if this one does.
func (q query) linkTo(path string) string {
	if q.Refresh {
		return path + query{Refresh: true}.topOfPageLink()
	}
	return path
}

func (q query) sortText() string {
	if q.Descending && q.Sort != byUrgency {
		return descendingTag + string(q.Sort)
	}
	return string(q.Sort)
}

// withSortToggled returns a query for the first page, sorted by the given column. If q already sorts by that column, the order is reversed.
func (q query) withSortToggled(by sortColumn) query {
	q.Descending = q.Sort == by && !q.Descending
	q.Sort = by
	q.Page = 1
	return q
}

func (q query) withPage(page int) query {
	q.Page = page
	return q
}

func (q query) filtered() bool { return q.SearchText != "" || q.isDropdownFilterSet() }

// isDropdownFilterSet reports whether q has a filter other than the search.
func (q query) isDropdownFilterSet() bool {
	return q.State != "" || q.Severity != "" || q.Mount != "" || q.MigrationStep != ""
}

// withoutFilters returns a copy of q that has no filters and asks for the first page.
func (q query) withoutFilters() query {
	return query{Sort: q.Sort, Descending: q.Descending, Page: 1, Size: q.Size, Refresh: q.Refresh}
}
