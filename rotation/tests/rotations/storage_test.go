package rotations_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

func (w *world) owner() account.Owner {
	if w.kind == ofDirectory {
		return account.Owner{Kind: account.OwnerDirectory, Name: "idm"}
	}
	return account.Owner{Kind: account.OwnerIntegration, Name: "gl"}
}

// keys returns the storage keys of the owner's passwords and of its last results.
func (w *world) keys() (entry, results string) {
	if w.kind == ofDirectory {
		return "directory/idm", "health/idm"
	}
	return "integration/gl", "record/gl"
}

// decodedCredential saves the searches from decoding an unchanged entry again.
type decodedCredential struct {
	account.Credential
	writes int // of the entry and its policy
}

// credential returns the owner's stored passwords and policy. Use edit to change them.
func (w *world) credential() account.Credential {
	key, _ := w.keys()
	writes, last := w.Writes(key)+w.Writes("policy/"+rotationtest.Policy), w.decoded.Load()
	if last == nil || last.writes != writes {
		last = &decodedCredential{w.load(), writes}
		w.decoded.Store(last)
	}
	return last.Credential
}

func (w *world) load() account.Credential {
	cred, err := w.Store().LoadCredential(w.t.Context(), w.owner())
	w.Must(err)
	return cred
}

// edit stores a change of the passwords or the rotation, as a step of another process.
func (w *world) edit(change func(*account.Credential)) {
	next := w.load()
	change(&next)
	_, err := w.Store().SaveCredential(w.t.Context(), w.credential(), next, store.Step{At: time.Now()})
	w.Must(err)
}

// overtake stores a step that changes only the revision.
func (w *world) overtake() { w.edit(func(*account.Credential) {}) }

// pause pauses the integration. A directory cannot be paused.
func (w *world) pause(d time.Duration) {
	if w.kind != ofDirectory {
		w.EditIntegration("gl", func(e *store.IntegrationEntry) { e.PausedUntil = time.Now().Add(d) })
	}
}

// forbid withdraws or restores the directory's permission for the users, if a directory sets their passwords.
func (w *world) forbid(forbidden bool) {
	if w.forbidden == forbidden || w.kind == bySelf || w.kind == ofDirectory {
		return
	}
	w.forbidden = forbidden
	w.EditDirectory("idm", func(d *store.DirectoryEntry) {
		if d.AllowedUsernames = []string{"API_*"}; forbidden {
			d.AllowedUsernames = []string{"NOBODY"}
		}
	})
}

// snapshot returns one stored account of the owner.
func (w *world) snapshot(side account.Side) account.Snapshot {
	if w.kind == ofDirectory {
		cache := w.Store().Cache()
		directory, _ := cache.Directory("idm")
		return cache.DirectorySnapshot("idm", directory)
	}
	s := w.Snapshot("gl")
	if side == account.SideStandby && s.Standby != nil {
		return *s.Standby
	}
	return s
}

// lastSuccess returns the time of the last recorded login with the current password.
func (w *world) lastSuccess() time.Time {
	if w.kind == ofDirectory {
		directory, _ := w.Store().Cache().Directory("idm")
		return directory.Health.LastSuccess
	}
	return w.Snapshot("gl").Current().LastSuccess
}

// events returns the integration's recent events of the given kinds, oldest first.
func (w *world) events(kinds ...account.EventKind) []account.Event {
	cached, _ := w.Store().Cache().Cached("gl")
	return slices.DeleteFunc(slices.Clone(cached.Recent.Events), func(e account.Event) bool { return !slices.Contains(kinds, e.Kind) })
}

// wantOneResult fails unless the trace ends with its only step that has a result.
func wantOneResult(t *testing.T, trace, result string) {
	t.Helper()
	if strings.Count(trace, " (r") != 1 || !strings.HasSuffix(trace, result) {
		t.Errorf("got %s, want only the result %s", trace, result)
	}
}

// intercept lets the process die or halt at its storage operations, and traces the steps that it stores.
func (p *process) intercept(ctx context.Context, op rotationtest.Op, do func() error) error {
	if p.isDead() {
		return errDead
	}
	entry, results := p.keys()
	deadline, _ := ctx.Deadline()
	switch {
	case op.In("ledger"):
		return p.useLedger(ctx, op, do)
	case op.Key == entry && op.Write:
		return p.writeEntry(do)
	case op.Key == entry && time.Until(deadline) == jobs.SaveTimeout:
		return p.beginSave(do)
	case op.Key == results && op.Write:
		if err := p.op(); err != nil {
			return err
		}
		defer p.traceResult("")
	}
	return do()
}

// useLedger reads or writes a ledger. If another process wrote it since this one read it, this one is no longer active, and
// storage refuses its write.
func (p *process) useLedger(ctx context.Context, op rotationtest.Op, do func() error) error {
	if op.Write && ctx.Err() != nil {
		return ctx.Err()
	}
	if err := p.op(); err != nil {
		return err
	}
	p.mu.Lock()
	p.step = ""
	if op.Write && p.loaded[op.Key] != p.Writes(op.Key) {
		p.mu.Unlock()
		return rotationtest.ErrStorage
	}
	p.Must(do())
	p.loaded[op.Key] = p.Writes(op.Key)
	if !op.Write {
		p.mu.Unlock()
		return ctx.Err()
	}
	p.writer = p
	p.ledgerWrites++
	p.mu.Unlock()
	return p.op()
}

// beginSave handles the read with which the store looks for another writer before it writes the entry. The process never halts
// between the two: Vault would refuse the write of a node that another one replaced meanwhile.
func (p *process) beginSave(read func() error) error {
	if err := p.op(); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if before := p.beforeSave[p.saves+1]; before != nil {
		delete(p.beforeSave, p.saves+1)
		before()
	}
	return read()
}

// writeEntry stores the owner's passwords. The process may die or halt afterwards.
func (p *process) writeEntry(write func() error) error {
	p.mu.Lock()
	if p.saves++; p.saves == p.saveFails {
		p.say("store fails")
		p.mu.Unlock()
		return rotationtest.ErrStorage
	}
	p.writer, p.step = p, ""
	if p.quiet {
		p.Must(write())
	} else {
		before := p.credential()
		p.Must(write())
		if after := p.credential(); after.Revision != before.Revision { // otherwise a check marked the password as verified
			p.step = "store " + string(after.Progress.InPhase())
			p.say("%s", p.step)
		}
	}
	p.mu.Unlock()
	return p.op()
}

// traceResult adds the kind and result of the step being stored to its trace line. The kind is that of the stored event, or of the
// running call if the step has no event.
func (p *process) traceResult(result string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.trace) - 1
	if p.step == "" || last < 0 || !strings.HasPrefix(p.trace[last], p.step) {
		return
	}
	kind := p.calling
	for _, event := range p.events(account.EventRotation, account.EventReconcile) {
		if event.Time.Equal(time.Now()) {
			kind = event.Kind
		}
	}
	p.trace[last] = p.step + " (" + string(kind) + result + ")"
}

// stepLogger traces the results of rotations, which the store logs for integrations and directories alike.
type stepLogger struct {
	hclog.Logger
	process *process
}

func (l stepLogger) Info(_ string, args ...any) {
	if !slices.Contains(args, "from") { // otherwise it is a change of state
		l.process.traceResult(" done")
	}
}

func (l stepLogger) Warn(string, ...any) { l.process.traceResult(" failed") }
