package rotations_test

import (
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// stage is how far a rotation got before a person states something. The list is closed.
type stage string

const (
	atRest      stage = "idle"
	isPrepared  stage = "prepared"
	isSent      stage = "sent" // and its time is over
	isPromised  stage = "unverified"
	isServed    stage = "unverified, and served"
	isUnsettled stage = "unresolved"
)

// reaches brings a owner that far, by a process that is no more.
func (w *world) reaches(s stage) {
	p := w.process()
	switch s {
	case atRest:
		return
	case isPrepared:
		p.stopsAt = 3 // once it has read the account and stored what it prepared
	case isSent:
		w.sets = []setAnswer{lost}
	case isPromised:
		w.sets = []setAnswer{saysSo}
	case isServed:
		verifiedOnce(w)
		w.sets = []setAnswer{saysSo}
	case isUnsettled:
		w.sets, w.undated = []setAnswer{lost, lost}, true
		w.onSet = func() { w.user().Password = byHand }
	}
	if s == isUnsettled {
		p.story(account.ByEngine)
	} else {
		_, _ = p.rotate(account.ByEngine)
	}
	time.Sleep(10 * time.Second)
	w.took()
}

// states is a person's statement.
func (p *process) states(s account.Statement, side account.Side, password string) string {
	result, err := p.reconcile(account.ReconcileOptions{Statement: s, Side: side, Password: secret.New(password)})
	line := p.took()
	if result.Missing {
		line += " -> missing"
	}
	if result.Decision.Denial != account.Allowed {
		line += " -> " + string(result.Decision.Denial)
	}
	if err != nil {
		line += " -> " + err.Error()
	}
	return line
}
