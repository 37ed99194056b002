package agent

import (
	"fmt"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// reportPageCollector collects the pages of a report. It is immutable, so adding a page returns an updated copy.
type reportPageCollector struct {
	sinceRevision string // request only the changes after this revision; empty for a full report
	pages         []estate.ReportPage
}

// next returns the request parameters for the next page.
func (p reportPageCollector) next() (since, after string) {
	if len(p.pages) > 0 {
		after = lastName(p.pages[len(p.pages)-1])
	}
	return p.sinceRevision, after
}

// withPage returns a copy of p with the page added, and reports whether the report is complete.
//
// If the engine no longer knows the revision p.since, it answers with a full report. If that happens after the first page, the pages
// so far are discarded and the report is read again from the start.
func (p reportPageCollector) withPage(page estate.ReportPage) (next reportPageCollector, done bool, err error) {
	if p.sinceRevision != "" && page.Full {
		p.sinceRevision = ""
		if len(p.pages) > 0 {
			p.pages = nil
			return p, false, nil
		}
	}

	page.Full = p.sinceRevision == "" // a report without a base revision is always full
	_, after := p.next()
	p.pages = append(p.pages[:len(p.pages):len(p.pages)], page)
	if engine.IsLast(page) {
		return p, true, nil
	}

	if last := lastName(page); last <= after {
		return p, false, &engine.Fault{
			Kind: engine.Broken,
			Text: fmt.Sprintf("a page of the report ends with %q, which is not "+
				"after %q where it began: report this as an error in the engine", last, after),
		}
	}
	return p, false, nil
}

func lastName(page estate.ReportPage) string {
	if len(page.Statuses) == 0 {
		return ""
	}
	return page.Statuses[len(page.Statuses)-1].Name
}
