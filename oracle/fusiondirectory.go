package oracle

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
)

// fusionUsersPath is the path of the users resource in the pod's SCIM API (Get all users, Common Features REST guide).
const fusionUsersPath = "/hcmRestApi/scim/Users"

// lookUpFusion looks up a user through Fusion SCIM. The request logs in as directory.Login, which needs the privilege "Use REST
// Service - Identity Integration" (Use Cases, Common Features REST guide).
func (c *Client) lookUpFusion(ctx context.Context, directory Directory, username string) LookupResult {
	var list userList
	auth := credential{login: directory.Login}
	answer := c.doPastStray403(ctx, directory.Endpoint, request{
		method:       http.MethodGet,
		pathAndQuery: fusionUsersPath + userQuery([]string{username}),
		accept:       acceptSCIM,
		auth:         auth,
		parse:        parseUsers([]string{username}, false, &list),
	})
	return list.fusionLookupResult(answer, auth)
}

// fusionLookupResult builds a LookupResult from a Fusion SCIM response and its parsed list.
func (list userList) fusionLookupResult(answer Answer, auth credential) LookupResult {
	look := LookupResult{Login: loginResultOf(answer, list.valid), Answer: answer}
	switch answer.Outcome {
	case OK:
		look.Status = statusFromFusion(list.users[0], auth)
	case NoRows:
		look.Status = UserStatus{Found: No}
	default: // the user's status is unknown
	}
	return look
}

// loginResultOf returns what answer shows about the request's login. The caller sets verified if the response body proves a login.
func loginResultOf(answer Answer, verified bool) LoginResult {
	switch {
	case verified || answer.Outcome.ProvesLogin():
		return LoginAccepted
	case answer.Outcome == Refused:
		return LoginRefused
	case answer.Delivery == Unanswered:
		return LoginUnanswered
	}
	return LoginUnproved
}

// statusFromFusion converts a Fusion SCIM user to a UserStatus. The lock and expiry fields stay unknown, because Fusion does not report
// them (Get all users, Common Features REST guide).
func statusFromFusion(user object, auth credential) UserStatus {
	status := UserStatus{Found: Yes, ID: pathSafeID(user, "id", auth), Active: user.tristate("active")}
	if roles, known := user.list("roles"); known {
		status.Roles = roleNames(roles, auth)
		status.RolesKnown = len(roles) == 0 || len(status.Roles) > 0
	}
	return status
}

// roleNames returns at most MaxRoles role names, skipping unnamed roles.
func roleNames(roles []json.RawMessage, auth credential) []string {
	var names []string
	for _, element := range roles {
		if len(names) == MaxRoles {
			break
		}

		role := objectFrom(element)
		name := sanitize(cmp.Or(role.text("displayName"), role.text("value")), auth)
		if name != "" {
			names = append(names, name)
		}
	}

	return names
}
