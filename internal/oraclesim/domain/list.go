package domain

import (
	"net/http"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim/users"
)

// listResponseSchema identifies a SCIM list response (RFC 7644).
const listResponseSchema = "urn:ietf:params:scim:api:messages:2.0:ListResponse"

// domainPage is the page size if a request has no count parameter.
const domainPage = 50

// users serves GET Users and GET Users/{id}.
func (c *call) users() {
	wanted, part, ok := c.query("userName")
	if !ok {
		return
	}
	attributes := scim.AttributeNames(c.r.URL.Query().Get("attributes"))
	var found []map[string]any
	c.domain.users.Visit(wanted, users.DomainID, func(a *users.Account, now time.Time) {
		found = append(found, c.domainUser(a.InDomain(c.switches), "https://"+c.r.Host, now, attributes))
	})
	c.show(found, part)
}

// query returns the request's filter and page. The filter may use the ID or the attribute with the given name. On failure query
// writes an error response and returns false.
func (c *call) query(name string) (scim.Filter, scim.Window, bool) {
	query := c.r.URL.Query()
	wanted, err := scim.ParseFilter(query.Get("filter"), name)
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
			"schemas": []string{listResponseSchema}, "totalResults": len(resources), "startIndex": part.Start, "itemsPerPage": len(page),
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
