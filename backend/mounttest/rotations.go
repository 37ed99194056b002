package mounttest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/usererror"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// As makes a request that must succeed, with the identity of the caller in who.
func (m *Mount) As(who logical.Request, operation logical.Operation, path string, data map[string]any) *logical.Response {
	m.T.Helper()
	who.Operation = operation
	who.Path = path
	who.Data = data
	who.Storage = m.Storage
	who.MountPoint = "oracle-financials/"
	answer, err := m.Backend.HandleRequest(m.T.Context(), &who)
	if err != nil || answer.IsError() {
		m.T.Fatalf("%s %s: %v %v", operation, path, err, answer.Error())
	}
	return answer
}

// Events returns gl's events, oldest first.
func (m *Mount) Events() []map[string]any {
	m.T.Helper()
	var all []map[string]any
	for _, event := range m.Read("history/gl")["events"].([]any) {
		all = append(all, event.(map[string]any))
	}
	return all
}

// Sweep starts the engine's sweep, and waits until it has done what is due.
func (m *Mount) Sweep() {
	m.T.Helper()
	Must(m.T, m.Backend.Initialize(m.T.Context(), &logical.InitializationRequest{Storage: m.Storage}))
	m.Put("sweep", map[string]any{"wait": 10})
}

var date = regexp.MustCompile(`\b\d{4}-\d\d-\d\d`)

// RefusedAsReplaced writes a password that a rotation has replaced. It checks that the write is refused without a request to the pod,
// and that the error contains a date and each of names.
func (m *Mount) RefusedAsReplaced(path string, fields map[string]any, names ...string) {
	m.T.Helper()
	before := len(m.Sim.Pod().Requests())
	if text := m.RefusedAs(usererror.PasswordReplaced, logical.UpdateOperation, path, fields, names...); !date.MatchString(text) {
		m.T.Errorf("%s: %q names no date", path, text)
	}
	if n := len(m.Sim.Pod().Requests()) - before; n != 0 {
		m.T.Errorf("%s: %d requests were made", path, n)
	}
}

// InitialPassword returns the first password of the account that an integration currently serves.
func (m *Mount) InitialPassword(name string) string {
	if m.Read("creds/" + name)["username"] == StandbyUser {
		return StandbyPassword
	}
	return Password
}

// The credentials of the standby account of a pair.
const (
	StandbyUser     = "API_GL_B"
	StandbyPassword = "Standby-Horse-3"
)

// RotationMode is how an integration's password is set: through one type of directory, by the user itself, or for a pair of accounts.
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

// NewRotatingMount returns a mount whose integration gl can be rotated in the given mode.
func NewRotatingMount(t *testing.T, mode RotationMode, switches oraclesim.Switches) *Mount {
	t.Helper()
	m := NewDomainMount(t, switches)
	Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: StandbyUser, Password: StandbyPassword}))

	more := map[string]any{}
	switch mode {
	case ThroughFusion, ThroughDomain:
		m.Put("directories/idm", m.DirectoryKinds()[string(mode)])
		more["directory"] = "idm"
	case SelfManaged:
		Must(t, m.Sim.Pod().SetIdentityAdmin(User, true))
		more["self_managed"], more["accept_broad_privilege"] = true, true
	case AsPair:
		m.Put("directories/idm", m.FusionFields(nil))
		more["directory"], more["standby_username"], more["standby_password"] = "idm", StandbyUser, StandbyPassword
	}

	m.Write(more)
	m.Sim.Pod().ResetLogs()
	return m
}

// Rotate rotates gl and expects no warning, except about the ttl of the password that Rotate itself has just read.
func (m *Mount) Rotate() {
	m.T.Helper()
	before := m.Read("creds/gl")["password"]

	answer := m.Put("rotate/gl", nil)

	if got := answer.Data["rotated"]; got != true {
		m.T.Fatalf("rotated = %v, want true; answer %v, warnings %q", got, answer.Data, answer.Warnings)
	}
	if got := answer.Data["state"]; got != "ok" {
		m.T.Fatalf("state after the rotation = %v, want ok; answer %v, warnings %q", got, answer.Data, answer.Warnings)
	}
	warnings := slices.DeleteFunc(answer.Warnings, func(warning string) bool { return strings.Contains(warning, "served with a ttl") })
	if len(warnings) != 0 {
		m.T.Fatalf("warnings of the rotation = %q, want none", warnings)
	}
	if m.Read("creds/gl")["password"] == before {
		m.T.Fatal("creds/gl serves the old password after the rotation, want a new one")
	}
}

// SetPasswordAge records that gl's password was set the given number of days ago.
func (m *Mount) SetPasswordAge(days int) {
	m.T.Helper()
	m.Patch("integrations/gl", map[string]any{"password_set_time": time.Now().AddDate(0, 0, -days).Format(time.RFC3339)})
}

// CheckAndAssert checks gl, compares its status with want as AssertFields does, and returns the status.
func (m *Mount) CheckAndAssert(what string, want map[string]any) map[string]any {
	m.T.Helper()
	status := m.Check()
	AssertFields(m.T, what, status, want)
	return status
}

// AssertLogins checks the number of User's logins since the pod's logs were last reset.
func (m *Mount) AssertLogins(want int) {
	m.T.Helper()
	if logins := m.Sim.Pod().Logins(User); len(logins) != want {
		m.T.Errorf("%d logins were spent, not %d: %v", len(logins), want, logins)
	}
}

// LockAndUnlock locks User and then unlocks it, and checks gl after each step.
func (m *Mount) LockAndUnlock() {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().Lock(User))
	m.Check()
	Must(m.T, m.Sim.Pod().Unlock(User))
	m.CheckAndAssert("unlocked", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
}

// CheckDaily checks gl once every 25 hours, the given number of times, and returns its final status.
func (m *Mount) CheckDaily(days int) map[string]any {
	m.T.Helper()
	for range days {
		m.Check()
		m.SkipTime(25 * time.Hour)
	}
	return m.Read("status/gl")
}

// AssertAtMostDailyLogins checks that User was never locked, has no failed logins counted, and had at most one login a day, which is
// one in each hold_period. It is for refusals that the pod does not count, as the directory shows.
func (m *Mount) AssertAtMostDailyLogins(days int) {
	m.T.Helper()
	if n := len(m.Sim.Pod().Logins(User)); n > days {
		m.T.Errorf("in %d days %d logins were spent", days, n)
	}
	if state, err := m.Sim.Pod().State(User); err != nil || state.Locks != 0 || state.FailedInARow != 0 {
		m.T.Errorf("the pod counts %d, and locked %d times (%v)", state.FailedInARow, state.Locks, err)
	}
}
