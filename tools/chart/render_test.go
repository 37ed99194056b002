package chart_test

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
)

// deploy is the directory with the chart and the files that it copies.
const deploy = "../../deploy"

const chartDir = deploy + "/helm/oracle-financials-agent"

func loadChart(t *testing.T) *chart.Chart {
	t.Helper()
	loaded, err := loader.Load(chartDir)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

// values parses the contents of a file for --values.
func values(t *testing.T, text string) map[string]any {
	t.Helper()
	parsed, err := chartutil.ReadValues([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// valueFiles returns the files of testdata/values, each of which is a typical installation.
func valueFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/values/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no values in testdata/values: %v", err)
	}
	return files
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// render does the same as `helm template fusion <chart> --namespace monitoring --values <values>`, including the check against
// the schema.
func render(t *testing.T, with map[string]any) (map[string]string, error) {
	t.Helper()
	return renderOn(t, with, chartutil.DefaultCapabilities)
}

// renderOn is like render, for a cluster with other capabilities.
func renderOn(t *testing.T, with map[string]any, cluster *chartutil.Capabilities) (map[string]string, error) {
	t.Helper()
	loaded := loadChart(t)
	release := chartutil.ReleaseOptions{Name: "fusion", Namespace: "monitoring", Revision: 1, IsInstall: true}
	all, err := chartutil.ToRenderValues(loaded, with, release, cluster)
	if err != nil {
		return nil, err
	}
	return engine.Render(loaded, all)
}

// rendered returns the output of each template by its file name, and omits empty ones.
func rendered(t *testing.T, text string) map[string]string {
	t.Helper()
	files, err := render(t, values(t, text))
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]string{}

	for file, content := range files {
		if strings.TrimSpace(content) != "" && !strings.HasPrefix(path.Base(file), "_") {
			byName[path.Base(file)] = content
		}
	}
	return byName
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
