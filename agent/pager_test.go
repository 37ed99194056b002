package agent_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/agent"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

func TestReportIsReadPageByPage(t *testing.T) {
	t.Parallel()
	type pages = []estate.ReportPage
	whole := func(n int, last string) estate.ReportPage { // a page with n rows, the last of which has the given name
		page := estate.ReportPage{Full: true, Statuses: make([]estate.Status, n)}
		if n > 0 {
			page.Statuses[n-1].Name = last
		}
		return page
	}

	changed := func(n int, last string) estate.ReportPage {
		page := whole(n, last)
		page.Full = false
		return page
	}

	const size = agent.PageSize
	for name, row := range map[string]struct {
		since    string
		give     pages
		requests []string // since and after
		read     int      // pages that are kept
		full     bool
		fault    bool
	}{
		"an empty mount":                   {"", pages{whole(0, "")}, []string{" "}, 1, true, false},
		"one page that is not full":        {"", pages{whole(size-1, "x")}, []string{" "}, 1, true, false},
		"one page that is full":            {"", pages{whole(size, "x"), whole(0, "")}, []string{" ", " x"}, 2, true, false},
		"two pages":                        {"", pages{whole(size, "x"), whole(3, "z")}, []string{" ", " x"}, 2, true, false},
		"nothing changed":                  {"p-1", pages{changed(0, "")}, []string{"p-1 "}, 1, false, false},
		"two pages of changes":             {"p-1", pages{changed(size, "x"), changed(1, "y")}, []string{"p-1 ", "p-1 x"}, 2, false, false},
		"a full report instead of changes": {"p-1", pages{whole(1, "a")}, []string{"p-1 "}, 1, true, false},
		"a full report of two pages":       {"p-1", pages{whole(size, "x"), whole(1, "y")}, []string{"p-1 ", " x"}, 2, true, false},
		"a full report after a page of changes": {
			"p-1", pages{changed(size, "x"), whole(9, "z"), whole(1, "a")}, []string{"p-1 ", "p-1 x", " "}, 1, true, false,
		},
		"an engine that does not call a report full": {"", pages{changed(1, "a")}, []string{" "}, 1, true, false},
		"a page that repeats the last name":          {"", pages{whole(size, "x"), whole(size, "x")}, []string{" ", " x"}, 0, false, true},
		"a page that goes back":                      {"", pages{whole(size, "x"), whole(size, "w")}, []string{" ", " x"}, 0, false, true},
		"a page without names":                       {"", pages{whole(size, "")}, []string{" "}, 0, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests []string
			got, err := engine.ReadAllPages(row.since, func(since, after string) (estate.ReportPage, error) {
				requests = append(requests, since+" "+after)
				if len(requests) > len(row.give) {
					return estate.ReportPage{}, errors.New("one page too many was asked for")
				}
				return row.give[len(requests)-1], nil
			})

			var fault *engine.Fault
			if row.fault != (errors.As(err, &fault) && fault.Kind == engine.Broken) || !row.fault && err != nil {
				t.Errorf("got %v", err)
			}
			if diff := cmp.Diff(row.requests, requests); diff != "" || len(got) != row.read {
				t.Errorf("%d pages count, want %d; asked (-want +got):\n%s", len(got), row.read, diff)
			}
			for _, page := range got {
				if page.Full != row.full {
					t.Errorf("a page of it is full: %t", page.Full)
				}
			}
		})
	}
}

func TestPagerConvergesDespiteChangesBetweenPages(t *testing.T) {
	t.Parallel()
	propertytest.Check(t, func(t *rapid.T) {
		truth := newMount(numberedNames(rapid.IntRange(0, 1100).Draw(t, "integrations"))...)
		known := estate.Mount{Path: "m"}

		happen := func() {
			for range rapid.IntRange(0, 3).Draw(t, "events") {
				name := fmt.Sprintf("i-%05d", rapid.IntRange(0, 1200).Draw(t, "integration"))
				switch rapid.SampledFrom([]string{"change", "change", "delete", "all", "restart"}).Draw(t, "event") {
				case "change":
					truth.set(name)
				case "delete":
					if _, found := truth.names[name]; found {
						truth.remove(name)
					}
				case "all":
					truth.set(slices.Collect(maps.Keys(truth.names))...)
				case "restart":
					truth.restart()
				}
			}
		}

		look := func(meanwhile func()) {
			pages, err := engine.ReadAllPages(known.Revision, func(since, after string) (estate.ReportPage, error) {
				if rapid.IntRange(0, 9).Draw(t, "luck") == 0 {
					return estate.ReportPage{}, errors.New("the connection was reset")
				}
				page := truth.page(since, after, agent.PageSize)
				meanwhile()
				return page, nil
			})

			if err == nil {
				known = known.WithReport(pages...)
			}
		}

		for range rapid.IntRange(1, 6).Draw(t, "looks") {
			happen()
			look(happen)
		}

		for known.Up = false; !known.Up; {
			look(func() {})
		}
		want := map[string]int64{}
		for name, seq := range truth.names {
			want[name] = int64(seq)
		}

		got := map[string]int64{}
		for _, status := range known.Statuses {
			got[status.Name] = status.LastEventSeq
		}

		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("(-truth +known):\n%s", diff)
		}
	})
}
