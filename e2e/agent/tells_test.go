//go:build e2e

package agent_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// story is a trouble that comes and goes.
type story struct {
	names []string // of the integrations
	title string   // of what people are told
	end   string   // and of its end: who comes late to a pod's trouble is not in its title
	state string
	do    func() error
	undo  func() error
}

// tellingMount has an integration for each story: one trouble told twice within the quarter of an hour would be kept back.
func tellingMount(t *testing.T) (e2etest.Mount, []story) {
	t.Helper()
	m, pod, password := e2etest.Administered(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0, "failure_threshold": 1, "check_period": "24h"}).Want(http.StatusNoContent)
	short := e2etest.Fields{"policy": "now", "retry_attempts": 0}
	watched := short.With(e2etest.Fields{"directory": "domain"})
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(watched)).Want(http.StatusOK)
	old := e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: old}))
	m.Write("integrations/ap", e2etest.Integration(pod, "API_AP", old).With(watched)).Want(http.StatusOK)
	other := e2etest.StartPod(t, oraclesim.User{Name: "API_AR", Password: e2etest.NewPassword()}, oraclesim.User{Name: "API_FA", Password: e2etest.NewPassword()})
	for name, user := range map[string]string{"ar": "API_AR", "fa": "API_FA"} {
		m.Write("integrations/"+name, e2etest.Integration(other, user, e2etest.SetElsewhere(t, other, user)).With(short)).Want(http.StatusOK)
	}
	rotating := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(rotating, "cm", e2etest.ThroughFusion)
	m.Write("integrations/cm", e2etest.Fields{"timeout": 5, "retry_attempts": 0}).Want(http.StatusOK)
	return m, []story{
		{
			[]string{"gl"},
			"gl: locked", "gl: ", "locked",
			func() error { return pod.Pod().Lock(e2etest.User) },
			func() error { return pod.Pod().Unlock(e2etest.User) },
		},
		{
			[]string{"ap"},
			"ap: expired", "ap: ", "expired",
			func() error { return pod.Pod().Expire("API_AP") },
			func() error {
				m.Write("integrations/ap", e2etest.Fields{"password": e2etest.SetElsewhere(t, pod, "API_AP")}).Want(http.StatusOK)
				return nil
			},
		},
		{
			[]string{"ar", "fa"},
			"unreachable", "unreachable", "unreachable",
			func() error { return other.Pod().SetDown(true) },
			func() error { return other.Pod().SetDown(false) },
		},
		{
			[]string{"cm"},
			"cm: unverified", "cm: ", "unverified",
			func() error {
				fault := oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: "API_CM", Path: "/fscmRestApi"}
				e2etest.MustDo(t, rotating.Pod().Inject(fault))
				m.Write("rotate/cm", nil).Want(http.StatusOK)
				return nil
			},
			func() error {
				rotating.Pod().ClearFaults()
				e2etest.Await(t, e2etest.AnswerLimit, "the time in which a lost login may arrive", func() bool {
					return m.Write("reconcile/cm", e2etest.Fields{"action": "release"}).Data["state"] == "ok"
				})
				return nil
			},
		},
	}
}

// Each trouble reaches the page and every receiver once, and its end as well, whatever becomes of the first attempts; and
// one that is down keeps nobody else waiting.
func TestAgentTellsEveryReceiverOnce(t *testing.T) {
	t.Parallel()
	m, stories := tellingMount(t)
	a := agentFor(m)
	l := a.listens()
	a.configure(m.Client.Address(), a.appRole(m))
	a.tells(l)
	a.wantExit(0, "validate")
	a.wantExit(0, "notify", "test")
	l.wantOnce("arrive here", false)
	l.fakes["webhook"].Fail(receiverfake.Drop(), receiverfake.Lose())
	l.fakes["slack"].Fail(receiverfake.Delay(500*time.Millisecond), receiverfake.Status(http.StatusInternalServerError))
	l.fakes["teams"].Fail(receiverfake.Throttle("1"))
	l.fakes["pagerduty"].Fail(receiverfake.Lose(), receiverfake.Duplicate())
	l.fakes["alertmanager"].Fail(receiverfake.Status(http.StatusServiceUnavailable), receiverfake.Drop())
	a.start()
	a.awaitMetric("source_up", "", "1")
	for _, s := range stories {
		e2etest.MustDo(t, s.do())
		for _, name := range s.names {
			m.CheckInTurn(name).Has(e2etest.Fields{"state": s.state})
		}
		l.await(s.title, false)
		for _, name := range s.names {
			a.wantShown("/", name, s.state)
			a.wantShown("/integrations/"+m.Path+"/"+name, s.state)
		}
		e2etest.MustDo(t, s.undo())
		for _, name := range s.names {
			e2etest.Await(t, e2etest.AnswerLimit, "the recovery of "+name, func() bool { return m.CheckInTurn(name).Data["state"] == "ok" })
		}
		l.await(s.end, true)
	}
	for _, s := range stories {
		l.wantOnce(s.title, false)
		l.wantOnce(s.end, true)
	}
	l.wantWell()
	l.wantLinks(m.Path)
	_, metrics := a.get("/metrics")
	if !strings.Contains(metrics, `oracle_financials_notifications_total{receiver="webhook",result="unstored"} 0`) {
		t.Errorf("the agent's count of messages:\n%s", metrics)
	}
}

// wantLinks holds that messages lead to the page.
func (l *listeners) wantLinks(mount string) {
	l.t.Helper()
	if heard := l.heard("webhook", "gl: locked", false); len(heard) == 1 && !strings.Contains(string(heard[0].Body), agentPage+"/integrations/"+mount+"/gl") {
		l.t.Errorf("no link in %s", heard[0].Body)
	}
}
