package domain

import (
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// URNs of the SCIM schemas that describe a user in the identity domain.
const (
	coreUserSchema      = "urn:ietf:params:scim:schemas:core:2.0:User"
	userStateSchema     = "urn:ietf:params:scim:schemas:oracle:idcs:extension:userState:User"
	passwordStateSchema = "urn:ietf:params:scim:schemas:oracle:idcs:extension:passwordState:User" //nolint:gosec // G101: a schema name, not a credential.
)

// domainDate is the time layout of the domain.
const domainDate = "2006-01-02T15:04:05.000Z"

// Values of the locked.reason attribute. A real domain has four more (OCI SDK, UserExtLocked).
const (
	lockReasonFailedLogins = 0
	lockReasonAdmin        = 1
)

// maxConcurrentSessions is the default session limit of a real domain.
const maxConcurrentSessions = 5

// An attribute is one SCIM attribute of a user.
type attribute struct {
	name  string // path below its schema, such as locked.expired
	value any    // nil if absent
	// onRequest hides the attribute unless the request asks for it or for its whole schema (OCI SDK: "returned: request").
	onRequest bool
}

// attributesOf returns a user's attributes by schema. The key of the core schema is "".
func (c *call) attributesOf(a *users.Account, host string, now time.Time) map[string][]attribute {
	core := []attribute{
		{
			name: "meta",
			value: map[string]any{
				"resourceType": "User",
				"created":      domainTime(a.Created),
				"lastModified": domainTime(a.Modified),
				"location":     host + adminRoot + "Users/" + a.DomainID,
			},
		},
		{name: "userName", value: a.Name},
		{name: "displayName", value: "Integration " + a.Name},
		{
			name: "name",
			value: map[string]any{
				"familyName": a.Name,
				"givenName":  "Integration",
				"formatted":  "Integration " + a.Name,
			},
		},
		{name: "emails", value: []map[string]any{{"value": strings.ToLower(a.Name) + "@example.com", "type": "work", "primary": true}}},
		{name: "active", value: !a.Disabled},
	}

	state := []attribute{
		{name: "locked.on", value: a.Locked()},
		{name: "locked.expired", value: a.Expired(now), onRequest: true},
		{name: "maxConcurrentSessions", value: maxConcurrentSessions},
		{name: "loginAttempts", value: a.Failed, onRequest: true},
		{name: "lastSuccessfulLoginDate", value: domainTime(a.Accepted), onRequest: true},
		{name: "previousSuccessfulLoginDate", value: domainTime(a.AcceptedEarlier), onRequest: true},
		{name: "lastFailedLoginDate", value: domainTime(a.Refused), onRequest: true},
	}

	if a.Locked() {
		reason := lockReasonFailedLogins
		if a.LockedByAdmin {
			reason = lockReasonAdmin
		}
		state = append(state,
			attribute{name: "locked.lockDate", value: domainTime(a.LockedAt)}, attribute{name: "locked.reason", value: reason})
	}

	password := []attribute{
		{name: "expired", value: a.Expired(now), onRequest: true},
		{name: "mustChange", value: a.MustChange, onRequest: true},
		{name: "cantExpire", value: a.PasswordExpiry.IsZero() && !c.switches.PolicyWithoutExpiry, onRequest: true},
		{name: "cantChange", value: false, onRequest: true},
		{name: "lastSuccessfulSetDate", value: domainTime(a.PasswordSet), onRequest: true},
		{name: "lastSuccessfulValidationDate", value: domainTime(a.Accepted), onRequest: true},
		{name: "lastFailedValidationDate", value: domainTime(a.Refused), onRequest: true},
		{
			name: "applicablePasswordPolicy",
			value: map[string]any{
				"value": policyID(),
				"$ref":  host + adminRoot + "PasswordPolicies/" + policyID(),
			},
			onRequest: true,
		},
	}

	return map[string][]attribute{"": core, userStateSchema: state, passwordStateSchema: password}
}

// domainTime formats t, or returns nil if t is zero.
func domainTime(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UTC().Format(domainDate)
}

// domainUser returns the JSON form of a user with the wanted attributes, or with the default attributes if wanted is empty.
func (c *call) domainUser(a *users.Account, host string, now time.Time, wanted []string) map[string]any {
	user := map[string]any{"id": a.DomainID, "schemas": []string{coreUserSchema, userStateSchema, passwordStateSchema}}
	for schema, attributes := range c.attributesOf(a, host, now) {
		selected := selectionIn(schema, wanted)
		for _, attribute := range attributes {
			if attribute.value != nil && selected.includes(attribute) {
				setAttribute(user, schema, attribute)
			}
		}
	}
	return user
}

// A selection is what a request asks for in one schema.
type selection struct {
	defaults bool     // the request names no attribute at all
	whole    bool     // it names the extension schema
	names    []string // the paths that it names below the schema
}

// selectionIn returns what the wanted attributes select in a schema.
func selectionIn(schema string, wanted []string) selection {
	s := selection{defaults: len(wanted) == 0}
	prefix := schema + ":"
	for _, name := range wanted {
		name = strings.TrimPrefix(name, coreUserSchema+":")
		switch {
		case schema == "":
			top, _, _ := strings.Cut(name, ".") // "name.familyName" selects all of "name"
			s.names = append(s.names, top)
		case strings.EqualFold(name, schema):
			s.whole = true
		case len(name) > len(prefix) && strings.EqualFold(name[:len(prefix)], prefix):
			s.names = append(s.names, name[len(prefix):])
		}
	}
	return s
}

// includes reports whether the response includes the attribute. The request may name the attribute, its extension schema, or
// its parent ("locked" for "locked.on"). Naming the parent is not enough if a.onRequest is set.
func (s selection) includes(a attribute) bool {
	if s.defaults {
		return !a.onRequest
	}

	parent, _, _ := strings.Cut(a.name, ".")
	return s.whole || slices.ContainsFunc(s.names, func(name string) bool {
		return strings.EqualFold(name, a.name) || (!a.onRequest && strings.EqualFold(name, parent))
	})
}

// setAttribute stores the attribute in user, nested under its schema and parent.
func setAttribute(user map[string]any, schema string, a attribute) {
	in := user
	if schema != "" {
		in = childObject(in, schema)
	}
	name := a.name
	if parent, child, nested := strings.Cut(name, "."); nested {
		in = childObject(in, parent)
		name = child
	}
	in[name] = a.value
}

func childObject(outer map[string]any, name string) map[string]any {
	if object, ok := outer[name].(map[string]any); ok {
		return object
	}
	object := make(map[string]any)
	outer[name] = object
	return object
}
