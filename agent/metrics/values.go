package metrics

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"vault-plugin-secrets-oracle-financials/agent/estate"
)

// sweepLag returns how late the most overdue check or rotation is. The lag is unknown before the first report. While the mount is
// down, sweepLag adds the time since the last report. Otherwise the lag would stay at its last value and look healthy.
func sweepLag(mount estate.Mount, now time.Time) (lag time.Duration, known bool) {
	if mount.Revision == "" {
		return 0, false
	}
	lag = time.Duration(mount.Sweep.Lag) * time.Second
	if !mount.Up {
		lag += max(now.Sub(mount.ReadAt), 0)
	}
	return lag, true
}

// labels is the set of label values that were already emitted. It prevents duplicate series, which would fail the whole scrape.
type labels map[string]bool

// add returns the label for value, and reports whether the label is new.
func (l labels) add(value string) (label string, isNew bool) {
	label = validLabel(value)
	isNew = !l[label]
	l[label] = true
	return label, isNew
}

// validLabel escapes each byte that is not valid UTF-8 as \xNN, so that different names remain different.
func validLabel(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var escaped strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&escaped, `\x%02x`, text[0])
		} else {
			escaped.WriteString(text[:size])
		}
		text = text[size:]
	}
	return escaped.String()
}
