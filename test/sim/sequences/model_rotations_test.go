//go:build sim

package sequences_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/logical"
)

// rotations is the part of the model that covers rotations.
type rotations struct {
	// sending holds, by user, the last password change that was stored as sent, whether or not it really was.
	sending map[string]storedChange
	// setting holds the password changes that may be in flight.
	setting []*setRequest
	// held counts the password changes that Oracle has received and delays. heldSince is a time before the first of them.
	held      int
	heldSince time.Time
	// sent holds, by user, the passwords that the engine has asked Oracle to set for the present integration.
	sent map[string]map[string]bool
	// verified holds, by directory, whether a login has verified a rotation of the integration through that directory.
	verified map[string]bool
	// served is the last response of creds/.
	served map[string]any
}

// A storedChange is a password change as its process stored it.
type storedChange struct {
	by            *process
	integrationID string // the ID of the integration; empty for the directory's own password
	password      string
	deadline      time.Time
}

func newRotations() rotations {
	return rotations{sending: map[string]storedChange{}, sent: map[string]map[string]bool{}, verified: map[string]bool{}}
}

// observeEntry checks and records the passwords and phases in an entry, just before the entry is stored.
func (w *world) observeEntry(p *process, entry *logical.StorageEntry) {
	if next, found := directoryIn(entry); found && next.Kind == fusionDirectory {
		before, _ := w.directoryEntry()
		w.observeRotation(storedChange{by: p}, next.User, before.Rotation, next.Rotation, "directory: ")
		w.checker.addGenerated(next.Secret)
	}

	next, found := integrationIn(entry)
	if !found {
		return
	}
	before, existed := w.integration()
	w.observeUnverifiedWrite(p, before, next)
	w.observeRotation(storedChange{by: p, integrationID: next.ID}, next.rotating().Username, before.Rotation, next.Rotation, "")
	if existed && before.ID == next.ID {
		w.checkCredentialChange(p, before, next)
		return
	}

	w.Lock()
	defer w.Unlock()
	w.verified, w.served = map[string]bool{}, nil
	for _, keys := range next.users() {
		delete(w.sent, keys.Username)
	}
}

// observeRotation records a password change that is about to be sent, and counts phase changes and errors in the counters.
func (w *world) observeRotation(s storedChange, name string, before, next storedRotation, of string) {
	if turn := next.Turn; turn != nil {
		w.checker.addGenerated(turn.Password)
		if turn.Phase == "sent" && !turn.isSame(before.Turn) { // otherwise this write only changes another field
			w.Lock()
			s.password, s.deadline = turn.Password, turn.Deadline
			w.sending[name] = s
			w.Unlock()
		}
	}

	if before.phase() != next.phase() {
		w.counters.add(fmt.Sprintf("%sphase %s to %s", of, before.phase(), next.phase()), 1)
	}
	if next.Error != "" && (next.Error != before.Error || next.Retry.Failures != before.Retry.Failures) {
		w.counters.add(fmt.Sprintf("%srotations: %s", of, next.Error), 1)
	}
	if next.Retry.Stopped && !before.Retry.Stopped {
		w.counters.add(of+"rotations given up", 1)
	}
}

// checkCredentialChange checks a write of the integration against promises 10 and 11. The credential, its version and its date
// must change together, and only by a promotion, a write or a reconcile.
func (w *world) checkCredentialChange(p *process, before, next storedIntegration) {
	moved := before.Password != next.Password || !strings.EqualFold(before.Username, next.Username)
	wantVersion := before.Version
	if moved {
		wantVersion++
	}
	if next.Version != wantVersion {
		w.checker.failf("promise 11: version = %d, want %d (user name or password changed: %t)", next.Version, wantVersion, moved)
	}

	// Two changes at the same instant have the same date.
	sameTime := before.BecameCurrent.Equal(next.BecameCurrent) && (!moved || time.Since(before.BecameCurrent) > time.Second)
	if moved == sameTime {
		w.checker.failf("promise 11: last_vault_rotation changed = %t (%v to %v), want %t",
			!sameTime, before.BecameCurrent, next.BecameCurrent, moved)
	}
	if !moved {
		return
	}

	due := time.Now()
	if turn := before.Rotation.Turn; turn != nil && turn.Phase == "unverified" && next.BecameCurrent.Before(turn.Deadline) {
		due = turn.Deadline // applications have read the password since Oracle confirmed it
	}
	if since := due.Sub(next.BecameCurrent).Abs(); since > time.Minute {
		w.checker.failf("promise 11: last_vault_rotation of what is stored now is %v away", since)
	}

	by, person := w.causeOfChange(p, before, next)
	w.Lock()
	w.user(next.Username).served[next.Password] = true
	w.Unlock()
	w.counters.add("credentials moved by "+by, 1)
	if person {
		return
	}

	w.Lock()
	defer w.Unlock()

	a := w.user(next.Username)
	switch {
	case a.loggedIn[next.Password]:
		w.verified[next.Directory] = w.verified[next.Directory] || w.sent[next.Username][next.Password]
	case next.Standby != nil:
		w.checker.failf("promise 10: a pair serves %s with a password that never logged in, moved by %s", next.Username, by)
	case !a.confirmed[next.Password]:
		w.checker.failf("promise 10: a password is served that never logged in, and of which Oracle did not say that it set it; moved by %s", by)
	case !w.verified[next.Directory]:
		w.checker.failf("promise 10: a password that never logged in is served on Oracle's word, and no rotation was verified before; moved by %s", by)
	}
}

// causeOfChange returns what changed the credential, and whether an operator wrote the new one.
func (w *world) causeOfChange(p *process, before, next storedIntegration) (by string, person bool) {
	if data, asked := p.requestTo("integrations/gl"); asked && data["password"] == next.Password {
		return "a write", true
	}
	if w.isBeingWritten(next.Password) {
		return "one of several writes", true
	}
	target := before.rotating()
	if turn := before.Rotation.Turn; turn != nil && turn.Password == next.Password && strings.EqualFold(target.Username, next.Username) {
		return "a promotion out of " + turn.Phase, false
	}

	if data, asked := p.requestTo("reconcile/gl"); asked && data["action"] != nil {
		return fmt.Sprintf("reconcile, %v", data["action"]), false
	}

	for _, keys := range before.users() {
		for _, candidate := range keys.Candidates {
			if candidate.Password == next.Password && strings.EqualFold(keys.Username, next.Username) {
				return "a late application", false
			}
		}
	}

	w.checker.failf("promise 11: the credential moved, and neither a promotion nor a person moved it")
	return "nobody", true
}
