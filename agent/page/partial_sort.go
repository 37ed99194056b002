package page

import "slices"

// fewRows is the maximum length of a slice that sortBetween sorts directly, without partitioning.
const fewRows = 64

// sortBetween sorts the slice just enough that all[from:to] is the same as after a full sort. This saves time when a page shows 50
// of 10,000 rows. Elements must be distinct. After several unbalanced partitions, sortBetween falls back to a full sort.
func sortBetween[T any](all []T, from, to int, order func(a, z T) int) {
	for bad := 0; len(all) > fewRows && bad < 8; {
		at := partition(all, order)
		if at < len(all)/16 || at > len(all)-len(all)/16 {
			bad++
		}
		switch {
		case to <= at:
			all = all[:at]
		case from > at:
			all, from, to = all[at+1:], from-at-1, to-at-1
		default: // the range contains the pivot
			sortBetween(all[:at], from, min(to, at), order)
			all, from, to = all[at+1:], 0, to-at-1
		}
	}
	if to > 0 && from < len(all) {
		slices.SortFunc(all, order)
	}
}

// partition moves smaller elements before a pivot and all others after it, and returns the pivot's index.
func partition[T any](all []T, order func(a, z T) int) int {
	last := len(all) - 1
	places := []int{last / 4, last / 2, last - last/4}
	slices.SortFunc(places, func(i, k int) int { return order(all[i], all[k]) })
	all[places[1]], all[last] = all[last], all[places[1]] // move the pivot, a median of three, to the end
	at := 0
	for i := range last {
		if order(all[i], all[last]) < 0 {
			all[i], all[at] = all[at], all[i]
			at++
		}
	}
	all[at], all[last] = all[last], all[at]
	return at
}
