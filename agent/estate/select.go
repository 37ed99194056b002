package estate

import (
	"regexp"
	"strings"
)

// This file selects integrations by patterns, for the bulk commands and for a receiver's match. In a pattern, * matches any text and ?
// matches one character. Letter case is ignored, unless an integration, directory or signer has exactly the name.

// A PatternMatcher returns the positions of the statuses that match a pattern, in any order. No pattern matches an empty field.
type PatternMatcher func(pattern string) []int

// A Criterion is met by an integration that matches any of its patterns. Without patterns, it is met by all.
type Criterion struct {
	FindMatches PatternMatcher
	Patterns    []string
}

// An UnmatchedPattern is the position of a pattern that matches no integration at all.
type UnmatchedPattern struct{ CriterionIndex, PatternIndex int }

// Select returns the statuses that meet every criterion, in their order. The matchers must have been made from the same statuses.
func Select(all []Status, criteria ...Criterion) (selected []Status, misses []UnmatchedPattern) {
	failed := make([]bool, len(all))
	for c, criterion := range criteria {
		if len(criterion.Patterns) == 0 {
			continue
		}

		matched := make([]bool, len(all))
		for p, pattern := range criterion.Patterns {
			found := criterion.FindMatches(pattern)
			if len(found) == 0 {
				misses = append(misses, UnmatchedPattern{CriterionIndex: c, PatternIndex: p})
			}
			for _, i := range found {
				matched[i] = true
			}
		}

		for i := range all {
			failed[i] = failed[i] || !matched[i]
		}
	}

	for i := range all {
		if !failed[i] {
			selected = append(selected, all[i])
		}
	}
	return selected, misses
}

// NameMatcher returns a PatternMatcher for patterns of the form NAME or MOUNT/NAME.
func NameMatcher(all []Status) PatternMatcher {
	everywhere := indexBy(all, func(s Status) string { return s.Name })
	byMount := map[string]statusPositionsByValue{}
	for i, s := range all {
		if byMount[s.Mount] == nil {
			byMount[s.Mount] = statusPositionsByValue{}
		}
		byMount[s.Mount][s.Name] = []int{i}
	}

	return func(pattern string) []int {
		mount, name := SplitName(pattern)
		if strings.Contains(pattern, "/") {
			return byMount[mount].matchingPreferExact(name)
		}
		return everywhere.matchingPreferExact(name)
	}
}

// PodMatcher returns a PatternMatcher for URLs and hosts.
func PodMatcher(all []Status) PatternMatcher {
	pods := indexBy(all, func(s Status) string { return PodHostPort(s.ServerURL) })
	return func(pattern string) []int { return pods.matching(PodHostPort(pattern)) }
}

// OwnerMatcher returns a PatternMatcher for owners.
func OwnerMatcher(all []Status) PatternMatcher {
	return indexBy(all, func(s Status) string { return s.Owner }).matching
}

// DirectoryMatcher returns a PatternMatcher for the names of directories.
func DirectoryMatcher(all []Status) PatternMatcher {
	return indexBy(all, func(s Status) string { return s.Directory }).matchingPreferExact
}

// SignerMatcher returns a PatternMatcher for the names of signers.
func SignerMatcher(all []Status) PatternMatcher {
	return indexBy(all, Status.SignerName).matchingPreferExact
}

// StateMatcher returns a PatternMatcher for states.
func StateMatcher(all []Status) PatternMatcher {
	return indexBy(all, func(s Status) string { return string(s.State) }).matching
}

// A statusPositionsByValue holds the positions of statuses by the value of one field, so that a pattern is tried once for each value.
type statusPositionsByValue map[string][]int

func indexBy(all []Status, field func(Status) string) statusPositionsByValue {
	x := statusPositionsByValue{}
	for i, s := range all {
		if value := field(s); value != "" {
			x[value] = append(x[value], i)
		}
	}
	return x
}

// matching returns the positions of the statuses whose field matches pattern, ignoring case.
func (v statusPositionsByValue) matching(pattern string) (found []int) {
	quoted := regexp.QuoteMeta(strings.ToValidUTF8(strings.TrimSpace(pattern), "\uFFFD"))
	re := regexp.MustCompile("(?i)^" + strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(quoted) + "$")
	for value, positions := range v {
		if re.MatchString(value) {
			found = append(found, positions...)
		}
	}
	return found
}

// matchingPreferExact returns the positions of the statuses whose field equals pattern, including its case. If there are none, it returns
// those that match pattern in any case. It is used for the names of entries.
func (v statusPositionsByValue) matchingPreferExact(pattern string) []int {
	if exact, exists := v[strings.TrimSpace(pattern)]; exists {
		return exact
	}
	return v.matching(pattern)
}

// SplitName splits MOUNT/NAME. The mount of a plain NAME is empty.
func SplitName(text string) (mount, name string) {
	slash := strings.LastIndex(text, "/")
	return strings.Trim(text[:max(slash, 0)], "/"), strings.TrimSpace(text[slash+1:])
}

// PodHostPort returns the host and port of a URL, a host name or a pattern, in lower case and without the default port. Unlike oracle.Host, it
// does not need a canonical URL.
func PodHostPort(address string) string {
	address = strings.ToLower(strings.TrimSpace(address))
	if _, rest, found := strings.Cut(address, "://"); found {
		address = rest
	}
	host, _, _ := strings.Cut(address, "/")
	return strings.TrimSuffix(strings.TrimSuffix(host, ":443"), ".")
}
