package prometheus_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"testing"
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
		Options struct{ ExcludeByName map[string]bool }
	}
	FieldConfig struct {
		Defaults struct {
			Thresholds struct{ Steps []struct{ Color string } }
			Mappings   []struct {
				Options struct {
					Match  string
					Result struct{ Color string }
				}
			}
		}
	}
	Panels []panel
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
