package fleet

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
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

// NamesExactly reports whether the selection has the integration's whole name, and not merely a pattern or another criterion that matches it.
func (s Selection) NamesExactly(status estate.Status) bool {
	return slices.ContainsFunc(s.Names, func(name string) bool {
		return strings.EqualFold(name, status.Name) || strings.EqualFold(name, status.Mount+"/"+status.Name)
	})
}

// Validate returns an error if the selection has no criterion or an invalid one.
func (s Selection) Validate() error {
	if s.IsZero() {
		return fmt.Errorf("%w: give names or patterns, --pod, --owner, --directory, --signer, --state, or --all", ErrEmpty)
	}

	for _, f := range s.flags() {
		switch {
		case s.All:
			return fmt.Errorf("--all cannot be combined with %s: remove one of them", f.name)
		case slices.ContainsFunc(f.values, func(value string) bool { return strings.TrimSpace(value) == "" }):
			return fmt.Errorf("%w, because %s is empty: give it a value", ErrEmpty, f.name)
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

	flags := s.flags()
	var criteria []estate.Criterion
	for _, f := range flags {
		criteria = append(criteria, estate.Criterion{FindMatches: f.newMatcher(statuses), Patterns: f.values})
	}

	selected, misses := estate.Select(statuses, criteria...)
	for _, miss := range misses {
		if f := flags[miss.CriterionIndex]; !f.allowsNoMatch {
			return nil, fmt.Errorf("%w, because %s matches none: the command status lists all integrations", ErrEmpty, f.valuePositionText(miss.PatternIndex))
		}
	}

	selected = s.withUnreadable(selected, statuses)
	if len(selected) == 0 {
		return nil, fmt.Errorf("%w, because none matches the whole selection: the command status lists all integrations", ErrEmpty)
	}
	return selected, nil
}

// withUnreadable returns selected together with the unreadable integrations that may match too, because their statuses lack a field that
// the selection asks for. Otherwise a command for a whole pod could succeed without one of its users.
func (s Selection) withUnreadable(selected, all []estate.Status) []estate.Status {
	if !slices.ContainsFunc(all, estate.Status.Unreadable) {
		return selected
	}

	byKnownFields, _ := estate.Select(all,
		estate.Criterion{FindMatches: estate.NameMatcher(all), Patterns: s.Names},
		estate.Criterion{FindMatches: estate.StateMatcher(all), Patterns: s.States})
	for _, status := range byKnownFields {
		same := func(other estate.Status) bool { return other.Mount == status.Mount && other.Name == status.Name }
		if status.Unreadable() && (status.ServerURL == "" || len(s.Signers) > 0) && !slices.ContainsFunc(selected, same) {
			selected = append(selected, status)
		}
	}
	return selected
}

// checkAmbiguity returns an error if a name that is not a pattern stands for several integrations.
func (s Selection) checkAmbiguity(statuses []estate.Status) error {
	for _, text := range s.Names {
		mount, name := estate.SplitName(text)
		if found := (oneshot.IntegrationRef{Mount: mount, Name: name}).Find(statuses); len(found) > 1 {
			return oneshot.AmbiguousNameError(name, found)
		}
	}
	return nil
}

// A selectionFlag holds one list of a Selection, such as Pods, with the name of its command-line flag.
type selectionFlag struct {
	name          string
	values        []string
	newMatcher    func([]estate.Status) estate.PatternMatcher
	allowsNoMatch bool // a value that matches no integration is not an error
}

// flags returns a selectionFlag for each nonempty list of the selection.
func (s Selection) flags() []selectionFlag {
	return slices.DeleteFunc([]selectionFlag{
		{"NAME", s.Names, estate.NameMatcher, false},
		{"--pod", s.Pods, estate.PodMatcher, false},
		{"--owner", s.Owners, estate.OwnerMatcher, false},
		{"--directory", s.Directories, estate.DirectoryMatcher, false},
		{"--signer", s.Signers, estate.SignerMatcher, false},
		{"--state", s.States, estate.StateMatcher, true},
	}, func(f selectionFlag) bool { return len(f.values) == 0 })
}

// valuePositionText names the value at index i by its position, as in "--pod number 2", because the value could be a misplaced secret.
func (f selectionFlag) valuePositionText(i int) string {
	if len(f.values) == 1 {
		return f.name
	}
	return fmt.Sprintf("%s number %d", f.name, i+1)
}

func isPattern(name string) bool { return strings.ContainsAny(name, "*?") }
