// Package shell builds commands that people can paste into a shell.
package shell

import (
	"regexp"
	"strings"
)

// safe matches words that need no quoting.
var safe = regexp.MustCompile(`^[\w@%+:,./-]+$`)

// Literal reports whether the vault command and the engine read value as one exact element of a list. The command treats "@" as a file
// prefix, a backslash as an escape and "-" as standard input. A list treats "," as a separator, and an allowlist "*" as a wildcard.
func Literal(value string) bool {
	return value != "-" && !strings.HasPrefix(value, "@") && !strings.ContainsAny(value, `,*\`) && value == strings.TrimSpace(value)
}

// Quote returns text as a single shell word. It adds quotes only if they are needed.
func Quote(text string) string {
	if safe.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Pod is like Quote, for the URL of a pod. It omits https://, because mail filters replace links, even within a command.
func Pod(serverURL string) string { return Quote(strings.TrimPrefix(serverURL, "https://")) }

// A Mount is the path at which Vault runs the engine, with or without a slash at its end. Its methods return vault commands for a path
// below the mount. They quote the path, but not the fields, which have the form key=value.
type Mount string

// Path returns the full Vault path.
func (m Mount) Path(path string) string {
	if m == "" {
		return path
	}
	return strings.TrimSuffix(string(m), "/") + "/" + path
}

// Read returns the command that reads path.
func (m Mount) Read(path string) string { return m.command("read", path, nil) }

// Write returns the command that writes fields to path.
func (m Mount) Write(path string, fields ...string) string {
	if len(fields) == 0 {
		return m.command("write -f", path, nil)
	}
	return m.command("write", path, fields)
}

// Patch returns the command that changes fields of the entry at path.
func (m Mount) Patch(path string, fields ...string) string { return m.command("patch", path, fields) }

// Delete returns the command that deletes the entry at path.
func (m Mount) Delete(path string) string { return m.command("delete", path, nil) }

func (m Mount) command(verb, path string, fields []string) string {
	return strings.Join(append([]string{"vault", verb, Quote(m.Path(path))}, fields...), " ")
}

// ChangePassword returns the agent's command that leads a person through the change of an integration's password.
func (m Mount) ChangePassword(name string) string {
	return "oracle-financials-agent change-password " + Quote(name) + " --mount " + Quote(strings.TrimSuffix(string(m), "/"))
}

// administered matches the paths that only the administrator's Vault policy may change, in a command.
var administered = regexp.MustCompile(`^(directories/|moves/|(config|signers/[\w.-]+)'?( |$))`)

// NeedsAdministrator reports whether the operator's Vault policy denies a command that Write, Patch or Delete has returned.
func (m Mount) NeedsAdministrator(command string) bool {
	_, path, _ := strings.Cut(command, m.Path(""))
	return administered.MatchString(path) && !strings.HasPrefix(command, "vault read ")
}

// WithSecret returns a line for bash or zsh that asks for a secret, and passes it to the standard input of command. The secret is not
// shown, and reaches neither the shell's history nor the list of processes.
func WithSecret(prompt, command string) string {
	return "(printf " + Quote(prompt+": ") + ` && IFS= read -rs P && printf %s "$P" | ` + command + ")"
}

// NeedsBash reports whether WithSecret has returned command. Other commands work in PowerShell and cmd too.
func NeedsBash(command string) bool { return strings.HasPrefix(command, "(printf ") }

// AnyMount stands for the mount in texts that are written without knowing it, such as "run `vault read MOUNT/status/gl`".
const AnyMount Mount = "MOUNT"

// vaultCommand matches the words of a vault command before its path.
const vaultCommand = `\bvault (?:read|list|write|patch|delete|path-help)(?: -[\w=]+)* `

// commandPath matches the beginning of a vault command, and its path.
var commandPath = regexp.MustCompile("(" + vaultCommand + `)([\w./-]+)`)

// Fill returns text with m in place of AnyMount in each vault command.
func (m Mount) Fill(text string) string { return m.Replace(text, AnyMount) }

// Replace returns text with m in place of old in the path of each vault command. Other occurrences of old stay.
func (m Mount) Replace(text string, old Mount) string {
	return commandPath.ReplaceAllStringFunc(text, func(command string) string {
		parts := commandPath.FindStringSubmatch(command)
		if path, found := strings.CutPrefix(parts[2], old.Path("")); found {
			return parts[1] + Quote(m.Path(path))
		}
		return command
	})
}

// WithoutNamespace returns text with commands for a shell that has the namespace in VAULT_NAMESPACE. Vault counts the namespace as a part
// of the mount's path, so the engine's commands begin with it.
func (m Mount) WithoutNamespace(text, namespace string) string {
	const before = "(" + vaultCommand + "'?| --mount '?)"
	path := strings.TrimSuffix(string(m), "/")
	inCommand := regexp.MustCompile(before + regexp.QuoteMeta(namespace+"/") + "(" + regexp.QuoteMeta(path) + ")")
	return inCommand.ReplaceAllString(text, "$1$2")
}
