package e2etest

import (
	"net/http"
	"testing"
)

// Snapshot holds the data of several responses, by path.
type Snapshot map[string]map[string]any

// TakeSnapshot reads every path of the integration "gl", and the settings of its mount.
func TakeSnapshot(t *testing.T, m Mount) Snapshot {
	t.Helper()
	kept := Snapshot{}
	for _, path := range []string{"integrations/gl", "creds/gl", "connector/gl", "status/gl", "policies/default", "config"} {
		kept[path] = m.Read(path).Want(http.StatusOK).Data
	}
	// Each plugin process counts reads in its own memory.
	delete(kept["status/gl"], "usage")
	return kept
}

// Compare reads the same paths from m, and reports every field that differs.
func (kept Snapshot) Compare(m Mount) {
	m.T.Helper()
	for path, data := range kept {
		m.Read(path).Want(http.StatusOK).Has(data)
	}
}
