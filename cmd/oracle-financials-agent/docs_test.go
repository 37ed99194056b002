package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// documentedCommand matches a command of the agent in a code block or between backticks.
	documentedCommand = regexp.MustCompile("(?m)(?:^ *|`|bin/|&& )oracle-financials-agent ([a-z][^`\n]*)")
	// shellSyntax matches variables, and everything after the end of the command.
	shellSyntax = regexp.MustCompile(` *([|>&;#)]| 2>).*|\$\{[^}]*\}`)
)

func TestDocumentedCommandsParse(t *testing.T) {
	t.Parallel()
	found := 0
	for _, pattern := range []string{"README.md", "deploy/README.md", "docs/*.md", "docs/runbook/*.md"} {
		pages, err := filepath.Glob(filepath.Join("../..", pattern))
		if err != nil || len(pages) == 0 {
			t.Fatalf("no page is %s: %v", pattern, err)
		}

		for _, page := range pages {
			text, err := os.ReadFile(page)
			if err != nil {
				t.Fatal(err)
			}

			for _, match := range documentedCommand.FindAllStringSubmatch(strings.ReplaceAll(string(text), "\\\n", ""), -1) {
				found++
				if err := parseCommandLine(strings.Fields(shellSyntax.ReplaceAllString(match[1], ""))); err != nil {
					t.Errorf("%s: oracle-financials-agent %s: %v", page, match[1], err)
				}
			}
		}
	}

	if found < 15 {
		t.Errorf("only %d commands were found", found)
	}
}

// parseCommandLine parses args as the program does, without running the command.
func parseCommandLine(args []string) error {
	command, rest, err := rootCommand(&settings{}).Find(args)
	if err != nil {
		return err
	}
	if err := command.ParseFlags(rest); err != nil {
		return err
	}
	return command.ValidateArgs(command.Flags().Args())
}
