package e2etest

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
)

// SigningApp is the one that names users in the simulated domain.
const SigningApp = "app-0a1b2c"

// Signing is a pod whose identity domain has the application, and the fields of a signer there.
func Signing(t *testing.T, password string) (*oraclesim.Server, Fields) {
	t.Helper()
	pod, err := oraclesim.Start(oraclesim.Config{
		Domain: true, Clients: []oraclesim.Client{{ID: ClientID, Secret: password}}, Users: []oraclesim.User{{Name: User, Password: password}},
	})
	MustDo(t, err)
	t.Cleanup(pod.Close)
	MustDo(t, pod.Pod().Domain.AddApplication(oraclesim.Application{ID: SigningApp}))
	return pod, Fields{"url": pod.DomainURL(), "allowed_usernames": User, "allowed_server_hosts": "localhost", "ca_cert": string(pod.CACertPEM())}
}
