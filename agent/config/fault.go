package config

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Fault is one error in a configuration. It never quotes a value.
type Fault struct {
	Place string // file:line, an environment variable or a flag; empty if unknown
	Key   string // such as receivers[0].url; empty if the fault concerns the whole file
	Text  string // what is wrong, and what to do

	// mayBeSideEffect marks a fault that may be a side effect of another fault in the same section. For example, a misspelled key is reported
	// as unknown, and also makes a required key appear to be missing.
	mayBeSideEffect bool
}

// String formats the fault as "place: key: text".
func (f Fault) String() string {
	present := slices.DeleteFunc([]string{f.Place, f.Key, f.Text}, func(part string) bool { return part == "" })
	return strings.Join(present, ": ")
}

// line returns the fault's line number. For a fault without a line number it returns a large value, so that the fault sorts last.
func (f Fault) line() int {
	n, err := strconv.Atoi(f.Place[strings.LastIndex(f.Place, ":")+1:])
	if err != nil {
		return math.MaxInt32
	}
	return n
}

// InvalidError lists all faults of a configuration.
type InvalidError struct{ Faults []Fault }

// Error returns one line for each fault.
func (e *InvalidError) Error() string {
	lines := make([]string, len(e.Faults))
	for i, fault := range e.Faults {
		lines[i] = fault.String()
	}
	return strings.Join(lines, "\n")
}

// invalid returns an InvalidError with the faults sorted by line, or nil if there are none.
func invalid(faults ...Fault) error {
	if len(faults) == 0 {
		return nil
	}
	slices.SortStableFunc(faults, func(a, z Fault) int { return a.line() - z.line() })
	return &InvalidError{Faults: faults}
}

// keyLocations records where each key was set, for error messages.
type keyLocations struct {
	file           string
	lines          map[string]int    // line numbers of the keys in the file
	envOrFlagByKey map[string]string // the environment variable or flag that set a key
}

// inFile reports whether the file has the key.
func (l *keyLocations) inFile(key string) bool { return l != nil && l.lines[key] > 0 }

// place returns where key was set. For a missing key it returns the place of the nearest enclosing section.
func (l *keyLocations) place(key string) string {
	if l == nil {
		return ""
	}

	for at := key; at != ""; at = parent(at) {
		if source, set := l.envOrFlagByKey[at]; set {
			return source
		}
	}

	for at := key; at != ""; at = parent(at) {
		if line, present := l.lines[at]; present {
			return fmt.Sprintf("%s:%d", l.file, line)
		}
	}
	return l.file
}

// parent returns the section that contains key, such as "vault.auth" for "vault.auth.method", or "" for a top-level key.
func parent(key string) string {
	return key[:max(0, strings.LastIndexAny(key, ".["))]
}

// under reports whether the key equals the section or is nested inside it.
func under(key, section string) bool {
	rest, found := strings.CutPrefix(key, section)
	return found && section != "" && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// withoutFollowOnFaults returns the second list without the faults that are side effects of a fault in the first list. For example, a key that
// could not be parsed is not also reported as missing.
func withoutFollowOnFaults(first, second []Fault) []Fault {
	return slices.DeleteFunc(second, func(fault Fault) bool {
		return slices.ContainsFunc(first, func(known Fault) bool {
			return under(fault.Key, known.Key) || (fault.mayBeSideEffect && under(fault.Key, parent(known.Key)))
		})
	})
}
