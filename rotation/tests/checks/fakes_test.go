package checks_test

import (
	"context"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/internal/clock/clocktest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/rotationtest"
	"vault-plugin-secrets-oracle-financials/rotation/store"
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

// fakeStore keeps everything in memory, and fails at the n-th operation.
type fakeStore struct {
	mu        sync.Mutex
	snapshots map[string]account.Snapshot
	ledgers   map[account.ID]account.Ledger
	failAt    int // 0: never
	ops       int
	takes     time.Duration // to read a ledger
}

// slow makes it take so long to read a ledger.
func (s *fakeStore) slow(takes time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takes = takes
}

func newStore(snapshots ...account.Snapshot) *fakeStore {
	s := &fakeStore{snapshots: map[string]account.Snapshot{}, ledgers: map[account.ID]account.Ledger{}}
	for _, one := range snapshots {
		s.snapshots[one.Integration.Name] = one
		s.ledgers[one.Integration.Account()] = one.Ledger
	}
	return s
}

func (s *fakeStore) step() error {
	if s.ops++; s.ops == s.failAt {
		return rotationtest.ErrStorage
	}
	return nil
}

func (s *fakeStore) LoadLedger(_ context.Context, a account.ID) (account.Ledger, error) {
	s.mu.Lock()
	takes := s.takes
	s.mu.Unlock()
	time.Sleep(takes)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ledgers[a], s.step()
}

func (s *fakeStore) StoreLedger(_ context.Context, a account.ID, l account.Ledger) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.step(); err != nil {
		return err
	}
	s.ledgers[a] = l
	return nil
}

func (s *fakeStore) DeleteLedger(_ context.Context, a account.ID) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.ledgers, a)
	return s.step()
}

func (s *fakeStore) AccountOf(_ context.Context, name string, _ account.Side) (account.ID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(name).Integration.Account(), nil
}

func (s *fakeStore) LoadIntegration(_ context.Context, name string, _ account.Side) (account.Snapshot, store.StoredLogin, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(name), store.StoredLogin{}, s.step()
}

func (s *fakeStore) get(name string) account.Snapshot {
	one := s.snapshots[name]
	one.Ledger = s.ledgers[one.Integration.Account()]
	return one
}

func (s *fakeStore) SaveRecord(_ context.Context, seen account.Snapshot, _ account.Ledger, change account.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.step(); err != nil {
		return err
	}
	one := s.get(seen.Integration.Name)
	if one.Integration.Subject() != seen.Integration.Subject() {
		return nil
	}
	after := one
	after.Record = change.Decide(one)
	after.Record.Reported = account.StateAfter(one, after, change.At)
	s.snapshots[seen.Integration.Name] = after
	return nil
}

func (s *fakeStore) ledger(one account.Snapshot) account.Ledger {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ledgers[one.Integration.Account()]
}

func (s *fakeStore) snapshot(name string) account.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(name)
}
