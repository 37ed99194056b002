package rotations_test

import (
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
)

// due returns the sweep's next action and its time.
func (w *world) due() (account.Action, time.Time) {
	if w.kind == ofDirectory {
		return account.ActionRotate, w.snapshot(account.SideCurrent).DirectoryDue(time.Now())
	}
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
	if p.kind == ofDirectory && p.credential().Progress.InPhase() == account.PhaseIdle && p.snapshot(account.SideCurrent).StoredRefused() {
		_, _ = p.tryKept(account.SideCurrent)
		return
	}
	if action == account.ActionRotate {
		p.rotates()
		return
	}
	sides := []account.Side{account.SideCurrent}
	if p.credential().Standby != nil {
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
	p.begin(account.EventRotation)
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
	p.begin(account.EventRotation)
	if p.kind == ofDirectory { // a directory's password is checked by its look-ups
		p.directories.Looker(account.Integration{Directory: "idm", DirectoryID: accounttest.DirectoryID, Username: "PROBE", ServerURL: podURL})(ctx)
		return
	}
	decision, err := p.checker.Check(ctx, "gl", rotation.CheckOptions{By: by, Side: side, Kind: account.EventCheck, Actor: string(by)})
	keptMayBeLive := func() bool {
		after := p.snapshot(side)
		return after.Integration.Rotation.Kept > 0 && after.Current().Login == account.LoginRefused
	}
	if err == nil && decision.Denial != account.DenyRotating && keptMayBeLive() {
		_, _ = p.rotator.TryKept(ctx, p.owner(), side, keptMayBeLive)
	}
}

// foundLook is a directory's answer that shows only the user's ID.
var foundLook = accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-API_GL"})
