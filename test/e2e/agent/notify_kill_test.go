//go:build e2e

package agent_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// lockables is the number of accounts that the tests lock. It is too small for the agent to group their notifications.
const lockables = 8

// lockingMount returns a mount with one integration for each of these accounts, and their pod.
func lockingMount(t *testing.T) (e2etest.Mount, *oraclesim.Server) {
	t.Helper()
	m, pod, _ := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0, "check_period": "24h"}).Want(http.StatusNoContent)
	for i := range lockables {
		user, password := lockable(i), e2etest.NewPassword()
		e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: user, Password: password}))
		m.Write(fmt.Sprintf("integrations/k%d", i), e2etest.Integration(pod, user, password).With(e2etest.Fields{
			"directory": "domain", "policy": "now",
		})).Want(http.StatusOK)
	}
	return m, pod
}

// resolvedTitle returns the start of the title of an account's resolved message. The state is omitted, because a sweep between
// locked and ok may find the account rejected, and the message then names that state.
func resolvedTitle(i int) string { return fmt.Sprintf("k%d: ", i) }

func lockable(i int) string { return fmt.Sprintf("API_K%d", i) }

// The agent is killed and restarted at many points between the engine's verdict and the receiver's response. No firing or
// resolved message is lost, and a repeated message keeps its ID.
func TestKilledAgentLosesNoNotification(t *testing.T) {
	t.Parallel()
	m, pod := lockingMount(t)
	a := agentFor(m)
	l := a.startReceivers()
	a.configure(m.Client.Address(), a.appRole(m))
	a.addReceivers(l)
	a.start()
	a.awaitMetric("source_up", "", "1")

	for round, act := range []struct {
		do    func(string) error
		state string
	}{{pod.Pod().Lock, "locked"}, {pod.Pod().Unlock, "ok"}} {
		for i := range lockables {
			for _, kind := range receiverTypes() {
				l.fakes[kind].Fail(receiverfake.Delay(time.Duration(i) * 50 * time.Millisecond))
			}
			e2etest.MustDo(t, act.do(lockable(i)))
			m.CheckWhenAllowed(fmt.Sprintf("k%d", i)).Has(e2etest.Fields{"state": act.state})
			e2etest.Pause(t, time.Duration(i)*250*time.Millisecond+time.Duration(round)*125*time.Millisecond)
			a.kill(func() {})
		}

		a.awaitMetric("source_up", "", "1") // the last process is up and can handle SIGTERM
		for i := range lockables {
			l.await([]string{fmt.Sprintf("k%d: locked", i), resolvedTitle(i)}[round], round == 1)
		}
	}

	for i := range lockables {
		l.wantOnce(fmt.Sprintf("k%d: locked", i), false, "slack", "teams") // a chat has no IDs, so it shows repeats
		l.wantOnce(resolvedTitle(i), true, "slack", "teams")
	}
	l.wantValid()
}

// If state_dir is lost, the agent notifies every open problem again with the same ID. If state_dir cannot be written, the agent
// logs that and still notifies.
func TestAgentNotifiesWithoutStateDir(t *testing.T) {
	t.Parallel()
	m, pod := lockingMount(t)
	a := agentFor(m)
	l := a.startReceivers()
	a.configure(m.Client.Address(), a.appRole(m))
	a.addReceivers(l)
	a.start()
	lock := func(i int) string {
		e2etest.MustDo(t, pod.Pod().Lock(lockable(i)))
		m.CheckWhenAllowed(fmt.Sprintf("k%d", i)).Has(e2etest.Fields{"state": "locked"})
		return fmt.Sprintf("k%d: locked", i)
	}
	state := filepath.Join(a.dir, "state")
	first := lock(0)
	l.await(first, false)

	a.kill(func() { e2etest.MustDo(t, os.RemoveAll(state)) })
	e2etest.Await(t, "Slack to be told once more", func() bool { return len(l.messages("slack", first, false)) == 2 })
	l.await(first, false)
	l.wantOnce(first, false, "slack", "teams")

	e2etest.Await(t, "the folder to go while the agent runs", func() bool { return os.RemoveAll(state) == nil })
	second := lock(1)
	l.await(second, false)
	l.wantOnce(second, false)

	file := filepath.Join(state, "notifications.json")
	for i, spoil := range []struct {
		gone string // the path to remove before the damage, and again to repair it
		do   func() error
	}{
		{file, func() error { return os.Mkdir(file, 0o700) }},       // a file that cannot be replaced
		{state, func() error { return os.Symlink("/proc", state) }}, // a directory in which not even root can create a file
	} {
		e2etest.Await(t, "a moment at which nothing is written", func() bool {
			return os.RemoveAll(spoil.gone) == nil && spoil.do() == nil
		})
		third := lock(2 + i)
		l.await(third, false)
		saying := func(text string) {
			e2etest.Await(t, "the log to say once more "+text, func() bool { return strings.Count(a.log(), text) > i })
		}
		saying("failed to save notification state")
		e2etest.Await(t, "the metrics to say that it was not stored", func() bool { return a.unstored("slack") > i })
		e2etest.MustDo(t, os.Remove(spoil.gone))
		saying("saving of notification state recovered")
	}
	l.wantValid()
}

// unstored returns how many messages to a receiver were sent without being stored first.
func (a *agentProcess) unstored(receiver string) int {
	_, metrics := a.get("/metrics")
	_, rest, _ := strings.Cut(metrics, fmt.Sprintf(`{receiver=%q,result="unstored"} `, receiver))
	count, _, _ := strings.Cut(rest, "\n")
	n, _ := strconv.Atoi(count)
	return n
}
