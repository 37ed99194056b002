package e2etest

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// SigningApp is the application in the simulated domain that may request tokens for users.
const SigningApp = "app-0a1b2c"

// StartSigningPod starts a pod whose identity domain has SigningApp. It returns the pod and the fields of a signer for it.
func StartSigningPod(t *testing.T, password string) (*oraclesim.Server, Fields) {
	t.Helper()
	pod, err := oraclesim.Start(oraclesim.Config{
		Domain: true, Clients: []oraclesim.Client{{ID: ClientID, Secret: password}}, Users: []oraclesim.User{{Name: User, Password: password}},
	})
	MustDo(t, err)
	t.Cleanup(pod.Close)
	MustDo(t, pod.Pod().Domain.AddApplication(oraclesim.Application{ID: SigningApp}))
	return pod, Fields{"url": pod.DomainURL(), "allowed_usernames": User, "allowed_server_hosts": "localhost", "ca_cert": string(pod.CACertPEM())}
}
