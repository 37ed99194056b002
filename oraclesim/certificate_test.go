package oraclesim_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestCertificates(t *testing.T) {
	t.Parallel()
	sim := startTokens(t, oraclesim.Switches{})
	pod := sim.Pod()
	one, two := certificateOf(t, signingKey(), 0), certificateOf(t, otherKey(), 0)

	known := func(name string, der []byte, partner bool, applications ...string) oraclesim.CertificateState {
		sum := sha256.Sum256(der)
		return oraclesim.CertificateState{
			Alias: name, SHA1: thumbprint(der), SHA256: hex.EncodeToString(sum[:]), NotAfter: newFakeClock().Now().Add(365 * day),
			Partner: partner, Applications: append([]string{}, applications...),
		}
	}

	check := func(want ...oraclesim.CertificateState) {
		t.Helper()
		if diff := cmp.Diff(want, pod.Domain.Certificates()); diff != "" {
			t.Errorf("certificates (-want +got):\n%s", diff)
		}
	}

	check(known(alias, one, true, app))
	must(t, pod.Domain.AddApplication(oraclesim.Application{ID: "b", Inactive: true}))
	must(t, pod.Domain.AssignCertificate("b", alias, one)) // two applications share a certificate
	must(t, pod.Domain.AssignCertificate("b", "A", two))
	must(t, pod.Domain.ImportCertificate("a", asPEM(one))) // another certificate with the same alias
	check(known("a", one, true), known("A", two, false, "b"), known(alias, one, true, "b", app))

	wantApplications := []oraclesim.ApplicationState{
		{ID: "b", Certificates: []string{alias, "A"}},
		{ID: app, Active: true, HasSecret: true, Certificates: []string{alias}},
	}
	if diff := cmp.Diff(wantApplications, pod.Domain.Applications()); diff != "" {
		t.Errorf("applications (-want +got):\n%s", diff)
	}

	must(t, pod.Domain.UnassignCertificate("b", "a"))
	must(t, pod.Domain.RemoveCertificate("A"))
	must(t, pod.Domain.RemoveCertificate(alias))
	check(known(alias, one, false, "b", app))
	must(t, pod.Domain.UnassignCertificate("b", alias))
	must(t, pod.Domain.UnassignCertificate(app, strings.ToUpper(alias)))
	check()
}

func TestInvalidApplicationsAndCertificatesAreRejected(t *testing.T) {
	t.Parallel()
	pod := startTokens(t, oraclesim.Switches{}).Pod()
	must(t, pod.Domain.AddApplication(oraclesim.Application{ID: "b"}))

	good, other := certificateOf(t, signingKey(), 0), certificateOf(t, otherKey(), 0)
	const noX509 = `certificate "x" is not one X.509 certificate, as PEM or DER`
	tests := map[string]struct {
		err  error
		want string
	}{
		"no id":           {pod.Domain.AddApplication(oraclesim.Application{}), `application id "" must be non-empty and hold no colon`},
		"a colon":         {pod.Domain.AddApplication(oraclesim.Application{ID: "a:b"}), `application id "a:b" must be non-empty and hold no colon`},
		"there already":   {pod.Domain.AddApplication(oraclesim.Application{ID: app}), `application "signer-app" exists already`},
		"removing none":   {pod.Domain.RemoveApplication("x"), `application "x": the domain has no such application`},
		"activating none": {pod.Domain.SetApplicationActive("x", true), `application "x": the domain has no such application`},
		"no alias":        {pod.Domain.ImportCertificate("", good), `certificate alias "" must have 1 to 255 characters`},
		"long alias": {
			pod.Domain.ImportCertificate(strings.Repeat("x", 256), good),
			fmt.Sprintf("certificate alias %q must have 1 to 255 characters", strings.Repeat("x", 256)),
		},
		"taken alias":            {pod.Domain.ImportCertificate(strings.ToUpper(alias), other), `certificate "SIGNER-1": the alias is taken`},
		"nothing":                {pod.Domain.ImportCertificate("x", nil), noX509},
		"no certificate":         {pod.Domain.ImportCertificate("x", []byte("Canary")), noX509},
		"another kind of PEM":    {pod.Domain.ImportCertificate("x", []byte("-----BEGIN PRIVATE KEY-----\nQ2FuYXJ5\n-----END PRIVATE KEY-----\n")), noX509},
		"two of them":            {pod.Domain.ImportCertificate("x", append(asPEM(good), asPEM(other)...)), noX509},
		"ended":                  {pod.Domain.ImportCertificate("x", certificateOf(t, otherKey(), 365*day)), `certificate "x" ended on 2026-01-01`},
		"removing no such":       {pod.Domain.RemoveCertificate("x"), `certificate "x": there is no such certificate`},
		"assigning ended":        {pod.Domain.AssignCertificate(app, "x", certificateOf(t, otherKey(), 365*day)), `certificate "x" ended on 2026-01-01`},
		"assigning again":        {pod.Domain.AssignCertificate(app, alias, good), `certificate "signer-1": the alias is taken`},
		"assigning another":      {pod.Domain.AssignCertificate(app, alias, other), `certificate "signer-1": the alias is taken`},
		"another to another":     {pod.Domain.AssignCertificate("b", alias, other), `certificate "signer-1": the alias is taken`},
		"assigning to nobody":    {pod.Domain.AssignCertificate("x", alias, good), `application "x": the domain has no such application`},
		"taking what is not had": {pod.Domain.UnassignCertificate(app, "x"), `application "signer-app": certificate "x": there is no such certificate`},
		"taking from nobody":     {pod.Domain.UnassignCertificate("x", alias), `application "x": the domain has no such application`},
		"odd audience": {
			pod.SetSwitches(oraclesim.Switches{DomainAudience: "all"}),
			`domain audience "all" is unknown: use domain or generic, or leave it empty for either`,
		},
		"odd error form": {
			pod.SetSwitches(oraclesim.Switches{DomainErrorForm: "html"}),
			`domain error form "html" is unknown: use bare, or leave it empty for JSON`,
		},
		"negative life": {pod.SetSwitches(oraclesim.Switches{DomainTokenLife: -1}), "domain token life must not be negative"},
	}

	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := fmt.Sprint(test.err); got != test.want {
				t.Errorf("error = %q, want %q", got, test.want)
			}
		})
	}

	if _, err := oraclesim.Start(oraclesim.Config{Applications: []oraclesim.Application{{}}}); err == nil {
		t.Error("a simulator started with an application that has no id")
	}
}
