package fusion

import (
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim/scim"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// fusionDate is the time layout of Fusion's SCIM (Oracle Applications REST guide, Get all users: 2016-10-20 12:36:21.000).
const fusionDate = "2006-01-02 15:04:05.000"

// fusionUser returns the JSON form of a user in Fusion's SCIM, which has no fields for locks, expiry or the password's date.
func fusionUser(a *users.Account, host string, s switches.Switches) map[string]any {
	roles := make([]map[string]any, 0, len(a.Roles))
	for _, role := range a.Roles {
		roles = append(roles, map[string]any{
			"id":          strings.ToUpper(scim.Identifier("role", role.Code)),
			"value":       role.Code,
			"displayName": role.Name,
			"description": role.Name,
		})
	}

	return map[string]any{
		"id": a.ID,
		"meta": map[string]any{
			"created":      fusionTime(a.Created),
			"lastModified": fusionTime(a.Modified),
			"location":     host + scimRoot + "Users/" + a.ID,
		},
		"schemas":           []string{fusionUserSchema},
		"userName":          a.Name,
		"name":              map[string]any{"familyName": a.Name, "givenName": "Integration"},
		"displayName":       "Integration " + a.Name,
		"preferredLanguage": "en",
		"emails":            []map[string]any{{"value": strings.ToLower(a.Name) + "@example.com", "type": "W", "primary": true}},
		"active":            a.Active(s),
		"roles":             roles,
	}
}

func fusionTime(t time.Time) string { return t.UTC().Format(fusionDate) }

// fusionSchemas returns the schema of a user. Oracle's guide lists GET Schemas, but a real response has not been observed.
func fusionSchemas() map[string]any {
	var attributes []map[string]any
	for _, attribute := range []struct{ name, kind, mutability string }{
		{"id", "string", "readOnly"},
		{"meta", "complex", "readOnly"},
		{"externalId", "string", "readWrite"},
		{"userName", "string", "readWrite"},
		{"name", "complex", "readWrite"},
		{"displayName", "string", "readWrite"},
		{"preferredLanguage", "string", "readWrite"},
		{"emails", "complex", "readWrite"},
		{"active", "boolean", "readWrite"},
		{"roles", "complex", "readOnly"},
		{"password", "string", "writeOnly"},
	} {
		attributes = append(attributes, map[string]any{
			"name":       attribute.name,
			"type":       attribute.kind,
			"mutability": attribute.mutability,
		})
	}

	schema := map[string]any{"id": fusionUserSchema, "name": "User", "description": "User", "attributes": attributes}
	return map[string]any{"itemsPerPage": 1, "startIndex": 1, "Resources": []any{schema}}
}
