package page

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// integrationList is the table of integrations with its filter and its pages.
type integrationList struct {
	Lines                         []integrationLine
	ShowsMigrationSteps           bool // show the columns for the migration to tokens
	Headings                      []columnHeader
	SearchText                    string
	StateOptions                  []option
	SeverityOptions               []option
	MountOptions                  []option
	StepOptions                   []option
	Sizes                         []pageLink
	Size                          int // the chosen page size, or 0 for the default
	Sort                          string
	Refresh                       bool
	Filtered                      bool
	IsDropdownFilterSet           bool // a drop-down filter is set, so the filter menus, collapsed on a phone, start expanded
	UnfilteredLink                string
	SortByUrgencyLink             string // a link that sorts by urgency; empty if the list is already sorted that way
	FirstRowNumber, LastRowNumber string
	MatchCount, UnfilteredCount   string
	Pages                         []pageLink
	Page, LastPage                int
	Prev, Next                    string // links; empty on the first and last page respectively
}

// option is an entry in a filter's drop-down list.
type option struct {
	Value, Label string
	Chosen       bool
}

type columnHeader struct {
	Label         string
	SortLink      string // empty if the column is not sortable
	SortDirection string // the aria-sort value; empty unless the list is sorted by this column
}

// pageLink is an entry in the pager. The current page has no Link, and the zero value is shown as an ellipsis.
type pageLink struct {
	Number    string
	Link      string
	IsCurrent bool
}

// integrationListOf returns the view of the list: the page of integrations that q selects, with its filters and its links to other pages.
func integrationListOf(s estate.Snapshot, all []statusWithMount, q query, now time.Time) integrationList {
	chosen := selectStatusListPage(all, q, now)
	l := integrationList{
		ShowsMigrationSteps: q.MigrationStep != "",
		Headings:            headings(q),
		StepOptions:         stepOptions(all, q),
		SearchText:          q.SearchText,
		Sort:                q.sortText(),
		Refresh:             q.Refresh,
		Filtered:            q.filtered(),
		IsDropdownFilterSet: q.isDropdownFilterSet(),
		UnfilteredLink:      q.withoutFilters().topOfPageLink(),
		MatchCount:          formatInt(chosen.matchCount),
		UnfilteredCount:     formatInt(len(all)),
		Page:                chosen.page,
		LastPage:            chosen.pageCount,
		FirstRowNumber:      "0",
		LastRowNumber:       "0",
		StateOptions:        stateOptions(q),
		SeverityOptions:     severityOptions(q),
		MountOptions:        mountOptions(s, q),
	}
	if q.Size != defaultSize {
		l.Size = q.Size
	}
	if chosen.matchCount > pageSizes()[0] {
		l.Sizes = sizeLinks(q)
	}
	if q.Sort != byUrgency {
		l.SortByUrgencyLink = q.withSortToggled(byUrgency).listLink()
	}

	for _, r := range chosen.rows {
		shown := integrationLineOf(r, q, now)
		if l.ShowsMigrationSteps {
			shown.Step = migrationAdviceOf(r, now, maxReadersPerRow)
		}
		l.Lines = append(l.Lines, shown)
	}

	if first := (chosen.page - 1) * q.Size; len(l.Lines) > 0 {
		l.FirstRowNumber = formatInt(first + 1)
		l.LastRowNumber = formatInt(first + len(l.Lines))
	}
	if chosen.page > 1 {
		l.Prev = q.withPage(chosen.page - 1).listLink()
	}
	if chosen.page < chosen.pageCount {
		l.Next = q.withPage(chosen.page + 1).listLink()
	}

	l.Pages = pageLinks(q, chosen.page, chosen.pageCount)
	return l
}

// pageLinks returns entries for the first page, the last page, and the pages around the current one.
func pageLinks(q query, here, pages int) []pageLink {
	var links []pageLink
	before := 0
	for n := 1; n <= pages; n++ {
		if n != 1 && n != pages && (n < here-2 || n > here+2) {
			continue
		}
		if n != before+1 {
			links = append(links, pageLink{})
		}

		link := pageLink{Number: formatInt(n), IsCurrent: n == here}
		if !link.IsCurrent {
			link.Link = q.withPage(n).listLink()
		}

		links = append(links, link)
		before = n
	}

	return links
}

// maxReadersPerRow limits how many of the Vault clients that read a password are named in a table row.
const maxReadersPerRow = 3

// headings returns the headings of the list, each with a link that sorts by its column.
func headings(q query) []columnHeader {
	type named struct {
		word string
		by   sortColumn
	}

	all := []named{
		{"State", byState},
		{"Integration", byName},
		{"Account", byAccount},
		{"Password expiry", byExpiry},
		{"Last check", byLastCheck},
		{"Lockout guard", byGuard},
		{"Rotation", byRotation},
	}

	// In the view of the move to tokens, columns that cannot be sorted follow the first three.
	if q.MigrationStep != "" {
		all = append(all[:3:3], named{"Access", ""}, named{"Password read by", ""}, named{"Next step", ""})
	}

	var heads []columnHeader
	for _, h := range all {
		head := columnHeader{Label: h.word}
		sortable := h.by != ""
		if sortable {
			head.SortLink = q.withSortToggled(h.by).listLink()
		}

		switch {
		case !sortable || h.by != q.Sort: // the list is not sorted by this column
		case q.Descending:
			head.SortDirection = "descending"
		default:
			head.SortDirection = "ascending"
		}
		heads = append(heads, head)
	}

	return heads
}

func stateOptions(q query) []option {
	options := []option{{Label: "any state", Chosen: q.State == ""}}
	for _, s := range account.States() {
		options = append(options, option{Value: string(s), Label: stateLabel(s), Chosen: q.State == string(s)})
	}
	if q.State != "" && !slices.Contains(account.States(), account.State(q.State)) {
		options = append(options, option{Value: q.State, Label: q.State, Chosen: true})
	}
	return options
}

func severityOptions(q query) []option {
	options := []option{
		{Label: "any severity", Chosen: q.Severity == ""},
		{Value: severityAttention, Label: "critical or warning", Chosen: q.Severity == severityAttention},
	}
	for _, s := range estate.Severities() {
		options = append(options, option{Value: string(s), Label: string(s), Chosen: q.Severity == string(s)})
	}
	return options
}

// mountOptions returns the options of the mount filter, or nil if there is only one mount.
func mountOptions(s estate.Snapshot, q query) []option {
	if len(s.Mounts) < 2 && q.Mount == "" {
		return nil
	}

	options := []option{{Label: "any mount", Chosen: q.Mount == ""}}
	known := q.Mount == ""
	for _, m := range s.Mounts {
		options = append(options, option{Value: m.Path, Label: m.Path, Chosen: q.Mount == m.Path})
		known = known || q.Mount == m.Path
	}

	if !known {
		options = append(options, option{Value: q.Mount, Label: q.Mount, Chosen: true})
	}
	return options
}

// stepOptions returns the options of the step filter, or nil if there is nothing to filter.
func stepOptions(all []statusWithMount, q query) []option {
	if q.MigrationStep == "" && len(all) == 0 {
		return nil
	}
	options := []option{
		{Label: "any", Chosen: q.MigrationStep == ""},
		{Value: stepUnfinished, Label: "not finished", Chosen: q.MigrationStep == stepUnfinished},
		{Value: stepPasswordNeeded, Label: "password still needed", Chosen: q.MigrationStep == stepPasswordNeeded},
	}
	for _, s := range displayedMigrationSteps() {
		options = append(options, option{Value: string(s), Label: stepLabel(s), Chosen: q.MigrationStep == string(s)})
	}
	return options
}

// sizeLinks returns a link to the first page for each page size.
func sizeLinks(q query) []pageLink {
	var links []pageLink
	for _, n := range pageSizes() {
		resized := q.withPage(1)
		resized.Size = n
		links = append(links, pageLink{Number: formatInt(n), Link: resized.listLink(), IsCurrent: n == q.Size})
	}
	return links
}
