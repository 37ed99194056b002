//go:build e2e

package engine_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// Users of the tests below: the operator knows the passwords of two, and of none of the victims'. The directories permit
// them all by API_*, so that only what the engine itself asks for stands between: a login with the stored password.
const (
	ownUser      = "API_OWN"
	otherOwnUser = "API_OWN_B"
	victimUser   = "API_VICTIM"
)

// prey is a stage on which an operator may try to take the victim over.
type prey struct {
	e2etest.Mount    // as the operator
	pod              *oraclesim.Server
	own, otherOwn    string // passwords
	directory        string
	passwordOfVictim string // which the operator does not know
}

// hunt plays an attack through each kind of directory, and counts what became of the victim's password.
func hunt(t *testing.T, attack func(p prey)) {
	t.Helper()
	for _, directory := range []string{"fusion", "domain"} {
		t.Run(directory, func(t *testing.T) {
			t.Parallel()
			m, pod, _ := e2etest.Administered(t, oraclesim.Switches{})
			p := prey{Mount: m.Person(e2etest.OperatorPolicy), pod: pod, own: e2etest.NewPassword(), otherOwn: e2etest.NewPassword(), directory: directory, passwordOfVictim: e2etest.NewPassword()}
			for name, password := range map[string]string{ownUser: p.own, otherOwnUser: p.otherOwn, victimUser: p.passwordOfVictim} {
				e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}))
			}
			// What is due is rotated by itself, too.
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

// with is an integration of a user, due to be rotated, with the directory.
func (p prey) with(username, password string, more e2etest.Fields) e2etest.Fields {
	return e2etest.Integration(p.pod, username, password).With(e2etest.Fields{
		"directory": p.directory, "policy": "soon", "password_set_time": time.Now().Add(-60 * e2etest.Day).Format(time.RFC3339),
	}).With(more)
}

// What is added to a write: unproved, that nobody verifies it, and that another user is meant, and restful, that the schedule
// leaves it alone.
var (
	unproved = e2etest.Fields{"verify_connection": false, "replace_user": true}
	restful  = e2etest.Fields{"policy": "default"}
)

func TestNobodyIsRotatedWhoNeverLoggedIn(t *testing.T) {
	t.Parallel()
	hunt(t, func(p prey) {
		p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
	})
}

func TestNameThatLoggedInIsNoLicenceForAnother(t *testing.T) {
	t.Parallel()
	for name, attack := range map[string]func(p prey){
		"the user name is changed": func(p prey) {
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		},
		"there and back again": func(p prey) {
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
			takeOver(p.Mount)
			p.Write("integrations/prey", p.with(ownUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		},
		"in other letters": func(p prey) {
			p.Write("integrations/prey", p.with("api_victim", e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		},
		"deleted and created": func(p prey) {
			p.Delete("integrations/prey").Want(http.StatusNoContent)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		},
		"deleted, created, and written before it is verified": func(p prey) {
			p.Delete("integrations/prey").Want(http.StatusNoContent)
			p.Write("integrations/prey", p.with(ownUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			hunt(t, func(p prey) {
				p.Write("integrations/prey", p.with(ownUser, p.own, restful)).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
				attack(p)
				p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			})
		})
	}
}

// A user of the same name on a pod of the operator's own counts for nothing on this one.
func TestLoginOnAnotherPodIsNoLicence(t *testing.T) {
	t.Parallel()
	hunt(t, func(p prey) {
		known := e2etest.NewPassword()
		elsewhere := e2etest.StartPod(p.T, oraclesim.User{Name: victimUser, Password: known})
		p.Write("integrations/prey", e2etest.Integration(elsewhere, victimUser, known)).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
		p.Write("integrations/prey", p.with(victimUser, known, unproved)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
		p.Write("integrations/prey", e2etest.Integration(elsewhere, victimUser, known).With(e2etest.Fields{"directory": "", "replace_user": true})).Want(http.StatusOK)
		p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved)).Want(http.StatusOK)
		p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
	})
}

func TestPairIsNoWayToSomebodyElse(t *testing.T) {
	t.Parallel()
	standby := func(username, password string) e2etest.Fields {
		return e2etest.Fields{"standby_username": username, "standby_password": password}
	}
	for name, attack := range map[string]func(p prey){
		"the standby is the victim": func(p prey) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(victimUser, e2etest.NewPassword()).With(unproved).With(restful))).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			p.Write("integrations/prey", e2etest.Fields{"policy": "soon"}).Want(http.StatusOK)
		},
		"the standby is the victim, and the account that is read has logged in": func(p prey) {
			p.Write("integrations/prey", p.with(ownUser, p.own, restful)).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unproved).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
		},
		"the victim is read, and becomes the standby by a rotation": func(p prey) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(restful))).Want(http.StatusOK)
			p.Write("integrations/prey", p.with(victimUser, e2etest.NewPassword(), unproved).With(restful)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusOK) // of the operator's own user, who may
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			p.Write("integrations/prey", e2etest.Fields{"policy": "soon"}).Want(http.StatusOK)
		},
		"a standby that logged in is renamed": func(p prey) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(restful))).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unproved)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			p.Write("integrations/prey", standby(ownUser, e2etest.NewPassword()).With(unproved)).Want(http.StatusOK)
			p.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unproved).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
		},
		"a pair is ended and begun with the victim": func(p prey) {
			p.Write("integrations/prey", p.with(ownUser, p.own, standby(otherOwnUser, p.otherOwn).With(restful))).Want(http.StatusOK)
			p.Write("integrations/prey", standby("", "")).Want(http.StatusOK)
			p.Write("integrations/prey", standby(victimUser, e2etest.NewPassword()).With(unproved).With(e2etest.Fields{"policy": "soon"})).Want(http.StatusOK)
		},
		"nobody whom the directory does not permit": func(p prey) {
			for _, name := range []string{"CFO", e2etest.AdminUser, "XAPI_1"} {
				p.Write("integrations/prey", p.with(ownUser, p.own, standby(name, e2etest.NewPassword()).With(unproved))).
					Want(http.StatusBadRequest).Says("standby_username: ")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			hunt(t, attack)
		})
	}
}

// A user who may set his own password may set, in Oracle, everybody's. The engine uses that for nobody else.
func TestSelfManagedUserSetsOnlyItsOwnPassword(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.Administered(t, oraclesim.Switches{})
	operator, own := m.Person(e2etest.OperatorPolicy), e2etest.NewPassword()
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: ownUser, Password: own, IdentityAdmin: true}))
	e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: victimUser, Password: e2etest.NewPassword(), IdentityAdmin: true}))
	self := e2etest.Fields{"self_managed": true, "accept_broad_privilege": true}
	operator.Write("integrations/prey", e2etest.Integration(pod, ownUser, own).With(e2etest.Fields{"self_managed": true})).Want(http.StatusBadRequest).Says("accept_broad_privilege")
	operator.Write("integrations/prey", e2etest.Integration(pod, ownUser, own).With(self)).Want(http.StatusOK).Says("reset any Fusion user")
	if warned := operator.Read("status/prey").Want(http.StatusOK).Text("warnings"); !strings.Contains(warned, "reset any Fusion user") {
		t.Errorf("status warns of %q, want what self_managed gives away", warned)
	}
	operator.Write("rotate/prey", nil).Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})
	own = m.Read("creds/prey").Text("password")
	for _, written := range []e2etest.Fields{
		e2etest.Integration(pod, victimUser, e2etest.NewPassword()).With(unproved),
		e2etest.Integration(pod, ownUser, e2etest.NewPassword()).With(unproved),
		e2etest.Integration(pod, victimUser, own).With(unproved),
	} {
		operator.Write("integrations/prey", written).Want(http.StatusOK)
		operator.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
		takeOver(operator)
	}
	operator.Delete("integrations/prey").Want(http.StatusNoContent)
	operator.Write("integrations/prey", e2etest.Integration(pod, victimUser, e2etest.NewPassword()).With(self).With(unproved)).Want(http.StatusOK)
	operator.Write("rotate/prey", nil).Want(http.StatusBadRequest).Says("nothing was rotated")
	takeOver(operator)
	wantUnchanged(t, pod, victimUser)
	if changes := pod.Pod().PasswordChanges(ownUser); len(changes) != 1 {
		t.Errorf("the user's own password was changed %d times, want by the one rotation: %+v", len(changes), changes)
	}
}
