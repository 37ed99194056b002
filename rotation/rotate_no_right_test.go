package rotation_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const passwordRole = "User Administrator"

var readOnlyClient = oraclesim.Client{Rights: []oraclesim.Right{oraclesim.RightReadUsers}}

// setClient replaces the client of the directory idm in the identity domain.
func setClient(m *mounttest.Mount, client oraclesim.Client) {
	m.T.Helper()
	client.ID = mounttest.ClientID
	client.Secret = mounttest.ClientKey
	mounttest.Must(m.T, m.Sim.Pod().Domain.RemoveClient(client.ID))
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddClient(client))
}

func TestDirectoryThatMayOnlyReadStaysOK(t *testing.T) {
	t.Parallel()
	for name, deny := range map[string]func(*mounttest.Mount){
		"403": func(m *mounttest.Mount) { setClient(m, readOnlyClient) },
		"401": func(m *mounttest.Mount) { // as was reported of a real domain
			denial := oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 401, Domain: true, Method: http.MethodPut, Count: 2}
			mounttest.Must(m.T, m.Sim.Pod().Inject(denial))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Rotate()
				deny(m)
				mounttest.Must(t, m.Sim.Pod().Expire(mounttest.User))
				m.Check()

				m.RefusedAs(usererror.RotationFailed, write, "rotate/gl", nil, passwordRole)
				mounttest.AssertFields(t, "the directory", m.Read("directories/idm"), fields{"state": "ok"})

				m.Advance(time.Hour)
				status := m.Read("status/gl")
				if message := status["message"].(string); !strings.Contains(message, "idm") || !strings.Contains(message, passwordRole) {
					t.Errorf("got the message %q, want the directory and its missing role", message)
				}

				setClient(m, oraclesim.Client{})
				action, _ := mounttest.ParseCommand(status["action"].(string))
				mounttest.AssertFields(t, "with the role", m.Ok(action.Operation, action.Path, action.Fields).Data, fields{"severity": "ok"})
			})
		})
	}
}

func TestScheduleWithoutTheRightIsReported(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		setClient(m, readOnlyClient)
		m.Put("policies/default", fields{"rotation_period": "7d"})

		m.Idle(8 * account.Day)

		status := m.Read("status/gl")
		mounttest.AssertFields(t, "a day after the due time", status, fields{"severity": "warning", "reason": "rotation_stopped"})
		if message := status["message"].(string); !strings.Contains(message, passwordRole) {
			t.Errorf("got the message %q, want the missing role", message)
		}
		mounttest.AssertFields(t, "the directory", m.Read("directories/idm"), fields{"state": "ok"})
	})
}
