//go:build sim

package installation_test

import (
	"cmp"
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

func (w *world) asPerson(operation logical.Operation, path string, data fields) (*api.Secret, error) {
	if !slices.ContainsFunc(rights(), func(r *regexp.Regexp) bool { return r.MatchString(string(operation) + " " + path) }) {
		w.fail("guarantee 3: no shipped policy allows %s %s", operation, path)
	}
	secret, err := w.request(w.t.Context(), operation, path, data)
	if refusal := new(api.ResponseError); errors.As(err, &refusal) {
		err = errors.New(refusal.Errors[0])
	}
	if operation != read {
		w.note("%s %s %v: %v", operation, path, slices.Sorted(maps.Keys(data)), cmp.Or(err, errors.New("done")))
	}
	return secret, err
}

// A status holds the fields that operators read of an integration, a directory, a signer or a certificate.
type status struct {
	State, Severity, Reason, Message, Alias, Certificate, Username string
	StandbyUsername                                                string    `json:"standby_username"`
	NextRotation                                                   time.Time `json:"next_rotation_time"`
	LastSuccess                                                    time.Time `json:"last_success_time"`
	Version                                                        int       `json:"credential_version"`
	Warnings                                                       []string
	Standby                                                        *status
}

func (w *world) readStatus(path string) (s status) {
	secret, err := w.asPerson(read, path, nil)
	w.must(err)
	w.decode(secret, &s)
	return s
}

func (w *world) decode(secret *api.Secret, into any) {
	text, _ := json.Marshal(secret.Data)
	w.must(json.Unmarshal(text, into))
}

// attend does what the status of an integration advises.
func (w *world) attend(name string) {
	if s := w.readStatus("status/" + name); s.Severity != "ok" {
		w.follow(name, s.Message)
	}
}

// An advice is a phrase in messages, and what a person does on reading it. do reports false if it does not apply.
type advice struct {
	phrase *regexp.Regexp
	do     func(w *world, name string, match []string) bool
}

// afterUnlock matches advice that applies only to a person who has unlocked the account.
var afterUnlock = regexp.MustCompile(`If you only had to unlock[^.]*`)

const unlocked = " unlocked"

// follow carries out the first advice in a message that applies. It prefers advice that it has tried less often.
func (w *world) follow(name, message string) bool {
	type found struct {
		advice
		at    int
		match []string
	}
	if w.tried[name+unlocked] == 0 {
		message = afterUnlock.ReplaceAllString(message, "")
	}
	if w.pod.Switches().PasswordLoginsEnded && w.tried[name] > 0 { // after a failed repair, the operator learns that from Oracle
		message = message[max(0, strings.Index(message, "If Oracle has ended")):]
	}
	var all []found
	for _, a := range advices {
		for _, match := range a.phrase.FindAllStringSubmatch(message, -1) {
			all = append(all, found{a, strings.Index(message, match[0]), match})
		}
	}
	slices.SortFunc(all, func(a, b found) int { return cmp.Or(w.tried[name+a.match[0]]-w.tried[name+b.match[0]], a.at-b.at) })
	for _, f := range all {
		if f.do(w, name, f.match) {
			w.tried[name+f.match[0]]++
			w.tried[name]++
			return true
		}
	}
	return false
}

// run carries out a command. If it fails and names a directory, the person reads that.
func (w *world) run(operation logical.Operation, path string, data fields) bool {
	if _, err := w.asPerson(operation, path, data); err != nil {
		w.follow("", regexp.MustCompile(`read directories/\w+`).FindString(err.Error()))
	}
	return true
}

func arguments(text string) fields {
	data := fields{}
	for argument := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(argument, "=")
		data[key] = value
	}
	return data
}

func (w *world) setByHand(user string) string {
	w.byHand++
	password := fmt.Sprint("By-Hand-", w.rand.Uint32())
	w.must(w.pod.SetPassword(user, password))
	w.advance(w.pod.Switches().PasswordDelay)
	return password
}

func (w *world) importCertificate() {
	c := w.readStatus("signers/fin/certificate")
	_ = w.pod.Domain.ImportCertificate(c.Alias, []byte(c.Certificate)) // it may already be imported
	_ = w.pod.Domain.AssignCertificate("app", c.Alias, []byte(c.Certificate))
	w.run(write, "signers/fin/check", nil)
}

// repairAccounts unlocks and activates an integration's users in Oracle, and reports whether one needed it.
func (w *world) repairAccounts(name string, _ []string) (needed bool) {
	for _, user := range usersOf(strings.TrimSuffix(name, " standby")) {
		if s, _ := w.pod.State(user); s.Locked || s.Disabled {
			w.note("%s is unlocked and activated", user)
			w.must(errors.Join(w.pod.Unlock(user), w.pod.Enable(user)))
			needed, w.tried[name+unlocked] = true, 1
		}
	}
	return needed
}

// clearFailedLogins makes Oracle count the failed logins of an integration's users from 0 again, and reports whether one had any.
func (w *world) clearFailedLogins(name string, _ []string) (needed bool) {
	for _, user := range usersOf(strings.TrimSuffix(name, " standby")) {
		if s, _ := w.pod.State(user); s.FailedInARow >= 4 {
			w.note("%s is locked and unlocked", user)
			w.adminLocks[user]++
			w.must(errors.Join(w.pod.Lock(user), w.pod.Unlock(user)))
			needed = true
		}
	}
	return needed
}

var advices []advice

func init() {
	const assignments = `((?: \w+=(?:[\w:/]*\w)?)*)`
	add := func(phrase string, do func(*world, string, []string) bool) {
		advices = append(advices, advice{regexp.MustCompile(phrase), do})
	}
	add(`The engine rotates it at|is being imported|the engine logs in (at|with)`, func(*world, string, []string) bool { return true })
	add(`read ((?:signers|directories)/\w+)`, func(w *world, _ string, m []string) bool { return w.follow("", w.readStatus(m[1]).Message) })
	add(`read standby in`, func(w *world, name string, _ []string) bool {
		return w.follow(name+" standby", w.readStatus("status/"+name).Standby.Message)
	})
	const command = `(?:[Ww]rite|one:) ((?:rotate|check|reconcile)/\w+|directories/\w+/\w+|signers/\w+/check|release)`
	add(command+assignments, func(w *world, _ string, m []string) bool {
		return w.run(write, m[1], arguments(m[2]))
	})
	add(`[Ww]rite (reconcile/\w+)`+assignments+` count_reset=true`, func(w *world, _ string, m []string) bool {
		return w.run(write, m[1], arguments(m[2]+" count_reset=true"))
	})
	add(`one: (reconcile/\w+(?: account=standby)?) .* use_current`, func(w *world, _ string, m []string) bool {
		path, account, _ := strings.Cut(m[1], " ")
		return w.run(write, path, arguments(account+" action=use_current"))
	})
	add(`unlock the user|Look at the account|active and not locked|the user is active`, (*world).repairAccounts)
	add(`unlock the account or sign in once`, (*world).clearFailedLogins)
	add(`[Ww]rite (?:it|the right password|the new one) to (integrations/\w+)( as standby_password)?`, func(w *world, _ string, m []string) bool {
		if m[2] != "" {
			return w.run(patch, m[1], fields{"standby_password": w.setByHand(w.readStatus(m[1]).StandbyUsername)})
		}
		return w.run(patch, m[1], fields{"password": w.setByHand(w.readStatus(m[1]).Username)})
	})
	add(`[Ww]rite the right secret to directories/(\w+)`, func(w *world, _ string, m []string) bool {
		if m[1] == "fusion" {
			return w.run(patch, "directories/fusion", fields{"password": w.setByHand(adminUser)})
		}
		secret := fmt.Sprint("Secret-", w.rand.Uint32())
		w.must(w.pod.Domain.SetClientSecret("client", secret))
		return w.run(patch, "directories/domain", fields{"client_secret": secret})
	})
	add(`signers/fin/certificate`, func(w *world, _ string, _ []string) bool {
		w.importCertificate()
		return true
	})
	add(`the application is active`, func(w *world, _ string, _ []string) bool {
		return !w.pod.Domain.Applications()[0].Active && w.pod.Domain.SetApplicationActive("app", true) == nil
	})
	add(`patch (\S+) (disabled=false)`, func(w *world, _ string, m []string) bool { return w.run(patch, m[1], arguments(m[2])) })
	add(`signer's allowed_usernames`, func(w *world, _ string, _ []string) bool {
		return w.run(patch, "signers/fin", fields{"allowed_usernames": "API_*"})
	})
	add(`[Ll]et applications read token/.* vault patch oracle-financials/(\S+)`+assignments, func(w *world, name string, m []string) bool {
		if !w.pod.Switches().PasswordLoginsEnded {
			return false
		}
		w.apps = slices.DeleteFunc(w.apps, func(a *application) bool { return a.name == name && a.path == "creds" })
		return w.run(patch, m[1], arguments(m[2]))
	})
}
