//go:build sim

package inbox_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	day       = account.Day
	mountPath = "oracle-financials"

	// integrations is the size of the installation for which the budgets hold.
	integrations = 20
)

type fields = map[string]any

// nameOf and userOf return the name and the Oracle user of an integration, counted from 1.
func nameOf(n int) string { return fmt.Sprintf("app-%02d", n) }
func userOf(n int) string { return fmt.Sprintf("API_%02d", n) }

// A site is a mount with default settings, its pod, and an agent with one receiver.
type site struct {
	*mounttest.Mount
	inbox

	pod      *oraclesim.Pod
	vault    *enginetest.Vault
	engine   *engine.Client
	notifier *notify.Notifier

	stopAgent func()

	began   time.Time
	period  time.Duration // of the checks, unless the story sets its own
	idle    bool          // see mounttest.Idle
	written atomic.Bool   // the engine has written to its storage since the last poll

	mu    sync.Mutex
	mount estate.Mount
}

// newSite returns a site without integrations. The caller must be in a new synctest bubble.
func newSite(t *testing.T) *site {
	s := &site{mount: estate.Mount{Path: mountPath}, period: account.DefaultPolicy().CheckPeriod}
	storage := mounttest.NewStorage(nil, func(op *mounttest.Op) error {
		if op.IsWrite() {
			s.written.Store(true)
		}
		return op.Do()
	})

	s.Mount = mounttest.NewRunningMount(t, oraclesim.Switches{}, storage)
	s.began = time.Now()
	s.Client.NoJitter = true // a check that ends a moment later can move a mail to the next poll
	s.pod = s.Sim.Pod()
	s.vault = enginetest.NewVault(t, mountPath, func(ctx context.Context, request *logical.Request) (*logical.Response, error) {
		return enginetest.Serve(ctx, s.Backend, s.Storage, request)
	})
	s.engine = engine.New(s.vault)
	s.startAgent(notify.NopDisk{}, []notify.Destination{{Settings: defaultReceiver("team"), Receiver: s}})
	return s
}

// startAgent starts a notifier with the state on disk, after it has stopped the one before.
func (s *site) startAgent(disk notify.Disk, receivers []notify.Destination) {
	if s.stopAgent != nil {
		s.stopAgent()
		synctest.Wait()
	}

	options := notify.Options{
		Source:       s.snapshot,
		Disk:         disk,
		Log:          hclog.NewNullLogger(),
		PlanInterval: 1000 * day, // pass calls Look after each poll
	}
	notifier, err := notify.New(options, receivers)
	s.must(err)
	s.notifier = notifier

	ctx, cancel := context.WithCancel(s.T.Context())
	s.stopAgent = cancel
	go notifier.Run(ctx)
}

// defaultReceiver returns an e-mail receiver with default settings.
func defaultReceiver(name string) config.Receiver {
	return config.Receiver{
		Name:           name,
		Type:           config.ReceiverEmail,
		MinSeverity:    account.SeverityWarning,
		RepeatInterval: day,
		SendResolved:   true,
	}
}

func (s *site) must(err error) {
	s.T.Helper()
	mounttest.Must(s.T, err)
}

func (s *site) setSwitches(change func(*oraclesim.Switches)) {
	switches := s.pod.Switches()
	change(&switches)
	s.must(s.pod.SetSwitches(switches))
}

// add stores the integrations from first to last, with new users whose passwords have the given age.
func (s *site) add(first, last int, age time.Duration, more fields) {
	set := time.Now().Add(-age)
	for n := first; n <= last; n++ {
		s.must(s.pod.AddUser(oraclesim.User{Name: userOf(n), Password: mounttest.Password, PasswordSet: set}))
		s.Put("integrations/"+nameOf(n), mounttest.Merge(fields{
			"server_url":        s.Sim.URL(),
			"username":          userOf(n),
			"password":          mounttest.Password,
			"password_set_time": clock.Stamp(set),
		}, more))
	}
}

// install stores all integrations with new passwords, and lets their checks spread over the hour.
func (s *site) install(more fields) {
	s.add(1, integrations, 0, more)
	s.pass(3 * time.Hour)
}

// installWithDomain is like install, for a pod with an identity domain.
func (s *site) installWithDomain() {
	s.Put("directories/domain", s.DomainFields(nil))
	s.install(fields{"directory": "domain"})
}

func (s *site) snapshot() estate.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return estate.Snapshot{Mounts: []estate.Mount{s.mount}}
}

// An inbox is a receiver that keeps its messages.
type inbox struct {
	mu       sync.Mutex
	messages []receiver.Message
}

// Send implements receiver.Receiver.
func (in *inbox) Send(_ context.Context, m receiver.Message) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.messages = append(in.messages, m)
	return nil
}

func (in *inbox) received() []receiver.Message { return in.receivedAfter(0) }

// receivedAfter returns the messages that follow the first n.
func (in *inbox) receivedAfter(n int) []receiver.Message {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Clone(in.messages[n:])
}

// awaitMail lets time pass until the next message arrives, and returns it. The test fails if that takes longer than limit.
func (s *site) awaitMail(limit time.Duration) receiver.Message {
	s.T.Helper()
	before := len(s.received())
	for end := time.Now().Add(limit); len(s.received()) == before; s.pass(time.Minute) {
		if time.Now().After(end) {
			s.T.Fatalf("no mail has come within %s", limit)
		}
	}
	return s.received()[before]
}
