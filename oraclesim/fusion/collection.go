package fusion

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// firstKey is the key of the first row. Like Fusion's keys it has 15 digits, too many for a 32-bit integer.
const firstKey = 300_000_000_000_001

// collection is the JSON envelope of a list response.
type collection[Item any] struct {
	Items        []Item `json:"items"`
	TotalResults *int   `json:"totalResults,omitempty"` // only if the request has totalResults=true
	Count        int    `json:"count"`
	HasMore      bool   `json:"hasMore"`
	Limit        int    `json:"limit"`
	Offset       int    `json:"offset"`
	Links        []link `json:"links"`
}

type link struct {
	Rel  string `json:"rel"`
	Href string `json:"href"`
	Name string `json:"name"`
	Kind string `json:"kind"`
}

// page holds the query parameters of a collection request.
type page struct {
	limit, offset int
	total         bool // totalResults=true
	onlyData      bool // no links in the items
	fields        []string
	finder        bool // the request has a finder or q parameter
}

// parsePage parses the query parameters. If they are invalid, it returns a problem with status 400 and false.
func parsePage(q url.Values, res Resource, maxLimit int) (pg page, bad wire.Problem, ok bool) {
	pg = page{
		total:    q.Get("totalResults") == "true",
		onlyData: q.Get("onlyData") == "true",
		finder:   q.Get("finder") != "" || q.Get("q") != "",
	}

	var limitOK, offsetOK bool
	pg.limit, limitOK = wire.NaturalNumber(q.Get("limit"), wire.DefaultPage)
	pg.offset, offsetOK = wire.NaturalNumber(q.Get("offset"), 0)
	if !limitOK || !offsetOK {
		return page{}, wire.BadRequest("The limit and offset parameters must be whole numbers of 0 or more."), false
	}

	pg.limit = min(pg.limit, maxLimit)
	if q.Get("fields") != "" {
		if q.Get("expand") != "" {
			return page{}, wire.BadRequest("The fields and expand parameters cannot be combined."), false
		}
		pg.fields = strings.Split(q.Get("fields"), ",")
	}

	for _, field := range pg.fields {
		if !slices.Contains(res.Attributes, field) {
			return page{}, wire.BadRequest(fmt.Sprintf("The resource %s has no attribute %s.", res.Name, field)), false
		}
	}
	return pg, wire.Problem{}, true
}

// queryOf parses a query as Oracle does, allowing semicolons in values (finder=Name;ledger=US). Go's parser drops such parameters.
func queryOf(r *http.Request) url.Values {
	query, _ := url.ParseQuery(strings.ReplaceAll(r.URL.RawQuery, ";", "%3B")) // malformed parameters are dropped
	return query
}

// newCollection returns one page of the given rows of res. The self parameter is the resource's URL.
func newCollection(res Resource, rows []int, pg page, self string) collection[map[string]any] {
	total := len(rows)
	first := min(pg.offset, total)
	last := min(first+pg.limit, total)

	c := collection[map[string]any]{
		Items:   make([]map[string]any, 0, last-first), // non-nil, so that an empty page is encoded as []
		Count:   last - first,
		HasMore: last < total,
		Limit:   pg.limit,
		Offset:  pg.offset,
		Links:   []link{{Rel: "self", Href: self, Name: res.Name, Kind: "collection"}},
	}
	if pg.total {
		c.TotalResults = &total
	}

	for _, row := range rows[first:last] {
		c.Items = append(c.Items, newItem(res, row, pg, self))
	}
	return c
}

// linkNext adds a link to the next page, if there is one (Oracle Fusion Service REST guide, Resource Types).
func (c *collection[Item]) linkNext(query url.Values) {
	if !c.HasMore || c.Count == 0 {
		return
	}
	query.Set("limit", strconv.Itoa(c.Limit))
	query.Set("offset", strconv.Itoa(c.Offset+c.Count))
	next := c.Links[0]
	next.Rel = "next"
	next.Href += "?" + query.Encode()
	c.Links = append(c.Links, next)
}

func newItem(res Resource, row int, pg page, self string) map[string]any {
	item := make(map[string]any)
	for i, attribute := range res.Attributes {
		if len(pg.fields) > 0 && !slices.Contains(pg.fields, attribute) {
			continue
		}
		if i == 0 {
			item[attribute] = firstKey + row
		} else {
			item[attribute] = res.cell(row, i)
		}
	}

	if !pg.onlyData {
		href := fmt.Sprintf("%s/%d", self, firstKey+row)
		item["links"] = []link{{Rel: "self", Href: href, Name: res.Name, Kind: "item"}}
	}
	return item
}
