package mounttest

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hashicorp/vault/sdk/logical"
)

// A Command is a vault command that the engine's advice offers, as the request that it sends.
type Command struct {
	Line      string
	Operation logical.Operation
	Path      string         // below the mount
	Fields    map[string]any // without Secret
	Secret    string         // the field whose value a person has to supply, or ""
}

var (
	prompted    = regexp.MustCompile(`^\(printf '[^']*' && IFS= read -rs P && printf %s "\$P" \| (.*)\)$`)
	commandLine = regexp.MustCompile(`^vault (read|write -f|write|patch|delete) oracle-financials/(\S+)((?: \w+=\S+)*)$`)
	inBackticks = regexp.MustCompile("`([^`]*)`")
	operations  = map[string]logical.Operation{
		"read": logical.ReadOperation, "write": logical.UpdateOperation, "write -f": logical.UpdateOperation, "patch": logical.PatchOperation,
		"list": logical.ListOperation, "delete": logical.DeleteOperation,
	}
)

// ParseCommand parses a line as a shell and the vault command would. It reports false unless the line is a whole command for this mount.
func ParseCommand(line string) (Command, bool) {
	match := commandLine.FindStringSubmatch(prompted.ReplaceAllString(line, "$1"))
	if match == nil || match[1] == "write" && match[3] == "" {
		return Command{}, false
	}

	c := Command{Line: line, Operation: operations[match[1]], Path: match[2], Fields: map[string]any{}}
	for field := range strings.FieldsSeq(match[3]) {
		if key, value, _ := strings.Cut(field, "="); value == "-" || value == "@FILE" {
			c.Secret = key
		} else {
			c.Fields[key] = strings.Trim(value, "'")
		}
	}
	return c, true
}

// CommandsIn returns the commands that stand in backticks in text.
func CommandsIn(text string) []Command {
	var all []Command
	for _, match := range inBackticks.FindAllStringSubmatch(text, -1) {
		if c, ok := ParseCommand(match[1]); ok {
			all = append(all, c)
		}
	}
	return all
}

// AdviceOf returns the message, the action and the warnings of a status as one text, with the action in backticks.
func AdviceOf(status map[string]any) string {
	message, _ := status["message"].(string)
	parts := []string{message}
	if action, found := status["action"].(string); found {
		parts = append(parts, "`"+action+"`")
	}
	warnings, _ := status["warnings"].([]string)
	return strings.Join(append(parts, warnings...), " ")
}

// VaultAction returns the action of a status for people without the agent. Where the action is change-password, the first warning has that.
func VaultAction(status map[string]any) string {
	action, _ := status["action"].(string)
	if !strings.HasPrefix(action, "oracle-financials-agent ") {
		return action
	}

	if commands := CommandsIn(fmt.Sprint(status["warnings"])); len(commands) > 0 {
		return commands[0].Line
	}
	return ""
}
