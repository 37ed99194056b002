package e2etest

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// User is the integration user of tests that need only one.
const User = "API_GL"

// StartPod starts a simulated pod that runs until the test ends.
func StartPod(t *testing.T, users ...oraclesim.User) *oraclesim.Server {
	t.Helper()
	pod, err := oraclesim.Start(oraclesim.Config{Users: users})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pod.Close)
	return pod
}

// Fields are the fields of a request or a response.
type Fields map[string]any

// With returns a copy of f with fields added or replaced.
func (f Fields) With(more Fields) Fields {
	all := maps.Clone(f)
	maps.Copy(all, more)
	return all
}

// Integration returns the fields that create an integration for a user of the pod.
func Integration(pod *oraclesim.Server, username, password string) Fields {
	return Fields{
		"server_url": pod.URL(), "ca_cert": string(pod.CACertPEM()), "username": username, "password": password,
	}
}

// Refusals counts the refused logins of a user.
func Refusals(pod *oraclesim.Server, username string) int {
	n := 0
	for _, login := range pod.Pod().Logins(username) {
		if !login.Accepted {
			n++
		}
	}
	return n
}

// Logins counts the accepted and refused logins of a user.
func Logins(pod *oraclesim.Server, username string) int { return len(pod.Pod().Logins(username)) }

// Inject adds a fault to the pod.
func Inject(t *testing.T, pod *oraclesim.Server, fault oraclesim.Fault) {
	t.Helper()
	if err := pod.Pod().Inject(fault); err != nil {
		t.Fatal(err)
	}
}

// PodClient returns an HTTP client that trusts the pod, for requests that bypass the engine.
func PodClient(t *testing.T, pod *oraclesim.Server) *http.Client {
	t.Helper()
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pod.CACertPEM()) {
		t.Fatal("the pod's certificate cannot be read")
	}
	return &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true,
	}}
}

// ChangeInOracle sets and returns a new password for a user, without the engine's knowledge.
func ChangeInOracle(t *testing.T, pod *oraclesim.Server, username string) (password string) {
	t.Helper()
	password = NewPassword()
	if err := pod.Pod().SetPassword(username, password); err != nil {
		t.Fatal(err)
	}
	return password
}
