package page

import (
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// list is the table of integrations with its filter and its pages.
type list struct {
	Lines      []line
	Steps      bool // show the columns for the migration to tokens
	Headings   []heading
	Text       string
	States     []option
	Severities []option
	MountNames []option
	StepNames  []option
	Sizes      []pageLink
	Size       int // the chosen page size, or 0 for the default
	Sort       string
	Refresh    bool
	Filtered   bool
	MenuChosen bool   // a drop-down list filters the page, so a phone shows the lists unfolded
	Everything string // a link to the unfiltered list
	Urgent     string // a link that sorts by urgency; empty if the list is already sorted that way
	From, To   string
	Total, All string
	Pages      []pageLink
	Page, Last int
	Prev, Next string // links; empty on the first and last page respectively
}

// option is an entry in a filter's drop-down list.
type option struct {
	Value, Word string
	Chosen      bool
}

type heading struct {
	Word string
	Link string // empty if the column is not sortable
	Sort string // the aria-sort value; empty unless the list is sorted by this column
}

// pageLink is an entry in the pager. The current page has no Link, and the zero value is shown as an ellipsis.
type pageLink struct {
	Number string
	Link   string
	Here   bool
}

// listOf returns the view of the list: the page of integrations that q selects, with its filters and its links to other pages.
func listOf(s estate.Snapshot, all []row, q query, now time.Time) list {
	chosen := choose(all, q, now)
	l := list{
		Steps:      q.Step != "",
		Headings:   headings(q),
		StepNames:  stepOptions(all, q),
		Text:       q.Text,
		Sort:       q.sortText(),
		Refresh:    q.Refresh,
		Filtered:   q.filtered(),
		MenuChosen: q.menuChosen(),
		Everything: q.unfiltered().top(),
		Total:      formatInt(chosen.total),
		All:        formatInt(len(all)),
		Page:       chosen.page,
		Last:       chosen.pages,
		From:       "0",
		To:         "0",
		States:     stateOptions(q),
		Severities: severityOptions(q),
		MountNames: mountOptions(s, q),
	}
	if q.Size != defaultSize {
		l.Size = q.Size
	}
	if chosen.total > sizes()[0] {
		l.Sizes = sizeLinks(q)
	}
	if q.Sort != byUrgency {
		l.Urgent = q.sorted(byUrgency).link()
	}

	for _, r := range chosen.rows {
		shown := lineOf(r, now)
		if l.Steps {
			shown.Step = adviceOf(r, now, namedReaders)
		}
		l.Lines = append(l.Lines, shown)
	}

	if first := (chosen.page - 1) * q.Size; len(l.Lines) > 0 {
		l.From = formatInt(first + 1)
		l.To = formatInt(first + len(l.Lines))
	}
	if chosen.page > 1 {
		l.Prev = q.at(chosen.page - 1).link()
	}
	if chosen.page < chosen.pages {
		l.Next = q.at(chosen.page + 1).link()
	}

	l.Pages = pageLinks(q, chosen.page, chosen.pages)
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

		link := pageLink{Number: formatInt(n), Here: n == here}
		if !link.Here {
			link.Link = q.at(n).link()
		}

		links = append(links, link)
		before = n
	}

	return links
}

// namedReaders limits how many of the Vault clients that read a password are named in a table row.
const namedReaders = 3

// headings returns the headings of the list, each with a link that sorts by its column.
func headings(q query) []heading {
	type named struct {
		word string
		by   column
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
	if q.Step != "" {
		all = append(all[:3:3], named{"Access", ""}, named{"Password read by", ""}, named{"Next step", ""})
	}

	var heads []heading
	for _, h := range all {
		head := heading{Word: h.word}
		sortable := h.by != ""
		if sortable {
			head.Link = q.sorted(h.by).link()
		}

		switch {
		case !sortable || h.by != q.Sort: // the list is not sorted by this column
		case q.Down:
			head.Sort = "descending"
		default:
			head.Sort = "ascending"
		}
		heads = append(heads, head)
	}

	return heads
}

func stateOptions(q query) []option {
	options := []option{{Word: "any state", Chosen: q.State == ""}}
	for _, s := range account.States() {
		options = append(options, option{Value: string(s), Word: stateWord(s), Chosen: q.State == string(s)})
	}
	if q.State != "" && !slices.Contains(account.States(), account.State(q.State)) {
		options = append(options, option{Value: q.State, Word: q.State, Chosen: true})
	}
	return options
}

func severityOptions(q query) []option {
	options := []option{
		{Word: "any severity", Chosen: q.Severity == ""},
		{Value: severityAttention, Word: "critical or warning", Chosen: q.Severity == severityAttention},
	}
	for _, s := range estate.Severities() {
		options = append(options, option{Value: string(s), Word: string(s), Chosen: q.Severity == string(s)})
	}
	return options
}

// mountOptions returns the options of the mount filter, or nil if there is only one mount.
func mountOptions(s estate.Snapshot, q query) []option {
	if len(s.Mounts) < 2 && q.Mount == "" {
		return nil
	}

	options := []option{{Word: "any mount", Chosen: q.Mount == ""}}
	known := q.Mount == ""
	for _, m := range s.Mounts {
		options = append(options, option{Value: m.Path, Word: m.Path, Chosen: q.Mount == m.Path})
		known = known || q.Mount == m.Path
	}

	if !known {
		options = append(options, option{Value: q.Mount, Word: q.Mount, Chosen: true})
	}
	return options
}

// stepOptions returns the options of the step filter, or nil if no engine supports tokens.
func stepOptions(all []row, q query) []option {
	if q.Step == "" && !slices.ContainsFunc(all, func(r row) bool { return r.Access != "" }) {
		return nil
	}
	options := []option{{Word: "any", Chosen: q.Step == ""}, {Value: stepOpen, Word: "not finished", Chosen: q.Step == stepOpen}}
	for _, s := range steps() {
		if s != estate.StepUnknown {
			options = append(options, option{Value: string(s), Word: stepWord(s), Chosen: q.Step == string(s)})
		}
	}
	return options
}

// sizeLinks returns a link to the first page for each page size.
func sizeLinks(q query) []pageLink {
	var links []pageLink
	for _, n := range sizes() {
		resized := q.at(1)
		resized.Size = n
		links = append(links, pageLink{Number: formatInt(n), Link: resized.link(), Here: n == q.Size})
	}
	return links
}
