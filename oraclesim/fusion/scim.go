package fusion

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// Roots of the HCM services (Oracle Applications REST guide, Get all users; HCM REST guide, Get all user accounts).
const (
	scimRoot = "/hcmRestApi/scim/"
	hcmRoot  = "/hcmRestApi/resources/"
)

// fusionUserSchema is the URN of Fusion's SCIM user schema. It predates the standard URN in RFC 7643.
const fusionUserSchema = "urn:scim:schemas:core:2.0:User"

// scimPage is the page size if a request has no count parameter.
const scimPage = 500

// locateHCM returns the target of a SCIM or userAccounts path, and reports whether path belongs to the HCM services.
func locateHCM(path string) (target, bool) {
	if rest, ok := strings.CutPrefix(path, scimRoot); ok {
		below := strings.Split(rest, "/")
		switch {
		case below[0] == "Users" && len(below) <= 2, below[0] == "Schemas" && len(below) == 1:
			return target{kind: targetSCIM, below: below}, true
		}
		return target{}, true
	}

	rest, ok := strings.CutPrefix(path, hcmRoot)
	if !ok {
		return target{}, false
	}

	parts := strings.Split(rest, "/")
	if len(parts) < 2 || !slices.Contains(restVersions(), parts[0]) || parts[1] != "userAccounts" {
		return target{}, true
	}
	return target{kind: targetUserAccounts, self: hcmRoot + parts[0] + "/userAccounts", below: parts[2:]}, true
}

// scimAPI serves Fusion's users to an authenticated caller.
type scimAPI struct {
	users    *users.Users
	caller   string
	switches switches.Switches
}

// scimErrors is the error body of Fusion's SCIM (Oracle Applications REST guide, Reset User Password).
type scimErrors struct {
	Errors []scimError `json:"Errors"`
}

type scimError struct {
	Description string `json:"description"`
	Code        string `json:"code"`
}

func (s *scimAPI) fail(w http.ResponseWriter, status int, description string) {
	wire.WriteJSON(w, status, wire.TypeJSON, scimErrors{[]scimError{{Description: description, Code: strconv.Itoa(status)}}})
}

func (s *scimAPI) serve(w http.ResponseWriter, r *http.Request, below []string) {
	admin := s.users.IsIdentityAdmin(s.caller)
	switch {
	case !admin && !s.switches.SelfChangeWithoutPrivilege:
		s.refuse(w)
	case below[0] == "Schemas" && isRead(r):
		wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, fusionSchemas())
	case len(below) == 1 && isRead(r):
		s.list(w, r, admin)
	case len(below) == 2 && isRead(r):
		s.read(w, r, below[1], admin)
	case len(below) == 2 && r.Method == http.MethodPatch:
		s.patch(w, r, below[1], admin)
	default:
		s.fail(w, http.StatusMethodNotAllowed, "The simulator does not serve "+r.Method+" here.")
	}
}

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// refuse sends the error response for a caller who lacks the privilege to use SCIM.
func (s *scimAPI) refuse(w http.ResponseWriter) {
	switch {
	case s.switches.ScimWithoutPrivilege401:
		wire.Unauthorized(w)
	case s.switches.ForbiddenBody == switches.BodyADF:
		s.fail(w, http.StatusForbidden, wire.ForbiddenText)
	default:
		wire.WriteForm(w, s.switches.ForbiddenBody, http.StatusForbidden, wire.ForbiddenText)
	}
}

// list serves GET Users. It omits totalResults, as Oracle's example does.
func (s *scimAPI) list(w http.ResponseWriter, r *http.Request, admin bool) {
	query := r.URL.Query()
	wanted, err := scim.ParseFilter(query.Get("filter"), "userName")
	if err != nil {
		s.fail(w, http.StatusBadRequest, "Invalid request: "+err.Error())
		return
	}

	part, err := scim.ParseWindow(query, scimPage)
	if err != nil {
		s.fail(w, http.StatusBadRequest, "Invalid request: "+err.Error())
		return
	}

	users := scim.WindowOf(s.find(r, wanted, admin), part)
	wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, scim.WithResources(users, s.switches, map[string]any{
		"itemsPerPage": len(users),
		"startIndex":   part.Start,
	}))
}

func (s *scimAPI) read(w http.ResponseWriter, r *http.Request, id string, admin bool) {
	users := s.find(r, scim.ByID(id), admin)
	if len(users) == 0 {
		s.fail(w, http.StatusNotFound, "User "+strconv.Quote(id)+" not found")
		return
	}
	wire.WriteJSON(w, http.StatusOK, wire.TypeJSON, users[0])
}

// mayRead reports whether the caller may read the account. A caller who is not an administrator may read only their own account.
func (s *scimAPI) mayRead(a *users.Account, admin bool) bool { return admin || a.Name == s.caller }

// find returns the JSON form of each user that matches the filter and is visible to the caller, sorted by name.
func (s *scimAPI) find(r *http.Request, wanted scim.Filter, admin bool) []map[string]any {
	attributes := scim.AttributeNames(r.URL.Query().Get("attributes"))
	var found []map[string]any
	s.users.Visit(wanted, users.FusionID, func(a *users.Account, _ time.Time) {
		if s.mayRead(a, admin) {
			found = append(found, pick(fusionUser(a, "https://"+r.Host, s.switches), attributes))
		}
	})
	return found
}

// pick returns user with only the given attributes, plus id and schemas. If attributes is empty, it returns user unchanged.
func pick(user map[string]any, attributes []string) map[string]any {
	if len(attributes) == 0 {
		return user
	}

	picked := make(map[string]any)
	for name, value := range user {
		wanted := slices.ContainsFunc(attributes, func(a string) bool {
			top, _, _ := strings.Cut(a, ".")
			return strings.EqualFold(top, name)
		})
		if wanted || name == "id" || name == "schemas" {
			picked[name] = value
		}
	}

	return picked
}
