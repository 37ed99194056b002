package page

import "slices"

// severityTally is one section of the summary bar: the number of integrations that are critical, paused, OK and so on.
type severityTally struct {
	Tone  tone
	Label string
	Count string
	Link  string
	// X and Width position the tally's section of the bar, in percent.
	X, Width float64
}

// minTallyWidth keeps small counts visible in the bar. It is a percentage of the bar's width.
const minTallyWidth = 1.5

// severityTalliesOf counts the integrations by severity, the worst first. It counts paused integrations separately and omits counts of zero.
func severityTalliesOf(all []statusWithMount, q query) []severityTally {
	kinds := []struct {
		tone tone
		word string
		q    query
	}{
		{toneCritical, "critical", query{Severity: "critical"}},
		{toneWarning, "warning", query{Severity: "warning"}},
		{toneUnknown, "unknown", query{Severity: "unknown"}},
		{tonePaused, "paused", query{State: "paused"}},
		{toneOK, "OK", query{State: "ok", Severity: "ok"}},
	}

	counts := map[tone]int{}
	for _, r := range all {
		counts[toneOf(r.State, displayedSeverity(r))]++
	}

	var tallies []severityTally
	totalWidth := 0.0
	for _, kind := range kinds {
		n := counts[kind.tone]
		if n == 0 {
			continue
		}

		kind.q.Size = q.Size
		kind.q.Refresh = q.Refresh
		width := max(minTallyWidth, 100*float64(n)/float64(len(all)))

		tallies = append(tallies, severityTally{
			Tone:  kind.tone,
			Label: kind.word,
			Count: formatInt(n),
			Link:  kind.q.topOfPageLink(),
			Width: width,
		})

		totalWidth += width
	}

	// The minimum width can take the total over 100 percent, so the widths are scaled to fit.
	x := 0.0
	for i := range tallies {
		tallies[i].X = x
		tallies[i].Width = tallies[i].Width * 100 / totalWidth
		x += tallies[i].Width
	}
	return tallies
}

// integrationCountLink is an informational count of integrations, such as "3 with changed roles", with a link to their list.
type integrationCountLink struct{ CountText, LabelAfterCount, Link string }

// integrationCountLinksOf counts the integrations whose scheduled rotation is off, and the integrations whose roles changed.
func integrationCountLinksOf(all []statusWithMount, q query) []integrationCountLink {
	var tallies []integrationCountLink
	for _, kind := range []struct{ keyword, text string }{{keywordRotationOff, "not rotating yet"}, {keywordRoles, "with changed roles"}} {
		n := countRows(all, func(r statusWithMount) bool { return slices.Contains(r.keywords(), kind.keyword) })
		if n > 0 {
			tallies = append(tallies, integrationCountLink{
				formatInt(n), kind.text,
				query{SearchText: kind.keyword, Size: q.Size, Refresh: q.Refresh}.topOfPageLink(),
			})
		}
	}

	return tallies
}
