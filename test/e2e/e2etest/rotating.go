package e2etest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// RotationMode is how the engine sets an integration's password.
type RotationMode string

// The rotation modes.
const (
	ThroughFusion RotationMode = "fusion"
	ThroughDomain RotationMode = "identity_domain"
	SelfManaged   RotationMode = "self_managed"
	AsPair        RotationMode = "pair"
)

// RotationModes returns all rotation modes.
func RotationModes() []RotationMode {
	return []RotationMode{ThroughFusion, ThroughDomain, SelfManaged, AsPair}
}

// Rotating is an integration whose password can be rotated. It has its own directory, so that its failures do not block other
// integrations.
type Rotating struct {
	Name    string
	Mode    RotationMode
	Users   []string // two for a pair
	Written Fields   // the fields with which it was created

	resets map[string]int // by user: the locks that ResetCount has caused
}

// StartRotatingPod starts a pod that has an identity domain and no users.
func StartRotatingPod(t *testing.T, switches oraclesim.Switches) *oraclesim.Server {
	t.Helper()
	pod, err := oraclesim.Start(oraclesim.Config{Switches: switches, Domain: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pod.Close)
	return pod
}

// AddRotating creates a user in the pod, the directory that its mode needs, and the integration.
func (m Mount) AddRotating(pod *oraclesim.Server, name string, w RotationMode) Rotating {
	m.T.Helper()
	return m.AddAged(pod, name, w, time.Time{})
}

// AddAged is like AddRotating, but the passwords were set in Oracle at the given time. The zero time means now.
func (m Mount) AddAged(pod *oraclesim.Server, name string, w RotationMode, set time.Time) Rotating {
	m.T.Helper()
	user := "API_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	password := NewPassword()
	MustDo(m.T, pod.Pod().AddUser(oraclesim.User{Name: user, Password: password, PasswordSet: set, IdentityAdmin: w == SelfManaged}))

	r := Rotating{Name: name, Mode: w, Users: []string{user}, Written: Integration(pod, user, password), resets: map[string]int{}}
	switch w {
	case ThroughFusion, AsPair:
		m.AddFusion(pod, name)
	case ThroughDomain:
		m.addDomain(pod, name)
	case SelfManaged:
		r.Written = r.Written.With(Fields{"self_managed": true, "accept_broad_privilege": true})
	}

	if w != SelfManaged {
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

// AddFusion creates an administrator in Fusion, and a directory with the given name that logs in as this administrator.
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

// SetsPassword reports whether a request asks a pod or its domain to set a password.
func SetsPassword(r oraclesim.Request) bool {
	return r.Method == "PATCH" && strings.HasPrefix(r.Path, "/hcmRestApi/scim/") ||
		r.Method == "PUT" && strings.HasPrefix(r.Path, "/admin/v1/UserPasswordChanger")
}

// ResetCount resets a user's count of failed logins by a lock and an unlock, which leave the password as it is. The pod should have the
// switch NoAPILockLag. ResetCount must not run concurrently with Problem.
func (r Rotating) ResetCount(pod *oraclesim.Pod, user string) error {
	state, err := pod.State(user)
	if err != nil {
		return err
	}

	if !state.Locked { // otherwise the pod counts no further lock
		r.resets[user]++
	}
	return errors.Join(pod.Lock(user), pod.Unlock(user))
}

// Problem returns a description if the pod does not have the password in creds, or has ever locked one of the users, except for
// ResetCount. Otherwise it returns "". It sends no login.
func (r Rotating) Problem(pod *oraclesim.Pod, creds Answer) string {
	if username := creds.Text("username"); !pod.HasPassword(username, creds.Text("password")) {
		return fmt.Sprintf("creds/%s serves a password of %s that is not the live one", r.Name, username)
	}

	for _, user := range r.Users {
		switch state, err := pod.State(user); {
		case err != nil:
			return err.Error()
		case state.Locked || state.Locks > r.resets[user]:
			return fmt.Sprintf("%s was locked %d times", user, state.Locks-r.resets[user])
		}
	}
	return ""
}

// Settled reports whether a status shows the state ok and no unfinished rotation.
func Settled(status Answer) bool {
	return status.Text("rotation_phase") == "idle" && status.Text("state") == "ok"
}

// Day is the unit of periods that operators give in days.
const Day = 24 * time.Hour
