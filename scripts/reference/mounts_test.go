package main

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	fencedBlock   = regexp.MustCompile("(?s)```(\\w*)[^\n]*\n(.*?)```")
	inlineCommand = regexp.MustCompile("`((?:vault|(?:bin/)?oracle-financials-agent) [^`]+)`")

	// defaultMount matches the default mount as a path, and the Vault policies for people that are named after it.
	defaultMount = regexp.MustCompile(`(^|[\s"'=\[]|/v1/)oracle-financials($|[\s"'/\]]|-(\$|administrator|auditor|operator|setup))`)
	placeholder  = regexp.MustCompile(`[\s"=]MOUNT($|[\s"/])`)
	// agentCommand matches a command of the agent that works on a mount.
	agentCommand = regexp.MustCompile(`oracle-financials-agent (change-password|check|export|history|import|move|plan|policy|proxy|recover|` +
		`release|replace|retire|rotate|run|set|setup|status|sweep)\b[^|;&]*`)
	givenMount = regexp.MustCompile(`--mount "\$\{?MOUNT|--config `)
	setsMount  = regexp.MustCompile(`(?m)^ *(export (\S+ )*)?MOUNT=[^$]`)
	runsTool   = regexp.MustCompile(`(vault|oracle-financials-agent) [a-z]`)
)

// mountExceptions holds parts of the commands that need no MOUNT.
var mountExceptions = []string{
	"cd oracle-financials",              // the folder of a clone
	"vault events subscribe",            // takes a type of event, which is the same for all mounts
	"vault path-help",                   // prints the same help for all mounts
	"bin/oracle-financials-agent setup", // runs in a new package, and creates the mount
}

// People paste the same commands for test and for production, so no command may choose the mount for them.
func TestGuidesTakeMountFromVariable(t *testing.T) {
	t.Parallel()
	for _, page := range readPages(t) {
		if !slices.Contains([]string{"docs", "docs/runbook", "deploy"}, path.Dir(page.path)) && page.path != "README.md" {
			continue
		}

		t.Run(page.path, func(t *testing.T) {
			t.Parallel()
			blocks, inline := commandsOf(page.text)
			for _, block := range blocks {
				if setsMount.MatchString(block) && runsTool.MatchString(block) {
					t.Errorf("a block sets MOUNT, and so would override the reader's value:\n%s", block)
				}
			}

			for _, command := range slices.Concat(strings.Split(strings.Join(blocks, ""), "\n"), inline) {
				if fault := mountFault(command); fault != "" {
					t.Errorf("%s: %s", fault, strings.TrimSpace(command))
				}
			}

			used := regexp.MustCompile(`\$\{?MOUNT\b`).FindStringIndex(page.text)
			if used != nil && !strings.Contains(page.text[:used[0]], "export MOUNT=") {
				t.Error("the page uses MOUNT before it says how to export it")
			}
		})
	}
}

// commandsOf returns a page's shell blocks, with their continued lines joined, and the commands in its text.
func commandsOf(page string) (blocks, inline []string) {
	for _, found := range fencedBlock.FindAllStringSubmatch(page, -1) {
		if found[1] == "sh" {
			blocks = append(blocks, strings.ReplaceAll(found[2], "\\\n", ""))
		}
	}

	for _, found := range inlineCommand.FindAllStringSubmatch(fencedBlock.ReplaceAllString(page, ""), -1) {
		if len(strings.Fields(found[1])) > 2 { // two words only name a command
			inline = append(inline, found[1])
		}
	}
	return blocks, inline
}

// mountFault says why a command does not take its mount from MOUNT. It returns "" if the command does, or needs no mount.
func mountFault(command string) string {
	agent := agentCommand.FindString(command)
	switch {
	case setsMount.MatchString(command), slices.ContainsFunc(mountExceptions, func(part string) bool { return strings.Contains(command, part) }):
		return ""
	case defaultMount.MatchString(command):
		return "names the default mount"
	case placeholder.MatchString(command):
		return "has MOUNT as a placeholder, not as a variable"
	case strings.Contains(agent, " --yes") && !givenMount.MatchString(agent): // no question would show that MOUNT is not set
		return `has --yes, but lacks --mount "$MOUNT"`
	case strings.Contains(agent, " --mount ") && !givenMount.MatchString(agent):
		return "names a mount of its own"
	}
	return ""
}
