package domain

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
)

// patchSchema identifies a SCIM PATCH request (RFC 7644, 3.5.2).
const patchSchema = "urn:ietf:params:scim:api:messages:2.0:PatchOp"

// apps serves GET Apps and GET Apps/{id}. The name of an application is its client id.
func (c *call) apps() {
	wanted, part, ok := c.query("name")
	if !ok {
		return
	}

	var found []map[string]any
	c.domain.mu.Lock()
	for _, name := range slices.Sorted(maps.Keys(c.domain.applications)) {
		if wanted.Matches(appID(name), name) {
			found = append(found, c.app(name))
		}
	}

	c.domain.mu.Unlock()
	c.show(found, part)
}

func appID(name string) string { return scim.Identifier("app", name) }

// app returns the JSON form of an application. The caller must hold c.domain.mu.
func (c *call) app(name string) map[string]any {
	a := c.domain.applications[name]
	certificates := make([]map[string]any, 0, len(a.aliases))
	for _, alias := range a.aliases {
		certificates = append(certificates, map[string]any{
			"certAlias":      alias,
			"sha1Thumbprint": c.domain.clientCertificates.find(alias).sha1(),
		})
	}

	return map[string]any{
		"id":           appID(name),
		"schemas":      []string{domainSchema("App")},
		"meta":         map[string]any{"resourceType": "App", "location": "https://" + c.r.Host + adminRoot + "Apps/" + appID(name)},
		"name":         name,
		"displayName":  name,
		"active":       a.active,
		"certificates": certificates,
	}
}

// patchOperation is one change of an application's certificates.
type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value []struct {
		Alias string `json:"certAlias"`
	} `json:"value"`
}

// patchApp changes the certificates of an application atomically.
func (c *call) patchApp() {
	var body struct {
		Operations []patchOperation
	}
	if !c.decode(patchSchema, &body) {
		return
	}

	c.domain.mu.Lock()
	changed, err := c.applyPatch(body.Operations)
	c.domain.mu.Unlock()
	switch {
	case err != nil:
		failDomain(c.w, http.StatusBadRequest, "Invalid request: "+err.Error()+".", "")
	case changed == nil:
		c.notFound()
	default:
		c.answer(http.StatusOK, changed)
	}
}

// applyPatch changes the requested application and returns its JSON form, or nil if it does not exist. The caller must hold
// c.domain.mu.
func (c *call) applyPatch(changes []patchOperation) (map[string]any, error) {
	for name, a := range c.domain.applications {
		if appID(name) != c.id {
			continue
		}
		changed := application{aliases: slices.Clone(a.aliases)}
		for _, change := range changes {
			if err := change.apply(&changed, c.domain.clientCertificates); err != nil {
				return nil, err
			}
		}
		a.aliases = changed.aliases
		return c.app(name), nil
	}

	return nil, nil
}

// apply assigns the certificates in o.Value to the application, or unassigns the certificate in o.Path. It is idempotent.
func (o patchOperation) apply(a *application, known certificates) error {
	rest, one := strings.CutPrefix(o.Path, "certificates")
	switch {
	case strings.EqualFold(o.Op, "add") && one && rest == "":
		for _, added := range o.Value {
			c := known.find(added.Alias)
			if c == nil {
				return errors.New("no client certificate has the alias")
			}
			if !a.hasAlias(c.alias) {
				a.aliases = append(a.aliases, c.alias)
			}
		}
		return nil
	case strings.EqualFold(o.Op, "remove") && strings.HasPrefix(rest, "[") && strings.HasSuffix(rest, "]"):
		wanted, err := scim.ParseFilter(rest[1:len(rest)-1], "certAlias")
		if err != nil || wanted.Attribute != "certalias" {
			return errors.New(`the path is not of the form certificates[certAlias eq "value"]`)
		}
		a.removeAlias(wanted.Value)
		return nil
	}

	return errors.New(`the simulator adds to certificates, and removes certificates[certAlias eq "value"], only`)
}
