package notify

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// keyOf builds an incident key. Keys are unique because names contain no slashes.
func keyOf(kind, mount string, name ...string) string {
	return strings.Join(append([]string{kind, mount}, name...), "/")
}

func isIntegration(key string) bool { return strings.HasPrefix(key, "integration/") }

// receiverIncidentKey returns the key of the incident of a failing receiver.
func receiverIncidentKey(name string) string { return "receiver/" + name }

// freeKey returns a key that has no open entry in the sent log, so that a new incident gets its own alert. The key is base if that is free,
// and otherwise base with the lowest free number appended.
func (p *planner) freeKey(base string) string {
	key := base
	for n := 2; p.sentLog.Entries[key].isOpen(); n++ {
		key = fmt.Sprintf("%s/%d", base, n)
	}
	return key
}

// openKeys returns the keys of the open entries that freeKey has made from base.
func (p *planner) openKeys(base string) (keys []string) {
	for key, e := range p.sentLog.Entries {
		if !e.Resolved && (key == base || strings.HasPrefix(key, base+"/")) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// containsSorted reports whether sorted keys contain key.
func containsSorted(keys []string, key string) bool {
	_, found := slices.BinarySearch(keys, key)
	return found
}

// union returns the keys that are in a or z, sorted.
func union(a, z []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, z))))
}
