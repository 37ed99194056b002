package domain

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// listResponseSchema identifies a SCIM list response (RFC 7644).
const listResponseSchema = "urn:ietf:params:scim:api:messages:2.0:ListResponse"

// domainPage is the page size if a request has no count parameter.
const domainPage = 50

// lockedFilter selects the locked users. Oracle's SDK marks the attribute as searchable.
const lockedFilter = userStateSchema + ":locked.on eq true"

// users serves GET Users and GET Users/{id}.
func (c *call) users() {
	query := c.r.URL.Query()
	filter := query.Get("filter")
	onlyLocked := strings.EqualFold(filter, lockedFilter)
	terms := scim.SplitAtOr(filter)
	joined := len(terms) > 1
	switch {
	case joined && (c.switches.DomainRefusesOr || slices.ContainsFunc(terms, isBlank)):
		failDomain(c.w, http.StatusBadRequest, "Invalid filter: the operator or cannot be used here.", "")
		return
	case onlyLocked, joined && c.switches.DomainIgnoresFilterWithOr:
		terms = []string{""}
	}

	attributes := scim.AttributeNames(query.Get("attributes"))
	var found []map[string]any
	var part scim.Window
	seen := map[string]bool{}
	for _, term := range slices.Backward(terms) { // a domain does not promise the order of the terms
		wanted, window, ok := c.queryWith(query, term, "userName")
		if !ok {
			return
		}
		part = window
		c.domain.users.Visit(wanted, users.DomainID, func(a *users.Account, now time.Time) {
			if a = a.InDomain(c.switches); !seen[a.DomainID] && (!onlyLocked || a.Locked()) {
				seen[a.DomainID] = true
				found = append(found, c.domainUser(a, "https://"+c.r.Host, now, attributes))
			}
		})
	}
	c.show(found, part)
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// query returns the request's filter and page. The filter may use the ID or the attribute with the given name. On failure query
// writes an error response and returns false.
func (c *call) query(name string) (scim.Filter, scim.Window, bool) {
	query := c.r.URL.Query()
	return c.queryWith(query, query.Get("filter"), name)
}

// queryWith is like query, with the given filter in place of the request's.
func (c *call) queryWith(query url.Values, filter, name string) (scim.Filter, scim.Window, bool) {
	wanted, err := scim.ParseFilter(filter, name)
	if err != nil {
		failDomain(c.w, http.StatusBadRequest, "Invalid filter: "+err.Error()+".", "")
		return scim.Filter{}, scim.Window{}, false
	}

	part, err := scim.ParseWindow(query, domainPage)
	if err != nil {
		failDomain(c.w, http.StatusBadRequest, "Invalid request: "+err.Error()+".", "")
		return scim.Filter{}, scim.Window{}, false
	}

	if c.id != "" {
		wanted = scim.ByID(c.id)
	}
	return wanted, part, true
}

// show responds with one resource if the path has an ID, and with a list otherwise.
func (c *call) show(resources []map[string]any, part scim.Window) {
	switch {
	case c.id == "":
		page := scim.WindowOf(resources, part)
		c.answer(http.StatusOK, scim.WithResources(page, c.switches, map[string]any{
			"schemas":      []string{listResponseSchema},
			"totalResults": len(resources),
			"startIndex":   part.Start,
			"itemsPerPage": len(page),
		}))
	case len(resources) == 0:
		c.notFound()
	default:
		c.answer(http.StatusOK, resources[0])
	}
}

func (c *call) notFound() {
	failDomain(c.w, http.StatusNotFound, "Resource with id "+c.id+" does not exist.", "")
}
