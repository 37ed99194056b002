package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// event holds the needed fields of one line of `go test -json`. Test is empty in an event of a package.
type event struct {
	Action  string
	Package string
	Test    string
	Output  string
}

// result is the outcome of the tests on one Vault.
type result struct {
	passed  int // top-level tests only
	failed  []string
	skipped []skip
}

// skip is a skipped test and its reason.
type skip struct{ test, why string }

// reader collects events.
type reader struct {
	out    io.Writer         // gets each failure as it happens
	said   map[string]string // output so far, by test
	result result
}

// readEvents reads the output of `go test -json` to its end. It writes all output to log, and that of failed tests to out.
func readEvents(from io.Reader, log, out io.Writer) (result, error) {
	r := reader{out: out, said: map[string]string{}}
	lines := bufio.NewReader(from)
	for {
		line, err := lines.ReadString('\n')
		if line != "" {
			var e event
			if json.Unmarshal([]byte(line), &e) != nil {
				e = event{Output: line} // go prints plain text if it cannot start the tests
			}
			fmt.Fprint(log, e.Output)
			r.take(e)
		}
		if err == io.EOF {
			return r.result, nil
		}
		if err != nil {
			return r.result, fmt.Errorf("read what go test says: %w", err)
		}
	}
}

func (r *reader) take(e event) {
	_, name, _ := strings.Cut(e.Package, "/") // drop the module's name, as the pages do
	if e.Test != "" {
		name += "." + e.Test
	}
	r.said[name] += e.Output
	switch e.Action {
	case "pass":
		if e.Test != "" && !strings.Contains(e.Test, "/") {
			r.result.passed++
		}
	case "fail":
		r.result.failed = append(r.result.failed, name)
		fmt.Fprintf(r.out, "%s failed:\n%s\n", name, r.said[name])
	case "skip":
		if e.Test != "" {
			r.result.skipped = append(r.result.skipped, skip{name, reason(r.said[name])})
		}
	default:
		return
	}
	delete(r.said, name)
}

// logLine matches a line that a test has logged, and captures its text.
var logLine = regexp.MustCompile(`(?m)^\s*\w+\.go:\d+: (.*)$`)

// reason returns the last line that a skipped test has logged.
func reason(said string) string {
	all := logLine.FindAllStringSubmatch(said, -1)
	if len(all) == 0 {
		return "it gave no reason"
	}
	return all[len(all)-1][1]
}
