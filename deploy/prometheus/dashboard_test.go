package prometheus_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const dashboardFile = "../grafana/dashboard.json"

// datasource is the variable that every query of the dashboard must use as its data source.
const datasource = "${datasource}"

type source struct{ Type, UID string }

type panel struct {
	ID         int
	Type       string
	Title      string
	Datasource source
	Place      struct{ X, Y, W, H int } `json:"gridPos"`
	Targets    []struct {
		Expr       string
		Legend     string `json:"legendFormat"`
		Datasource source
	}
	Transformations []struct {
		ID      string
		Options struct {
			ExcludeByName map[string]bool
			IndexByName   map[string]int
			RenameByName  map[string]string
		}
	}
	Options     struct{ SortBy []sortKey }
	FieldConfig struct {
		Defaults  style
		Overrides []override
	}
	Panels []panel
}

type sortKey struct {
	DisplayName string
	Desc        bool
}

// A style says how Grafana draws the values of a panel, a column or a series.
type style struct {
	Color      struct{ FixedColor string }
	Cell       struct{ Type string } `json:"custom.cellOptions"`
	Thresholds struct {
		Steps []struct {
			Color string
			Value *float64 // nil in the first step
		}
	}
	Mappings []mapping
}

// A mapping replaces values by a text and a colour. Its key for a missing value is "null".
type mapping map[string]struct{ Text, Color string }

func (m *mapping) UnmarshalJSON(data []byte) error {
	var special struct {
		Options struct {
			Match  string
			Result struct{ Text, Color string }
		}
	}
	if err := json.Unmarshal(data, &special); err != nil {
		return err
	}
	if special.Options.Match != "" {
		*m = mapping{special.Options.Match: special.Options.Result}
		return nil
	}

	var plain struct {
		Options map[string]struct{ Text, Color string }
	}
	err := json.Unmarshal(data, &plain)
	*m = plain.Options
	return err
}

// An override is the style of the column or series with this name.
type override struct {
	name  string
	style style
}

func (o *override) UnmarshalJSON(data []byte) error {
	var listed struct {
		Matcher    struct{ Options string }
		Properties []struct {
			ID    string
			Value json.RawMessage
		}
	}
	if err := json.Unmarshal(data, &listed); err != nil {
		return err
	}

	o.name = listed.Matcher.Options
	for _, property := range listed.Properties {
		if err := json.Unmarshal(fmt.Appendf(nil, "{%q: %s}", property.ID, property.Value), &o.style); err != nil {
			return err
		}
	}
	return nil
}

// columnStyle returns the style that the panel has for one column, if any.
func (p panel) columnStyle(name string) style {
	for _, o := range p.FieldConfig.Overrides {
		if o.name == name {
			return o.style
		}
	}
	return style{}
}

type dashboard struct {
	Title, UID string
	Schema     int `json:"schemaVersion"`
	Templating struct {
		List []struct {
			Name, Type, Definition string
		}
	}
	Panels []panel
}

func readDashboard(t *testing.T) dashboard {
	t.Helper()
	content, err := os.ReadFile(dashboardFile)
	if err != nil {
		t.Fatal(err)
	}
	var board dashboard
	if err := json.Unmarshal(content, &board); err != nil {
		t.Fatalf("%s: %v", dashboardFile, err)
	}

	if board.Title == "" {
		t.Fatalf("%s has no title, want one", dashboardFile)
	}
	if board.UID == "" {
		t.Fatalf("%s has no uid, want one", dashboardFile)
	}
	if board.Schema == 0 {
		t.Fatalf("%s has no schemaVersion, want one", dashboardFile)
	}
	if len(board.Panels) == 0 {
		t.Fatalf("%s has no panels, want at least one", dashboardFile)
	}

	return board
}

func TestPanelsFitGridAndUseDatasource(t *testing.T) {
	t.Parallel()
	const width = 24 // columns of Grafana's grid
	ids, taken := map[int]bool{}, map[[2]int]string{}
	for _, p := range readDashboard(t).Panels {
		if ids[p.ID] || p.ID == 0 {
			t.Errorf("panel %q has the id %d, which is taken or none", p.Title, p.ID)
		}
		ids[p.ID] = true

		if p.Title == "" {
			t.Errorf("panel %d has no title, want one", p.ID)
		}
		if p.Place.W < 1 || p.Place.H < 1 {
			t.Errorf("panel %q: size = %dx%d, want at least 1x1", p.Title, p.Place.W, p.Place.H)
		}
		if left, right := p.Place.X, p.Place.X+p.Place.W; left < 0 || right > width {
			t.Errorf("panel %q spans the columns %d to %d, want it within 0 to %d", p.Title, left, right, width)
		}

		for x := p.Place.X; x < p.Place.X+p.Place.W; x++ {
			for y := p.Place.Y; y < p.Place.Y+p.Place.H; y++ {
				if other := taken[[2]int{x, y}]; other != "" {
					t.Fatalf("panels %q and %q lie over each other", other, p.Title)
				}
				taken[[2]int{x, y}] = p.Title
			}
		}

		if p.Type == "row" {
			if len(p.Panels) > 0 {
				t.Errorf("row %q hides its panels, which are then not checked", p.Title)
			}
			continue
		}

		if p.Datasource.UID != datasource || len(p.Targets) == 0 {
			t.Errorf("panel %q has no query, or not the chosen source: %q", p.Title, p.Datasource.UID)
		}
		for _, target := range p.Targets {
			if target.Datasource.UID != datasource {
				t.Errorf("a query of panel %q asks %q, and not the chosen source", p.Title, target.Datasource.UID)
			}
		}
	}
}

var variable = regexp.MustCompile(`\$\{?(\w+)\}?`)

// The queries use exactly the variables that the dashboard defines.
func TestDashboardDefinesItsVariables(t *testing.T) {
	t.Parallel()
	board := readDashboard(t)
	var chosen, used []string
	for _, v := range board.Templating.List {
		if v.Type == "adhoc" { // Grafana adds this filter to every query
			continue
		}
		chosen = append(chosen, v.Name)
		contractMetrics(t, "the variable "+v.Name, v.Definition)
	}

	for _, query := range append(queries(board), datasource) {
		for _, found := range variable.FindAllStringSubmatch(query, -1) {
			used = append(used, found[1])
		}
	}

	slices.Sort(chosen)
	slices.Sort(used)
	if want := []string{"datasource", "mount", "name"}; !slices.Equal(chosen, want) || !slices.Equal(slices.Compact(used), want) {
		t.Errorf("%q can be chosen and %q are used, want %q", chosen, slices.Compact(used), want)
	}
}

func queries(board dashboard) []string {
	var all []string
	for _, p := range board.Panels {
		for _, target := range p.Targets {
			all = append(all, target.Expr)
		}
	}
	return all
}

func TestDashboardShowsEveryMetric(t *testing.T) {
	t.Parallel()
	shown := map[string]bool{}
	for _, query := range queries(readDashboard(t)) {
		for _, name := range contractMetrics(t, query, query) {
			shown[name] = true
		}
		wantKnownValues(t, query)
	}

	for name := range contract {
		if !shown[name] {
			t.Errorf("the dashboard shows nothing of %s", name)
		}
	}
}

// listsStates reports whether the panel is a table with a column of states or reasons.
func (p panel) listsStates() bool {
	for _, change := range p.Transformations {
		_, hasState := change.Options.IndexByName["state"]
		_, hasReason := change.Options.IndexByName["reason"]
		if hasState || hasReason {
			return true
		}
	}
	return false
}

// Only a few rows fit into a table, and a state does not tell how severe it is. A row's value is the rank of its severity, because
// Grafana would sort the words by their spelling.
func TestTablesOfStatesShowCriticalRowsFirst(t *testing.T) {
	t.Parallel()
	for _, p := range readDashboard(t).Panels {
		if !p.listsStates() {
			continue
		}

		columns := p.Transformations[0].Options
		if columns.ExcludeByName["Value"] || columns.RenameByName["Value"] != "severity" {
			t.Errorf("table %q does not show its value as the column severity", p.Title)
		}
		if diff := cmp.Diff([]sortKey{{"severity", true}}, p.Options.SortBy); diff != "" {
			t.Errorf("order of table %q (-want +got):\n%s", p.Title, diff)
		}

		severity := p.columnStyle("severity")
		if severity.Cell.Type != "color-text" || len(severity.Mappings) != 1 {
			t.Errorf("table %q does not colour the column severity", p.Title)
			continue
		}
		got := severity.Mappings[0]
		want := mapping{"3": {"critical", "red"}, "2": {"warning", "orange"}, "1": {"unknown", "gray"}, "0": {"ok", got["0"].Color}}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("severities of table %q (-want +got):\n%s", p.Title, diff)
		}
	}
}

// baseColour returns the colour below the panel's first threshold.
func (p panel) baseColour() string { return p.FieldConfig.Defaults.Thresholds.Steps[0].Color }

// colourWithoutData returns the colour of the panel's mapping for null, or else its base colour, as Grafana does.
func (p panel) colourWithoutData() string {
	for _, mapping := range p.FieldConfig.Defaults.Mappings {
		if null, found := mapping["null"]; found {
			return null.Color
		}
	}
	return p.baseColour()
}

// Grafana paints a stat without a value in its base colour. Most metrics have no series while a feature is unused, so red would be a
// false alarm. Only the panels on metrics that every agent exports are red then, because there it means that no agent is scraped.
func TestOnlyMissingAgentIsRedWithoutData(t *testing.T) {
	t.Parallel()
	var red []string
	for _, p := range readDashboard(t).Panels {
		if len(p.FieldConfig.Defaults.Thresholds.Steps) > 0 && isRed(p.colourWithoutData()) {
			red = append(red, p.Title)
		}
	}

	if diff := cmp.Diff([]string{"Mounts", "Last reload"}, red); diff != "" {
		t.Errorf("panels that are red without data (-want +got):\n%s", diff)
	}
}

// isRed reports whether a colour of Grafana is a shade of red, such as dark-red.
func isRed(colour string) bool { return strings.HasSuffix(colour, "red") }
