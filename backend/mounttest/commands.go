package mounttest

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

// command matches a vault command in backticks, and captures its verb, path and fields.
var command = regexp.MustCompile("`vault ([a-z-]+)(?: -\\S+)* ([^ `]+)([^`]*)`")

var fieldName = regexp.MustCompile(` (\w+)=`)

// checkCommands fails the test if an answer or error advises a command that lacks the mount, or whose path, verb or fields do not exist.
func (m *Mount) checkCommands(req *logical.Request, answer *logical.Response, err error) {
	m.T.Helper()
	text := fmt.Sprint(err)
	if answer != nil {
		text += fmt.Sprint(answer.Data, answer.Warnings)
	}
	if req.Operation == logical.HelpOperation || !strings.Contains(text, "`vault ") {
		return
	}

	for _, parts := range command.FindAllStringSubmatch(text, -1) {
		path, mounted := strings.CutPrefix(parts[2], req.MountPoint)
		if !mounted || !supports(m.route(path), parts[1], parts[3]) {
			m.T.Errorf("%s %s advises %s, which would fail", req.Operation, req.Path, parts[0])
		}
	}
}

func supports(path *framework.Path, verb, fields string) bool {
	if path == nil {
		return false
	}
	for _, field := range fieldName.FindAllStringSubmatch(fields, -1) {
		if path.Fields[field[1]] == nil {
			return false
		}
	}
	return verb == "path-help" || path.Operations[operations[verb]] != nil
}
