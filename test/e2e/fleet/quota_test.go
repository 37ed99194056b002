//go:build e2e

package fleet_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// addSigner adds the signer "fin", and lets the pod's identity domain trust it.
func (s *shell) addSigner(pod *oraclesim.Server, fields e2etest.Fields) {
	s.T.Helper()
	domain := pod.Pod().Domain
	s.Write("signers/fin", fields.With(e2etest.Fields{"client_id": e2etest.SigningApp, "scope": domain.FusionScope()})).Want(http.StatusOK)
	made := s.Read("signers/fin/certificate")
	e2etest.MustDo(s.T, domain.ImportCertificate(made.Text("alias"), []byte(made.Text("certificate"))))
	e2etest.MustDo(s.T, domain.AssignCertificate(e2etest.SigningApp, made.Text("alias"), []byte(made.Text("certificate"))))
	s.Write("signers/fin/check", nil).Want(http.StatusOK)
}

func TestBulkCommandsFinishUnderAQuota(t *testing.T) {
	t.Parallel()
	users, password := e2etest.Rounds(t, "SOAK_USERS", 6), e2etest.NewPassword()
	vault := e2etest.OwnVault(t, vaultdev.StartDev)
	s, fromKV := newShellOn(t, vault, "2"), e2etest.NewMount(t, vault, "-kv")
	pod, signer := e2etest.StartSigningPod(t, password)
	address := strings.Replace(pod.URL(), "localhost", "127.0.0.1", 1)
	hosts := e2etest.Fields{"allowed_usernames": "API_*", "allowed_server_hosts": "localhost,127.0.0.1"}
	s.Write("config", e2etest.Fields{"disable_automated_sweep": true, "allowed_hosts": "localhost,127.0.0.1"})
	s.Write("directories/d", e2etest.DomainDirectory(pod, password).With(hosts)).Want(http.StatusOK)
	s.addSigner(pod, signer.With(hosts).With(e2etest.Fields{"allowed_server_hosts": "localhost,127.0.0.1," + strings.TrimPrefix(address, "https://")}))
	s.Write("moves/prod", e2etest.Fields{"server_url": pod.URL(), "new_server_url": address}).Want(http.StatusOK)
	sheet := "username,password\n"
	forUsers := func(do func(name string) error) {
		for i := range users {
			e2etest.MustDo(t, do(fmt.Sprintf("API_%d", i)))
		}
	}
	forUsers(func(name string) error {
		sheet += name + "," + password + "\n"
		s.put("2", "oracle/"+name, e2etest.Fields{"username": name, "password": password})
		return pod.Pod().AddUser(oraclesim.User{Name: name, Password: password})
	})
	s.writeFile("users.csv", sheet)
	s.writeFile("ca.pem", string(pod.CACertPEM()))
	s.tokens["root"] = s.Client.Token()
	_, err := s.Client.Logical().Write("sys/quotas/rate-limit/all", e2etest.Fields{"rate": 10})
	e2etest.MustDo(t, err)
	t.Cleanup(func() {
		time.Sleep(time.Second) // until the quota admits requests again
		_, err := s.Client.Logical().Delete("sys/quotas/rate-limit/all")
		e2etest.MustDo(t, err)
	})

	slowed := 0
	run := func(role, args string, code int) (out string) {
		t.Helper()
		start := time.Now()
		out = s.run(role, "oracle-financials-agent "+args, code)
		t.Logf("%5.1f s  %s", time.Since(start).Seconds(), args)
		slowed += strings.Count(out, "rate limit quota")
		return out
	}
	finish := func(role, args string) {
		t.Helper()
		out := run(role, args+" --output json", 0)
		var report struct{ Counts struct{ Done int } }
		if err := json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &report); err != nil || report.Counts.Done != users {
			t.Fatalf("%s did not change %d users: %v\n%s", args, users, err, out)
		}
	}
	defaults := " --set ca_cert=@ca.pem --set server_url=" + pod.URL()
	finish("root", "import --kv "+s.kv+"/oracle --mount "+fromKV.Path+defaults)
	finish("operator", "import users.csv --set directory=d"+defaults)
	finish("operator", "set --all owner=treasury auto_rotate=true")
	forUsers(pod.Pod().Disable)
	run("operator", "check --all", 2)
	forUsers(pod.Pod().Enable)
	finish("operator", "release --all")
	for _, command := range []string{"rotate", "replace", "recover"} {
		finish("operator", command+" --all --before now --yes")
	}
	finish("operator", "move prod --yes --to "+address)
	finish("operator", "set --all signer=fin")
	finish("operator", "retire --all --invalidate --force --yes")
	run("auditor", "export evidence", 0)
	if slowed == 0 {
		t.Error("no command met the quota")
	}
}
