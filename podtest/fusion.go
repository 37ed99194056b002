package podtest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// scimPath is where Fusion keeps users and their schemas.
const scimPath = "/hcmRestApi/scim/"

func fusionChecks() []check {
	return []check{
		{
			name:     "scim-user",
			question: "What does Fusion SCIM tell of a user's state?",
			needs:    needsFusion,
			assumes:  "active; nothing of locks, logins or the password's age",
			ask:      askScimUser,
		},
		{
			name:     "scim-form",
			question: "In which form does Fusion SCIM show a user?",
			needs:    needsFusion,
			assumes:  "id of 32 hex digits, dates as 2016-10-20 12:36:21.000, no totalResults",
			ask:      askScimForm,
		},
		{
			name:     "scim-schemas",
			question: "Which attributes do the schemas of Fusion SCIM list?",
			needs:    needsFusion,
			assumes:  "nothing of locks, logins or the password's age",
			ask:      askScimSchemas,
		},
		{
			name:     "scim-engine",
			question: "What does the engine read in Fusion SCIM?",
			needs:    needsFusion,
			assumes:  "the user, its id, active and roles",
			ask:      askScimEngine,
		},
	}
}

// userFilter returns the query for the named users. readSettings refuses names that could change the filter.
func userFilter(usernames ...string) string {
	filter := `userName eq "` + strings.Join(usernames, `" or userName eq "`) + `"`
	return fmt.Sprintf("Users?count=%d&filter=%s", len(usernames)+1, strings.ReplaceAll(url.QueryEscape(filter), "+", "%20"))
}

func (s *session) scim(ctx context.Context, what string, by credential) (*exchange, error) {
	return s.rightLogin(ctx, question{base: s.pod, path: scimPath + what, accept: acceptJSON, by: by})
}

// scimUser returns the one user that SCIM found, or a finding that explains why there is none.
func (s *session) scimUser(ctx context.Context) (user map[string]any, answer *exchange, failure *finding) {
	answer, err := s.scim(ctx, userFilter(s.user.username), s.admin)
	if err != nil {
		f := notAsked(err)
		return nil, nil, &f
	}

	resources, isList := answer.object()["Resources"].([]any)
	switch {
	case answer.status == http.StatusUnauthorized:
		f := loginRefused(answer)
		return nil, answer, &f
	case answer.status == http.StatusForbidden:
		f := inconclusive("the directory's user lacks the identity privilege: "+form(answer), answer)
		return nil, answer, &f
	case answer.status != http.StatusOK || !isList:
		f := judge(false, "no list of users: "+form(answer), answer)
		return nil, answer, &f
	case len(resources) != 1:
		f := inconclusive(fmt.Sprintf("%d users of this name", len(resources)), answer)
		return nil, answer, &f
	}

	user, _ = resources[0].(map[string]any)
	return user, answer, nil
}

// stateWords matches names of attributes that would show more state than active does. The attribute password is write-only.
var stateWords = regexp.MustCompile(`(?i)lock|expir|login|attempt|passw`)

// stateNames returns the names that suggest a lock, logins or the password's age.
func stateNames(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return strings.EqualFold(name, "password") || !stateWords.MatchString(name)
	})
}

// stateHints says which of the stateWords occur in the names, or returns "" if none does. A whole name could contain a host.
func stateHints(names []string) string {
	words := stateWords.FindAllString(strings.ToLower(strings.Join(stateNames(names), " ")), -1)
	if len(words) == 0 {
		return ""
	}
	slices.Sort(words)
	return "; names contain " + strings.Join(slices.Compact(words), ", ")
}

func askScimUser(ctx context.Context, s *session) finding {
	user, answer, failure := s.scimUser(ctx)
	if failure != nil {
		return *failure
	}
	names := slices.Sorted(maps.Keys(user))
	return judge(slices.Contains(names, "active") && len(stateNames(names)) == 0, listed(names, knownAttribute)+stateHints(names), answer)
}

var (
	guid       = regexp.MustCompile(`^[0-9A-Fa-f]{32}$`)
	fusionDate = regexp.MustCompile(`^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}$`)
)

func askScimForm(ctx context.Context, s *session) finding {
	user, answer, failure := s.scimUser(ctx)
	if failure != nil {
		return *failure
	}

	id, _ := user["id"].(string)
	meta, _ := user["meta"].(map[string]any)
	created, _ := meta["created"].(string)
	_, counted := answer.object()["totalResults"]
	said := fmt.Sprintf("id as assumed: %s; dates as assumed: %s; totalResults: %s",
		yesNo(guid.MatchString(id)), yesNo(fusionDate.MatchString(created)), yesNo(counted))
	return judge(guid.MatchString(id) && fusionDate.MatchString(created) && !counted, said, answer)
}

func yesNo(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

func askScimSchemas(ctx context.Context, s *session) finding {
	answer, err := s.scim(ctx, "Schemas", s.admin)
	if err != nil {
		return notAsked(err)
	}
	names := attributeNames(answer.object())
	if answer.status != http.StatusOK || len(names) == 0 {
		return inconclusive("no attributes: "+form(answer), answer)
	}
	return judge(len(stateNames(names)) == 0, fmt.Sprintf("%d attributes%s", len(names), stateHints(names)), answer)
}

// attributeNames returns the names in all attributes and subAttributes at any depth, because the layout of a real response is unknown.
func attributeNames(value any) []string {
	found := map[string]bool{}
	var walk func(value any, listed bool)
	walk = func(value any, listed bool) {
		switch v := value.(type) {
		case []any:
			for _, element := range v {
				walk(element, listed)
			}
		case map[string]any:
			if name, is := v["name"].(string); is && listed {
				found[name] = true
			}
			for key, member := range v {
				walk(member, strings.EqualFold(key, "attributes") || strings.EqualFold(key, "subAttributes"))
			}
		}
	}

	walk(value, false)
	return slices.Sorted(maps.Keys(found))
}
