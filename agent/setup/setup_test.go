package setup

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The tests with a real Vault are in test/e2e/guides. engine_test.go runs setup against the engine alone.

func TestAllowedHosts(t *testing.T) {
	t.Parallel()
	const all, pod = "*.oraclecloud.com", "https://new.oraclecloud.com:8443"
	const several = "https://b.oraclecloud.com https://a.oraclecloud.com https://b.oraclecloud.com:1"
	for name, c := range map[string]struct{ allowed, inUse, want string }{
		"the default is replaced":   {all, "", "new.oraclecloud.com"},
		"hosts in use stay":         {all, several, "a.oraclecloud.com b.oraclecloud.com new.oraclecloud.com"},
		"the pod is in use":         {all, "https://new.oraclecloud.com", "new.oraclecloud.com"},
		"a host that was cut off":   {all, "https://old.example.com", "new.oraclecloud.com"},
		"another list is extended":  {"z.example.com a.example.com", "", "z.example.com a.example.com new.oraclecloud.com"},
		"a pattern in another list": {all + " a.example.com", "", all + " a.example.com"},
	} {
		if got := withHost(strings.Fields(c.allowed), strings.Fields(c.inUse), pod); !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}

	if got := withHost([]string{all}, []string{""}, "https://localhost"); !slices.Equal(got, []string{all, "localhost"}) {
		t.Errorf("with an unreadable entry, got %q, want the default and the pod", got)
	}
}

func TestNameOfIntegration(t *testing.T) {
	t.Parallel()
	stored := []estate.Status{{Name: "ABCD-ap"}, {Name: "abcd-ap-2"}}
	for _, c := range []struct {
		given   string
		modules []oracle.Module
		want    string
	}{
		{"", []oracle.Module{oracle.GeneralLedger, oracle.Payables}, "abcd-gl"},
		{"", []oracle.Module{oracle.Payables}, "abcd-ap-3"},
		{"", nil, "abcd"},
		{"gl-prod", nil, "gl-prod"},
		{"abcd-ap", nil, ""},
	} {
		got, err := chooseName(c.given, "https://abcd.fa.em2.oraclecloud.com", c.modules, stored)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("for %q and %s, got %q and %v, want %q", c.given, c.modules, got, err, c.want)
		}
	}
}

func TestStoredUserMustBeAbleToLogIn(t *testing.T) {
	t.Parallel()
	pair := estate.Status{Username: "INT_A", Standby: &estate.Status{Username: "INT_B", PasswordRefused: true}}
	for name, c := range map[string]struct {
		user   string
		status estate.Status
		fails  bool
	}{
		"a user that works":                {"INT_A", estate.Status{State: account.StateOK}, false},
		"an unreachable pod":               {"INT_A", estate.Status{State: account.StateUnreachable}, false},
		"a lock that a directory shows":    {"INT_A", estate.Status{State: account.StateLocked}, true},
		"a rejected password":              {"INT_A", estate.Status{PasswordRefused: true}, true},
		"a rejected standby":               {"int_b", pair, true},
		"the other account of such a pair": {"INT_A", pair, false},
	} {
		r := &run{Answers: Answers{User: c.user, Pod: "https://localhost"}}
		r.keepUser(c.status, nil)
		if (r.unmet != nil) != c.fails {
			t.Errorf("%s: got the error %v, want one: %t", name, r.unmet, c.fails)
		}
	}
}

func TestCommandToContinueOmitsMisplacedPasswords(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"API_USER": 2, "Int User": 2, "vault01@example.com": 2, "Canary-12345": 0} {
		r := &run{Answers: Answers{Pod: "localhost", User: name, SMTPUser: name}}
		if command := r.howToContinue().Error(); strings.Count(command, name) != want {
			t.Errorf("got %q, want %s in it %d times", command, name, want)
		}
	}
}

func TestVariablesThatTheAgentNeeds(t *testing.T) {
	t.Parallel()
	const usual = "VAULT_ADDR VAULT_TOKEN VAULT_CACERT VAULT_FORMAT HOME "
	written := config.Vault{Address: "https://vault.example.com", CACert: "/ca.pem"}
	for _, c := range []struct {
		vault     config.Vault
		set, want string
	}{
		{written, usual, ""},
		{written, usual + "VAULT_TLS_SERVER_NAME VAULT_CAPATH https_proxy", "VAULT_TLS_SERVER_NAME https_proxy"},
		{config.Vault{Address: written.Address}, "VAULT_ADDR VAULT_CAPATH SSL_CERT_FILE", "VAULT_CAPATH SSL_CERT_FILE"},
		{config.Vault{}, usual + "VAULT_NAMESPACE", "VAULT_ADDR VAULT_NAMESPACE VAULT_CACERT"},
		{written, "BAO_ADDR BAO_TOKEN", ""},
		{written, "BAO_ADDR BAO_SKIP_VERIFY", "BAO_ADDR BAO_SKIP_VERIFY"},
	} {
		getenv := func(name string) string {
			return map[bool]string{true: "set"}[slices.Contains(strings.Fields(c.set), name)]
		}
		if got := strings.Join(neededVariables(c.vault, getenv), " "); got != c.want {
			t.Errorf("with %s, got %q, want %q", c.set, got, c.want)
		}
	}
}

func TestPortDiffersFromOtherAgents(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := &run{Options: Options{Mount: "erp-test", ConfigFile: filepath.Join(dir, "agent-erp-test.yaml")}}
	taken := []string{config.Defaults().Listen}
	choose := func() string {
		listen, err := r.chooseListen(t.Context())
		if err != nil || slices.Contains(taken, listen) {
			t.Fatalf("got %s and %v, want none of %q", listen, err, taken)
		}
		taken = append(taken, listen)
		return listen
	}

	// A stopped agent has the first choice on all addresses, and a running program has the second.
	_, port, _ := net.SplitHostPort(choose())
	if err := os.WriteFile(filepath.Join(dir, "stopped.yaml"), []byte("listen: ':"+port+"'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", choose())
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	choose()
}

func TestPluginIsCopiedOnlyWhereItCanBe(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "plugin")
	if err := os.WriteFile(file, []byte("program"), 0o600); err != nil {
		t.Fatal(err)
	}
	checksum, _ := checksumOf(file)

	type result struct{ copies, stops, showsCommand bool }
	cases := map[string]result{
		filepath.Join(dir, "new"):              {copies: true},
		file:                                   {},
		"setup.go":                             {stops: true}, // another file has the name
		filepath.Join(dir, "elsewhere", "new"): {showsCommand: true},
	}
	if exists("/proc/self") { // not even root can write there
		cases["/proc/new"] = result{stops: true, showsCommand: true}
	}

	for target, want := range cases {
		var out strings.Builder
		r := &run{Options: Options{Out: &out}, rehearsal: true}
		err := r.copyPlugin(t.Context(), &plugin{file: file, checksum: checksum, target: target})
		if err != nil {
			out.WriteString(err.Error())
		}

		if got := (result{len(r.clauses) > 0, err != nil, strings.Contains(out.String(), "install -m 0755 ")}); got != want {
			t.Errorf("for %s, got %+v, want %+v: %s", target, got, want, &out)
		}
	}
}

func TestCommandToContinueNamesDefaultMount(t *testing.T) {
	t.Parallel()
	r := &run{Options: Options{Mount: estate.DefaultMount}, Answers: Answers{Pod: "localhost"}}

	if command := r.howToContinue().Error(); !strings.Contains(command, " --mount oracle-financials") {
		t.Errorf("got %q, want --mount in it", command)
	}
}

// A listener is a secretTeller that remembers what it is told.
type listener struct {
	secretTeller
	told *strings.Builder
}

func (l listener) Say(text string) { l.told.WriteString(text) }

func TestQuestionsAndResultNameMountAndPod(t *testing.T) {
	atSite(t, func(s *site) {
		s.store("ap", "INT_AP")
		var told strings.Builder
		s.person = listener{told: &told}

		result, err := s.try(Answers{Domain: s.domain().Domain, ClientID: mounttest.ClientID})

		want := estate.Location{Mount: estate.DefaultMount, Pod: oracle.Host(s.Sim.URL())}.String()
		if err != nil || !strings.Contains(told.String(), want) || !strings.Contains(result, want) {
			s.T.Errorf("got the error %v, the words %q and the result %q, want %q in both", err, told.String(), result, want)
		}
	})
}
