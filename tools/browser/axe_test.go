package browser_test

import (
	"os"
	"sync"
	"testing"
)

// axe returns the source of axe-core.
var axe = sync.OnceValues(func() (string, error) {
	path, err := tool("axe")
	if err != nil {
		return "", err
	}
	source, err := os.ReadFile(path)
	return string(source), err
})

// finding is a rule of axe-core that the page violates, or may violate.
type finding struct {
	Rule   string   `json:"rule"`
	Help   string   `json:"help"`
	Places []string `json:"places"` // the HTML of the first few elements, each with its failure
}

// inspect runs axe-core on the current page. It returns the violations, and the cases that axe-core cannot decide.
func inspect(t testing.TB, b *tab) (violations, undecided []finding) {
	t.Helper()
	source, err := axe()
	if err != nil {
		t.Fatal(err)
	}
	if !evaluate[bool](t, b, "typeof axe === 'object'") {
		evaluate[bool](t, b, source+"\n;true")
	}

	found := evaluate[struct {
		Wrong  []finding `json:"wrong"`
		Unsure []finding `json:"unsure"`
		Passed int       `json:"passed"`
	}](t, b, `axe.run(document, {
		runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
		resultTypes: ['violations', 'incomplete'], selectors: false,
	}).then(r => {
		// axe-core cannot measure contrast over drawings, lines and arrows. A test in package page computes it for every
		// pair of colours instead. Overlapping elements still count as a fault.
		const cannot = ['shortTextContent', 'imgNode', 'pseudoContent', 'nonBmp']
		const drawn = n => n.any.some(check => check.id === 'color-contrast' && cannot.includes(check.data.messageKey))
		const told = all => all.map(f => ({
			rule: f.id, help: f.help, places: f.nodes.filter(n => !drawn(n)).slice(0, 4).map(n => n.html + ' ' + n.failureSummary),
		})).filter(f => f.places.length)
		return {wrong: told(r.violations), unsure: told(r.incomplete), passed: r.passes.length}
	})`)
	if found.Passed < 10 {
		t.Errorf("axe-core looked at %d rules only, so that it says nothing", found.Passed)
	}

	return found.Wrong, found.Unsure
}
