package fusion

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
	"vault-plugin-secrets-oracle-financials/oraclesim/wire"
)

// restRoot is the base path of the ERP resources (Oracle Financials REST guide, Quick Start).
const restRoot = "/fscmRestApi/resources"

// frameworkVersions is the number of REST framework versions that the pod offers.
const frameworkVersions = 9

// restVersions returns the versions that a path may contain, the default first.
func restVersions() []string { return []string{"11.13.18.05", "latest"} }

type targetKind int

const (
	targetNone targetKind = iota
	targetCatalogue
	targetCollection
	targetDescribe
	targetSCIM
	targetUserAccounts
	targetSOAP
	targetAttachments
)

// A target is the endpoint that a path refers to.
type target struct {
	kind     targetKind
	resource Resource
	self     string   // path of the resource, with its version
	below    []string // path segments after the SCIM root, "userAccounts" or "attachments"
}

// locate returns the endpoint that path refers to. The result has the kind targetNone if the path is unknown.
func (a *API) locate(path string) target {
	path = strings.TrimSuffix(path, "/")
	if t, ok := locateHCM(path); ok {
		return t
	}
	if isERPService(path) || isPublisher(path) {
		return target{kind: targetSOAP}
	}

	rest, ok := strings.CutPrefix(path, restRoot)
	if !ok {
		return target{}
	}
	if rest == "" {
		return target{kind: targetCatalogue}
	}

	parts := strings.Split(strings.TrimPrefix(rest, "/"), "/")
	if len(parts) < 2 || !slices.Contains(restVersions(), parts[0]) {
		return target{}
	}

	res, known := a.resources.resource(parts[1])
	t := target{resource: res, self: strings.Join([]string{restRoot, parts[0], parts[1]}, "/")}
	switch {
	case !known:
	case len(parts) == 2:
		t.kind = targetCollection
	case len(parts) == 3 && parts[2] == "describe":
		t.kind = targetDescribe
	case len(parts) >= 5 && parts[3] == "child" && parts[4] == "attachments":
		t.kind = targetAttachments
		t.self = restRoot + "/" + strings.Join(parts[:5], "/")
		t.below = parts[5:]
	}

	return t
}

func (a *API) serveTarget(w http.ResponseWriter, r *http.Request, t target, user string) {
	switch {
	case t.kind == targetNone:
		wire.NotFound(w)
	case t.kind == targetSCIM:
		(&scimAPI{users: a.users, caller: user, switches: a.users.Switches()}).serve(w, r, t.below)
	case t.kind == targetUserAccounts:
		(&userAccounts{users: a.users, caller: user, switches: a.users.Switches()}).serve(w, r, t)
	case t.kind == targetSOAP:
		a.serveSOAP(w, r, user)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		wire.MethodNotAllowed(w, r, a.users.Switches(), "GET, HEAD")
	case t.kind == targetCatalogue:
		a.serveCatalogue(w, r)
	case t.kind == targetDescribe:
		a.serveDescribe(w, r, t, user)
	case t.kind == targetAttachments:
		a.serveAttachments(w, r, t, user)
	default:
		a.serveCollection(w, r, t, user)
	}
}

func (a *API) serveCollection(w http.ResponseWriter, r *http.Request, t target, user string) {
	switches := a.users.Switches()
	access := a.users.AccessTo(t.resource.Module, user)
	if access == users.AccessDenied {
		wire.Forbidden(w, r, switches, wire.ForbiddenText)
		return
	}

	pg, bad, ok := parsePage(queryOf(r), t.resource, switches.PageLimit)
	if !ok {
		bad.Write(w, r, switches)
		return
	}

	rows := selectRows(t.resource, queryOf(r))
	if access == users.AccessNoData || t.resource.Empty {
		rows = nil
	}

	if t.resource.NeedsFinder && !pg.finder {
		if !switches.BareFinderEmpty {
			wire.BadRequest("A finder or a query is required to get "+t.resource.Name+".").Write(w, r, switches)
			return
		}
		rows = nil
	}

	page := newCollection(t.resource, rows, pg, "https://"+r.Host+t.self)
	page.linkNext(queryOf(r))
	wire.Answer(w, r, switches, wire.TypeCollection, page)
}

// serveDescribe serves GET {resource}/describe, which returns the resource's metadata and no rows.
func (a *API) serveDescribe(w http.ResponseWriter, r *http.Request, t target, user string) {
	switches := a.users.Switches()
	public := switches.DescribeWithoutPrivilege || switches.CatalogueWithoutLogin
	if !public && a.users.AccessTo(t.resource.Module, user) == users.AccessDenied {
		wire.Forbidden(w, r, switches, wire.ForbiddenText)
		return
	}

	attributes := make([]map[string]any, 0, len(t.resource.Attributes))
	for i, name := range t.resource.Attributes {
		kind := "string"
		if i == 0 {
			kind = "integer"
		}
		attributes = append(attributes, map[string]any{
			"name":      name,
			"type":      kind,
			"mandatory": i == 0,
			"queryable": true,
		})
	}

	wire.Answer(w, r, switches, wire.TypeDescription, map[string]any{
		"Resources": map[string]any{
			t.resource.Name: map[string]any{"title": t.resource.Name, "attributes": attributes},
		},
	})
}

// serveCatalogue lists the API versions (Oracle REST guides, Set the REST Framework Version: GET on the context root).
func (a *API) serveCatalogue(w http.ResponseWriter, r *http.Request) {
	allowed := make([]string, 0, frameworkVersions)
	for v := range frameworkVersions {
		allowed = append(allowed, strconv.Itoa(v+1))
	}

	version := restVersions()[0]
	href := "https://" + r.Host + restRoot
	wire.Answer(w, r, a.users.Switches(), wire.TypeCollection, map[string]any{
		"items": []map[string]any{{
			"version":  version,
			"isLatest": true,
			"adf:extension": map[string]any{
				"defaultFrameworkVersion":  "1",
				"allowedFrameworkVersions": allowed,
			},
			"links": []link{{Rel: "self", Href: href + "/" + version, Name: "self", Kind: "item"}},
		}},
		"links": []link{{Rel: "self", Href: href, Name: "self", Kind: "collection"}},
	})
}
