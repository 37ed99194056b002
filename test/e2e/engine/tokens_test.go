//go:build e2e

package engine_test

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// importCertificate imports the certificate of the signer "fin", as an administrator does in Oracle's console.
func importCertificate(m e2etest.Mount, pod *oraclesim.Server) {
	m.T.Helper()
	certificate := m.Read("signers/fin/certificate").Want(http.StatusOK)
	alias, text := certificate.Text("alias"), []byte(certificate.Text("certificate"))
	e2etest.MustDo(m.T, pod.Pod().Domain.ImportCertificate(alias, text))
	e2etest.MustDo(m.T, pod.Pod().Domain.AssignCertificate(e2etest.SigningApp, alias, text))
}

// statusWithToken sends a request with the token to the pod, and returns the HTTP status.
func statusWithToken(t *testing.T, pod *oraclesim.Server, token e2etest.Answer) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, token.Text("rest_api_url")+"ledgersLOV?limit=1", nil)
	e2etest.MustDo(t, err)
	request.Header.Set("Authorization", token.Text("token_type")+" "+token.Text("token"))
	response, err := e2etest.PodClient(t, pod).Do(request)
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, response.Body.Close())
	return response.StatusCode
}

// The test follows docs/move-off-passwords.md to an integration without a password. Each step uses the Vault policy of its role.
func TestSmokeTokensReplacePassword(t *testing.T) {
	t.Parallel()
	password := e2etest.NewPassword()
	pod, signer := e2etest.StartSigningPod(t, password)
	m := e2etest.NewMount(t, e2etest.SharedVault(t), "")
	administrator, operator := m.WithPolicy(e2etest.AdminPolicy), m.WithPolicy(e2etest.OperatorPolicy)
	operator.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password)).Want(http.StatusOK)

	operator.Write("signers/fin", signer).Want(http.StatusForbidden)
	administrator.Write("signers/fin", signer).Want(http.StatusOK).Has(e2etest.Fields{"state": "unproven"})
	importCertificate(administrator, pod)
	administrator.Patch("signers/fin", e2etest.Fields{"client_id": e2etest.SigningApp, "scope": pod.Pod().Domain.FusionScope()}).Want(http.StatusOK)
	administrator.Write("signers/fin/check", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	before := e2etest.Logins(pod, e2etest.User)
	operator.Patch("integrations/gl", e2etest.Fields{"signer": "fin"}).Want(http.StatusOK)
	operator.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"access": "both", "state": "ok"})
	if n := e2etest.Logins(pod, e2etest.User) - before; n != 0 {
		t.Errorf("giving it a signer took %d logins", n)
	}

	reader := m.WithPolicy("application-token")
	token := reader.Read("token/gl").Want(http.StatusOK).Has(e2etest.Fields{"token_type": "Bearer", "username": e2etest.User, "rotation_period": 900})
	if status := statusWithToken(t, pod, token); status != http.StatusOK {
		t.Errorf("the token's answer is %d", status)
	}
	reader.ReadWith("token/gl", map[string][]string{"min_ttl": {"5m"}}).Want(http.StatusOK).Has(e2etest.Fields{"token": token.Data["token"]})
	reader.ReadWith("token/gl", map[string][]string{"min_ttl": {"2h"}}).Want(http.StatusBadRequest).HasMessage("min_ttl")
	for _, path := range []string{"creds/gl", "connector/gl", "token/other", "signers/fin", "signers/fin/certificate", "integrations/gl", "status/gl"} {
		reader.Read(path).Want(http.StatusForbidden)
	}
	reader.Write("signers/fin/check", nil).Want(http.StatusForbidden)
	reader.List("token").Want(http.StatusForbidden)

	operator.Patch("integrations/gl", e2etest.Fields{"password": nil, "replace_user": true}).Want(http.StatusOK)
	operator.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"access": "token", "state": "ok"})
	m.WithPolicy(e2etest.ApplicationPolicy).Read("creds/gl").Want(http.StatusBadRequest).HasMessage("token/gl")
	reader.Read("token/gl").Want(http.StatusOK)
}
