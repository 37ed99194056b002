//go:build e2e

package fleet_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// imports runs an import for one pod, and compares the names and outcomes of its results.
func (s *shell) imports(pod *oraclesim.Server, args string, code int, want string) {
	s.T.Helper()
	s.writeFile("ca.pem", string(pod.CACertPEM()))
	out := s.run("operator", "oracle-financials-agent import -o json --set ca_cert=@ca.pem --set server_url="+pod.URL()+" "+args, code)
	var report fleet.Report
	e2etest.MustDo(s.T, json.Unmarshal([]byte(out), &report))
	var got []string
	for _, r := range report.Results {
		got = append(got, strings.TrimPrefix(r.Name, s.kv)+" "+string(r.Outcome))
	}

	if strings.Join(got, ", ") != want {
		s.T.Errorf("import %s: got %q, want %s\n%s", args, got, want, out)
	}
}

func TestRepeatedImportChangesOnlyFailedRows(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod, _ := e2etest.StartSigningPod(t, password)
	for _, name := range []string{"API_B", "API_AP"} {
		e2etest.MustDo(t, pod.Pod().AddUser(oraclesim.User{Name: name, Password: password}))
	}
	s.Write("directories/d", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	sheet := fmt.Sprintf("user,password,standby user,standby password\nAPI_AP,%[1]swrong\nAPI_GL,%[1]s,API_B,%[1]s\nCEO,%[1]s\n", password)
	s.writeFile("users.csv", sheet)
	const args = "--set directory=d - <users.csv"

	s.imports(pod, "--dry-run "+args, 1, "api_ap planned, api_gl planned, ceo failed")
	s.List("integrations").Want(http.StatusNotFound)
	if e2etest.Logins(pod, "API_GL")+e2etest.Logins(pod, "API_AP") > 0 {
		t.Error("the dry run logged in")
	}
	s.imports(pod, args, 1, "api_ap failed, api_gl done, ceo failed")
	s.Read("status/api_gl").Has(e2etest.Fields{"auto_rotate": false})
	s.Write("rotate/api_gl", e2etest.Fields{"force": true}).Want(http.StatusOK)
	s.imports(pod, args, 1, "api_ap failed, api_gl unchanged, ceo failed")

	s.writeFile("users.csv", strings.Replace(sheet, "wrong", "", 1))
	s.imports(pod, "--name 'x-{name}' "+args, 1, "x-api_ap done, api_gl unchanged, x-ceo failed")
	s.Read("integrations/api_gl").Has(e2etest.Fields{"username": "API_B", "credential_version": 2})
	if n := e2etest.Refusals(pod, "API_AP") + e2etest.Refusals(pod, "API_B"); n != 1 {
		t.Errorf("Oracle refused %d logins, want 1", n)
	}
}

func TestRepeatedImportNamesWhatItDoesNotStore(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password})
	s.writeFile("ca.pem", string(pod.CACertPEM()))
	warnings := func(date, owner string) string {
		s.writeFile("users.csv", fmt.Sprintf("user,password,password_set_time,owner,modules,timeout\nGL,%s,%s,%s,GL;AP,20s\n", password, date, owner))
		out := s.run("operator", "oracle-financials-agent import users.csv -o json --set ca_cert=@ca.pem --set server_url="+pod.URL(), 0)
		var report fleet.Report
		e2etest.MustDo(t, json.Unmarshal([]byte(out), &report))
		return strings.Join(report.Results[0].Warnings, "\n")
	}
	warnings("", "Treasury")
	if said := warnings("", "Treasury"); said != "" {
		t.Errorf("the same file again: %s", said)
	}

	date := time.Now().AddDate(0, 0, -85).Format(time.DateOnly)
	said := warnings(date, "Payables")
	if !strings.Contains(said, "values for owner, which") || strings.Contains(said, "Payables") || strings.Count(said, "`") != 4 {
		t.Fatalf("another date and owner: %s", said)
	}
	s.Read("status/gl").Has(e2etest.Fields{"state": "ok", "owner": "Treasury"})

	s.run("operator", strings.Split(said, "`")[1], 0)
	s.Read("status/gl").Has(e2etest.Fields{"state": "expiring"})
	if said := warnings(date, "Treasury"); said != "" {
		t.Errorf("after the command: %s", said)
	}
}

func TestImportFromKV(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1", "2"} {
		t.Run(version, func(t *testing.T) {
			const digits = "123456789012345"
			s, password := newShell(t, version), e2etest.NewPassword()
			pod := e2etest.StartPod(t, oraclesim.User{Name: "4711", Password: digits}, oraclesim.User{Name: "GL", Password: password})

			for path, data := range map[string]e2etest.Fields{
				"a/b/number": {"account": 4711, "password": json.Number(digits), "timeout": 20},
				"gl":         {"Account": "GL", "PWD": password, "modules": []string{"GL", "AP"}, "note": password},
				"object":     {"account": "X", "password": e2etest.Fields{"value": password}},
				"long":       {"account": "W", "password": json.Number(digits + digits)},
				"gone":       {"account": "Y", "password": password},
				"private":    {"account": "Z", "password": password},
				"unrelated":  {"api_key": password},
			} {
				s.put(version, "oracle/"+path, data)
			}

			s.allowImport(`
path "secret/oracle/private" { capabilities = ["deny"] }
path "secret/data/oracle/private" { capabilities = ["deny"] }`)
			_, err := s.Client.Logical().Delete(s.kv + map[string]string{"2": "/data"}[version] + "/oracle/gone")
			e2etest.MustDo(t, err)
			const failed = ", /oracle/long failed, /oracle/object failed, /oracle/private failed"
			args := "--map username=account --kv " + s.kv
			s.imports(pod, args+"/oracle --dry-run", 1, "a-b-number planned, gl planned"+failed)
			s.imports(pod, args+"/oracle/gl", 0, "gl done")
			s.imports(pod, args+"/oracle/", 1, "a-b-number done, gl unchanged"+failed)
			s.run("operator", "oracle-financials-agent import "+args+"/oracle/nothing", 3)
		})
	}
}

func TestKVNeedsOnlyShippedPolicies(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"1", "2"} {
		t.Run(version, func(t *testing.T) {
			s, password := newShell(t, version), e2etest.NewPassword()
			pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password}, oraclesim.User{Name: "AP", Password: password})
			s.put(version, "oracle/prod/gl", e2etest.Fields{"username": "GL", "password": password})
			s.put(version, "oracle/prod/ap", e2etest.Fields{"ORACLE_USERNAME": "AP", "ORACLE_PASSWORD": password})
			s.put(version, "oracle/prod/db", e2etest.Fields{"username": "AP", "password": password + "db", "db_host": "db.example.com"})
			s.put(version, "other/x", e2etest.Fields{"username": "X", "password": password})

			s.imports(pod, "--kv "+s.kv+"/oracle", 1, "/oracle/prod/ap skipped, /oracle/prod/db skipped, prod-gl done")
			s.imports(pod, "--kv "+s.kv+"/oracle/prod/ap --map username=ORACLE_USERNAME --map password=ORACLE_PASSWORD", 0, "ap done")
			if n := e2etest.Refusals(pod, "AP"); n > 0 {
				t.Errorf("the database's password was sent to the pod %d times", n)
			}

			denied := s.run("operator", "oracle-financials-agent import --kv "+s.kv+"/other", 2)
			s.tokens["operator"] = s.Token("operator", false) // resets the policy to operator.hcl alone
			for _, out := range []string{denied, s.run("operator", "oracle-financials-agent import --kv "+s.kv+"/oracle", 3)} {
				if !strings.Contains(out, "policy import KV/FOLDER") {
					t.Errorf("the denial does not name the policy:\n%s", out)
				}
			}
		})
	}
}

func TestOddKVPathFailsAlone(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password})
	s.put("1", "oracle/gl", e2etest.Fields{"username": "GL", "password": password})

	// Vault's client would clean this path.
	request, err := http.NewRequest(http.MethodPut, s.Client.Address()+"/v1/"+s.kv+"/oracle/old%2F%2Fx", strings.NewReader(`{"a":"b"}`))
	e2etest.MustDo(t, err)
	request.Header.Set("X-Vault-Token", s.Client.Token())
	response, err := s.Client.CloneConfig().HttpClient.Do(request)
	e2etest.MustDo(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusNoContent {
		t.Skipf("this Vault answers %d to a path with two slashes", response.StatusCode)
	}

	s.imports(pod, "--kv "+s.kv+"/oracle", 1, "/oracle/old// failed, gl done")
}

func TestImportIgnoresLoginsOfOtherSites(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password}, oraclesim.User{Name: "AP", Password: password})
	s.writeFile("export.csv", fmt.Sprintf(`folder,favorite,type,name,notes,fields,reprompt,login_uri,login_username,login_password,login_totp
,,login,erp,,,0,https://bank.invalid/login,GL,%[2]sbank,
,,login,router,,,0,,AP,%[2]srouter,
,,login,erp,,,0,"https://sso.invalid,%[1]s/fscmUI",GL,%[2]s,
,,login,erp,,,0,%[1]s,AP,%[2]s,
`, pod.URL(), password))

	s.imports(pod, "export.csv", 1, "erp failed, router skipped, erp done, erp failed")
	s.imports(pod, "export.csv --name '{username}'", 1, "gl failed, ap skipped, erp unchanged, ap done")
	if n := e2etest.Refusals(pod, "GL") + e2etest.Refusals(pod, "AP"); n > 0 {
		t.Errorf("Oracle refused %d logins", n)
	}
}

func TestRefusedRowReservesNoName(t *testing.T) {
	t.Parallel()
	s, password := newShell(t, "1"), e2etest.NewPassword()
	pod := e2etest.StartPod(t, oraclesim.User{Name: "GL", Password: password})
	s.writeFile("users.csv", fmt.Sprintf("name,user,password,policy\ngl,OLD,%[1]s,missing\ngl,GL,%[1]s,\n", password))
	s.imports(pod, "users.csv --dry-run", 1, "gl failed, gl planned")
	s.imports(pod, "users.csv", 1, "gl failed, gl done")
}

func TestMisplacedPasswordIsNotShown(t *testing.T) {
	t.Parallel()
	s, pod := newShell(t, "1"), e2etest.StartPod(t)
	const header = "password,username,name,url,owner,description,modules,policy,directory,signer,standby_username,timeout,password_set_time,proxy_url,ca_cert\n"
	width, rows := strings.Count(header, ",")+1, ""
	for i := range width {
		cells := make([]string, width)
		cells[0], cells[1] = "shifted", fmt.Sprintf("U%d", i)
		cells[i] = e2etest.NewPassword()
		rows += strings.Join(cells, ",") + "\n"
	}

	s.writeFile("ca.pem", string(pod.CACertPEM()))
	s.writeFile("shifted.csv", header+rows)
	s.writeFile("headless.csv", rows)
	command := "oracle-financials-agent import --set ca_cert=@ca.pem --set server_url=" + pod.URL() + " "
	s.run("operator", command+"shifted.csv --dry-run", 1) // before the real run, whose refused logins the engine remembers
	s.run("operator", command+"shifted.csv", 2)
	s.run("operator", command+"headless.csv", 3)
	s.run("operator", command+e2etest.NewPassword(), 3)
}
