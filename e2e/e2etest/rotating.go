package e2etest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// Way is how an integration's password is set.
type Way string

// The ways in which the engine sets passwords.
const (
	ThroughFusion Way = "fusion"
	ThroughDomain Way = "identity_domain"
	ByItself      Way = "self_managed"
	AsPair        Way = "pair"
)

// Ways are all of them.
func Ways() []Way { return []Way{ThroughFusion, ThroughDomain, ByItself, AsPair} }

// Rotating is an integration whose password can be rotated, with a directory of its own, so that what befalls one does
// not hold another back.
type Rotating struct {
	Name    string
	Way     Way
	Users   []string // of a pair, two
	Written Fields   // as it was created
}

// StartRotatingPod serves a pod with an identity domain, without users.
func StartRotatingPod(t *testing.T, switches oraclesim.Switches) *oraclesim.Server {
	t.Helper()
	pod, err := oraclesim.Start(oraclesim.Config{Switches: switches, Domain: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pod.Close)
	return pod
}

// AddRotating makes a user, whoever sets its password, and the integration.
func (m Mount) AddRotating(pod *oraclesim.Server, name string, w Way) Rotating {
	m.T.Helper()
	return m.AddAged(pod, name, w, time.Time{})
}

// AddAged does it with passwords that were set in Oracle at some time; zero: now.
func (m Mount) AddAged(pod *oraclesim.Server, name string, w Way, set time.Time) Rotating {
	m.T.Helper()
	user := "API_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	password := NewPassword()
	MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: user, Password: password, PasswordSet: set, IdentityAdmin: w == ByItself}))
	r := Rotating{Name: name, Way: w, Users: []string{user}, Written: Integration(pod, user, password)}
	switch w {
	case ThroughFusion, AsPair:
		m.AddFusion(pod, name)
	case ThroughDomain:
		m.addDomain(pod, name)
	case ByItself:
		r.Written = r.Written.With(Fields{"self_managed": true, "accept_broad_privilege": true})
	}
	if w != ByItself {
		r.Written = r.Written.With(Fields{"directory": name})
	}
	if w == AsPair {
		other, secret := user+"_B", NewPassword()
		MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: other, Password: secret, PasswordSet: set}))
		r.Users = append(r.Users, other)
		r.Written = r.Written.With(Fields{"standby_username": other, "standby_password": secret})
	}
	m.Write("integrations/"+name, r.Written).Want(200).Has(Fields{"state": "ok"})
	return r
}

// AddFusion makes a directory of its own for an integration, with an administrator in Fusion.
func (m Mount) AddFusion(pod *oraclesim.Server, name string) {
	m.T.Helper()
	admin, secret := "ADMIN_"+strings.ToUpper(name), NewPassword()
	MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: admin, Password: secret, IdentityAdmin: true}))
	m.Write("directories/"+name, FusionDirectory(pod, secret).With(Fields{"username": admin})).Want(200)
}

func (m Mount) addDomain(pod *oraclesim.Server, name string) {
	m.T.Helper()
	client, secret := "client-"+name, NewPassword()
	MustDo(m.T, pod.Pod().Domain.AddClient(oraclesim.Client{ID: client, Secret: secret}))
	m.Write("directories/"+name, DomainDirectory(pod, secret).With(Fields{"client_id": client})).Want(200)
}

// SetsPassword says whether a request asks a pod or its domain to set a password.
func SetsPassword(r oraclesim.Request) bool {
	return r.Method == "PATCH" && strings.HasPrefix(r.Path, "/hcmRestApi/scim/") ||
		r.Method == "PUT" && strings.HasPrefix(r.Path, "/admin/v1/UserPasswordChanger")
}

// Lost says what is wrong with what creds serves, by the pod itself and without a login; empty when nothing.
func (r Rotating) Lost(pod *oraclesim.Pod, creds Answer) string {
	if username := creds.Text("username"); !pod.HasPassword(username, creds.Text("password")) {
		return fmt.Sprintf("creds/%s serves a password of %s that is not the live one", r.Name, username)
	}
	for _, user := range r.Users {
		switch state, err := pod.State(user); {
		case err != nil:
			return err.Error()
		case state.Locked || state.Locks > 0:
			return fmt.Sprintf("%s was locked %d times", user, state.Locks)
		}
	}
	return ""
}

// Settled says of a status that no rotation is under way and all is well.
func Settled(status Answer) bool {
	return status.Text("rotation_phase") == "idle" && status.Text("state") == "ok"
}

// Day is for periods that operators give in days.
const Day = 24 * time.Hour
