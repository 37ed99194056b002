package rotation_test

import (
	"fmt"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/usererror"
)

func listAlias(m *mounttest.Mount) {
	m.Patch("signers/fin", fields{"allowed_server_hosts": "localhost," + strings.TrimPrefix(mounttest.Alias(m.Sim.URL()), "https://")})
}

func TestSignerServesEachUserInOneIntegration(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	listAlias(m)
	m.Patch("integrations/single", fields{"signer": nil})

	elsewhere := fields{"server_url": mounttest.Alias(m.Sim.URL()), "verify_connection": false}
	for user, owner := range map[string]string{"api_t": "keyless", "API_B": "twins", "API_GL": "single"} {
		m.RefusedAs(usererror.UserTaken, write, "integrations/second", tokenOnly(m, user, elsewhere), owner)
	}

	m.Delete("integrations/keyless")
	m.Put("integrations/second", tokenOnly(m, "API_T", elsewhere))
	m.Restart()
	m.RefusedAs(usererror.UserTaken, write, "integrations/keyless", tokenOnly(m, "API_T", nil), "second")
}

func TestTokensReachOnlyListedAddresses(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	for _, name := range []string{"single", "twins", "keyless"} {
		m.Delete("integrations/" + name)
	}

	m.Restart()
	m.Sim.Pod().ResetLogs()
	for _, address := range []string{mounttest.Alias(m.Sim.URL()), m.Sim.DomainURL()} {
		m.RefusedAs(usererror.NotPermitted, write, "integrations/x", tokenOnly(m, "API_X", fields{"server_url": address}), "allowed_server_hosts")
	}
	if n := len(m.Sim.Pod().Requests()); n > 0 {
		t.Errorf("%d requests were sent", n)
	}

	listAlias(m)
	m.Put("integrations/x", tokenOnly(m, "API_X", fields{"server_url": mounttest.Alias(m.Sim.URL())}))
	wantWarning(t, m.Patch("signers/fin", fields{"allowed_server_hosts": "localhost,127.*", "force": true}), "integrations x")
	m.RefusedAs(usererror.NotPermitted, read, "token/x", nil)
}

func TestEntriesOfEarlierReleasesAreServed(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	alias := mounttest.Alias(m.Sim.URL())
	entry := mounttest.Merge(m.Entry("integration/keyless"), fields{"id": "old", "server_url": alias, "proxy_url": alias})
	delete(entry, "strict_address")
	m.PutEntry("integration/old", entry)
	m.Restart()
	m.Patch("integrations/old", fields{"timeout": 9})
	m.Read("token/old")
	for _, want := range []string{"keyless", "allowed_server_hosts", "proxy_url"} {
		wantWarning(t, m.Ok(read, "status/old", nil), want)
	}

	listAlias(m)
	m.Delete("integrations/keyless")
	m.Patch("integrations/old", fields{"proxy_url": nil})
	if warnings := m.Ok(read, "status/old", nil).Warnings; len(warnings) > 0 {
		t.Errorf("after the repairs: %v", warnings)
	}
}

func TestNewSignerAddressReplacesKeys(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	old := fmt.Sprint(m.Read("signers/fin/certificate")["alias"])
	wantWarning(t, m.Patch("signers/fin", fields{"url": mounttest.Alias(m.Sim.DomainURL()), "replace_user": true}), old)
	if m.Put("signers/fin/check", nil).Data["state"] == "ok" || strings.Contains(m.Stored()["signer/fin"], old) {
		t.Error("the old key is still in use")
	}

	m.RefusedAs(usererror.SignerUntrusted, read, "token/keyless", nil)
	m.RefusedAs(usererror.Invalid, patch, "signers/fin", fields{"directory": "iam"})

	m.TrustSigner("fin")
	m.Put("signers/fin/check", nil)
	m.Read("token/keyless")
}

func TestMovedDirectoryGetsNoCertificates(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	m.Put("signers/other", m.SignerFields(fields{"directory": "iam"}))
	moved := fields{"url": mounttest.Alias(m.Sim.DomainURL()), "client_secret": mounttest.ClientKey, "replace_user": true}
	wantWarning(t, m.Patch("directories/iam", moved), "signer/other")
	m.Sim.Pod().ResetLogs()
	m.Delete("signers/other") // removing and importing certificates use the same code
	if n := len(m.Sim.Pod().Requests()); n > 0 {
		t.Errorf("%d requests were sent", n)
	}
}

func TestAllowlistsApplyAtOnceAndKeepOtherTokens(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	token := m.Read("token/keyless")["token"]
	answer := m.Patch("signers/fin", fields{"allowed_integrations": "key*", "allowed_usernames": "API_*,INT_*", "force": true})
	if answer.Data["state"] != "ok" || m.Read("token/keyless")["token"] != token {
		t.Errorf("the permitted token did not survive; the signer is %v", answer.Data["state"])
	}

	m.RefusedAs(usererror.NotPermitted, read, "token/single", nil)

	m.Patch("directories/iam", fields{"allowed_integrations": "key*", "force": true})
	m.RefusedAs(usererror.RotationFailed, write, "rotate/single", nil)
	if keys := fmt.Sprint(m.List("creds/")["keys"]); keys != "[single twins]" {
		t.Errorf("creds/ lists %s", keys)
	}
}

func TestSignerIsVerifiedForStandby(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	m.Patch("integrations/single",
		fields{"signer": nil, "standby_username": "API_UNKNOWN", "standby_password": mounttest.Password, "verify_connection": false})
	m.RefusedAs(usererror.TokenDenied, patch, "integrations/single", fields{"signer": "fin"}, "API_UNKNOWN")
}

func TestPasswordIsNotRemovedOnStaleTokenProof(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	m.Put("signers/new", m.SignerFields(nil))
	removal := fields{"password": nil, "replace_user": true, "verify_connection": false}
	for _, more := range []fields{{"signer": "new"}, {"username": "API_X"}, {"ca_cert": nil}} {
		m.RefusedAs(usererror.PasswordNeeded, patch, "integrations/single", mounttest.Merge(more, removal))
	}
	m.Patch("signers/fin", fields{"client_id": "unknown"})
	for _, verify := range []bool{false, true} {
		m.Refused(400, patch, "integrations/single", fields{"password": nil, "replace_user": true, "verify_connection": verify})
	}
	m.Read("creds/single")
}

func TestScopeKeepsSpaceBeforeExpiry(t *testing.T) {
	t.Parallel()
	m := newMountWithEachKind(t)
	answer := m.Patch("signers/fin", fields{"scope": " urn:a\n urn:b \t urn:opc:resource:expiry=300\n"})
	mounttest.AssertExactFields(t, answer.Data, fields{"scope": "urn:aurn:b urn:opc:resource:expiry=300"})
}
