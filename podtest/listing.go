package podtest

import (
	"fmt"
	"strings"
)

// Listing returns the list of the checks and what each needs.
func Listing() string {
	var b strings.Builder
	for i, topic := range topics() {
		if i > 0 {
			b.WriteByte('\n')
		}

		fmt.Fprintln(&b, topic.title)
		for _, c := range topic.checks {
			question := c.question
			if c.password {
				question += " (needs a password)"
			}

			// Only the first line of a wrapped question has the name.
			for j, line := range wrap(question, 76) {
				name := c.name
				if j > 0 {
					name = ""
				}
				fmt.Fprintf(&b, "  %-18s  %s\n", name, line)
			}
		}

		if need := topic.checks[0].needs; need != needsNothing {
			fmt.Fprintf(&b, "  These need %s.\n", need)
		}
	}

	return b.String()
}
