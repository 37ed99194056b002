package fleet

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/once"
)

// ErrEmpty is the error of a selection that has no criterion or matches no integration.
var ErrEmpty = errors.New("no integration is selected")

// Selection picks integrations. An integration must match at least one value in each nonempty list. In every list except States, *
// matches any text and ? matches one character. Letter case is ignored, unless an integration, directory or signer has exactly the name.
type Selection struct {
	All         bool     // select every integration; no list may be set
	Names       []string // NAME or MOUNT/NAME
	Pods        []string // URLs or hosts
	Owners      []string
	Directories []string
	Signers     []string
	States      []string
}

// IsZero reports whether the selection has no criterion.
func (s Selection) IsZero() bool { return len(s.Names) == 0 && s.OnlyNames() }

// OnlyNames reports whether the selection has no criterion other than exact names.
func (s Selection) OnlyNames() bool {
	return !s.All && len(slices.Concat(s.Pods, s.Owners, s.Directories, s.Signers, s.States)) == 0 && !slices.ContainsFunc(s.Names, isPattern)
}

// Validate returns an error if the selection has no criterion or an invalid one.
func (s Selection) Validate() error {
	if s.IsZero() {
		return fmt.Errorf("%w: give names or patterns, --pod, --owner, --directory, --signer, --state, or --all", ErrEmpty)
	}

	for _, c := range s.criteria() {
		switch {
		case s.All:
			return fmt.Errorf("--all cannot be combined with %s: remove one of them", c.flag)
		case slices.ContainsFunc(c.values, func(value string) bool { return strings.TrimSpace(value) == "" }):
			return fmt.Errorf("%w, because %s is empty: give it a value", ErrEmpty, c.flag)
		}
	}

	for _, state := range s.States {
		if !slices.Contains(account.States(), account.State(strings.ToLower(state))) {
			return fmt.Errorf("--state is not a state: use one of %v", account.States())
		}
	}
	return nil
}

// Select returns the matching statuses, in their order. A value that matches no integration at all is an error, so that a
// misspelling does not silently leave integrations out. Errors never quote a value, which could be a secret typed by mistake.
func (s Selection) Select(statuses []estate.Status) ([]estate.Status, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	if err := s.checkAmbiguity(statuses); err != nil {
		return nil, err
	}

	// An integration must match every criterion, by any of that criterion's values.
	selected := slices.Clone(statuses)
	for _, c := range s.criteria() {
		var matchers []matcher
		for i, value := range c.values {
			matches := c.compile(value, statuses)
			if !c.mayMiss && !slices.ContainsFunc(statuses, matches) {
				return nil, fmt.Errorf("%w, because %s matches none: the command status lists all integrations", ErrEmpty, c.describe(i))
			}
			matchers = append(matchers, matches)
		}
		selected = slices.DeleteFunc(selected, func(status estate.Status) bool {
			return !slices.ContainsFunc(matchers, func(matches matcher) bool { return matches(status) })
		})
	}

	if len(selected) == 0 {
		return nil, fmt.Errorf("%w, because none matches the whole selection: the command status lists all integrations", ErrEmpty)
	}
	return selected, nil
}

// checkAmbiguity returns an error if a name that is not a pattern stands for several integrations.
func (s Selection) checkAmbiguity(statuses []estate.Status) error {
	for _, text := range s.Names {
		name := splitName(text)
		if found := name.Find(statuses); len(found) > 1 {
			return once.Ambiguous(name.Name, found)
		}
	}
	return nil
}

type matcher = func(estate.Status) bool

type criterion struct {
	flag    string
	values  []string
	compile func(value string, all []estate.Status) matcher
	mayMiss bool // a value that matches no integration is not an error
}

func (s Selection) criteria() []criterion {
	return slices.DeleteFunc([]criterion{
		{"NAME", s.Names, matchName, false},
		{"--pod", s.Pods, matchPod, false},
		{"--owner", s.Owners, matchField(func(s estate.Status) string { return s.Owner }), false},
		{"--directory", s.Directories, matchEntry(func(s estate.Status) string { return s.Directory }), false},
		{"--signer", s.Signers, matchEntry(signerOf), false},
		{"--state", s.States, matchField(func(s estate.Status) string { return string(s.State) }), true},
	}, func(c criterion) bool { return len(c.values) == 0 })
}

// describe names the value at index i by its position, as in "--pod number 2", because the value could be a misplaced secret.
func (c criterion) describe(i int) string {
	if len(c.values) == 1 {
		return c.flag
	}
	return fmt.Sprintf("%s number %d", c.flag, i+1)
}

// matchField returns a function that turns a pattern into a matcher for field. Patterns ignore case and never match an empty field.
func matchField(field func(estate.Status) string) func(string, []estate.Status) matcher {
	return func(pattern string, _ []estate.Status) matcher {
		quoted := regexp.QuoteMeta(strings.ToValidUTF8(strings.TrimSpace(pattern), "\uFFFD"))
		re := regexp.MustCompile("(?i)^" + strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(quoted) + "$")
		return func(s estate.Status) bool { return field(s) != "" && re.MatchString(field(s)) }
	}
}

// matchEntry is like matchField for a field that holds the name of an entry. A name that exists exactly matches no other spelling.
func matchEntry(field func(estate.Status) string) func(string, []estate.Status) matcher {
	return func(pattern string, all []estate.Status) matcher {
		exact := func(s estate.Status) bool { return field(s) != "" && field(s) == strings.TrimSpace(pattern) }
		if slices.ContainsFunc(all, exact) {
			return exact
		}
		return matchField(field)(pattern, all)
	}
}

func matchName(pattern string, all []estate.Status) matcher {
	name := splitName(pattern)
	return matchEntry(func(s estate.Status) string {
		if strings.Contains(pattern, "/") && s.Mount != name.Mount {
			return ""
		}
		return s.Name
	})(name.Name, all)
}

func splitName(text string) once.Name {
	slash := strings.LastIndex(text, "/")
	return once.Name{Mount: strings.Trim(text[:max(slash, 0)], "/"), Name: strings.TrimSpace(text[slash+1:])}
}

func matchPod(pattern string, all []estate.Status) matcher {
	return matchField(func(s estate.Status) string { return podOf(s.ServerURL) })(podOf(pattern), all)
}

// podOf normalizes a URL or host name to a lower-case host. It keeps any port other than 443.
func podOf(address string) string {
	address = strings.ToLower(strings.TrimSpace(address))
	if _, rest, found := strings.Cut(address, "://"); found {
		address = rest
	}
	host, _, _ := strings.Cut(address, "/")
	return strings.TrimSuffix(strings.TrimSuffix(host, ":443"), ".")
}

func signerOf(s estate.Status) string {
	if s.Token == nil {
		return ""
	}
	return s.Token.Signer
}

func isPattern(name string) bool { return strings.ContainsAny(name, "*?") }
