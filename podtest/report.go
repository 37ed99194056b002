package podtest

import (
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// summary returns the result of a run in one line.
func summary(rows []row, s *session) string {
	different := withVerdict(rows, differs)
	result := "No differences found"
	switch {
	case s.endReason != "":
		result = "Ended early"
	case len(different) > 0:
		result = "Differences found"
	}
	return fmt.Sprintf("%s. Checks that differ: %d, that agree: %d, untested: %d; refused logins: %d.",
		result, len(different), len(withVerdict(rows, agrees)), len(withVerdict(rows, untested)), s.refused)
}

// report returns the rows as Markdown that is safe to paste into a public issue, with the differences first.
func report(program string, began time.Time, rows []row, s *session) string {
	var b strings.Builder
	fmt.Fprintf(&b, "## Pod test of %s\n\n**%s**\n\n", began.UTC().Format("2006-01-02 15:04 UTC"), summary(rows, s))
	if s.endReason != "" {
		fmt.Fprintf(&b, "The run ended because %s.\n\n", inCell(s.redactor.scrubbed(s.endReason)))
	}
	fmt.Fprintf(&b, "Written by `%s`.", program)
	if isLoopback(s.pod) {
		b.WriteString(" The pod was on the same machine, so it was probably the simulator.")
	}

	b.WriteString("\n\n| result | check | question | the engine assumes | the pod answered | HTTP | headers |\n|---|---|---|---|---|---|---|\n")
	for _, v := range []verdict{differs, agrees, untested} {
		result := string(v)
		if v == differs {
			result = "**" + result + "**"
		}
		for _, r := range withVerdict(rows, v) {
			fmt.Fprintf(&b, "| %s | `%s` |", result, r.name)
			for _, cell := range []string{r.question, r.assumes, r.said, r.status, strings.Join(r.headers, "; ")} {
				fmt.Fprintf(&b, " %s |", inCell(cell))
			}
			b.WriteByte('\n')
		}
	}

	return b.String()
}

// inCell escapes text for a cell of a Markdown table, so that a server's text becomes no markup, link or picture.
func inCell(text string) string {
	return strings.NewReplacer("|", `\|`, `\`, `\\`, "[", `\[`, "*", `\*`, "`", "\\`", "\n", " ", "\r", " ", "<", "&lt;").Replace(text)
}

// howToSend returns the last lines of a run, which say what to do with the report in the file at path.
func howToSend(path string, s *session) string {
	switch {
	case len(s.journal) == 0:
		return "" // no server answered, so there is nothing to report
	case path == "":
		return "To get a report that you can paste into an issue, add -o pod.md.\n"
	}

	request := "Please send it, even if nothing differs."
	if isLoopback(s.pod) {
		request = "This pod is on your own machine, so send the report only if it is not the simulator."
	}
	return fmt.Sprintf("The report is in %s. It has no secret, host or user name.\n%s\n", path, request) +
		"To send it, open an issue of the kind \"Pod test report\" in the repository that this program\ncame from, and paste the file.\n"
}

// isLoopback reports whether an address names this machine.
func isLoopback(address string) bool {
	parsed, err := url.Parse(address)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(parsed.Hostname())
	return parsed.Hostname() == "localhost" || (err == nil && ip.IsLoopback())
}
