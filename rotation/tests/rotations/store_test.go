package rotations_test

import (
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// LoadLedger implements rotation.Ledgers. A process may be stopped before it, too.
func (p *process) LoadLedger(ctx context.Context, a account.ID) (account.Ledger, error) {
	if err := p.op(); err != nil {
		return account.Ledger{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		return account.Ledger{}, errDead
	}
	p.loaded[a] = p.written[a]
	return p.ledgers[a], ctx.Err()
}

// StoreLedger implements rotation.Ledgers. A process may die before and after the write. One that was stopped since it
// read, while another wrote, is no longer the active one: its storage refuses it.
func (p *process) StoreLedger(ctx context.Context, a account.ID, l account.Ledger) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := p.op(); err != nil {
		return err
	}
	p.mu.Lock()
	behind := p.loaded[a] != p.written[a]
	if !behind {
		p.ledgers[a], p.writer = l, p
		p.written[a]++
		p.loaded[a] = p.written[a]
	}
	p.mu.Unlock()
	if behind {
		return rotationtest.ErrStorage
	}
	return p.op()
}

// DeleteLedger implements rotation.Ledgers.
func (p *process) DeleteLedger(_ context.Context, a account.ID) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.ledgers, a)
	return nil
}

// snapshot is what decisions about an account of the owner ask; the caller holds mu.
func (w *world) snapshot(side account.Side) account.Snapshot {
	s := w.snapshotOf(w.credential.Current)
	if w.credential.Standby == nil {
		return s
	}
	other := w.snapshotOf(*w.credential.Standby)
	other.Integration.Rotation.Standby = true
	if side == account.SideStandby {
		return other
	}
	s.Standby = &other
	return s
}

func (w *world) snapshotOf(k account.Passwords) account.Snapshot {
	h := w.credential
	i := h.Integration
	if h.Owner.Kind == account.OwnerDirectory {
		i = account.Integration{Name: "idm", ID: h.ID, ServerURL: podURL}
	}
	i.Username, i.LoginRevision, i.PasswordSet, i.Rotation = k.Username, k.LoginRevision, k.Set, w.standing(k)
	return account.Snapshot{
		Integration: i, Policy: h.Policy, HostAllowed: true, Record: w.records[k.Username],
		Ledger: w.ledgers[account.IDOf(k.Username, podURL)].ObservedBy(i.DirectoryID),
	}
}

// standing is where the rotation stands, for an account.
func (w *world) standing(k account.Passwords) account.RotationStatus {
	h, target := w.credential, *w.target()
	s := account.RotationStatus{
		Method: h.Method, Phase: h.Progress.InPhase(), Served: h.Progress.Served, Deadline: h.Progress.Deadline, Begun: h.Progress.Began, Refusals: h.Progress.Refusals,
		RefusedAt: h.Progress.RefusedAt, Retry: h.Retry, Wait: h.Progress.Wait, Last: h.LastRotation, Error: h.LastError, Detail: h.LastErrorDetail,
		KnownUser: target.KnownUser, LoggedIn: target.LoggedIn, Pair: h.Standby != nil, Kept: beside(k), KeptWait: h.KeptWait, Previous: !target.Previous.IsZero(),
	}
	s.KeptUntil, _ = account.KeptUntil(k.Candidates)
	_, s.FullUntil = account.KeptUntil(target.Candidates)
	return s
}

// AccountOf implements rotation.Integrations.
func (p *process) AccountOf(_ context.Context, _ string, side account.Side) (account.ID, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	passwords := p.credential.Current
	if side == account.SideStandby {
		passwords = *p.credential.Standby
	}
	return account.IDOf(passwords.Username, podURL), nil
}

// LoadIntegration implements rotation.Integrations.
func (p *process) LoadIntegration(ctx context.Context, _ string, side account.Side) (account.Snapshot, store.StoredLogin, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		return account.Snapshot{}, store.StoredLogin{}, errDead
	}
	passwords := p.credential.Current
	if side == account.SideStandby {
		passwords = *p.credential.Standby
	}
	mark, _ := p.Fingerprint(ctx, account.IDOf(passwords.Username, podURL), passwords.Stored)
	return p.snapshot(side), store.StoredLogin{Login: oracle.Login{Username: passwords.Username, Password: passwords.Stored}, Fingerprint: mark}, nil
}

// SaveRecord implements rotation.Integrations.
func (p *process) SaveRecord(_ context.Context, seen account.Snapshot, l account.Ledger, change account.Change) error {
	if err := p.op(); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	side := account.SideCurrent
	if h := p.credential; h.Standby != nil && h.Standby.Username == seen.Integration.Username {
		side = account.SideStandby
	}
	now := p.snapshot(side)
	if now.Integration.Subject() != seen.Integration.Subject() {
		return nil
	}
	if !change.LoggedIn.IsZero() {
		p.noteLogin(seen.Integration.Username)
	}
	now.Ledger = l
	p.records[seen.Integration.Username] = change.Decide(now)
	return nil
}

// noteLogin notes that a stored password logged in.
func (w *world) noteLogin(user string) {
	passwords := &w.credential.Current
	if w.credential.Standby != nil && w.credential.Standby.Username == user {
		other := *w.credential.Standby
		w.credential.Standby, passwords = &other, &other
	}
	*passwords = passwords.Verified(time.Now().UTC())
}

// due is what the sweep would do next, and when.
func (w *world) due() (account.Action, time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.snapshot(account.SideCurrent).Due(time.Now())
}

// sweep does what is due now, as the engine's sweep does, and says whether anything was.
func (p *process) sweep() bool {
	action, at := p.due()
	if at.IsZero() || at.After(time.Now()) {
		return false
	}
	p.sweeps(action)
	return true
}

// sweeps does what is due.
func (p *process) sweeps(action account.Action) {
	if action == account.ActionRotate {
		p.rotates()
		return
	}
	sides := []account.Side{account.SideCurrent}
	if p.credential.Standby != nil {
		sides = append(sides, account.SideStandby)
	}
	for _, side := range sides {
		p.check(side, account.ByEngine)
	}
}

// rotates begins a rotation or carries one on, unless that is not due any more once its turn has come.
func (p *process) rotates() {
	ctx, cancel := context.WithTimeout(p.t.Context(), rotationTime)
	defer cancel()
	_, _ = p.rotator.Rotate(ctx, p.owner(), rotation.RotateOptions{
		By: account.ByEngine, Actor: account.ActorEngine, Permitted: func(account.Credential) error {
			if action, at := p.due(); action != account.ActionRotate || at.IsZero() || at.After(time.Now()) {
				return errNotDue
			}
			return nil
		},
	})
}

var errNotDue = errors.New("not due any more")

// check is one check of an account, and after a refused login what may have been set late is tried.
func (p *process) check(side account.Side, by account.Initiator) {
	ctx, cancel := context.WithTimeout(p.t.Context(), 36*time.Second)
	defer cancel()
	decision, err := p.checker.Check(ctx, "gl", rotation.CheckOptions{By: by, Side: side, Kind: account.EventCheck, Actor: string(by)})
	keptMayBeLive := func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		after := p.snapshot(side)
		return after.Integration.Rotation.Kept > 0 && after.Current().Login == account.LoginRefused
	}
	if err == nil && decision.Denial != account.DenyRotating && keptMayBeLive() {
		_, _ = p.rotator.TryKept(ctx, p.owner(), side, keptMayBeLive)
	}
}

// beside counts the passwords that are kept beside the stored one.
func beside(k account.Passwords) int {
	n := 0
	for _, c := range k.Candidates {
		if !c.Password.Equal(k.Stored) {
			n++
		}
	}
	return n
}
