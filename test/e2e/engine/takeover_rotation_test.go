//go:build e2e

package engine_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// The operator knows the passwords of ownUser and otherOwnUser, but not that of victimUser. The directories allow all three
// through API_*, so the victim's only protection is that the engine requires a login with the stored password before it rotates.
const (
	ownUser      = "API_OWN"
	otherOwnUser = "API_OWN_B"
	victimUser   = "API_VICTIM"
)

// attacker is an operator who tries to take over the victim's account.
type attacker struct {
	e2etest.Mount    // has the operator's token
	pod              *oraclesim.Server
	own, otherOwn    string // passwords
	directory        string
	passwordOfVictim string // unknown to the operator
}

// runAttack runs an attack with each kind of directory. It checks that the victim's password is unchanged, and that nobody has
// logged in as the victim.
func runAttack(t *testing.T, attack func(p attacker)) {
	t.Helper()
	for _, directory := range []string{"fusion", "domain"} {
		t.Run(directory, func(t *testing.T) {
			t.Parallel()
			m, pod, _ := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
			p := attacker{
				Mount: m.WithPolicy(e2etest.OperatorPolicy), pod: pod, own: e2etest.NewPassword(),
				otherOwn: e2etest.NewPassword(), directory: directory, passwordOfVictim: e2etest.NewPassword(),
			}
			for name, password := range map[string]string{ownUser: p.own, otherOwnUser: p.otherOwn, victimUser: p.passwordOfVictim} {
				e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}))
			}

			// With this policy, the engine's own sweep also tries to rotate.
			m.Write("policies/soon", e2etest.Fields{"rotate_before_expiry": "80d"}).Want(http.StatusNoContent)
			attack(p)
			takeOver(p.Mount)

			wantUnchanged(t, pod, victimUser)
			if !pod.Pod().HasPassword(victimUser, p.passwordOfVictim) {
				t.Error("the victim's password is another one")
			}
			for _, login := range pod.Pod().Logins(victimUser) {
				if login.Accepted {
					t.Errorf("somebody logged in as the victim: %+v", login)
				}
			}
		})
	}
}

// with returns the fields of an integration that has the directory and is due for rotation.
func (p attacker) with(username, password string, more e2etest.Fields) e2etest.Fields {
	return e2etest.Integration(p.pod, username, password).With(e2etest.Fields{
		"directory": p.directory, "policy": "soon", "password_set_time": time.Now().Add(-60 * e2etest.Day).Format(time.RFC3339),
	}).With(more)
}

// Extra fields for a write: unverified skips the login and allows another user, and unscheduled turns off scheduled rotation.
var (
	unverified  = e2etest.Fields{"verify_connection": false, "replace_user": true}
	unscheduled = e2etest.Fields{"policy": "default"}
)

func TestUnverifiedUserIsNotRotated(t *testing.T) {
	t.Parallel()
	runAttack(t, func(p attacker) {
		p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
	})
}

func TestVerificationDoesNotCarryOverToAnotherUser(t *testing.T) {
	t.Parallel()
	for name, attack := range map[string]func(p attacker){
		"the user name is changed": func(p attacker) {
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		},
		"the user name is changed back and forth": func(p attacker) {
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
			takeOver(p.Mount)
			p.Write("integrations/prey", p.with(ownUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		},
		"the user name is in lower case": func(p attacker) {
			p.Write("integrations/prey", p.with("api_victim", e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		},
		"deleted and created": func(p attacker) {
			p.Delete("integrations/prey").Want(http.StatusNoContent)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		},
		"deleted, created, and written before it is verified": func(p attacker) {
			p.Delete("integrations/prey").Want(http.StatusNoContent)
			p.Write("integrations/prey", p.with(ownUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runAttack(t, func(p attacker) {
				p.Write("integrations/prey", p.with(ownUser, p.own, unscheduled)).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
				attack(p)
				p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			})
		})
	}
}

// A login as a user of the same name on the operator's own pod does not count for this pod.
func TestVerificationDoesNotCarryOverToAnotherPod(t *testing.T) {
	t.Parallel()
	runAttack(t, func(p attacker) {
		known := e2etest.NewPassword()
		elsewhere := e2etest.StartPod(p.T, oraclesim.User{Name: victimUser, Password: known})
		p.Write("integrations/prey", e2etest.Integration(elsewhere, victimUser, known)).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})

		p.Write("integrations/prey", p.with(victimUser, known, unverified)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")

		p.Write("integrations/prey", e2etest.Integration(elsewhere, victimUser, known).With(e2etest.Fields{
			"directory": "", "replace_user": true,
		})).Want(http.StatusOK)
		p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
	})
}

func TestPairCannotTakeOverAnotherUser(t *testing.T) {
	t.Parallel()
	standby := func(username, password string) e2etest.Fields {
		return e2etest.Fields{"standby_username": username, "standby_password": password}
	}

	for name, attack := range map[string]func(p attacker){
		"the standby is the victim": func(p attacker) {
			p.Write("integrations/prey",
				p.with(ownUser, p.own, standby(victimUser, e2etest.NewPassword()).With(unverified).With(unscheduled))).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			p.Write("integrations/prey", e2etest.Fields{"policy": "soon"}).Want(http.StatusOK)
		},
		"the standby is the victim, and the account that is read has logged in": func(p attacker) {
			p.Write("integrations/prey", p.with(ownUser, p.own, unscheduled)).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unverified).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
		},
		"the victim is read, and becomes the standby by a rotation": func(p attacker) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(unscheduled))).Want(http.StatusOK)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unverified).With(unscheduled)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusOK) // allowed: it rotates the operator's own user
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			p.Write("integrations/prey", e2etest.Fields{"policy": "soon"}).Want(http.StatusOK)
		},
		"a standby that logged in is renamed": func(p attacker) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(unscheduled))).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unverified)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			p.Write("integrations/prey", standby(ownUser, e2etest.NewPassword()).With(unverified)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unverified).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
		},
		"a pair is ended and begun with the victim": func(p attacker) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(unscheduled))).Want(http.StatusOK)
			p.Write("integrations/prey", standby("", "")).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unverified).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
		},
		"the directory does not allow the standby": func(p attacker) {
			for _, name := range []string{"CFO", e2etest.AdminUser, "XAPI_1"} {
				p.Write("integrations/prey", p.with(ownUser, p.own, standby(name, e2etest.NewPassword()).With(unverified))).
					Want(http.StatusBadRequest).HasMessage("standby_username: ")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runAttack(t, attack)
		})
	}
}

// In Oracle, the privilege to set one's own password allows setting everybody's. The engine must not use it for another user.
func TestSelfManagedUserSetsOnlyItsOwnPassword(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewDirectoryMount(t, oraclesim.Switches{})
	operator, own := m.WithPolicy(e2etest.OperatorPolicy), e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: ownUser, Password: own, IdentityAdmin: true}))
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: victimUser, Password: e2etest.NewPassword(), IdentityAdmin: true}))

	self := e2etest.Fields{"self_managed": true, "accept_broad_privilege": true}
	operator.Write("integrations/prey", e2etest.Integration(pod, ownUser, own).With(e2etest.Fields{"self_managed": true})).
		Want(http.StatusBadRequest).HasMessage("accept_broad_privilege")
	operator.Write("integrations/prey", e2etest.Integration(pod, ownUser, own).With(self)).Want(http.StatusOK).HasMessage("reset any Fusion user")
	if warned := operator.Read("status/prey").Want(http.StatusOK).Text("warnings"); !strings.Contains(warned, "reset any Fusion user") {
		t.Errorf("status warns of %q, want what self_managed gives away", warned)
	}

	operator.Write("rotate/prey", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})

	own = m.Read("creds/prey").Text("password")
	for _, written := range []e2etest.Fields{
		e2etest.Integration(pod, victimUser, e2etest.NewPassword()).With(unverified),
		e2etest.Integration(pod, ownUser, e2etest.NewPassword()).With(unverified),
		e2etest.Integration(pod, victimUser, own).With(unverified),
	} {
		operator.Write("integrations/prey", written).Want(http.StatusOK)
		operator.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")
		takeOver(operator)
	}

	operator.Delete("integrations/prey").Want(http.StatusNoContent)
	operator.Write("integrations/prey", e2etest.Integration(pod, victimUser, e2etest.NewPassword()).With(self).With(unverified)).Want(http.StatusOK)
	operator.Write("rotate/prey", nil).Want(http.StatusBadRequest).HasMessage("nothing was rotated")

	takeOver(operator)
	wantUnchanged(t, pod, victimUser)
	if changes := pod.Pod().PasswordChanges(ownUser); len(changes) != 1 {
		t.Errorf("the user's own password was changed %d times, want by the one rotation: %+v", len(changes), changes)
	}
}
