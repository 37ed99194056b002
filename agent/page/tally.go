package page

// tally is one section of the summary bar: the number of integrations that are critical, paused, OK and so on.
type tally struct {
	Tone  tone
	Word  string
	Count string
	Link  string
	// X and Width position the tally's section of the bar, in percent.
	X, Width float64
}

// minTallyWidth keeps small counts visible in the bar. It is a percentage of the bar's width.
const minTallyWidth = 1.5

// talliesOf counts the integrations by severity, the worst first. It counts paused integrations separately and omits counts of zero.
func talliesOf(all []row, q query) []tally {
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
		counts[toneOf(r.State, severityOf(r))]++
	}

	var tallies []tally
	totalWidth := 0.0
	for _, kind := range kinds {
		n := counts[kind.tone]
		if n == 0 {
			continue
		}

		kind.q.Size = q.Size
		kind.q.Refresh = q.Refresh
		width := max(minTallyWidth, 100*float64(n)/float64(len(all)))

		tallies = append(tallies, tally{
			Tone:  kind.tone,
			Word:  kind.word,
			Count: formatInt(n),
			Link:  kind.q.top(),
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

// note is an informational count of integrations, such as "3 with changed roles", with a link to their list.
type note struct{ Count, Text, Link string }

// notesOf counts the integrations whose scheduled rotation is off, and the integrations whose roles changed.
func notesOf(all []row, q query) []note {
	var notes []note
	for _, kind := range []struct{ keyword, text string }{{keywordRotationOff, "not rotating yet"}, {keywordRoles, "with changed roles"}} {
		n := 0
		for _, r := range all {
			if r.hasKeyword(kind.keyword) {
				n++
			}
		}
		if n > 0 {
			notes = append(notes, note{formatInt(n), kind.text, query{Text: kind.keyword, Size: q.Size, Refresh: q.Refresh}.top()})
		}
	}

	return notes
}
