package rotations_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// process is one process of the engine on a world.
type process struct {
	*world
	ops         int
	loaded      map[account.ID]int // how often the ledger that it read last had been written
	stopsAt     int                // it dies right before its n-th operation; 0: never
	dead        bool               // nothing of it leaves or is stored any more
	halt        int                // it is stopped right before its n-th operation, as by SIGSTOP
	reached     chan struct{}      // closed: it is stopped
	halted      chan struct{}      // closed: it is continued
	verifier    *rotation.Verifier
	directories *rotation.DirectoryClient
	rotator     *rotation.Rotator
	checker     *rotation.Checker
}

func (w *world) process() *process {
	p := &process{world: w, loaded: map[account.ID]int{}, reached: make(chan struct{}), halted: make(chan struct{})}
	p.verifier = rotation.NewVerifier(p, p)
	p.directories = rotation.NewDirectoryClient(p, p, p.verifier, rotationtest.Detach, func(string, ...any) {})
	p.rotator = rotation.NewRotator(p, p.verifier, p, p.directories, p, p)
	p.checker = rotation.NewChecker(p, p.verifier, p, p.directories)
	return p
}

// rotationTime is how long the engine gives one rotation.
const rotationTime = 4 * time.Minute

// rotate begins a rotation, or carries one on.
func (p *process) rotate(by account.Initiator) (rotation.Outcome, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), rotationTime)
	defer cancel()
	return p.rotator.Rotate(ctx, p.owner(), rotation.RotateOptions{By: by, Actor: string(by)})
}

func (p *process) tryKept(side account.Side) (rotation.Outcome, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), 36*time.Second)
	defer cancel()
	return p.rotator.TryKept(ctx, p.owner(), side, func() bool { return true })
}

func (p *process) reconcile(o account.ReconcileOptions) (rotation.Reconciled, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), rotationTime)
	defer cancel()
	o.Actor = "person"
	return p.rotator.Reconcile(ctx, p.owner(), o)
}

func (p *process) owner() account.Owner {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.credential.Owner
}

var errDead = errors.New("this process is no more")

// op is one operation of the process: it may be its last, or the one at which all of it is stopped.
func (p *process) op() error {
	p.mu.Lock()
	p.ops++
	if p.ops == p.stopsAt {
		p.dead = true
	}
	dead, stops, first := p.dead, p.halt > 0 && p.ops >= p.halt, p.ops == p.halt
	reached, halted := p.reached, p.halted
	p.mu.Unlock()
	if dead {
		return errDead
	}
	if first {
		close(reached)
	}
	if stops {
		<-halted
	}
	return p.fenced()
}

// fenced: while it was stopped another process took over, and wrote: the storage refuses whatever this one writes.
func (p *process) fenced() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.fences && p.writer != nil && p.writer != p && p.halt > 0 && p.ops >= p.halt {
		p.dead = true
		return errDead
	}
	return nil
}

// isDead says whether nothing of it leaves any more.
func (p *process) isDead() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dead
}

// runsFreely says that it is neither to die nor to be stopped.
func (p *process) runsFreely() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopsAt, p.halt = 0, 0
}

// diesAfter lets it die before the n-th operation from now.
func (p *process) diesAfter(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopsAt = p.ops + n
}

// haltsAfter lets it be stopped before the n-th operation from now.
func (p *process) haltsAfter(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.halt, p.reached, p.halted = p.ops+n, make(chan struct{}), make(chan struct{})
}

// wrote notes who wrote last.
func (p *process) wrote() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writer = p
}

// LoadCredential implements rotation.Credentials.
func (p *process) LoadCredential(context.Context, account.Owner) (account.Credential, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		return account.Credential{}, errDead
	}
	return p.current(), nil
}

func (w *world) current() account.Credential {
	h := w.credential
	if h.Standby != nil {
		other := *h.Standby
		h.Standby = &other
	}
	h.Integration.Username, h.Integration.LoginRevision = h.Current.Username, h.Current.LoginRevision
	return h
}

// SaveCredential implements rotation.Credentials. A process may die before and after the write.
func (p *process) SaveCredential(ctx context.Context, seen, next account.Credential, moved store.Step) (account.Credential, error) {
	if err := ctx.Err(); err != nil {
		return seen, err
	}
	if err := p.op(); err != nil {
		return seen, err
	}
	stored, err := p.save(seen, next, moved)
	p.wrote()
	if err != nil {
		return seen, err
	}
	return stored, p.op()
}

func (w *world) save(seen, next account.Credential, moved store.Step) (account.Credential, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.saves++
	if before := w.beforeSave[w.saves]; before != nil {
		before()
	}
	if w.saves == w.saveFails {
		w.say("store fails")
		return seen, rotationtest.ErrStorage
	}
	if w.credential.ID != seen.ID || w.credential.Revision != seen.Revision {
		w.say("store overtaken")
		return seen, store.ErrOvertaken
	}
	w.say("store %s%s", next.Progress.InPhase(), inWords(moved))
	stored := w.credential
	next.Revision = seen.Revision + 1
	w.credential = next
	if !stored.Current.Stored.Equal(next.Current.Stored) || stored.Current.Username != next.Current.Username {
		w.credential.Integration.CredentialVersion++
		w.credential.Integration.BecameCurrent = moved.At
	}
	w.credential.Integration.PasswordSet = next.Current.Set
	if moved.Kind != "" {
		w.told = append(w.told, moved)
	}
	if moved.Verification != nil {
		w.verified(moved)
	}
	return w.current(), nil
}

// verified notes what a login of a rotation showed.
func (w *world) verified(moved store.Step) {
	side := moved.Side
	snapshot := w.snapshot(side)
	snapshot.Ledger = moved.Verification.Ledger
	w.records[snapshot.Integration.Username] = account.Checked(snapshot, *moved.Verification, false, moved.At)
}

func inWords(m store.Step) string {
	switch {
	case m.Kind == "":
		return ""
	case m.Done:
		return fmt.Sprintf(" (%s done)", m.Kind)
	case m.Failed:
		return fmt.Sprintf(" (%s failed)", m.Kind)
	}
	return fmt.Sprintf(" (%s)", m.Kind)
}
