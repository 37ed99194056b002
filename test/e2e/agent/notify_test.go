//go:build e2e

package agent_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// incident is a problem that starts and is then repaired.
type incident struct {
	findings []finding // in the order of their checks
	end      string    // part of the title of the resolved message
	state    string
	do       func() error
	undo     func() error
}

// finding is a check that finds an incident, and the firing message that follows it.
type finding struct {
	name  string // the checked integration
	title string // part of the message's title
}

// incidentMount returns a mount and its incidents. Each incident has its own integrations, because the agent holds back a second
// message about the same one within 15 minutes.
func incidentMount(t *testing.T) (e2etest.Mount, []incident) {
	t.Helper()
	m, pod, password := e2etest.NewDirectoryMount(t, oraclesim.Switches{NoAPILockLag: true})
	m.Write("policies/now", e2etest.Fields{"unlock_delay": 0, "failure_threshold": 1, "check_period": "24h"}).Want(http.StatusNoContent)
	short := e2etest.Fields{"policy": "now", "retry_attempts": 0}
	watched := short.With(e2etest.Fields{"directory": "domain"})
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(watched)).Want(http.StatusOK)
	old := e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: "API_AP", Password: old}))
	m.Write("integrations/ap", e2etest.Integration(pod, "API_AP", old).With(watched)).Want(http.StatusOK)
	other := e2etest.StartPod(t,
		oraclesim.User{Name: "API_AR", Password: e2etest.NewPassword()}, oraclesim.User{Name: "API_FA", Password: e2etest.NewPassword()})
	for name, user := range map[string]string{"ar": "API_AR", "fa": "API_FA"} {
		m.Write("integrations/"+name, e2etest.Integration(other, user, e2etest.ChangeInOracle(t, other, user)).With(short)).Want(http.StatusOK)
	}

	rotating := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	m.AddRotating(rotating, "cm", e2etest.ThroughFusion)
	m.Write("integrations/cm", e2etest.Fields{"timeout": 5, "retry_attempts": 0}).Want(http.StatusOK)

	return m, []incident{
		{
			[]finding{{"gl", "gl: locked"}},
			"gl: ", "locked",
			func() error { return pod.Pod().Lock(e2etest.User) },
			func() error { return pod.Pod().Unlock(e2etest.User) },
		},
		{
			[]finding{{"ap", "ap: expired"}},
			"ap: ", "expired",
			func() error { return pod.Pod().Expire("API_AP") },
			func() error {
				m.Write("integrations/ap", e2etest.Fields{"password": e2etest.ChangeInOracle(t, pod, "API_AP")}).Want(http.StatusOK)
				return nil
			},
		},
		{
			[]finding{{"ar", "ar: unreachable"}, {"fa", "ar: unreachable"}}, // the second joins the outage without a message
			"unreachable", "unreachable",
			func() error { return other.Pod().SetDown(true) },
			func() error { return other.Pod().SetDown(false) },
		},
		{
			[]finding{{"cm", "cm: unverified"}},
			"cm: ", "unverified",
			func() error {
				fault := oraclesim.Fault{Kind: oraclesim.FaultLostReply, User: "API_CM", Path: "/fscmRestApi"}
				e2etest.MustDo(t, rotating.Pod().Inject(fault))
				m.Write("rotate/cm", nil).Want(http.StatusOK)
				return nil
			},
			func() error {
				rotating.Pod().ClearFaults()
				e2etest.Await(t, "the time in which a lost login may arrive", func() bool {
					return m.Write("reconcile/cm", e2etest.Fields{"action": "release"}).Data["state"] == "ok"
				})
				return nil
			},
		},
	}
}

// Each incident and its end reach the status page and every receiver exactly once, even if the first deliveries fail. A failing
// receiver does not delay the others.
func TestAgentNotifiesEveryReceiverOnce(t *testing.T) {
	t.Parallel()
	m, incidents := incidentMount(t)
	a := agentFor(m)
	l := a.startReceivers()
	a.configure(m.Client.Address(), a.appRole(m))
	a.addReceivers(l)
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

	for _, s := range incidents {
		e2etest.MustDo(t, s.do())

		// Each check waits for its message. Otherwise the agent's polls would decide whether two findings share one.
		for _, f := range s.findings {
			m.CheckWhenAllowed(f.name).Has(e2etest.Fields{"state": s.state})
			l.await(f.title, false)
			a.wantShown("/", f.name, s.state)
			a.wantShown("/integrations/"+m.Path+"/"+f.name, s.state)
		}

		e2etest.MustDo(t, s.undo())
		for _, f := range s.findings {
			e2etest.Await(t, "the recovery of "+f.name, func() bool { return m.CheckWhenAllowed(f.name).Data["state"] == "ok" })
		}
		l.await(s.end, true)
	}

	for _, s := range incidents {
		for _, f := range s.findings {
			l.wantOnce(f.title, false)
		}
		l.wantOnce(s.end, true)
	}

	l.wantValid()
	l.wantLinks(m.Path)

	_, metrics := a.get("/metrics")
	if !strings.Contains(metrics, `oracle_financials_notifications_total{receiver="webhook",result="unstored"} 0`) {
		t.Errorf("the agent's count of messages:\n%s", metrics)
	}
}

// wantLinks checks that a message links to the integration's page.
func (l *receivers) wantLinks(mount string) {
	l.t.Helper()
	heard := l.messages("webhook", "gl: locked", false)
	if len(heard) == 1 && !strings.Contains(string(heard[0].Body), agentPage+"/integrations/"+mount+"/gl") {
		l.t.Errorf("no link in %s", heard[0].Body)
	}
}
