package export

import (
	"bytes"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

const prodPod, testPod = "https://prod.example.com", "https://test.example.com"

// A source is what an export is made from.
type source struct {
	engine    fakeEngine
	period    Period
	mounts    []string
	user, pod string
	selected  []string // as with --pod
	today     int
}

// usualSource returns two mounts whose integration was created on day 50, and changed twice within a second of day 150.
func usualSource() source {
	changed := event("change", 150, 50, "timeout")
	changed.Actor = "=Jürgen; \"ops\""
	return source{
		engine: fakeEngine{events: []Event{event("create", 50, 0), changed, changed}},
		period: Period{From: day(10), To: day(190)},
		mounts: []string{"m", "n"},
		user:   "API_GL",
		pod:    prodPod,
		today:  200,
	}
}

func (s source) exporter(t *testing.T) Exporter {
	t.Helper()
	x := exportOf(t, s.engine, s.period, 50, `,"username":"`+s.user+`","server_url":"`+s.pod+`"`)
	statuses := x.Mounts[0].Statuses
	x.Mounts = nil
	x.Pods = s.selected
	for _, path := range s.mounts {
		x.Mounts = append(x.Mounts, estate.Mount{Path: path, ReportGeneratedAt: day(s.today), Statuses: statuses})
	}
	return x
}

// folder exports s into a new folder, and returns that.
func (s source) folder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if _, err := s.exporter(t).WriteFolder(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	files := map[string]string{}
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		files[entry.Name()] = string(data)
	}
	return files
}

// wantRefused exports s into dir, and checks that this fails, says what to do and changes nothing.
func wantRefused(t *testing.T, s source, dir string) {
	t.Helper()
	before := filesIn(t, dir)

	_, err := s.exporter(t).WriteFolder(t.Context(), dir)

	if err == nil || !strings.Contains(err.Error(), "dated folder") {
		t.Errorf("error = %v, want the advice to use another folder", err)
	}
	if diff := cmp.Diff(before, filesIn(t, dir)); diff != "" {
		t.Errorf("the folder has changed (-before +after):\n%s", diff)
	}
}

// wantReplaced exports s into dir, and checks that dir then has the same export as a new folder.
func wantReplaced(t *testing.T, s source, dir string) {
	t.Helper()
	if _, err := s.exporter(t).WriteFolder(t.Context(), dir); err != nil {
		t.Fatal(err)
	}

	got := filesIn(t, dir)
	for name, want := range filesIn(t, s.folder(t)) {
		if got[name] != want {
			t.Errorf("%s = %q, want %q", name, got[name], want)
		}
	}
}

func TestExportReplacesOneThatItCovers(t *testing.T) {
	for name, change := range map[string]func(earlier, next *source){
		"the same":         func(_, _ *source) {},
		"a longer period":  func(_, next *source) { next.period = Period{} },
		"more mounts":      func(_, next *source) { next.mounts = []string{"o", "n", "m"} },
		"a respelled user": func(_, next *source) { next.user = "api_gl" },
		"damaged events":   func(earlier, next *source) { earlier.engine.damaged, next.engine.damaged = 1, 1 },
		"the whole record after a period that began before it": func(earlier, next *source) {
			earlier.period.From = day(-100)
			next.period = Period{}
		},
		"the whole record after a move": func(earlier, next *source) {
			moved := event("change", 205, 50, "server_url")
			moved.Before.ServerURL = prodPod
			moved.ServerURL = testPod
			earlier.engine.events[0].Username = earlier.user
			earlier.period = Period{}
			next.engine.events[0].Username = next.user
			next.period = Period{}
			next.engine.events = append(next.engine.events, moved)
			next.pod = testPod
			next.today = 210
		},
	} {
		t.Run(name, func(t *testing.T) {
			earlier, next := usualSource(), usualSource()
			change(&earlier, &next)

			wantReplaced(t, next, earlier.folder(t))
		})
	}
}

func TestExportKeepsOneThatItDoesNotCover(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*source)
		atOnce bool // the refusal needs only the first page of the record
	}{
		"a later start":               {func(s *source) { s.period.From = day(11) }, true},
		"an earlier end":              {func(s *source) { s.period.To = day(189) }, true},
		"fewer mounts":                {func(s *source) { s.mounts = []string{"m"} }, true},
		"another mount":               {func(s *source) { s.mounts = []string{"m", "o"} }, true},
		"a record that begins later":  {func(s *source) { s.engine.since = 11 }, true},
		"another pod":                 {func(s *source) { s.pod = testPod }, false},
		"another user":                {func(s *source) { s.user = "API_AP" }, false},
		"one of two equal events":     {func(s *source) { s.engine.events = s.engine.events[:2] }, false},
		"as many events, but another": {func(s *source) { s.engine.events[2].Actor = "other" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			next := usualSource()
			c.change(&next)
			next.engine.fail = func(query url.Values) error {
				if c.atOnce && query.Get("after") != "" {
					t.Error("a second page of the record was read")
				}
				return nil
			}

			wantRefused(t, next, usualSource().folder(t))
		})
	}
}

func TestExportKeepsFilesThatItCannotAccountFor(t *testing.T) {
	replace := func(old, with string) func([]byte) []byte {
		return func(data []byte) []byte { return bytes.Replace(data, []byte(old), []byte(with), 1) }
	}
	for name, c := range map[string]struct {
		file string
		edit func([]byte) []byte // nil deletes the file
	}{
		"no JSON file":          {jsonFile, nil},
		"an empty file":         {jsonFile, func([]byte) []byte { return nil }},
		"half a file":           {jsonFile, func(data []byte) []byte { return data[:len(data)/2] }},
		"no end":                {jsonFile, func(data []byte) []byte { return data[:len(data)-2] }},
		"two exports":           {jsonFile, func(data []byte) []byte { return slices.Concat(data, data) }},
		"another schema":        {jsonFile, replace("/v1", "/v2")},
		"another member":        {jsonFile, replace("{", `{"signed_by": "CFO",`)},
		"another field":         {jsonFile, replace(`{"time"`, `{"ticket":7,"time"`)},
		"a note in a CSV file":  {inventoryFile, replace("API_GL", "API_GL (reviewed)")},
		"a row in a CSV file":   {eventsFile, func(data []byte) []byte { return append(data, "2025-01-01T00:00:00Z,m,delete\r\n"...) }},
		"somebody else's table": {summaryFile, func([]byte) []byte { return []byte("ledger,total\n") }},
	} {
		t.Run(name, func(t *testing.T) {
			dir := usualSource().folder(t)
			path := filepath.Join(dir, c.file)
			data := []byte(filesIn(t, dir)[c.file])
			err := os.Remove(path)
			if c.edit != nil {
				err = os.WriteFile(path, c.edit(data), 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}

			wantRefused(t, usualSource(), dir)
		})
	}
}

func TestExportRestoresDeletedTableAndLeavesOtherFiles(t *testing.T) {
	dir := usualSource().folder(t)
	if err := os.Rename(filepath.Join(dir, inventoryFile), filepath.Join(dir, "reviewed.csv")); err != nil {
		t.Fatal(err)
	}

	wantReplaced(t, usualSource(), dir)

	if filesIn(t, dir)["reviewed.csv"] == "" {
		t.Error("reviewed.csv is gone")
	}
}

func TestExportKeepsOneThatEndedMeanwhile(t *testing.T) {
	dir := t.TempDir()
	slow, other := usualSource(), usualSource()
	other.mounts = []string{"o"}
	slow.engine.fail = func(url.Values) error {
		_, err := other.exporter(t).WriteFolder(t.Context(), dir)
		return err
	}

	_, err := slow.exporter(t).WriteFolder(t.Context(), dir)

	if err == nil {
		t.Error("the slower export succeeded, want a refusal")
	}
	if diff := cmp.Diff(filesIn(t, other.folder(t)), filesIn(t, dir)); diff != "" {
		t.Errorf("the folder (-want +got):\n%s", diff)
	}
}

func TestExportOfPodReplacesOnlyOneWhosePodsItCovers(t *testing.T) {
	// The period has no event and no user, so only the summary names the pod.
	ofPod := func(selected ...string) source {
		s := usualSource()
		s.engine.events[1].Before.ServerURL = testPod
		s.period = Period{To: day(20)}
		s.selected = selected
		return s
	}

	dir := ofPod("PROD.example.com:443").folder(t)
	wantRefused(t, ofPod(testPod), dir)
	wantReplaced(t, ofPod("*.example.com"), dir)
	wantRefused(t, ofPod(prodPod), dir)
	wantReplaced(t, ofPod(), dir)
}

func TestExportReplacesOneWhoseSummaryNamesNoPods(t *testing.T) {
	dir := usualSource().folder(t)
	withoutPods := strings.NewReplacer(",pods,all_pods", "", ",prod.example.com,true", "", `,"pods":["prod.example.com"],"all_pods":true`, "")
	for name, content := range filesIn(t, dir) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(withoutPods.Replace(content)), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	wantReplaced(t, usualSource(), dir)
}
