//go:build sim

package sequences_test

import (
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
)

// This file decodes the passwords and rotations in storage. The JSON names are those of the storage format.

// storedUser holds all stored passwords of one user.
type storedUser struct {
	Username   string `json:"username"`
	Password   string `json:"password"`
	LoggedIn   bool   `json:"logged_in"`
	Previous   string `json:"previous"`
	Candidates []struct {
		Password string    `json:"password"`
		Deadline time.Time `json:"deadline"`
	} `json:"candidates"`
}

// storedProgress is a rotation in progress.
type storedProgress struct {
	Phase     string    `json:"phase"`
	Password  string    `json:"password"`
	Served    bool      `json:"served"`
	Deadline  time.Time `json:"deadline"`
	By        string    `json:"by"`
	Refusals  int       `json:"refusals"`
	RefusedAt time.Time `json:"refused_at"`
}

// isSame reports whether a write left the password change as it was before.
func (t *storedProgress) isSame(before *storedProgress) bool {
	return before != nil && t.Phase == before.Phase && t.Password == before.Password && t.Deadline.Equal(before.Deadline)
}

type storedRotation struct {
	Turn       *storedProgress `json:"turn"`
	Error      string          `json:"error"`
	VerifiedBy string          `json:"proven_by"`
	Retry      struct {
		Failures int  `json:"failures"`
		Stopped  bool `json:"stopped"`
	} `json:"retry"`
}

// storedIntegration is the entry of the integration.
type storedIntegration struct {
	ID string `json:"id"`
	storedUser
	Standby       *storedUser    `json:"standby"`
	Rotation      storedRotation `json:"rotation"`
	Version       int            `json:"credential_version"`
	BecameCurrent time.Time      `json:"became_current"`
	Directory     string         `json:"directory"`
	SelfManaged   bool           `json:"self_managed"`
	PausedUntil   time.Time      `json:"paused_until"`
}

// storedDirectory is the entry of the directory.
type storedDirectory struct {
	Kind       string         `json:"type"`
	User       string         `json:"user"`
	Secret     string         `json:"secret"`
	Previous   string         `json:"previous"`
	Allowed    []string       `json:"allowed_usernames"`
	Rotation   storedRotation `json:"rotation"`
	Candidates []struct {
		Password string `json:"password"`
	} `json:"candidates"`
}

func integrationIn(entry *logical.StorageEntry) (stored storedIntegration, found bool) {
	return stored, entry != nil && entry.Key == "integration/gl" && entry.DecodeJSON(&stored) == nil
}

func directoryIn(entry *logical.StorageEntry) (stored storedDirectory, found bool) {
	return stored, entry != nil && entry.Key == "directory/d" && entry.DecodeJSON(&stored) == nil
}

// integration returns the stored integration gl, and whether it exists.
func (w *world) integration() (storedIntegration, bool) {
	return integrationIn(w.peek("integration/gl"))
}

// directoryEntry returns the stored directory d, and whether it exists.
func (w *world) directoryEntry() (storedDirectory, bool) { return directoryIn(w.peek("directory/d")) }

// phase returns the phase of the rotation.
func (r storedRotation) phase() string {
	if r.Turn == nil {
		return "idle"
	}
	return r.Turn.Phase
}

// rotating returns the account that a rotation changes. For a pair that is the standby.
func (s storedIntegration) rotating() storedUser {
	if s.Standby != nil {
		return *s.Standby
	}
	return s.storedUser
}

// users returns the integration's accounts, the current one first.
func (s storedIntegration) users() []storedUser {
	if s.Standby != nil {
		return []storedUser{s.storedUser, *s.Standby}
	}
	return []storedUser{s.storedUser}
}

// allPasswords returns the user's current, previous and candidate passwords.
func (k storedUser) allPasswords() []string {
	all := []string{k.Password, k.Previous}
	for _, candidate := range k.Candidates {
		all = append(all, candidate.Password)
	}
	return all
}

// storedFor returns all stored passwords of a user, the current one, and the user's rotation in progress. found is false if no
// entry has that user.
func (w *world) storedFor(name string) (passwords []string, current string, turn *storedProgress, found bool) {
	if stored, exists := w.integration(); exists {
		for _, keys := range stored.users() {
			if !strings.EqualFold(keys.Username, name) {
				continue
			}
			passwords, current = keys.allPasswords(), keys.Password
			if strings.EqualFold(stored.rotating().Username, name) {
				turn = stored.Rotation.Turn
			}
			found = true
		}
	}

	if stored, exists := w.directoryEntry(); exists && stored.User == name && stored.Kind == fusionDirectory {
		passwords = []string{stored.Secret, stored.Previous}
		current = stored.Secret
		turn = stored.Rotation.Turn
		found = true
		for _, candidate := range stored.Candidates {
			passwords = append(passwords, candidate.Password)
		}
	}

	if turn != nil {
		passwords = append(passwords, turn.Password)
	}
	return slices.DeleteFunc(passwords, func(p string) bool { return p == "" }), current, turn, found
}

// storedPassword returns the password with which the engine checks the user.
func (w *world) storedPassword(name string) string {
	_, current, _, _ := w.storedFor(name)
	return current
}

// settles reports whether a login with this password settles a rotation, or tries a password that Oracle may have set late.
func (w *world) settles(name, password string) bool {
	passwords, current, turn, found := w.storedFor(name)
	open := turn != nil && turn.Phase != "prepared"
	return found && (open || password != current) && slices.Contains(passwords, password)
}

// verifiesOperatorRotation reports whether a login with this password verifies a rotation that an operator started.
func (w *world) verifiesOperatorRotation(name, password string) bool {
	_, current, turn, found := w.storedFor(name)
	return found && turn != nil && turn.By == "person" && (turn.Password == password || turn.Served && current == password)
}

// phase returns the phase of the integration's rotation.
func (w *world) phase() string {
	stored, _ := w.integration()
	return stored.Rotation.phase()
}
