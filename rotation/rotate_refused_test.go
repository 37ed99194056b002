package rotation_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A script continues after status 200, so a rotation that certainly changed nothing returns an error with the reason.
func TestFailedRotationIsError(t *testing.T) {
	t.Parallel()
	for what, tt := range map[string]struct {
		mode    mounttest.RotationMode
		arrange func(*mounttest.Mount) error
		stored  string // the prefix of last_rotation_error
		role    string // the Oracle role that the error must name, if any
	}{
		"the directory may not set it": {
			mounttest.ThroughFusion, func(m *mounttest.Mount) error { return m.Sim.Pod().SetIdentityAdmin(mounttest.AdminUser, false) },
			"directory_refused", "",
		},
		"the client may not set it": {
			mounttest.ThroughDomain, func(m *mounttest.Mount) error {
				mounttest.Must(m.T, m.Sim.Pod().Domain.RemoveClient(mounttest.ClientID))
				return m.Sim.Pod().Domain.AddClient(oraclesim.Client{
					ID:     mounttest.ClientID,
					Secret: mounttest.ClientKey, Rights: []oraclesim.Right{oraclesim.RightReadUsers},
				})
			},
			"directory_refused", "User Administrator",
		},
		"the rules refuse every password": {
			mounttest.ThroughFusion, func(m *mounttest.Mount) error {
				return m.Sim.Pod().SetSwitches(oraclesim.Switches{ForbiddenCharacters: "abcdefghijklmnopqrstuvwxyz"})
			},
			"policy_refused", "",
		},
		"the user's own password is wrong": {
			mounttest.SelfManaged, func(m *mounttest.Mount) error { return m.Sim.Pod().SetPassword(mounttest.User, "Another-Horse-2") },
			"current_refused", "",
		},
		"the standby's rules refuse it": {
			mounttest.AsPair, func(m *mounttest.Mount) error {
				return m.Sim.Pod().SetSwitches(oraclesim.Switches{ForbiddenCharacters: "abcdefghijklmnopqrstuvwxyz"})
			},
			"policy_refused", "",
		},
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewRotatingMount(t, tt.mode, oraclesim.Switches{})
			before := m.Read("creds/gl")["password"]
			mounttest.Must(t, tt.arrange(m))
			m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "rotate/gl", nil, tt.role)

			status := m.Read("status/gl")
			if stored, _ := status["last_rotation_error"].(string); !strings.HasPrefix(stored, tt.stored) || status["rotation_phase"] != "idle" {
				t.Errorf("stored are %v and %v", stored, status["rotation_phase"])
			}
			if m.Read("creds/gl")["password"] != before {
				t.Error("applications read another password")
			}
		})
	}
}

func TestFailedDirectoryRotationIsError(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().SetSwitches(oraclesim.Switches{ForbiddenCharacters: "abcdefghijklmnopqrstuvwxyz"}))
	m.RefusedAs(usererror.RotationFailed, logical.UpdateOperation, "directories/idm/rotate", nil)
	if got := m.Read("directories/idm"); got["rotation_phase"] != "idle" || !strings.HasPrefix(got["last_rotation_error"].(string), "policy_refused") {
		t.Errorf("stored are %v", got)
	}
}

// An unfinished rotation is not an error: it continues, and its phase shows how far it is.
func TestUnfinishedRotationReturnsItsPhase(t *testing.T) {
	t.Parallel()
	m := mounttest.NewRotatingMount(t, mounttest.ThroughFusion, oraclesim.Switches{})
	mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultLostReply, Method: "PATCH", Path: "/hcmRestApi/scim", Count: 1}))
	answer := m.Put("rotate/gl", nil)
	if answer.Data["rotation_phase"] != "sent" || len(answer.Warnings) == 0 {
		t.Errorf("it answered %v %v", answer.Data["rotation_phase"], answer.Warnings)
	}
}
