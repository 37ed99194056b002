package crashes_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// storedUser holds all stored passwords of one user.
type storedUser struct {
	Username   string            `json:"username"`
	Password   string            `json:"password"`
	Previous   string            `json:"previous"`
	Candidates []storedCandidate `json:"candidates"`
}

type storedCandidate struct {
	Password string    `json:"password"`
	Deadline time.Time `json:"deadline"`
}

// storedEntry holds the fields of an integration or a directory that concern rotations.
type storedEntry struct {
	storedUser
	User     string      `json:"user"`   // of a directory
	Secret   string      `json:"secret"` // of a directory
	Standby  *storedUser `json:"standby"`
	Rotation struct {
		Turn struct {
			Phase    account.RotationPhase `json:"phase"`
			Password string                `json:"password"`
			Deadline time.Time             `json:"deadline"`
		} `json:"turn"`
	} `json:"rotation"`
}

// readEntry reads an entry directly from storage. It returns the entry, its JSON, and whether it exists.
func (tr *trial) readEntry(key string) (storedEntry, string, bool) {
	var h storedEntry
	entry, err := tr.base.Get(context.Background(), key)
	if err != nil || entry == nil || json.Unmarshal(entry.Value, &h) != nil {
		return h, "", false
	}
	if h.User != "" {
		h.Username, h.Password = h.User, h.Secret
	}
	return h, string(entry.Value), true
}

// failf records a broken promise.
func (tr *trial) failf(format string, values ...any) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.failures = append(tr.failures, fmt.Sprintf("%v: ", time.Since(tr.began).Round(time.Second))+fmt.Sprintf(format, values...))
}

// checkInvariants checks what must hold at every instant: each user's valid password is stored, nobody is locked, and the
// password that applications read of a pair logs in.
func (tr *trial) checkInvariants(when string) {
	for _, key := range []string{"integration/gl", "directory/idm"} {
		// A rotation may run beside this check. The entry is from the same instant as the passwords only if they are the same afterwards.
		live := tr.livePasswords()
		h, text, found := tr.readEntry(key)
		for after := tr.livePasswords(); !maps.Equal(live, after); after = tr.livePasswords() {
			live = after
			h, text, found = tr.readEntry(key)
		}
		if !found {
			continue
		}

		users := []string{h.Username}
		if h.Standby != nil {
			users = append(users, h.Standby.Username)
			if current := live[h.Username]; current.text != h.Password && !current.byHand {
				tr.failf("%s: what applications read of the pair does not log in", when)
			}
		}

		for _, name := range users {
			tr.checkUser(name, live[name], text, when)
		}
	}
}

func (tr *trial) checkUser(name string, live livePassword, text, when string) {
	state, err := tr.pod().State(name)
	if err != nil {
		return // it is a client of the domain, not a user
	}
	if state.Locks > 0 && !tr.locked {
		tr.failf("%s: %s is locked", when, name)
	}

	if live.text == "" {
		tr.failf("%s: nobody knows the password of %s", when, name)
	} else if !strings.Contains(text, `"`+live.text+`"`) && !live.byHand {
		tr.failf("%s: the live password of %s is not stored", when, name)
	}
}

// problem returns what keeps the mount from being healthy and idle, or "" if nothing does.
func (tr *trial) problem() string {
	status := tr.Read("status/gl")
	h, _, _ := tr.readEntry("integration/gl")
	switch {
	case status["rotation_phase"] != "idle", !mounttest.LoginAccepted(status):
		return fmt.Sprintf("rotation_phase %v, %v (%v): %v", status["rotation_phase"], status["state"], status["reason"], status["message"])
	case !tr.pod().HasPassword(h.Username, h.Password):
		return "what applications read does not log in"
	case h.Standby != nil && !tr.pod().HasPassword(h.Standby.Username, h.Standby.Password):
		return "the stored password of the standby does not log in"
	case h.Standby != nil && !mounttest.LoginAccepted(status["standby"].(map[string]any)):
		return fmt.Sprintf("the standby is %v", status["standby"])
	}

	if d, _, found := tr.readEntry("directory/idm"); found && tr.way != mounttest.ThroughDomain {
		shown := tr.Read("directories/idm")
		if !tr.pod().HasPassword(d.Username, d.Password) || shown["rotation_phase"] != "idle" || shown["state"] != "ok" {
			return fmt.Sprintf("the directory is %v, rotation_phase %v", shown["state"], shown["rotation_phase"])
		}
	}
	return ""
}

// firstFailure returns the first broken promise and the number of failures, or "" if there were none.
func (tr *trial) firstFailure() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if len(tr.failures) == 0 {
		return ""
	}
	return fmt.Sprintf("%s (%d in all)", tr.failures[0], len(tr.failures))
}

// target returns the account that a rotation changes.
func (h storedEntry) target() storedUser {
	if h.Standby != nil {
		return *h.Standby
	}
	return h.storedUser
}
