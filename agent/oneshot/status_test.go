package oneshot_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
)

func names(n int) []oneshot.IntegrationRef {
	var list []oneshot.IntegrationRef
	for i := range n {
		list = append(list, oneshot.IntegrationRef{Mount: "of", Name: fmt.Sprintf("u%02d", i)})
	}
	return list
}

// checkAll checks the integrations as the command does, eight at a time.
func checkAll(ctx context.Context, e oneshot.Engine, names []oneshot.IntegrationRef, progress func(string)) []oneshot.StatusResult {
	var selected []estate.Status
	for _, name := range names {
		selected = append(selected, estate.Status{Mount: name.Mount, Name: name.Name})
	}
	return fleet.Check(ctx, e, selected, fleet.Runner{
		Limits:   fleet.ConcurrencyLimits{MaxConcurrentTasks: 8, MaxConcurrentTasksPerPod: 8},
		Progress: progress,
	}.Run)
}

func TestCheckLimitsConcurrencyAndKeepsOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		running, most := 0, 0
		e := &fakeEngine{check: func(ctx context.Context, mount, name string) (estate.Status, []string, error) {
			mu.Lock()
			running++
			most = max(most, running)
			mu.Unlock()
			err := delay(ctx, time.Second)
			mu.Lock()
			running--
			mu.Unlock()

			if name == "u03" {
				return estate.Status{}, nil, fault(engine.NotFound)
			}
			return estate.Status{Mount: mount, Name: name}, []string{"about " + name}, err
		}}

		var reported []string
		start := time.Now()

		answers := checkAll(t.Context(), e, names(20), func(name string) {
			mu.Lock()
			defer mu.Unlock()
			reported = append(reported, name)
		})

		if most != 8 || time.Since(start) != 3*time.Second {
			t.Errorf("%d at once, in %s", most, time.Since(start))
		}
		if len(reported) != 20 {
			t.Errorf("%d progress reports", len(reported))
		}

		for i, a := range answers {
			name := names(20)[i]
			want := oneshot.StatusResult{IntegrationRef: name}
			if i == 3 {
				want.ErrorText = "not_found it is"
			} else {
				want.Status = estate.Status{Mount: name.Mount, Name: name.Name}
				want.Warnings = []string{"about " + name.Name}
			}

			if diff := cmp.Diff(want, a); diff != "" {
				t.Errorf("answer %d (-want +got):\n%s", i, diff)
			}
		}
	})
}

func TestCheckReportsTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		e := &fakeEngine{check: func(ctx context.Context, _, _ string) (estate.Status, []string, error) {
			return estate.Status{}, nil, delay(ctx, 10*time.Second)
		}}
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()

		reported := 0
		var mu sync.Mutex
		answers := checkAll(ctx, e, names(20), func(string) {
			mu.Lock()
			reported++
			mu.Unlock()
		})

		var faults []string
		for _, a := range answers {
			faults = append(faults, a.ErrorText)
		}

		const over = "the time limit of the command ended, which --timeout sets"
		late, never := "did not respond before "+over, "was not checked, because "+over
		want := slices.Concat(slices.Repeat([]string{""}, 8), slices.Repeat([]string{late}, 8), slices.Repeat([]string{never}, 4))
		if diff := cmp.Diff(want, faults); diff != "" {
			t.Error(diff)
		}
		if reported != 16 || len(e.calls) != 16 {
			t.Errorf("%d requests, %d progress reports", len(e.calls), reported)
		}
	})
}

func TestCheckReportsInterruption(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		e := &fakeEngine{check: func(ctx context.Context, _, _ string) (estate.Status, []string, error) {
			return estate.Status{}, nil, delay(ctx, 10*time.Second)
		}}
		ctx, interrupt := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, interrupt)

		answers := checkAll(ctx, e, names(9), func(string) {})
		if answers[0].ErrorText != "did not respond before the command was interrupted" ||
			answers[8].ErrorText != "was not checked, because the command was interrupted" {
			t.Errorf("%+v", answers)
		}
	})
}

func TestStatuses(t *testing.T) {
	t.Parallel()
	e := &fakeEngine{status: func(mount, name string, _ int) (estate.Status, error) {
		if name == "u01" {
			return estate.Status{}, fault(engine.Denied)
		}
		return estate.Status{Mount: mount, Name: name}, nil
	}}

	answers := oneshot.Statuses(t.Context(), e, names(3))
	if len(answers) != 3 {
		t.Fatalf("answers = %+v, want 3", answers)
	}
	for i, want := range map[int]string{0: "u00", 2: "u02"} {
		if got := answers[i].Status.Name; got != want {
			t.Errorf("answer %d has the status of %q, want %q", i, got, want)
		}
	}
	if got, want := answers[1].ErrorText, "denied it is"; got != want {
		t.Errorf("fault of answer 1 = %q, want %q", got, want)
	}

	if none := oneshot.Statuses(t.Context(), e, nil); len(none) != 0 {
		t.Errorf("of no name: %+v", none)
	}
}

func TestReadFetchesEveryPageOfEveryMount(t *testing.T) {
	t.Parallel()
	page := func(names ...string) estate.ReportPage {
		r := estate.ReportPage{Revision: "r", Full: true, More: len(names) == 2} // a full page has two
		for _, name := range names {
			r.Statuses = append(r.Statuses, estate.Status{Mount: "of", Name: name})
		}
		return r
	}

	e := &fakeEngine{report: func(_ context.Context, mount, after string) (estate.ReportPage, error) {
		switch {
		case mount == "og":
			return estate.ReportPage{}, fault(engine.Sealed)

		case mount == "oh": // somebody deleted the last ones between two pages
			if after != "" {
				return page(), nil
			}
			return page("a", "b"), nil

		case mount == "oi":
			return estate.ReportPage{Revision: "r", Full: true}, nil
		case mount == "oj" && after == "b":
			return estate.ReportPage{}, fault(engine.StandbyNode)
		case after == "":
			return page("a", "b"), nil
		}

		return page("c"), nil
	}}

	mounts := oneshot.Read(t.Context(), e, []string{"of", "og", "oh", "oi", "oj"})
	var got []string
	for _, m := range mounts {
		got = append(got, fmt.Sprint(m.Path, " ", m.Up, " ", len(m.Statuses), " ", m.ReadFault))
	}

	want := []string{"of true 3 ", "og false 0 sealed it is", "oh true 2 ", "oi true 0 ", "oj false 0 standby it is"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	wantCalls := []string{"report of  ", "report of  b", "report og  ", "report oh  ", "report oh  b", "report oi  ", "report oj  ", "report oj  b"}
	if diff := cmp.Diff(wantCalls, e.calls); diff != "" {
		t.Error(diff)
	}
}

func TestReadContinuesAfterFullPage(t *testing.T) {
	t.Parallel()
	full := estate.ReportPage{Revision: "r", Full: true}
	for i := range engine.PageSize {
		full.Statuses = append(full.Statuses, estate.Status{Mount: "of", Name: fmt.Sprintf("i%03d", i)})
	}

	last := full
	last.Statuses = []estate.Status{{Mount: "of", Name: "z"}}

	e := &fakeEngine{report: func(_ context.Context, _, after string) (estate.ReportPage, error) {
		if after == "" {
			return full, nil
		}
		return last, nil
	}}
	if read := oneshot.Read(t.Context(), e, []string{"of"}); len(read[0].Statuses) != engine.PageSize+1 {
		t.Errorf("read %d", len(read[0].Statuses))
	}
}

func TestResolve(t *testing.T) {
	t.Parallel()
	one, two := []string{"of"}, []string{"of", "team/og"}
	exists := map[string]bool{"of/gl": true, "team/og/ap": true, "of/both": true, "team/og/both": true}
	for name, test := range map[string]struct {
		mounts    []string
		texts     []string
		want      string // the names, or the error
		wantCalls int
	}{
		"one mount leaves an unknown name to the caller": {one, []string{"gl", "xx"}, "of/gl of/xx", 3},
		"one mount leaves its fault to the caller":       {[]string{"down"}, []string{"gl"}, "down/gl", 1},
		"duplicates are removed":                         {one, []string{"gl", "of/gl", "gl"}, "of/gl", 3},
		"a name of one of the mounts":                    {two, []string{"ap", "gl"}, "team/og/ap of/gl", 4},
		"a name with its mount":                          {two, []string{"team/og/both", "/of/both"}, "team/og/both of/both", 2},
		"a name of several mounts":                       {two, []string{"both"}, "both exists in several mounts: use of/both or team/og/both", 2},
		"a name of no mount": {
			two,
			[]string{"gl", "xx"},
			"there is no integration xx in of or team/og: the command status lists all integrations", 6,
		},
		"a mount that is not configured": {two, []string{"oh/gl"}, "the mount before gl is not configured: use one of of, team/og", 0},
		"an unavailable mount": {
			[]string{"of", "down"},
			[]string{"gl"},
			"cannot look for gl in down (sealed it is): put the mount before the name, as in of/gl", 2,
		},
		"an empty name":          {one, []string{""}, badName, 0},
		"a mount without a name": {one, []string{"of/"}, badName, 0},
		"path traversal":         {one, []string{"of/.."}, badName, 0},
		"an assignment":          {one, []string{"password=x"}, badName, 0},
		"a trailing newline":     {one, []string{"gl\n"}, badName, 0},
		"none":                   {one, nil, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := &fakeEngine{report: deniedReport, status: func(mount, name string, _ int) (estate.Status, error) {
				switch {
				case mount == "down":
					return estate.Status{}, fault(engine.Sealed)
				case !exists[mount+"/"+name]:
					return estate.Status{}, fault(engine.NotFound)
				}
				return estate.Status{}, nil
			}}

			found, err := oneshot.Resolve(t.Context(), e, test.mounts, test.texts)
			var words []string
			for _, n := range found {
				words = append(words, n.Mount+"/"+n.Name)
			}

			got := strings.Join(words, " ")
			if err != nil {
				got = err.Error()
			}
			if got != test.want || len(e.calls) != test.wantCalls {
				t.Errorf("%s\nwant %s\nasked %d times, want %d", got, test.want, len(e.calls), test.wantCalls)
			}
		})
	}
}

const badName = "NAME is not a valid integration name: use letters, digits, _, - and . and put the mount and a slash before it if several mounts are configured"

func TestCaseIsIgnoredOnlyWithoutExactMatch(t *testing.T) {
	t.Parallel()
	stored := []estate.Status{{Mount: "of", Name: "GL"}, {Mount: "of", Name: "ap"}, {Mount: "of", Name: "gl"}}
	e := &fakeEngine{
		status: func(_, name string, _ int) (estate.Status, error) {
			if !slices.ContainsFunc(stored, func(s estate.Status) bool { return s.Name == name }) {
				return estate.Status{}, fault(engine.NotFound)
			}
			return estate.Status{}, nil
		},
		report: func(context.Context, string, string) (estate.ReportPage, error) {
			return estate.ReportPage{Full: true, Statuses: stored}, nil
		},
	}

	for text, want := range map[string]string{"gl": "gl", "of/GL": "GL", "Gl": "Gl", "AP": "ap", "of/Ap": "ap", "xx": "xx"} {
		got, err := oneshot.Resolve(t.Context(), e, []string{"of"}, []string{text})
		if err != nil || !slices.Equal(got, []oneshot.IntegrationRef{{Mount: "of", Name: want}}) {
			t.Errorf("%s: got %v and %v, want of/%s", text, got, err, want)
		}
	}
}
