package e2etest

import (
	"net/http"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// The logins of the two kinds of directory in these tests.
const (
	AdminUser = "VAULT_ADMIN"
	ClientID  = "0a1b2c3d"
)

// NewDirectoryMount returns a mount with the directories "domain" and "fusion", their pod, and the password of the pod's User.
func NewDirectoryMount(t *testing.T, switches oraclesim.Switches) (m Mount, pod *oraclesim.Server, password string) {
	t.Helper()
	password, admin, key := NewPassword(), NewPassword(), NewPassword()
	pod, err := oraclesim.Start(oraclesim.Config{
		Switches: switches, Domain: true, Clients: []oraclesim.Client{{ID: ClientID, Secret: key}},
		Users: []oraclesim.User{{Name: User, Password: password}, {Name: AdminUser, Password: admin, IdentityAdmin: true}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pod.Close)

	m = NewMount(t, SharedVault(t), "")
	m.Write("directories/fusion", FusionDirectory(pod, admin)).Want(http.StatusOK).Has(Fields{"state": "ok"})
	m.Write("directories/domain", DomainDirectory(pod, key)).Want(http.StatusOK).Has(Fields{"state": "ok"})
	return m, pod, password
}

// FusionDirectory returns the fields of a directory that logs in to Fusion as AdminUser.
func FusionDirectory(pod *oraclesim.Server, password string) Fields {
	return Fields{
		"type": "fusion", "url": pod.URL(), "username": AdminUser, "password": password,
		"allowed_usernames": "API_*", "ca_cert": string(pod.CACertPEM()),
	}
}

// DomainDirectory returns the fields of a directory that logs in to the identity domain as ClientID.
func DomainDirectory(pod *oraclesim.Server, secret string) Fields {
	return Fields{
		"type": "identity_domain", "url": pod.DomainURL(), "client_id": ClientID, "client_secret": secret,
		"allowed_usernames": "API_*", "allowed_server_hosts": "localhost", "ca_cert": string(pod.CACertPEM()),
	}
}
