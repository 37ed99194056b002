package rotations_test

import (
	"context"
	"fmt"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/accounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// requestTime is how long Oracle takes for an answer.
const requestTime = time.Second

// carriesOut brings Oracle up to now.
func (w *world) carriesOut() {
	now := time.Now()
	var left []queued
	for _, q := range w.queue {
		if q.at.After(now) {
			left = append(left, q)
			continue
		}
		w.users[q.user].Password, w.users[q.user].Set = q.password, q.at
	}
	w.queue = left
}

// Ping implements rotation.Pinger.
func (p *process) Ping(context.Context, oracle.Endpoint) oracle.Answer {
	if p.op() != nil {
		return accounttest.LookUpUnanswered.Answer
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.say("ping")
	if p.podDown {
		return oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}
	}
	return oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
}

// Survey implements rotation.Surveyor.
func (p *process) Survey(ctx context.Context, _ oracle.Endpoint, login oracle.Login, _ []oracle.Plan) oracle.Findings {
	return p.logsIn(ctx, login)
}

// logsIn is one login of an account, as the network lets it through.
func (p *process) logsIn(ctx context.Context, login oracle.Login) oracle.Findings {
	if p.op() != nil || ctx.Err() != nil {
		return rotationtest.NotSent
	}
	p.mu.Lock()
	p.carriesOut()
	way := rotationtest.Arrives
	if len(p.travels) > 0 {
		way, p.travels = p.travels[0], p.travels[1:]
	}
	if p.maintained {
		way = rotationtest.Unavailable
	}
	if p.podDown {
		way = rotationtest.LosesRequest
	}
	by := p.charged(login.Username)
	f, dies := way.Deliver(p.users[login.Username], login.Password.Reveal(), by)
	p.say("login %s: %s", login.Password.Reveal(), f.Login)
	p.dead = p.dead || dies
	p.mu.Unlock()
	wait(ctx, requestTime)
	if p.op() != nil {
		return rotationtest.NotSent
	}
	return f
}

// charged is on whose budget a login goes, by what is stored.
func (w *world) charged(user string) account.Initiator {
	for _, c := range w.Ledger(account.IDOf(user, podURL)).Charges {
		if c.State == account.ChargePending {
			if time.Now().After(c.Deadline) {
				w.t.Errorf("a login of %s left after its deadline", user)
			}
			return c.By
		}
	}
	w.t.Errorf("a login of %s left without a stored charge", user)
	return ""
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-clocktest.After(d):
	case <-ctx.Done():
	}
}

// LookUp implements rotation.LookUps. A user that sets its own password logs in with it.
func (p *process) LookUp(ctx context.Context, d oracle.Directory, username string) oracle.LookUp {
	if _, own := p.users[d.Login.Username]; own {
		return p.looksItself(ctx, d, username)
	}
	return p.lookUp(ctx, username)
}

func (p *process) looksItself(ctx context.Context, d oracle.Directory, username string) oracle.LookUp {
	f := p.logsIn(ctx, d.Login)
	look := oracle.LookUp{Login: f.Login, Answer: f.Cause}
	p.mu.Lock()
	defer p.mu.Unlock()
	if f.Login != oracle.LoginAccepted {
		return look
	}
	if len(p.looks) > 0 {
		look, p.looks = p.looks[0], p.looks[1:]
		return look
	}
	return accounttest.LookUpOf(oracle.UserStatus{Found: oracle.Yes, ID: "id-" + username})
}

func (p *process) lookUp(ctx context.Context, username string) oracle.LookUp {
	if p.op() != nil || ctx.Err() != nil {
		return accounttest.LookUpUnanswered
	}
	wait(ctx, requestTime)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.carriesOut()
	p.say("look")
	if len(p.looks) > 0 {
		look := p.looks[0]
		p.looks = p.looks[1:]
		return look
	}
	if p.directoryDown {
		return accounttest.LookUpUnanswered
	}
	return accounttest.LookUpOf(p.view(username))
}

func (w *world) view(username string) oracle.UserStatus {
	view := accounttest.Uncounted(oracle.NotKnown)
	user := w.users[username]
	if w.counts {
		view = rotationtest.CountsLogins.View(user, true)
	}
	view.ID, view.Rules.Password = "id-"+username, w.rules
	if w.unknown {
		return oracle.UserStatus{Found: oracle.No}
	}
	if w.kind.overDomain() && !w.undated {
		view.PasswordSet = user.Set
	}
	return view
}

// LookUpByToken implements rotation.LookUps.
func (p *process) LookUpByToken(ctx context.Context, _ oracle.Directory, username string) (oracle.LookUp, bool) {
	if !p.byToken {
		return oracle.LookUp{}, false
	}
	return p.lookUp(ctx, username), true
}

func (*process) ForgetToken(oracle.Directory) {}

// Draw implements rotation.PasswordSource.
func (p *process) Draw(_ context.Context, h account.Credential, username string) (secret.Value, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.draws++
	if of := targetOf(&h); username != of.Username {
		p.t.Errorf("a password was drawn for %s", username)
	}
	if h.PasswordRules != nil {
		p.say("by its rules")
	}
	if p.draws == p.drawFails {
		p.say("draw fails")
		return secret.Value{}, fmt.Errorf("the rules contradict each other")
	}
	p.say("draw")
	return secret.New(fmt.Sprintf("new-%d", p.draws)), nil
}

func (*process) Jitter() float64 { return 1 }
