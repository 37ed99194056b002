package checks_test

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
)

// fakePod answers from a script, in fake time.
type fakePod struct {
	mu       sync.Mutex
	takes    time.Duration
	pings    []oracle.Answer // one each; then answered
	findings []oracle.Findings
	surveys  int
	pinged   int
	running  int
	most     int
	onSurvey func()
}

func (p *fakePod) Ping(context.Context, oracle.Endpoint) oracle.Answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pinged++
	if len(p.pings) == 0 {
		return oracle.Answer{Outcome: oracle.Refused, Delivery: oracle.Answered, HTTPStatus: 401}
	}
	answer := p.pings[0]
	p.pings = p.pings[1:]
	return answer
}

func (p *fakePod) Survey(ctx context.Context, _ oracle.Endpoint, _ oracle.Login, _ []oracle.Plan) oracle.Findings {
	p.mu.Lock()
	p.surveys++
	p.running++
	p.most = max(p.most, p.running)
	f := rotationtest.Accepted
	if len(p.findings) > 0 {
		f = p.findings[0]
		if len(p.findings) > 1 {
			p.findings = p.findings[1:]
		}
	}
	onSurvey := p.onSurvey
	p.mu.Unlock()
	if onSurvey != nil {
		onSurvey()
	}
	select {
	case <-clocktest.After(p.takes):
	case <-ctx.Done():
		f = oracle.Findings{Login: oracle.LoginUnanswered, Cause: oracle.Answer{Outcome: oracle.Timeout, Delivery: oracle.Unanswered}}
	}
	p.mu.Lock()
	p.running--
	p.mu.Unlock()
	return f
}
