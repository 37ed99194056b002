package rotation_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// password returns the password with this name, and makes one up if there is none.
func (f *fixture) password(name string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	for password, known := range f.names {
		if known == name {
			return password
		}
	}
	password := "Horse-9-" + name
	f.names[password] = name
	return password
}

// name returns the name of a password, and gives an unknown one the next of "new1", "new2", ….
func (f *fixture) name(password string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.names[password] == "" {
		f.drawn++
		f.names[password] = fmt.Sprint("new", f.drawn)
	}
	return f.names[password]
}

// load decodes a stored value, if there is one. Any goroutine may call it.
func (f *fixture) load(key string, value any) {
	stored, err := f.storage.Inner.Get(context.Background(), key)
	if stored != nil {
		err = stored.DecodeJSON(value)
	}
	if err != nil {
		f.t.Errorf("read %s: %v", key, err)
	}
}

// overwrite changes a stored value without telling the engine, as another process would.
func (f *fixture) overwrite(key string, change func(stored fields)) {
	var stored fields
	f.load(key, &stored)
	change(stored)
	entry, err := logical.StorageEntryJSON(key, stored)
	f.must(err)
	f.must(f.storage.Inner.Put(context.Background(), entry))
}

// overwriteFields is like overwrite, but sets the given fields.
func (f *fixture) overwriteFields(key string, changed fields) {
	f.overwrite(key, func(stored fields) { maps.Copy(stored, changed) })
}

// findLedger returns the storage key and the content of the login ledger of a user or client. The key is empty if there is no ledger.
func (f *fixture) findLedger(user string) (string, lockout.Ledger) {
	keys, err := logical.CollectKeys(context.Background(), f.storage.Inner)
	f.must(err)
	for _, key := range keys {
		entry, err := f.storage.Inner.Get(context.Background(), key)
		f.must(err)
		if id, ledger, ok := mounttest.DecodeLedger(entry); ok && strings.EqualFold(mounttest.UserOf(id), user) {
			return key, ledger
		}
	}
	return "", lockout.Ledger{}
}

func (f *fixture) ledger(user string) lockout.Ledger {
	_, ledger := f.findLedger(user)
	return ledger
}

// editLedger changes a stored ledger without telling the engine.
func (f *fixture) editLedger(user string, change func(*lockout.Ledger)) {
	key, ledger := f.findLedger(user)
	change(&ledger)
	f.overwriteFields(key, fields{"ledger": ledger})
}

type storedPasswords struct {
	Password      string
	LoggedIn      bool  `json:"logged_in"`
	LoginRevision int64 `json:"basis"`
	Previous      string
	Candidates    []struct{ Password string }
}

type storedEntry struct {
	storedPasswords
	Secret   string // a directory's password
	Standby  *storedPasswords
	Rotation struct {
		Error string
		Turn  struct{ Phase, Password string }
	}
}

func (f *fixture) stored() storedEntry {
	var e storedEntry
	f.load(f.key, &e)
	e.Password = cmp.Or(e.Password, e.Secret)
	return e
}

// state describes the stored entry, as in "sent new1 | old previous=older kept=k1 | answer_lost": the phase and the pending
// password, the current account, the standby if there is one, and the last error. "?" marks a password that has not logged in.
func (f *fixture) state() string {
	e := f.stored()
	parts := []string{cmp.Or(e.Rotation.Turn.Phase, idle)}
	if pending := e.Rotation.Turn.Password; pending != "" {
		parts[0] += " " + f.name(pending)
	}

	for _, p := range []*storedPasswords{&e.storedPasswords, e.Standby} {
		if p == nil {
			continue
		}
		text := f.name(p.Password)
		if !p.LoggedIn {
			text += "?"
		}

		if p.Previous != "" {
			text += " previous=" + f.name(p.Previous)
		}
		for _, c := range p.Candidates {
			text += " kept=" + f.name(c.Password)
		}
		parts = append(parts, text)
	}

	if e.Rotation.Error != "" {
		parts = append(parts, e.Rotation.Error)
	}
	return strings.Join(parts, " | ")
}
