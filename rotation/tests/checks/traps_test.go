package checks_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// Ways in which the obvious rules fail, each found by a search. Those of a rotation are with the rotation.

// Refused, refused, and somebody sets a password: a third login on that news locks the account.
func TestTrapANewlySetPasswordIsNoEvidence(t *testing.T) {
	t.Parallel()
	for _, directory := range []rotationtest.ModelDirectory{rotationtest.CountsLogins, rotationtest.ShowsActive} {
		synctest.Test(t, func(t *testing.T) {
			m := newModel(t, &rotationtest.ModelAccount{LockAfter: 3}, directory, false)
			m.account.Password, m.account.Set = "changed", time.Now()
			m.check(account.ByEngine)
			m.runs(48 * time.Hour)
			m.account.Password, m.account.Set = "changed again", time.Now()
			m.runs(10 * account.Day)
			if m.logins != 2 || m.account.Locked {
				m.fail("a password that was set elsewhere was taken as evidence")
			}
			v := account.Judge(m.Snapshot("gl"), time.Now())
			if directory == rotationtest.CountsLogins && (v.Reason != account.ReasonSetElsewhere || v.Confidence != account.Inferred) {
				t.Errorf("shown as %s, %s", v.Reason, v.Confidence)
			}
		})
	}
}

// An administrator unlocks, the API goes on refusing: a login in that time costs a healthy account its hold.
func TestTrapALoginInTheLagAfterAnUnlock(t *testing.T) {
	t.Parallel()
	for _, written := range []bool{false, true} { // a password was written while it was locked
		synctest.Test(t, func(t *testing.T) {
			m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5, Lag: time.Hour}, rotationtest.CountsLogins, true)
			if written {
				m.account.Password = "new"
				m.check(account.ByEngine)
			}
			m.account.Locked, m.account.Count = true, 5
			m.runs(2 * time.Hour)
			if written {
				m.write("new", false)
			}
			m.runs(2 * time.Hour)
			if state := m.state(); state != account.StateLocked {
				t.Errorf("while it is locked: %s", state)
			}
			before := m.logins
			m.account.Unlock()
			m.runs(59 * time.Minute)
			if v := account.Judge(m.Snapshot("gl"), time.Now()); m.logins != before || v.State != account.StateRejected || v.Reason != account.ReasonUnlockedWaiting {
				t.Errorf("in the lag: %d logins, %s %s", m.logins-before, v.State, v.Reason)
			}
			m.runs(2 * time.Hour)
			if m.state() != account.StateOK || m.account.Count != 0 {
				m.fail("the account does not come back")
			}
		})
	}
}

// stoppedPod is a pod for a process that was stopped while its login was on the way.
type stoppedPod struct {
	fakePod
	wakes time.Duration
}

// Survey implements rotation.Surveyor; it does not notice that its time is over.
func (p *stoppedPod) Survey(context.Context, oracle.Endpoint, oracle.Login, []oracle.Plan) oracle.Findings {
	<-time.After(p.wakes)
	return rotationtest.Refusal
}

// A process is stopped at its login; another one logs in and clears the account; the password is changed; the
// old login arrives. That refusal must be charged, or two more follow it.
func TestTrapALoginThatArrivesLate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		one := recent("gl")
		db, late, pod := newStorage(t, one), &stoppedPod{wakes: 10 * time.Minute}, &fakePod{}
		done := make(chan error)
		go func() {
			_, err := checkWith(t, rotation.NewChecker(db.node.Store, rotation.NewVerifier(late, db.node.Store), late, nil), account.ByEngine)
			done <- err
		}()
		synctest.Wait()
		other := rotation.NewChecker(db.node.Store, rotation.NewVerifier(pod, db.node.Store), pod, nil)
		time.Sleep(35*time.Second - 1)
		if got, _ := checkWith(t, other, account.ByPerson); got.Denial != account.DenyInFlight || pod.surveys != 0 {
			t.Errorf("while the first may still leave: %+v, %d logins", got, pod.surveys)
		}
		time.Sleep(time.Nanosecond)
		if got, err := checkWith(t, other, account.ByEngine); got.Denial != account.Allowed || err != nil || pod.pinged != 1 || len(db.ledger(one).Charges) != 0 {
			t.Errorf("afterwards: %+v, %v, pinged %d, %+v", got, err, pod.pinged, db.ledger(one))
		}
		if err := <-done; err != nil {
			t.Error(err)
		}
		if l := db.ledger(one); len(l.Charges) != 1 || l.Charges[0].State != account.ChargeRefused {
			t.Errorf("the late refusal is charged as %+v", l.Charges)
		}
		pod.findings = []oracle.Findings{rotationtest.Refusal}
		for range 100 {
			time.Sleep(24 * time.Hour)
			_, _ = checkWith(t, other, account.ByEngine)
		}
		if pod.surveys != 2 {
			t.Errorf("%d more were refused", pod.surveys-1)
		}
	})
}

func checkWith(t *testing.T, c *rotation.Checker, by account.Initiator) (account.Decision, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	return c.Check(ctx, "gl", rotation.CheckOptions{By: by})
}

// Two crashes between charge and answer close the guard; a state that goes on saying ok hides that.
func TestTrapAGuardThatTwoCrashesClosed(t *testing.T) {
	t.Parallel()
	for name, directory := range map[string]rotationtest.ModelDirectory{"none": rotationtest.NoDirectory, "fusion": rotationtest.ShowsActive, "domain": rotationtest.CountsLogins} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5}, directory, true)
				m.next = rotationtest.StopsBefore
				m.check(account.ByEngine)
				m.down = true
				time.Sleep(time.Hour)
				m.check(account.ByEngine)
				if state := m.state(); state != account.StateOK {
					t.Errorf("while the second may still be answered: %s", state)
				}
				changes := account.Judge(m.Snapshot("gl"), time.Now()).ChangesAt
				time.Sleep(time.Until(changes))
				v := account.Judge(m.Snapshot("gl"), time.Now())
				if v.State != account.StateUnreachable || v.Reason != account.ReasonLoginUnanswered || !strings.Contains(v.Message, "action=release") {
					t.Errorf("at once: %s %s: %s", v.State, v.Reason, v.Message)
				}
				m.next, m.down = rotationtest.Arrives, false
				m.runs(3 * time.Hour)
				if by := m.state() == account.StateOK; by != (directory == rotationtest.CountsLogins) {
					t.Errorf("by itself it is ok: %v", by)
				}
				if m.check(account.ByPerson); m.state() != account.StateOK {
					m.fail("a person's login does not bring it back")
				}
			})
		})
	}
}

// The right password, written in the lag after an unlock, is refused; barred for ever it never comes back.
func TestTrapTheRightPasswordRefusedInTheLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5, Lag: time.Hour}, rotationtest.CountsLogins, true)
		m.account.Password, m.account.Locked, m.account.Count = "new", true, 5
		m.check(account.ByEngine)
		m.account.Unlock()
		time.Sleep(10 * time.Minute)
		m.write("new", true)
		if m.stored != "right" || m.logins != 1 {
			t.Fatalf("in the lag %q was stored after %d logins", m.stored, m.logins)
		}
		m.write("new", true)
		if m.logins != 1 {
			t.Error("a password that was refused right now was tried again")
		}
		time.Sleep(time.Hour)
		if m.write("new", true); m.stored != "new" || m.state() != account.StateOK {
			m.fail("after the lag the right password cannot be written")
		}
	})
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5}, rotationtest.CountsLogins, true)
		m.account.Password, m.account.Locked, m.account.Count, m.down = "new", true, 5, true
		m.write("new", true)
		m.down = false
		m.check(account.ByEngine)
		m.account.Unlock()
		if m.write("new", true); m.stored != "new" || m.logins != 2 {
			m.fail("a password that was refused before the unlock is barred after it")
		}
	})
}

// A window that begins anew at its edge lets people spend twice their budget around it.
func TestTrapATumblingWindow(t *testing.T) {
	t.Parallel()
	p := account.DefaultPolicy()
	for _, step := range []time.Duration{time.Minute, 7 * time.Minute, 29 * time.Minute, 31 * time.Minute, 59 * time.Minute} {
		var l account.Ledger
		var spentAt []time.Time
		for now := accounttest.Start; now.Before(accounttest.Start.Add(24 * time.Hour)); now = now.Add(step) {
			l = l.CountReset(p, now) // whatever they say of Oracle's count
			decision := account.Allow(l, p, account.ByPerson, now)
			if decision.Denial != account.Allowed {
				continue
			}
			c := account.Charge{ID: now.String(), By: decision.By, Time: now, Deadline: now}
			l = l.Charged(c).Kept(c, account.ChargeRefused, now)
			spentAt = append(spentAt, now)
		}
		for i := p.OperatorLoginBudget; i < len(spentAt); i++ {
			if gap := spentAt[i].Sub(spentAt[i-p.OperatorLoginBudget]); gap < p.OperatorLoginWindow {
				t.Errorf("asked every %v: %d logins within %v", step, p.OperatorLoginBudget+1, gap)
			}
		}
		if len(spentAt) < 30 && step < 30*time.Minute {
			t.Errorf("asked every %v: only %d logins in a day", step, len(spentAt))
		}
	}
}

// The directory showed a lock and went down; a login was accepted since. That is what is the case.
func TestTrapAnOldViewOfALock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5}, rotationtest.CountsLogins, true)
		m.account.Locked, m.account.Count = true, 5
		m.check(account.ByEngine)
		if m.check(account.ByPerson); m.logins != 0 || m.state() != account.StateLocked {
			t.Errorf("as long as it says so: %d logins, %s", m.logins, m.state())
		}
		m.down = true
		m.account.Unlock()
		m.check(account.ByEngine)
		v := account.Judge(m.Snapshot("gl"), time.Now())
		if v.State != account.StateOK || account.HoldOf(m.ledger(), account.DefaultPolicy(), time.Now()).Held {
			t.Errorf("shown as %s %s %s after %d logins", v.State, v.Reason, v.Confidence, m.logins)
		}
		if view, _, found := m.Snapshot("gl").UserStatus(); !found || view.Locked != oracle.Yes {
			t.Error("what the directory last said is not remembered")
		}
		if m.runs(24 * time.Hour); m.state() != account.StateOK {
			t.Errorf("a day later, the directory still down: %s", m.state())
		}
	})
}

// What a directory that is down last said holds no account: neither its lock nor its warning.
func TestADirectoryThatIsDownForGood(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*rotationtest.ModelAccount){
		"it showed a lock":         func(a *rotationtest.ModelAccount) { a.Locked, a.Count = true, 5 },
		"it showed the last try":   func(a *rotationtest.ModelAccount) { a.Count = 4 },
		"it showed the user away":  func(a *rotationtest.ModelAccount) { a.Inactive = true },
		"it showed nothing at all": func(*rotationtest.ModelAccount) {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newModel(t, &rotationtest.ModelAccount{LockAfter: 5}, rotationtest.CountsLogins, true)
				spoil(m.account)
				m.runs(2 * time.Hour)
				m.down = true
				m.account.Unlock()
				m.account.Inactive, m.account.Count = false, 0
				if m.runs(3 * time.Hour); m.state() != account.StateOK || !strings.Contains(account.Judge(m.Snapshot("gl"), time.Now()).Message, "did not answer") {
					m.fail("the account does not come back without its directory, or nobody is told")
				}
			})
		})
	}
}
