package oracle

import (
	"context"
	"strings"
)

// Oracle states no limit for a filter, so searches stay small.
const (
	maxSearchNames = 25
	// maxSearchBytes limits the escaped names of a search. With the rest of the filter and the attributes, the URL is shorter than 4 KB.
	maxSearchBytes = 1900
)

// A UserSearchResult is the result of asking an identity domain about several users in one request.
type UserSearchResult struct {
	// Answer has the outcome OK if the domain returned any of the users, and NoRows if it returned none.
	Answer Answer
	// Users has one status for each requested name, without Rules. It is zero for a user who was not returned. Only a search for one
	// name shows that a user does not exist, because a domain may not evaluate every term of a filter.
	Users []UserStatus
}

// Answered reports whether the domain returned a list that holds only requested users.
func (s UserSearchResult) Answered() bool { return LookupResult{Answer: s.Answer}.Answered() }

// FitsSearch reports whether one search can ask for all of the names.
func FitsSearch(usernames []string) bool {
	return len(usernames) <= maxSearchNames && len(escapeQuery(strings.Join(usernames, ""))) <= maxSearchBytes
}

// SearchByCachedToken reads one or more users of an identity domain in one request. Like LookUpByCachedToken, it never logs in, and returns false
// if there is no token or the domain rejects it. It sends nothing if any name could make the filter match another user.
func (c *Client) SearchByCachedToken(ctx context.Context, directory Directory, usernames []string) (UserSearchResult, bool) {
	search := UserSearchResult{Users: make([]UserStatus, len(usernames))}
	for _, name := range usernames {
		if reason := filterProblem(name); reason != "" {
			search.Answer = unsent(reason)
			return search, true
		}
	}

	token, found := c.tokens.findUsableOrRecent(directory)
	if !found {
		return search, false
	}

	auth := credential{login: directory.Login, token: token}
	users, answer := c.queryUsers(ctx, directory.Endpoint, auth, usernames)
	if answer.Outcome == Refused {
		c.tokens.drop(directory, token)
		return search, false
	}

	search.Answer = answer
	for i, user := range users {
		if user != nil {
			search.Users[i] = statusFromDomain(user, auth)
		}
	}

	// Only a search for a single name proves that the user does not exist.
	if answer.Outcome == NoRows && len(usernames) == 1 {
		search.Users[0].Found = No
	}
	return search, true
}
