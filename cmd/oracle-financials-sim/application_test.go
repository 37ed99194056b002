package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"
)

// newCertificate returns a self-signed certificate as DER.
func newCertificate(t *testing.T) []byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

// The commands for token access run in sequence on one pod. Each pattern must match the command's whole output.
func TestApplicationCommands(t *testing.T) {
	t.Parallel()
	s := serve(t, "--domain", "127.0.0.1:0", "--application", "app", "--application-secret-file", "-")
	der := newCertificate(t)
	file := writeFile(t, t.TempDir(), string(der))
	asPEM := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	const instant = `\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`
	const ends = "ends " + instant

	_, token := s.ask(t, secret, "urn:opc:resource:faaas:fa:SYSTEMurn:opc:resource:consumer::all")
	if status, err := s.get(t, func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) }); err != nil || status != http.StatusUnauthorized {
		t.Fatalf("status = %d, %v", status, err)
	}

	runProgram(t, "x", "user", "add", "app", "--control", s.control) // bearer-requests lists only the requests of existing users
	for _, step := range []struct{ stdin, line, want string }{
		{line: "application list", want: "app  active  secret  no certificate\n"},
		{line: "certificate list", want: "the domain has no certificate\n"},
		{
			stdin: "s", line: "application add b --secret-file - --inactive",
			want: "app  active    secret  no certificate\nb    inactive  secret  no certificate\n",
		},
		{line: "application active b on", want: "app  active  secret  no certificate\nb    active  secret  no certificate\n"},
		{line: "application scope b off", want: "app  active  secret  no certificate\nb    active  secret  no certificate  no scope\n"},
		{line: "application scope b on", want: "app  active  secret  no certificate\nb    active  secret  no certificate\n"},
		{stdin: asPEM, line: "certificate import one", want: "one  " + ends + "  trusted  no application  [0-9a-f]{64}\n"},
		{line: "application assign app one --certificate-file " + file, want: "one  " + ends + "  trusted  app  [0-9a-f]{64}\n"},
		{stdin: string(der), line: "application assign b one", want: "one  " + ends + "  trusted  app,b  [0-9a-f]{64}\n"},
		{line: "application remove b", want: "app  active  secret  one\n"},
		{line: "certificate remove one", want: "one  " + ends + "  not trusted  app  [0-9a-f]{64}\n"},
		{line: "application unassign app one", want: "the domain has no certificate\n"},
		{line: "application remove app", want: "the domain has no application\n"},
		{line: "user-token list", want: `[A-Z2-7]{26}  app  app  ` + instant + "  " + instant + "\n"},
		{line: "user-token revoke", want: "1 revoked\n"},
		{line: "user-token list", want: ""},
		{
			line: "bearer-requests APP",
			want: instant + `  refused  unknown_user  GET  /fscmRestApi/resources/latest/ledgersLOV  [A-Z2-7]{26}\n`,
		},
		{line: "bearer-requests INT_GL", want: ""},
	} {
		got := runProgram(t, step.stdin, append(strings.Fields(step.line), "--control", s.control)...)
		if got.code != exitOK || got.err != "" || !regexp.MustCompile(`\A`+step.want+`\z`).MatchString(got.out) {
			t.Fatalf("%s: got %+v, want %q", step.line, got, step.want)
		}
	}

	for line, want := range map[string]string{
		"application remove app":                        `application "app": the domain has no such application`,
		"certificate remove one":                        `certificate "one": there is no such certificate`,
		"certificate import one":                        `certificate "one" is not one X.509 certificate, as PEM or DER`,
		"certificate import one --certificate-file /no": "read the certificate: open /no: no such file or directory",
		"bearer-requests NOBODY":                        `user "NOBODY": the pod has no such user`,
	} {
		got := runProgram(t, "", append(strings.Fields(line), "--control", s.control)...)
		if got.code != exitFailed || got.err != fmt.Sprintf("%s: %s\n", program, want) {
			t.Errorf("%s: got %+v, want %q", line, got, want)
		}
	}
}

// The commands for client credentials run in sequence on one pod. After each, the test requests a token and uses it.
func TestClientCredentialsCommands(t *testing.T) {
	t.Parallel()
	s := serve(t, "--domain", "127.0.0.1:0")
	const scope = "urn:opc:resource:faaas:fa:SYSTEMurn:opc:resource:consumer::all"

	shown := runProgram(t, "", "domain", "show", "--control", s.control)
	if want := "DOMAIN=" + s.domain + "\nSCOPE=" + scope + "\n"; shown.out != want {
		t.Errorf("domain show: got %+v, want %q", shown, want)
	}

	for _, step := range []struct {
		stdin, line string
		domain, pod int // the expected statuses; pod is 0 if there is no token
	}{
		{"first", "application add app --secret-file -", 200, 401},
		{"x", "user add app", 200, 200},
		{"second", "application secret app", 401, 0},
		{"first", "application secret app", 200, 200},
		{"", "application scope app off", 400, 0},
		{"", "application scope app on", 200, 200},
		{"", "switch set client_credentials_ended=true", 200, 401},
		{"", "switch set client_credentials_ended=false", 200, 200},
		{"", "user remove app", 200, 401},
	} {
		if got := runProgram(t, step.stdin, append(strings.Fields(step.line), "--control", s.control)...); got.code != exitOK {
			t.Fatalf("%s: got %+v, want success", step.line, got)
		}

		status, token := s.ask(t, "first", scope)
		if status != step.domain {
			t.Fatalf("%s: the domain answered %d, want %d", step.line, status, step.domain)
		}
		if token == "" {
			continue
		}

		status, err := s.get(t, func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) })
		if err != nil || status != step.pod {
			t.Errorf("%s: the pod answered %d (%v), want %d", step.line, status, err, step.pod)
		}
	}
}

func TestDomainShowNeedsDomain(t *testing.T) {
	t.Parallel()
	got := runProgram(t, "", "domain", "show", "--control", serve(t).control)
	if want := program + ": the pod has no identity domain\n"; got.code != exitFailed || got.err != want {
		t.Errorf("got %+v, want exit code 1 and %q", got, want)
	}
}
