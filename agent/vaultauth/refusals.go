package vaultauth

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/natefinch/atomic"

	"vault-plugin-secrets-oracle-financials/internal/clock"
)

// The defaults of Vault's user lockout. Five consecutive refused secret IDs, from any client, lock an AppRole role for 15 minutes.
// A successful login, or 15 minutes without a refusal, resets the count.
const (
	lockoutThreshold = 5
	lockoutReset     = 15 * time.Minute
)

// The agent's own limits on refused logins.
const (
	// resetDelay is the wait after which Vault has reset its count of failed logins. The extra minute allows for clock differences.
	resetDelay = lockoutReset + time.Minute
	// maxRefusals is the number of consecutive refused logins after which the agent waits for resetDelay. It is below lockoutThreshold, to
	// leave attempts for other clients of the role.
	maxRefusals = 3
	// sameSecretDelay is the wait before a refused secret ID is sent again. It lets up to four agents share an outdated secret ID
	// without locking their role. Each agent is refused at most once per sameSecretDelay, which is four times resetDelay. However the
	// four refusals are spaced, they leave a pause of at least resetDelay. Vault resets its count during that pause, so the count never
	// reaches five.
	sameSecretDelay = (lockoutThreshold - 1) * resetDelay
)

// refusals counts consecutive refused logins.
type refusals struct {
	InARow         int       `json:"in_a_row"`
	Last           time.Time `json:"last_time"`
	CredentialHash string    `json:"shown"` // shortHash of the last refused credentials
}

func (r refusals) afterRefusal(now time.Time, hash string) refusals {
	if now.Sub(r.Last) >= resetDelay {
		r.InARow = 0
	}
	return refusals{InARow: r.InARow + 1, Last: now, CredentialHash: hash}
}

// nextLoginAt returns the earliest time at which the agent may log in again. The hash identifies the credentials that it would send.
func (r refusals) nextLoginAt(now time.Time, hash string) time.Time {
	switch {
	case r.InARow == 0, r.Last.After(now): // ignore a refusal dated in the future: the clock was set back
		return now
	case r.CredentialHash == hash:
		return r.Last.Add(sameSecretDelay)
	case r.InARow >= maxRefusals:
		return r.Last.Add(resetDelay)
	}
	return now
}

// shortHash returns the first two bytes of a secret's hash, in hex. Two bytes show that the secret changed, but cannot identify it.
func shortHash(hash [sha256.Size]byte) string { return hex.EncodeToString(hash[:2]) }

// refusalStore stores the refused logins of one AppRole role in a file. Otherwise an agent that restarts often would lose count and lock
// the role.
type refusalStore struct {
	file     string   // path of the file, or empty to keep the refusals only in memory
	inMemory refusals // used instead of the file if no path is set
}

// read returns the stored refusals. A missing or unreadable file counts as no refusals.
func (s *refusalStore) read() refusals {
	if s.file == "" {
		return s.inMemory
	}
	var kept refusals
	raw, err := os.ReadFile(s.file)
	if err != nil || json.Unmarshal(raw, &kept) != nil {
		return refusals{}
	}
	return kept
}

// save stores the refusals. If the file cannot be written, they are kept in memory from then on.
func (s *refusalStore) save(refused refusals) error {
	s.inMemory = refused
	if s.file == "" {
		return nil
	}
	err := s.write(refused)
	if err != nil {
		s.file = ""
	}
	return err
}

// write replaces the file atomically, or removes it if the count of refused logins is zero.
func (s *refusalStore) write(refused refusals) error {
	if refused.InARow == 0 {
		if err := os.Remove(s.file); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}

	raw, err := json.Marshal(refused)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(s.file), 0o700); err != nil {
		return err
	}
	if err := atomic.WriteFile(s.file, bytes.NewReader(raw)); err != nil {
		return err
	}
	return os.Chmod(s.file, 0o600) // WriteFile keeps the old file's mode
}

// PersistRefusedLoginsIn makes the session record refused logins in dir, so that their count survives a restart. It affects only AppRole,
// the one supported auth method for which Vault locks a role after failed logins.
func (s *Session) PersistRefusedLoginsIn(dir string) {
	if dir == "" || s.method.lockableRole == "" {
		return
	}
	roleHash := sha256.Sum256([]byte(s.client.Address() + "\n" + s.client.Namespace() + "\n" + s.method.lockableRole))
	s.refusedLogins.file = filepath.Join(dir, "refused-login-"+hex.EncodeToString(roleHash[:8])+".json")
}

// checkLockout returns a Failure if the login must wait, because further refusals could lock the AppRole role. Otherwise it returns nil.
func (s *Session) checkLockout(now time.Time, hash string) *Failure {
	if s.method.lockableRole == "" {
		return nil
	}

	refused := s.refusedLogins.read()
	until := refused.nextLoginAt(now, hash)
	if !until.After(now) {
		return nil
	}

	text := fmt.Sprintf("Vault rejected %d logins in a row with the method %s, the last at %s. "+
		"Five lock the role for all its users, so the agent waits until %s before the next one: %s",
		refused.InARow, s.method.name, clock.Stamp(refused.Last), clock.Stamp(until), s.method.refusedAdvice)
	if refused.CredentialHash == hash { // the credential is the one that was refused
		text = fmt.Sprintf("Vault rejected this login with the method %s at %s. "+
			"Failed logins lock the role for all its users, so the agent does not repeat it before %s: %s",
			s.method.name, clock.Stamp(refused.Last), clock.Stamp(until), s.method.refusedAdvice)
	}

	if s.refusedLogins.file != "" {
		text += "; to try again now, delete " + s.refusedLogins.file + " and restart the agent"
	}
	return &Failure{Reason: Refused, Text: text, nextLoginAt: until}
}

// recordRefusal counts a refused login and sets failure.nextLoginAt to the earliest time for a retry.
func (s *Session) recordRefusal(failure *Failure, now time.Time, hash string) {
	refused := s.refusedLogins.read().afterRefusal(now, hash)
	failure.nextLoginAt = refused.nextLoginAt(now, hash)
	s.saveRefusals(refused)
}

// saveRefusals stores the refusals. An error is only logged, because it must not prevent logins.
func (s *Session) saveRefusals(refused refusals) {
	if err := s.refusedLogins.save(refused); err != nil {
		s.log.Debug("failed to save the count of failed Vault logins", "error", err)
	}
}
