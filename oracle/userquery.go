package oracle

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// maxUsername limits a user name, in characters. Oracle's longest user names are email addresses, which are much shorter.
	maxUsername = 320

	anotherUser   = "the directory returned another user than the requested one"
	ambiguousName = "the directory returned more than one user of this name"
)

// acceptSCIM is the media type of both kinds of directory (Media Types, Fusion REST guide).
const acceptSCIM = "application/json"

// filterProblem returns the reason why username cannot be used in a SCIM filter, or "".
//
// The filter puts the name in quotes (RFC 7644, 3.4.2.2). A name that contains a quote could alter the filter to match another user,
// whose password would then be changed. Such names are therefore rejected rather than escaped.
func filterProblem(username string) string {
	switch {
	case username == "":
		return "a user without a name cannot be looked up"
	case utf8.RuneCountInString(username) > maxUsername || !utf8.ValidString(username):
		return "a user name is UTF-8 of at most 320 characters"
	case strings.ContainsAny(username, `"\`) || strings.ContainsFunc(username, unicode.IsControl):
		return `a user name with ", \ or a control character cannot be looked up, because it could match another user`
	}
	return ""
}

// userQuery returns the query string for the named users. It requests one more result, to detect an ambiguous name or an ignored filter.
func userQuery(usernames []string, attributes ...string) string {
	filter := `userName eq "` + strings.Join(usernames, `" or userName eq "`) + `"`
	query := "?filter=" + escapeQuery(filter) + "&count=" + strconv.Itoa(len(usernames)+1)
	if len(attributes) > 0 {
		query += "&attributes=" + escapeQuery(strings.Join(attributes, ","))
	}
	return query
}

// escapeQuery escapes a query value. A space becomes %20, as in Oracle's examples, because some servers do not decode + as a space.
func escapeQuery(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

// A userList is the parsed response to a userQuery.
type userList struct {
	valid bool     // the response is a SCIM list
	users []object // if the outcome is OK, one element for each requested name, which is nil if that user was not returned
}

// parseUsers returns a parser that stores its result in list. It accepts a response only if each user in it was requested and appears
// once. If mustCount is set, the response must contain totalResults. RFC 7644, 3.4.2 requires that member, but Fusion's documented
// responses omit it.
//
// An empty list may omit the Resources member, as the RFC allows.
func parseUsers(usernames []string, mustCount bool, list *userList) func(int, []byte) (Outcome, string) {
	return func(status int, body []byte) (Outcome, string) {
		*list = userList{}
		envelope := objectFrom(body)
		resources, isList := envelope.list("Resources")
		total, hasTotal := envelope.number("totalResults")
		lacksTotal := mustCount && !hasTotal
		lacksList := !isList && !isEmptyList(envelope)
		if status != http.StatusOK || lacksTotal || lacksList {
			return UnexpectedContent, ""
		}

		list.valid = true
		switch {
		case len(resources) > len(usernames) || total > int64(len(usernames)):
			return UnexpectedContent, ambiguousName
		case hasTotal && total != int64(len(resources)):
			return UnexpectedContent, "the directory returned another number of users than it counted"
		case len(resources) == 0:
			return NoRows, ""
		}

		// Put each user at the index of its name in usernames.
		users := make([]object, len(usernames))
		for _, resource := range resources {
			if problem := storeUserAtNameIndex(users, usernames, objectFrom(resource)); problem != "" {
				return UnexpectedContent, problem
			}
		}
		list.users = users
		return OK, ""
	}
}

// storeUserAtNameIndex sets users[i] to user for each i at which usernames[i] is the user's name. A name may be requested twice, because
// one domain can serve several pods. If the user was not requested or is already stored, it returns a description of that problem.
func storeUserAtNameIndex(users []object, usernames []string, user object) (problem string) {
	returned := user.text("userName")
	problem = anotherUser
	for i, name := range usernames {
		if !sameUser(returned, name) {
			continue
		}
		if users[i] != nil {
			return ambiguousName
		}
		users[i] = user
		problem = ""
	}

	return problem
}

// isEmptyList reports whether a SCIM response has no Resources (absent or null) and a count of 0. The count is read from totalResults, or
// from itemsPerPage if totalResults is absent, as in Fusion's responses.
func isEmptyList(envelope object) bool {
	if resources, sent := envelope["Resources"]; sent && string(resources) != "null" {
		return false
	}
	count, counted := envelope.number("totalResults")
	if _, sent := envelope["totalResults"]; !sent {
		count, counted = envelope.number("itemsPerPage")
	}
	return counted && count == 0
}

// sameUser reports whether two user names are equal ignoring case, as directories compare them. The length check keeps non-ASCII
// letters such as the Kelvin sign from matching ASCII ones.
func sameUser(a, b string) bool { return len(a) == len(b) && strings.EqualFold(a, b) }

// plainID matches an ID that is safe as a path segment. Oracle's IDs are 32 hexadecimal digits or a word.
var plainID = regexp.MustCompile(`^[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}$`)

// pathSafeID returns the ID in the named member of o, or "" if the ID is unsafe in a URL path or contains a secret.
func pathSafeID(o object, name string, auth credential) string {
	id := o.text(name)
	if !plainID.MatchString(id) || containsSecret(id, auth) {
		return ""
	}
	return id
}
