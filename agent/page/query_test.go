package page

import (
	"net/url"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"vault-plugin-secrets-oracle-financials/internal/propertytest"
)

func TestInvalidQueryFallsBackToDefault(t *testing.T) {
	plain := query{Page: 1, Size: defaultSize}
	for name, text := range map[string]string{
		"nothing":               "",
		"unknown column":        "sort=password",
		"a dash":                "sort=-",
		"a page before first":   "page=-3",
		"a page that is a word": "page=two",
		"unsupported size":      "size=10000",
		"unknown severity":      "severity=fatal",
		"invalid refresh":       "refresh=1",
		"unknown parameters":    "utm_source=x&page=1",
	} {
		t.Run(name, func(t *testing.T) {
			values, err := url.ParseQuery(text)
			if err != nil {
				t.Fatal(err)
			}
			if got := readQuery(values); got != plain {
				t.Errorf("%q is read as %+v", text, got)
			}
		})
	}
}

func TestLongSearchTextIsCutAtRuneBoundary(t *testing.T) {
	q := readQuery(url.Values{keyText: {strings.Repeat("ä", maxSearchRunes+5)}})
	if q.SearchText != strings.Repeat("ä", maxSearchRunes) {
		t.Errorf("got %d bytes long: %q", len(q.SearchText), q.SearchText)
	}
}

func TestQueryLinkRoundTrips(t *testing.T) {
	propertytest.Check(t, func(t *rapid.T) {
		q := query{
			SearchText: strings.TrimSpace(firstRunes(rapid.String().Draw(t, "text"), maxSearchRunes)),
			State:      rapid.SampledFrom([]string{"", "locked", "ok", "a state of tomorrow"}).Draw(t, "state"),
			Severity:   rapid.SampledFrom([]string{"", severityAttention, "critical", "warning", "unknown", "ok"}).Draw(t, "severity"),
			Mount:      rapid.SampledFrom([]string{"", "oracle-financials", "team b/oracle&financials"}).Draw(t, "mount"),
			Sort:       rapid.SampledFrom(sortColumns()).Draw(t, "sort"),
			Descending: rapid.Bool().Draw(t, "down"),
			Page:       rapid.IntRange(1, 400).Draw(t, "page"),
			Size:       rapid.SampledFrom(pageSizes()).Draw(t, "size"),
			Refresh:    rapid.Bool().Draw(t, "refresh"),
		}

		if q.Sort == byUrgency {
			q.Descending = false
		}

		link, err := url.Parse(q.listLink())
		if err != nil {
			t.Fatal(err)
		}
		if got := readQuery(link.Query()); got != q {
			t.Fatalf("%s\nis read as %+v\nand was     %+v", q.listLink(), got, q)
		}
	})
}

func TestChangingSortReturnsToFirstPage(t *testing.T) {
	q := query{Sort: byName, Page: 7, Size: 100, Mount: "m", SearchText: "x"}

	want := query{Sort: byName, Descending: true, Page: 1, Size: 100, Mount: "m", SearchText: "x"}
	if got := q.withSortToggled(byName); got != want {
		t.Errorf("sorted by the same column = %+v, want %+v", got, want)
	}
	if up := q.withSortToggled(byName).withSortToggled(byName); up.Descending {
		t.Errorf("the same column twice is %+v", up)
	}
	if other := q.withSortToggled(byName).withSortToggled(byExpiry); other.Descending || other.Sort != byExpiry {
		t.Errorf("another column is %+v", other)
	}
}
