//go:build sim

package installation_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/shell"
)

// rights has a pattern for "capability path" for each rule of the shipped policies of operators and administrators.
var rights = sync.OnceValue(func() (all []*regexp.Regexp) {
	for _, role := range []string{"operator", "administrator"} {
		text, _ := os.ReadFile("../../../deploy/policies/" + role + ".hcl")
		for _, rule := range regexp.MustCompile(`path "oracle-financials/(.*)" \{\s*capabilities\s*= \["(.*)"\]`).FindAllStringSubmatch(string(text), -1) {
			all = append(all, regexp.MustCompile(strings.NewReplacer(`", "`, "|", "*", ".*", "+", "[^/]+").Replace("^("+rule[2]+") "+rule[1]+"$")))
		}
	}
	return all
})

// servePerson serves a request that a shipped policy must allow, and notes its result.
func (w *world) servePerson(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	asked := string(request.Operation) + " " + request.Path
	if !slices.ContainsFunc(rights(), func(r *regexp.Regexp) bool { return r.MatchString(asked) }) {
		w.fail("guarantee 3: no shipped policy allows %s", asked)
	}

	response, err := w.serve(ctx, request)
	if request.Operation != read {
		w.note("%s %v: %v", asked, slices.Sorted(maps.Keys(request.Data)), cmp.Or(err, response.Error(), errors.New("done")))
	}
	return response, err
}

// asPerson sends the request of an operator or administrator. The error of a refusal has only the engine's text.
func (w *world) asPerson(operation logical.Operation, path string, data fields) (*api.Secret, error) {
	secret, err := w.personsVault.Request(w.t.Context(), operation, path, data)
	if refusal, ok := errors.AsType[*api.ResponseError](err); ok && len(refusal.Errors) > 0 {
		err = errors.New(refusal.Errors[0])
	}
	return secret, err
}

// A status holds the fields that operators read of an integration, a directory, a signer or a certificate.
type status struct {
	State, Severity, Reason, Message, Action, Alias, Certificate, Username string
	StandbyUsername                                                        string    `json:"standby_username"`
	NextRotation                                                           time.Time `json:"next_rotation_time"`
	LastRotation                                                           time.Time `json:"last_rotation_time"`
	RotationError                                                          string    `json:"last_rotation_error"`
	Expiry                                                                 time.Time `json:"password_expiry_time"`
	LastSuccess                                                            time.Time `json:"last_success_time"`
	Version                                                                int       `json:"credential_version"`
	Warnings                                                               []string
	Standby                                                                *status
	Certificates                                                           []struct {
		Phase    string
		NotAfter time.Time `json:"not_after"`
	}
}

func (w *world) readStatus(path string) (s status) {
	secret, err := w.asPerson(read, path, nil)
	w.must(err)
	w.decode(secret, &s)
	if _, whole := mounttest.ParseCommand(s.Action); s.Action != "" && !whole && !s.guided() {
		w.fail("guarantee 3: the action of %s cannot be pasted: %s", path, s.Action)
	}
	if accounttest.Words(s.Message) > accounttest.MaxWords {
		w.fail("guarantee 3: the message of %s has more than %d words: %s", path, accounttest.MaxWords, s.Message)
	}
	return s
}

func (s status) guided() bool {
	return strings.HasPrefix(s.Action, "oracle-financials-agent change-password ")
}

// asRead returns what the operator reads of s. With the agent, that is what a mail has: the message and the action. Without it, the
// first warning has the steps and the command that replace change-password.
func (w *world) asRead(s status) status {
	switch {
	case w.hasAgent():
		s.Warnings = nil
	case s.guided():
		s.Message += " " + s.Warnings[0]
		s.Action = mounttest.CommandsIn(s.Warnings[0])[0].Line
		s.Warnings = s.Warnings[1:]
	}
	return s
}

// ifUnknown returns what the message and the warnings say about a password that nobody knows, or "".
func (s status) ifUnknown() string {
	for _, text := range append([]string{s.Message}, s.Warnings...) {
		if _, advice, found := strings.Cut(text, "nobody knows"); found {
			return advice
		}
	}
	return ""
}

func (w *world) decode(secret *api.Secret, into any) {
	text, _ := json.Marshal(secret.Data)
	w.must(json.Unmarshal(text, into))
}

// attend does what the status of an integration advises, if a message has named the integration.
func (w *world) attend(name string) {
	if !w.mail.tellsOf(name) {
		return
	}
	w.takeMinutes(name)
	if s := w.readStatus("status/" + name); s.Severity != "ok" {
		w.follow(name, s)
		w.takeMinutes(name)
	}
}

// follow takes the steps that the message names, and then runs the action. If the action has been run without success, it tries
// the other commands that the operator has read of. It reports whether there was anything to do.
func (w *world) follow(name string, s status) bool {
	s = w.asRead(s)
	defer w.stopApplications(name, s.Message)()
	stepped := w.takeSteps(name, s.Message)

	var commands []mounttest.Command
	if action, found := mounttest.ParseCommand(s.Action); found {
		commands = append(commands, action)
	} else if s.guided() {
		commands = append(commands, changeCommand(name))
	}

	commands = append(commands, mounttest.CommandsIn(strings.Join(s.Warnings, " "))...)
	if w.hasAgent() {
		commands = append(commands, commandsInWords(name, s.Message)...)
	}

	// Only Oracle can tell an operator that it has ended password logins. An operator who has moved all applications to tokens does not
	// need to know that.
	hasMoved := !slices.ContainsFunc(w.apps, func(a *application) bool { return a.name == name && a.path == "creds" })
	mayRemove := w.pod.Switches().PasswordLoginsEnded || strings.Contains(s.Message, "retire the unused password") ||
		hasMoved && strings.Contains(s.Message, "then run the command to retire the password")
	commands = slices.DeleteFunc(commands, func(c mounttest.Command) bool { return removesPassword(c) && !mayRemove })
	if name != "" {
		commands = w.sensible(name, s, commands)
	}
	if len(commands) == 0 {
		return stepped
	}

	c := slices.MinFunc(commands, func(a, b mounttest.Command) int { return w.tried[a.Line] - w.tried[b.Line] })
	if i := slices.IndexFunc(commands, removesPassword); i >= 0 && w.tried[name] > 0 {
		c = commands[i]
	}
	if s.Action == "" && w.tried[name] == 0 {
		return stepped
	}

	// A warning has the steps that precede its command.
	if i := slices.IndexFunc(s.Warnings, func(warning string) bool { return strings.Contains(warning, c.Line) }); i >= 0 && c.Line != s.Action {
		defer w.stopApplications(name, s.Warnings[i])()
		stepped = w.takeSteps(name, s.Warnings[i]) || stepped
	}

	if !stepped { // a repair in Oracle can take an hour to reach its API, so the command that follows it gets another try
		w.tried[c.Line]++
	}
	w.tried[name]++
	w.commandsRun++
	if c.Line == s.Action {
		w.actionsRun++
	}
	w.wantHarmless(c, func() { w.paste(name, s.Message, c) })
	return true
}

// commandsInWords returns the commands for the repairs that a message names without one. The manual has them under the same words.
func commandsInWords(name, message string) (all []mounttest.Command) {
	mount := shell.Mount(mountPath)
	add := func(pattern, line string) {
		if c, _ := mounttest.ParseCommand(line); regexp.MustCompile(pattern).MatchString(message) {
			all = append(all, c)
		}
	}

	add(`certificate \S+ is (imported|among the trusted)`, mount.Read("signers/fin/certificate"))
	if name != "" {
		add("request a rotation", mount.Write("rotate/"+name))
		add("accepts passwords again, release the hold", mount.Write("reconcile/"+name, "action=release"))
		add("retire the password", mount.Write("retire/"+name))
	}
	if strings.Contains(message, "If other users' passwords still work, follow the runbook") {
		all = append(all, changeCommand(name))
	}
	return all
}

// sensible returns the commands that a person would choose from. The person replaces a password only by the action, or if it fails for
// applications too, and turns on no schedule. Any other rotation is for a password that nobody knows, if the message says so.
func (w *world) sensible(name string, s status, commands []mounttest.Command) []mounttest.Command {
	rotates := func(c mounttest.Command) bool { return strings.HasPrefix(c.Path, "rotate/") }
	stores := func(c mounttest.Command) bool { return c.Secret != "" }
	user := w.readStatus("integrations/" + name).Username
	if s.ifUnknown() != "" && (s.Reason == "password_trouble" || w.failure(name) != nil || w.failsAfterRestart(name)) {
		choice := stores
		if strings.Contains(s.ifUnknown(), "a rotation") && !w.knows(user) && w.application != "copy" {
			choice = rotates
		}
		if i := slices.IndexFunc(commands, choice); i >= 0 && w.tried[commands[i].Line] < 2 {
			return commands[i : i+1]
		}
	}

	onlyIfFailing := strings.Contains(s.Message, "If applications still work, change nothing")
	return slices.DeleteFunc(commands, func(c mounttest.Command) bool {
		if c.Fields["signer"] == "SIGNER" { // there is none to name
			return true
		}
		if stores(c) && (c.Line != s.Action || onlyIfFailing) && w.failure(name) == nil {
			return true
		}
		return c.Line != s.Action && (rotates(c) || c.Fields["auto_rotate"] != nil)
	})
}

// failsAfterRestart reports whether an application would fail once it reads Vault again. After a restore, it may hold a newer password.
func (w *world) failsAfterRestart(name string) bool {
	return slices.ContainsFunc(w.apps, func(app *application) bool { return app.name == name && app.path == "creds" && !w.hasAccess(app) })
}

// knows reports whether a person has noted a password with which the user can sign in to Fusion, once the account is open.
func (w *world) knows(user string) bool {
	state, _ := w.pod.State(user)
	return !state.Expired && w.pod.HasPassword(user, w.known[user])
}

func removesPassword(c mounttest.Command) bool { return strings.HasPrefix(c.Path, "retire/") }

// stopReadingPassword leaves an integration only the applications that do not read creds/.
func (w *world) stopReadingPassword(name string) {
	w.apps = slices.DeleteFunc(w.apps, func(a *application) bool { return a.name == name && a.path == "creds" })
}

// retire moves the applications of an integration to tokens, and retires its password, with force if the error says so.
func (w *world) retire(name, path string) {
	w.stopReadingPassword(name)

	_, err := w.asPerson(write, path, nil)
	if err != nil && strings.Contains(err.Error(), "force=true") {
		_, err = w.asPerson(write, path, fields{"force": true})
	}
	w.repairDirectory(err)
}

// paste runs a command of the advice. The person follows up on what it prints, and supplies the secret that it asks for.
func (w *world) paste(name, message string, c mounttest.Command) {
	var secret string
	switch {
	case c.Line == changeCommand(name).Line:
		w.changePassword(name, message)
		return
	case c.Path == "signers/fin/certificate":
		if !w.ignoresSigner { // the status of an integration has this advice too
			w.importCertificate()
		}
		return
	case c.Operation == read && strings.Contains(message, "applications read tokens from"):
		w.stopReadingPassword(name) // the next round reads the status
		return
	case c.Operation == read:
		w.follow("", w.readStatus(c.Path))
		return
	case removesPassword(c):
		// The message says that the pod has ended password logins. If that is not so, no other message will move the pod's remaining
		// applications, and the events expect that either every integration has a password reader or none.
		if strings.Contains(message, "then run the command to retire the password") && !w.pod.Switches().PasswordLoginsEnded {
			w.apps = slices.DeleteFunc(w.apps, func(a *application) bool { return a.path == "creds" })
		}
		w.retire(name, c.Path)
		return
	case strings.HasPrefix(c.Path, "directories/") && c.Fields["password_set_time"] != nil: // Fusion's administrator looks the day up
		state, _ := w.pod.State(adminUser)
		c.Fields["password_set_time"] = state.PasswordSet.UTC().Format(time.DateOnly)
	case c.Secret == "client_secret" && name != "":
		w.storeSecret(name, message, c)
		return
	case c.Secret != "":
		secret = w.secretFor(name, message, c)
		c.Fields[c.Secret] = w.typed(secret)
	}

	answer, err := w.asPerson(c.Operation, c.Path, c.Fields)
	if err == nil && name != "" && c.Fields["action"] == "release" && c.Fields["count_reset"] == nil {
		w.followDenial(name, answer.Warnings)
	}
	if err != nil && c.Secret != "" && w.mistyped {
		w.takeMinutes(name)
		c.Fields[c.Secret] = w.typed(secret)
		_, err = w.asPerson(c.Operation, c.Path, c.Fields)
	}

	if err != nil && strings.Contains(err.Error(), "repeat the write with retry_refused=true") {
		_, err = w.asPerson(c.Operation, c.Path, mounttest.Merge(c.Fields, fields{"retry_refused": true}))
	}
	if err != nil && strings.Contains(err.Error(), "repeat the write with verify_connection=false") {
		_, err = w.asPerson(c.Operation, c.Path, mounttest.Merge(c.Fields, fields{"verify_connection": false}))
	}
	if err != nil && strings.Contains(err.Error(), "try again after") {
		w.tried[c.Line]--
	}

	if err == nil && c.Secret != "" && name != "" {
		w.correctPasswordDate(name)

		// A release that failed with another password is worth a new try.
		maps.DeleteFunc(w.tried, func(line string, _ int) bool { return strings.Contains(line, name+" action=release") })
		w.followUnlockWarning(name, answer)
	}
	if !strings.HasPrefix(c.Path, "directories/") { // otherwise the person has just followed that advice
		w.repairDirectory(err)
	}
}

// followUnlockWarning runs the release that a write prints if it has sent no login with a rejected password. The warning is only for a
// person who has unlocked the account since.
func (w *world) followUnlockWarning(name string, printed *api.Secret) {
	if printed == nil || !w.lastUnlock.After(w.readStatus("status/"+name).LastSuccess) {
		return
	}
	for _, text := range printed.Warnings {
		if strings.Contains(text, "if the account was unlocked since") {
			w.followPrinted(name, text)
		}
	}
}

// followDenial does what a release prints if it has sent no login, and the stored password is right. Working applications show that.
func (w *world) followDenial(name string, printed []string) {
	for _, text := range printed {
		if strings.Contains(text, "count_reset") && w.failure(name) == nil {
			w.followPrinted(name, text)
		}
	}
}

// followPrinted takes the steps in a command's output, and runs the first command that it names.
func (w *world) followPrinted(name, text string) {
	w.takeSteps(name, text)
	if commands := append(mounttest.CommandsIn(text), commandsInWords(name, text)...); len(commands) > 0 {
		w.commandsRun++
		w.paste(name, text, commands[0])
	}
}

// correctPasswordDate tells Vault the age of a password that was stored days after a person had set it, as docs/guarantees.md says.
// An identity domain shows the date by itself.
func (w *world) correctPasswordDate(name string) {
	state, _ := w.pod.State(w.readStatus("integrations/" + name).Username)
	if w.directory != "domain" && w.knows(state.Name) && time.Since(state.PasswordSet) > day {
		w.run(patch, "integrations/"+name, fields{"password_set_time": state.PasswordSet.Format(time.RFC3339)})
	}
}

// secretFor returns the secret that a command asks for. The person sets a new one in Oracle if the message says so, or nobody knows it.
func (w *world) secretFor(name, message string, c mounttest.Command) string {
	switch {
	case c.Secret == "client_secret":
		secret := fmt.Sprint("Secret-", w.rand.Uint32())
		w.must(w.pod.Domain.SetClientSecret("client", secret))
		return secret
	case strings.HasPrefix(c.Path, "directories/"):
		return w.setByHand(adminUser)
	}

	entry := w.readStatus("integrations/" + name)
	user := entry.Username
	if c.Secret == "standby_password" || c.Fields["account"] == "standby" {
		user = entry.StandbyUsername
	}

	if asksForNewPassword.MatchString(message) || !w.knows(user) {
		w.note("a password is set for %s", user)
		w.actOnAdvice(user)
		w.setByHand(user)
		w.takeMinutes(name)
	}

	for _, app := range w.apps {
		if app.copy.Username == user && updatesCopies.MatchString(message) {
			w.note("the copy of %s is updated", name)
			app.copy.Password, app.entered = w.known[user], time.Now()
		}
	}
	return w.known[user]
}

var (
	asksForNewPassword = regexp.MustCompile(`[Ss]et a new password|guides you through replacing the password`)
	updatesCopies      = regexp.MustCompile(`keep a copy|any copies`)
)

// run sends a request that may fail.
func (w *world) run(operation logical.Operation, path string, data fields) {
	_, err := w.asPerson(operation, path, data)
	w.repairDirectory(err)
}

// repairDirectory follows the advice of the directory that err names, if any.
func (w *world) repairDirectory(err error) {
	if directory := directoryInError.FindStringSubmatch(fmt.Sprint(err)); directory != nil {
		w.follow("", w.readStatus("directories/"+directory[1]))
	}
}

var directoryInError = regexp.MustCompile(`director(?:y |ies/)(fusion|domain)\b`)

// followError does what an error advises, and reports whether it advised anything.
func (w *world) followError(err error) bool {
	s := status{Message: err.Error()}
	if commands := mounttest.CommandsIn(s.Message); len(commands) > 0 {
		s.Action = commands[0].Line
	} else if strings.Contains(s.Message, "signers/fin/certificate") {
		s.Action = "vault read oracle-financials/signers/fin/certificate"
	}
	return w.follow("", s)
}

// setByHand sets a password in Oracle as a person who notes it, and returns it.
func (w *world) setByHand(user string) string {
	for _, name := range names {
		if slices.Contains(usersOf(name), user) {
			w.byHand[name]++
		}
	}
	w.known[user] = w.setByStranger(user)
	return w.known[user]
}

// setByStranger sets a password in Oracle that no operator learns, and returns it.
func (w *world) setByStranger(user string) string {
	password := fmt.Sprint("By-Hand-", w.rand.Uint32())
	w.must(w.pod.SetPassword(user, password))
	w.advance(w.pod.Switches().PasswordDelay)
	return password
}

func (w *world) importCertificate() {
	c := w.readStatus("signers/fin/certificate")
	_ = w.pod.Domain.ImportCertificate(c.Alias, []byte(c.Certificate)) // it may already be imported
	_ = w.pod.Domain.AssignCertificate("app", c.Alias, []byte(c.Certificate))
	_, _ = w.asPerson(write, "signers/fin/check", nil)
}
