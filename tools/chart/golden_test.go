package chart_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write what is rendered to testdata/golden, and the chart's copies of the rules and the dashboard")

// testdata/golden has the manifests for each file of testdata/values, so that a review shows how a changed template affects the cluster.
func TestManifestsMatchGoldenFiles(t *testing.T) {
	for _, file := range valueFiles(t) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			got := manifest(t, read(t, file))
			golden := filepath.Join("testdata/golden", filepath.Base(file))
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}

			if diff := cmp.Diff(read(t, golden), got); diff != "" {
				t.Errorf("rendered otherwise than %s (go test -C tools/chart -update writes it anew):\n%s", golden, diff)
			}
		})
	}
}

// manifest returns all manifests and Helm's notes as one text. It omits the alerts and the dashboard, which other tests compare.
func manifest(t *testing.T, with string) string {
	t.Helper()
	files := rendered(t, with)
	copyStarts := map[string]string{"prometheusrule.yaml": "spec:\n  ", "dashboard.yaml": "oracle-financials-dashboard.json: |"}
	var all strings.Builder
	for _, name := range sortedKeys(files) {
		text := files[name]
		if marker, copied := copyStarts[name]; copied {
			before, _, found := strings.Cut(text, marker)
			if !found {
				t.Fatalf("%s lacks %q, where its copied part starts", name, marker)
			}
			text = before
		}

		all.WriteString("---\n# " + name + "\n" + strings.TrimSpace(text) + "\n")
	}

	return all.String()
}
