//go:build sim

package steps

import (
	"fmt"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/account/lockout"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type fields = map[string]any

// A change is one event in the story of the integration gl, which begins with a password and nothing else.
type change func(*mounttest.Mount)

func all(changes ...change) change {
	return func(m *mounttest.Mount) {
		for _, each := range changes {
			each(m)
		}
	}
}

func patch(path string, data fields) change { return func(m *mounttest.Mount) { m.Patch(path, data) } }

func put(path string, data fields) change { return func(m *mounttest.Mount) { m.Put(path, data) } }
func read(path string) change             { return func(m *mounttest.Mount) { m.Read(path) } }
func set(data fields) change              { return patch("integrations/gl", data) }
func wait(d time.Duration) change         { return func(m *mounttest.Mount) { m.Advance(d) } }

// try makes a request that may fail.
func try(operation logical.Operation, path string, data fields) change {
	return func(m *mounttest.Mount) { m.StatusOf(operation, path, data) }
}

// Changes in Vault.

func check(m *mounttest.Mount)       { all(wait(time.Minute), put("check/gl", nil))(m) }
func checkSigner(m *mounttest.Mount) { try(logical.UpdateOperation, "signers/fin/check", nil)(m) }
func signer(m *mounttest.Mount)      { m.AddSigner(nil) }
func signed(m *mounttest.Mount)      { all(signer, set(fields{"signer": "fin"}))(m) }
func retired(m *mounttest.Mount)     { m.Put("retire/gl", fields{"force": true}) }

// untrustedSigner adds a signer that the identity domain does not know, and whose name comes before fin.
func untrustedSigner(m *mounttest.Mount) { m.Put("signers/early", m.SignerFields(nil)) }

// aliasSigner adds the signer fin with a second address of the identity domain.
func aliasSigner(m *mounttest.Mount) { m.AddSigner(fields{"url": mounttest.Alias(m.Sim.DomainURL())}) }

// proved lets applications read only tokens for long enough.
func proved(m *mounttest.Mount) {
	all(read("token/gl"), wait(account.UsageWindow/2), read("token/gl"), wait(account.UsageWindow/2+time.Hour), read("token/gl"))(m)
}

func domain(m *mounttest.Mount) {
	m.Put("directories/idm", m.DomainFields(nil))
	set(fields{"directory": "idm", "auto_rotate": false})(m)
}

func pair(m *mounttest.Mount) {
	all(domain, set(fields{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword}))(m)
}

func clientSecret(m *mounttest.Mount) {
	m.Patch("integrations/gl", m.OAuthFields(fields{"password": nil, "replace_user": true}))
}

func newSecret(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, "idcscs-second-2c3d"))
	set(fields{"client_secret": "idcscs-second-2c3d"})(m)
}

func watched(m *mounttest.Mount) {
	m.Delete("integrations/gl")
	m.Put("directories/idm", m.DomainFields(fields{"allowed_server_hosts": m.Sim.HostPort()}))
	m.Put("integrations/gl", fields{"server_url": m.Sim.URL(), "username": mounttest.User, "directory": "idm", "watch_only": true})
}

func paused(m *mounttest.Mount) {
	set(fields{"paused_until": time.Now().Add(account.Day).Format(time.RFC3339), "pause_reason": "quarter end"})(m)
}

func directoryAllows(usernames string) change {
	return patch("directories/idm", fields{"allowed_usernames": usernames, "force": true})
}

// otherPod stores the user of gl for a second address of the pod, which the engine takes for another pod.
func otherPod(more fields) change {
	return func(m *mounttest.Mount) {
		m.Put("integrations/test", m.Fields(fields{"server_url": mounttest.Alias(m.Sim.URL())}, more))
	}
}

// bothPods lets a signer or a directory serve both addresses of the pod.
func bothPods(path string) change {
	return func(m *mounttest.Mount) {
		m.Patch(path, fields{"allowed_server_hosts": []string{oracle.Host(m.Sim.URL()), oracle.Host(mounttest.Alias(m.Sim.URL()))}})
	}
}

// userIsADirectory adds a directory that logs in as the user of gl.
func userIsADirectory(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().SetIdentityAdmin(mounttest.User, true))
	m.Put("directories/fusion", m.FusionFields(fields{"username": mounttest.User, "password": mounttest.Password, "allowed_usernames": "JOB_*"}))
}

// otherUser replaces the user of gl, which the engine then no longer resets.
func otherUser(m *mounttest.Mount) {
	set(fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword, "replace_user": true})(m)
}

// rotationWithoutAnswer begins a rotation whose request the identity domain does not answer.
func rotationWithoutAnswer(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 504, Domain: true, Method: "PUT"}))
	try(logical.UpdateOperation, "rotate/gl", fields{"force": true})(m)
	mounttest.AssertFields(m.T, "the rotation", m.Read("status/gl"), fields{"rotation_phase": account.PhaseSent})
}

// Changes in Oracle.

func forbid(user string, module oraclesim.Module) change {
	return func(m *mounttest.Mount) {
		mounttest.Must(m.T, m.Sim.Pod().SetPrivilege(user, module, oraclesim.AccessDenied))
	}
}

func lock(user string) change {
	return func(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().Lock(user)) }
}

func podDown(m *mounttest.Mount)    { mounttest.Must(m.T, m.Sim.Pod().SetDown(true)) }
func domainDown(m *mounttest.Mount) { mounttest.Must(m.T, m.Sim.Pod().SetDomainDown(true)) }

func signerRefused(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetApplicationActive(mounttest.Application, false))
}

func expire(m *mounttest.Mount)         { mounttest.Must(m.T, m.Sim.Pod().Expire(mounttest.User)) }
func changePassword(m *mounttest.Mount) { m.ChangePassword("Other-Horse-12") }
func lastAttempt(m *mounttest.Mount)    { m.FailLogins(mounttest.User, 4) }
func endPasswords(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().SetFederated(mounttest.User, true))
}

func nearDeadline(m *mounttest.Mount) {
	m.Put("config", fields{"password_end_date": time.Now().AddDate(0, 0, 12).Format(time.DateOnly)})
}

func directoryRejected(m *mounttest.Mount) {
	mounttest.Must(m.T, m.Sim.Pod().Domain.SetClientSecret(mounttest.ClientID, "Regenerated-Horse-6"))
	m.Sim.Pod().Domain.RevokeTokens()
}

// readOnly takes the right to set passwords from the directory's client.
func readOnly(m *mounttest.Mount) {
	client := oraclesim.Client{ID: mounttest.ClientID, Secret: mounttest.ClientKey, Rights: []oraclesim.Right{oraclesim.RightReadUsers}}
	mounttest.Must(m.T, m.Sim.Pod().Domain.RemoveClient(client.ID))
	mounttest.Must(m.T, m.Sim.Pod().Domain.AddClient(client))
}

// spendLogins has an operator try other passwords until the guard allows no more logins.
func spendLogins(m *mounttest.Mount) {
	for i := range lockout.MaxInARow {
		all(wait(25*time.Hour), try(logical.PatchOperation, "integrations/gl", fields{"password": fmt.Sprint("Guessed-Horse-", i)}))(m)
	}
	mounttest.AssertFields(m.T, "after the guesses", m.Read("status/gl"), fields{"refused_logins": lockout.MaxInARow})
}
