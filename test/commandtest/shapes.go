package commandtest

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A Shape is what an integration holds, and what it held before.
type Shape string

// The shapes.
const (
	Single          Shape = "single"
	Pair            Shape = "pair"             // both accounts have been served
	EndedPair       Shape = "ended-pair"       // a pair after standby_username=null
	TokensOnly      Shape = "tokens-only"      // it has never had a password
	Retired         Shape = "retired"          // its password was removed from Vault, and still logs in
	RetiredPair     Shape = "retired-pair"     // likewise, with two passwords
	InvalidatedPair Shape = "invalidated-pair" // a pair that was retired and invalidated
	ReplacedUser    Shape = "replaced-user"    // it served another user before replace_user=true
	Disabled        Shape = "disabled"         // a single account with disabled=true
)

// A Way is how an integration's password is set.
type Way string

// The ways. The first two are also the names of directories.
const (
	Domain      Way = "domain"
	Fusion      Way = "fusion"
	SelfManaged Way = "self-managed"
	ByHand      Way = "by-hand"
)

// A Cell is a kind of integration: one combination of a Shape and a Way.
type Cell struct {
	Shape Shape
	Way   Way
}

// Cells returns each combination that can be configured: a pair needs a directory, and self_managed needs a password.
func Cells() []Cell {
	var cells []Cell
	for _, shape := range []Shape{Single, Pair, EndedPair, TokensOnly, Retired, RetiredPair, InvalidatedPair, ReplacedUser, Disabled} {
		for _, way := range []Way{Domain, Fusion, SelfManaged, ByHand} {
			c := Cell{shape, way}
			if (shape != Pair || c.hasDirectory()) && (way != SelfManaged || c.hasPassword()) {
				cells = append(cells, c)
			}
		}
	}
	return cells
}

func (c Cell) String() string { return string(c.Shape) + "." + string(c.Way) }

func (c Cell) hasDirectory() bool { return c.Way == Domain || c.Way == Fusion }

// directory returns the name of the directory, or "" if there is none.
func (c Cell) directory() string {
	if c.hasDirectory() {
		return string(c.Way)
	}
	return ""
}

func (c Cell) hasPassword() bool {
	return !slices.Contains([]Shape{TokensOnly, Retired, RetiredPair, InvalidatedPair}, c.Shape)
}

func (c Cell) beganAsPair() bool {
	return slices.Contains([]Shape{Pair, EndedPair, RetiredPair, InvalidatedPair}, c.Shape)
}

// A login is an Oracle user with a password.
type login struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

// An integration holds what the test knows about one integration.
type integration struct {
	Cell
	name                    string
	first, second, replaced string // its Oracle users; the last two are empty if the shape has none
	signs, disabled         bool

	served   []login // everything that creds/ has served
	leaked   []login // what creds/ served before the command
	previous login   // what creds/ served last before the command
	planted  []login // what somebody else set in Oracle
	imported []login // the user and the standby user in the file for import

	result        result   // of the last run
	changesBefore int      // the number of passwords that the engine had changed before the command
	overdue       []string // the users whose password was beyond the age limit before the command
}

func (it *integration) users() []string {
	return slices.DeleteFunc([]string{it.first, it.second, it.replaced}, func(user string) bool { return user == "" })
}

// create adds the users to the pod, and takes an integration through the history of its shape. The history of a pair needs
// a directory that works, whatever the Way is.
func (w *world) create(c Cell) *integration {
	prefix := fmt.Sprintf("API_%02d_", len(w.integrations))
	it := &integration{Cell: c, name: c.String(), first: prefix + "A"}
	it.signs = !c.hasPassword() || w.command.is("retire") || w.rand.IntN(2) == 0
	path := "integrations/" + it.name
	entry := fields{"server_url": w.URL, "ca_cert": w.CACert, "policy": policy, "username": it.first}
	entry["directory"] = c.directory()
	if c.Shape != TokensOnly {
		entry["password"], entry["password_set_time"] = firstPassword, stamp(time.Now())
	}

	if it.signs {
		entry["signer"] = signer
	}

	if c.beganAsPair() {
		it.second = prefix + "B"
		entry["standby_username"], entry["standby_password"] = it.second, firstPassword
		entry["directory"] = pick(w, Domain, Fusion)
		if w.behaviour.separateDomain {
			entry["directory"] = Fusion
		}
	}

	if c.Shape == ReplacedUser {
		it.replaced = prefix + "OLD"
		entry["username"] = it.replaced
	}
	for _, user := range it.users() {
		w.must(w.Pod.AddUser(oraclesim.User{Name: user, Password: firstPassword, IdentityAdmin: c.Way == SelfManaged}))
	}

	w.write(path, entry)
	w.readCreds(it)

	if c.beganAsPair() {
		w.write("rotate/"+it.name, nil)
		w.check(it) // verifies the tokens of the other user
		w.readCreds(it)
	}

	w.reshape(it)
	if c.beganAsPair() {
		w.patch(path, fields{"directory": c.directory()})
	}
	if c.Way == SelfManaged {
		w.patch(path, fields{"self_managed": true, "accept_broad_privilege": true})
	}
	return it
}

func (w *world) reshape(it *integration) {
	switch path := "integrations/" + it.name; it.Shape {
	case Single, Pair, TokensOnly:
	case EndedPair:
		w.patch(path, fields{"standby_username": nil, "standby_password": nil, "replace_user": true})
	case Retired, RetiredPair, InvalidatedPair:
		w.write("retire/"+it.name, fields{"force": true, "invalidate": it.Shape == InvalidatedPair})
	case ReplacedUser:
		w.patch(path, fields{"username": it.first, "password": firstPassword, "password_set_time": stamp(time.Now()), "replace_user": true})
		w.readCreds(it)

	case Disabled:
		w.patch(path, fields{"disabled": true})
		it.disabled = true
	}
}

// plantPasswords gives each user another password, as an intruder or the refresh of a pod does. A check may have noticed it.
func plantPasswords(w *world, it *integration) {
	for _, user := range it.users() {
		it.planted = append(it.planted, login{user, "Planted-Horse-2"})
		w.must(w.Pod.SetPassword(user, "Planted-Horse-2"))
	}
	if w.rand.IntN(2) == 0 {
		w.check(it)
	}
}

// logInBystander shows the engine that the pod accepts passwords. Otherwise a planted password can look exactly like the end of password
// logins, after which an invalidation needs no proof.
func (w *world) logInBystander() {
	const user = "BYSTANDER"
	w.must(w.Pod.AddUser(oraclesim.User{Name: user, Password: firstPassword}))
	w.write("integrations/bystander", fields{"server_url": w.URL, "ca_cert": w.CACert, "username": user, "password": firstPassword})
}

// stopReading lets the applications read tokens instead of the password, until retire no longer skips it.
func stopReading(w *world, _ *integration) {
	readTokens := func() {
		for _, each := range w.integrations { // a wait outlasts the reads of the others too
			w.readServed(each, "token/")
		}
	}

	readTokens()
	if w.Pass == nil {
		return
	}
	for range 2 {
		w.Pass(18 * day)
		readTokens()
	}
}

// permitMove permits the move to the pod's new address, and closes the old one.
func permitMove(w *world, _ *integration) {
	w.write("moves/pod", fields{"server_url": w.URL, "new_server_url": w.NewURL})
	if w.CloseURL != nil {
		w.CloseURL()
	}
}

// holdLogins lets the pod refuse the right password or token during one check. It stops the schedule meanwhile, because refused tokens
// make another check due, and with a fourth failure a release needs count_reset.
func holdLogins(w *world, it *integration) {
	w.write("config", fields{"disable_automated_sweep": true})
	defer w.write("config", fields{"disable_automated_sweep": false})
	w.must(w.Pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusUnauthorized, User: w.readEntry(it).Username}))
	w.check(it)
	w.Pod.ClearFaults()
	if s := w.readStatus(it); !s.Held && s.Token.Reason != "token_refused" {
		w.t.Fatalf("%s is not held after a refusal: %+v", it.name, s)
	}
}

// deleteEntry deletes the integration, and lists its working logins in the file for import.
func deleteEntry(w *world, it *integration) {
	for _, user := range w.readEntry(it).users() {
		row := login{Username: user}
		if i := slices.IndexFunc(it.served, func(l login) bool { return l.Username == user && w.works(l) }); i >= 0 && it.hasPassword() {
			row = it.served[i]
		}
		it.imported = append(it.imported, row)
	}

	_, err := w.Vault.Logical().DeleteWithData(w.Mount+"/integrations/"+it.name, map[string][]string{"force": {"true"}})
	w.must(err)
	it.disabled = false
	if !it.hasPassword() { // the new integration will never have had a password
		it.served, it.overdue = nil, nil
	}
}

// changeByHand sets a new password in Oracle and in the file for import. A check finds that the stored one is refused.
func changeByHand(w *world, it *integration) {
	changed := login{w.readEntry(it).Username, "Changed-Horse-3"}
	w.must(w.Pod.SetPassword(changed.Username, changed.Password))
	it.imported = []login{changed}
	w.check(it)
}

// importFile writes a CSV file for import, and returns its path. The file claims that every password is new. It has columns for
// passwords only if the first integration has one to import.
func (w *world) importFile(batch []*integration) string {
	rows := [][]string{{
		"name", "server_url", "ca_cert", "policy", "directory", "signer",
		"username", "password", "password_set_time", "standby_username", "standby_password",
	}}

	for _, it := range batch {
		var itsSigner string
		if it.signs {
			itsSigner = signer
		}
		user, standby := it.imported[0], login{}
		if len(it.imported) > 1 {
			standby = it.imported[1]
		}

		rows = append(rows, []string{
			it.name, w.URL, w.CACert, policy, it.directory(), itsSigner,
			user.Username, user.Password, stamp(w.cutoff), standby.Username, standby.Password,
		})
	}

	var text bytes.Buffer
	for i := range rows {
		if batch[0].imported[0].Password == "" {
			rows[i] = rows[i][:slices.Index(rows[0], "username")+1]
		}
	}

	w.must(csv.NewWriter(&text).WriteAll(rows))
	path := filepath.Join(w.t.TempDir(), "users.csv")
	w.must(os.WriteFile(path, text.Bytes(), 0o600))
	return path
}
