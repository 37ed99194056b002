//go:build sim

package installation_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// agentDelay is the longest time that the agent needs, with default settings, from a change in Vault to its message.
var agentDelay = config.Defaults().Interval + notify.DefaultPlanInterval

// An inbox is a receiver whose messages a person reads.
type inbox struct {
	mu       sync.Mutex
	messages []receiver.Message
	open     map[string]receiver.Message // the last message about each problem that has not ended, by key
	deadline receiver.Message            // the last message about the deadline
}

// Send implements receiver.Receiver. It keeps the announcement of the deadline apart, because most people wait for Oracle to end
// password logins.
func (b *inbox) Send(_ context.Context, m receiver.Message) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if strings.HasPrefix(m.ProblemKey, "deadline/") {
		b.deadline = m
		return nil
	}

	b.messages = append(b.messages, m)
	if b.open[m.ProblemKey] = m; m.Kind == receiver.Resolved {
		delete(b.open, m.ProblemKey)
	}
	return nil
}

// since returns the messages that have arrived since the given time.
func (b *inbox) since(at time.Time) []receiver.Message {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.messages), func(m receiver.Message) bool { return m.Time.Before(at) })
}

// tellsOf reports whether a problem of an integration, directories/NAME or signers/NAME is open. One of the whole mount concerns them all.
func (b *inbox) tellsOf(name string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range b.open {
		if isAbout(m, name) || m.Name == "" && len(m.GroupMembers) == 0 {
			return true
		}
	}
	return false
}

// asksToMove reports whether the announcement of the deadline is open, and names the integration.
func (b *inbox) asksToMove(name string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.deadline.Kind != receiver.Resolved && isAbout(b.deadline, name)
}

func isAbout(m receiver.Message, name string) bool {
	return m.Name == name || slices.ContainsFunc(m.GroupMembers, func(member receiver.GroupMember) bool { return member.Name == name })
}

// watchedStorage signals each attempt to write, after which the agent may find a change.
type watchedStorage struct {
	logical.Storage
	written chan<- struct{}
}

func (s watchedStorage) Put(ctx context.Context, entry *logical.StorageEntry) error {
	select {
	case s.written <- struct{}{}:
	default:
	}
	return s.Storage.Put(ctx, entry)
}

// startAgent runs the agent's notifier, with one receiver for everything and one for critical messages. Reading the report in every minute
// of five years would take too long, so it is read agentDelay after each write, and every six hours. That is never sooner than the real
// agent does.
func (w *world) startAgent() {
	var mu sync.Mutex
	mount := estate.Mount{Path: mountPath}
	source := func() estate.Snapshot {
		mu.Lock()
		defer mu.Unlock()
		return estate.Snapshot{Mounts: []estate.Mount{mount}}
	}

	to := func(name string, b *inbox, severity account.Severity) notify.Destination {
		b.open = map[string]receiver.Message{}
		return notify.Destination{Receiver: b, Settings: config.Receiver{Name: name, MinSeverity: severity, RepeatInterval: day, SendResolved: true}}
	}
	notifier, err := notify.New(notify.Options{Source: source, Disk: notify.NopDisk{}, Log: hclog.NewNullLogger(), PlanInterval: time.Hour},
		[]notify.Destination{to("mail", &w.mail, account.SeverityWarning), to("pager", &w.pager, account.SeverityCritical)})
	w.must(err)
	ctx := w.t.Context()
	go notifier.Run(ctx)

	reports := engine.New(w.vault)
	go func() {
		for ctx.Err() == nil {
			select {
			case <-w.written:
				time.Sleep(agentDelay)
			case <-time.After(6 * time.Hour):
			case <-ctx.Done():
			}

			next := readReport(ctx, reports, source().Mounts[0])
			mu.Lock()
			mount = next
			mu.Unlock()
			notifier.QueueNewMessages(time.Now())
		}
	}()
}

// readReport returns the mount with the changes since its last report.
func readReport(ctx context.Context, source *engine.Client, mount estate.Mount) estate.Mount {
	report, err := source.ReadStatusReport(ctx, mount.Path, mount.Revision, "")
	if err != nil {
		return mount.WithReadFault(err.Error())
	}
	return mount.WithReport(report)
}
