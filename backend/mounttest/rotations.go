package mounttest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

// As makes a request of somebody.
func (m *Mount) As(who logical.Request, operation logical.Operation, path string, data map[string]any) *logical.Response {
	m.T.Helper()
	who.Operation, who.Path, who.Data, who.Storage, who.MountPoint = operation, path, data, m.Storage, "oracle-financials/"
	answer, err := m.Backend.HandleRequest(m.T.Context(), &who)
	if err != nil || answer.IsError() {
		m.T.Fatalf("%s %s: %v %v", operation, path, err, answer.Error())
	}
	return answer
}

// Events are gl's, the oldest first.
func (m *Mount) Events() []map[string]any {
	m.T.Helper()
	var all []map[string]any
	for _, event := range m.Read("history/gl")["events"].([]any) {
		all = append(all, event.(map[string]any))
	}
	return all
}

// Sweeps lets the engine's own clock do what is due.
func (m *Mount) Sweeps() {
	m.T.Helper()
	Must(m.T, m.Backend.Initialize(m.T.Context(), &logical.InitializationRequest{Storage: m.Storage}))
	m.Ok(logical.UpdateOperation, "sweep", map[string]any{"wait": 10})
}

// RefusedAsReplaced writes a password that a rotation has replaced: no login leaves, and the sentence names what to do.
func (m *Mount) RefusedAsReplaced(path string, fields map[string]any, names ...string) {
	m.T.Helper()
	before := len(m.Sim.Pod().Requests())
	m.RefusedAs(usererror.PasswordReplaced, logical.UpdateOperation, path, fields, append(names, time.Now().UTC().Format("2006-"))...)
	if n := len(m.Sim.Pod().Requests()) - before; n != 0 {
		m.T.Errorf("%s: %d requests were made", path, n)
	}
}

// FirstOf is the password with which the account was made that applications read now.
func (m *Mount) FirstOf(name string) string {
	if m.Read("creds/" + name)["username"] == StandbyUser {
		return StandbyPassword
	}
	return Password
}

// The other account of a pair.
const (
	StandbyUser     = "API_GL_B"
	StandbyPassword = "Standby-Horse-3"
)

// Way sets up an integration whose password can be set: through a kind of directory, by itself, or as a pair.
type Way string

// The ways.
const (
	ThroughFusion Way = "fusion"
	ThroughDomain Way = "identity_domain"
	ByItself      Way = "self_managed"
	AsPair        Way = "pair"
)

// Ways lists them.
func Ways() []Way { return []Way{ThroughFusion, ThroughDomain, ByItself, AsPair} }

// NewRotatingMount is a mount with the integration gl, which can be rotated.
func NewRotatingMount(t *testing.T, w Way, switches oraclesim.Switches) *Mount {
	t.Helper()
	m := NewGuardedMount(t, switches)
	Must(t, m.Sim.Pod().AddUser(oraclesim.User{Name: StandbyUser, Password: StandbyPassword}))
	more := map[string]any{}
	switch w {
	case ThroughFusion, ThroughDomain:
		m.Ok(logical.UpdateOperation, "directories/idm", m.Kinds()[string(w)])
		more["directory"] = "idm"
	case ByItself:
		Must(t, m.Sim.Pod().SetIdentityAdmin(User, true))
		more["self_managed"], more["accept_broad_privilege"] = true, true
	case AsPair:
		m.Ok(logical.UpdateOperation, "directories/idm", m.Fusion(nil))
		more["directory"], more["standby_username"], more["standby_password"] = "idm", StandbyUser, StandbyPassword
	}
	m.Write(more)
	m.Sim.Pod().ResetLogs()
	return m
}

// Rotates rotates gl and expects no warning, except about the ttl of the password that Rotates itself has just read.
func (m *Mount) Rotates() {
	m.T.Helper()
	before := m.Read("creds/gl")["password"]
	answer := m.Ok(logical.UpdateOperation, "rotate/gl", nil)
	warnings := slices.DeleteFunc(answer.Warnings, func(warning string) bool { return strings.Contains(warning, "served with a ttl") })
	if answer.Data["state"] != "ok" || len(warnings) != 0 || m.Read("creds/gl")["password"] == before {
		m.T.Fatalf("it answered %v %v", answer.Data, warnings)
	}
}

// Aged gives the integration a password of some days.
func (m *Mount) Aged(days int) {
	m.T.Helper()
	m.Ok(logical.PatchOperation, "integrations/gl", map[string]any{"password_set_time": time.Now().AddDate(0, 0, -days).Format(time.RFC3339)})
}

// Is checks gl and holds the status against what it must be.
func (m *Mount) Is(what string, want map[string]any) map[string]any {
	m.T.Helper()
	status := m.Checks()
	Shows(m.T, what, status, want)
	return status
}

// Spent holds the logins of the user since the story began against what they must be.
func (m *Mount) Spent(want int) {
	m.T.Helper()
	if logins := m.Sim.Pod().Logins(User); len(logins) != want {
		m.T.Errorf("%d logins were spent, not %d: %v", len(logins), want, logins)
	}
}

// Unlocks lets the engine see the user locked and then unlocked.
func (m *Mount) Unlocks() {
	m.T.Helper()
	Must(m.T, m.Sim.Pod().Lock(User))
	m.Checks()
	Must(m.T, m.Sim.Pod().Unlock(User))
	m.Is("unlocked", map[string]any{"state": "rejected", "reason": "unlocked_waiting"})
}

// Tries checks gl until the engine waits for a person, a day between.
func (m *Mount) Tries(days int) map[string]any {
	m.T.Helper()
	for range days {
		m.Checks()
		m.Later(25 * time.Hour)
	}
	return m.Read("status/gl")
}

// AtMostDaily is for refusals that the pod does not count, and the directory shows so: none locks, and there
// is at most one in each hold_period.
func (m *Mount) AtMostDaily(days int) {
	m.T.Helper()
	if n := len(m.Sim.Pod().Logins(User)); n > days {
		m.T.Errorf("in %d days %d logins were spent", days, n)
	}
	if state, err := m.Sim.Pod().State(User); err != nil || state.Locks != 0 || state.FailedInARow != 0 {
		m.T.Errorf("the pod counts %d, and locked %d times (%v)", state.FailedInARow, state.Locks, err)
	}
}
