package oracle_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// Some debugging servers echo the request body. The answer must not reveal the password from it.
func TestEchoedRequestDoesNotLeakPassword(t *testing.T) {
	t.Parallel()
	for place, carry := range carriers() {
		for _, kind := range bothKinds() {
			t.Run(place+" at "+string(kind), func(t *testing.T) {
				t.Parallel()
				p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Path == tokenPlace {
						okJSON(tokenAnswer)(w, r)
						return
					}
					sent, _ := io.ReadAll(r.Body)
					carry(w, string(bytes.ReplaceAll(sent, []byte(`"schemas"`), []byte(`"s"`))))
				})

				directory := map[oracle.DirectoryKind]oracle.Directory{oracle.FusionDirectory: fusionAt(p), oracle.IdentityDomain: domainAt(p)}[kind]
				for _, word := range []string{fresh, awkward, `Zq7-"\<` + "\u2028\n\x01"} {
					got := newClient(t).SetPassword(within(t, patience), directory, guid, someone, secret.New(word))
					if got.Answer.Delivery == oracle.NotSent {
						t.Fatalf("setting = %+v, so nothing was tried", got)
					}
					if hidden := revealed(got.Answer.Detail, oracle.Login{Password: secret.New(word)}); hidden != "" {
						t.Errorf("detail %q holds %q", got.Answer.Detail, hidden)
					}
				}
			})
		}
	}
}

// Oracle's reason for refusing a password is reported, unless it contains the password.
func TestSetPasswordReportsOraclesReason(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"must hold 2 digits":        "must hold 2 digits",
		"must not be like " + fresh: "(not shown, because the response repeats a credential)",
		"must not begin with Can":   "must not begin with Can",
		"must not be of " + user:    "must not be of " + user,
	} {
		said := oracle.Response{Status: 400, ContentType: "application/json", Body: []byte(`{"Errors":[{"description":"` + text + `"}]}`)}
		if got := oracle.ReadFusionSetting(said, login(), guid, fresh); got.Answer.Detail != want || got.Result != oracle.SetInvalid {
			t.Errorf("%q: %+v", text, got)
		}
	}
}

// The new password is sent only in the body of one request, and the result prints no secret.
func TestNewPasswordIsSentOnlyInRequestBody(t *testing.T) {
	t.Parallel()
	for _, kind := range bothKinds() {
		var mu sync.Mutex
		bodies := map[string]string{}
		p := startServer(t, func(w http.ResponseWriter, r *http.Request) {
			sent, _ := io.ReadAll(r.Body)
			mu.Lock()
			bodies[r.URL.Path] += string(sent)
			mu.Unlock()
			if r.URL.Path == tokenPlace {
				okJSON(tokenAnswer)(w, r)
				return
			}
			okJSON(`{"id":"`+guid+`"}`)(w, r)
		})

		directory := map[oracle.DirectoryKind]oracle.Directory{oracle.FusionDirectory: fusionAt(p), oracle.IdentityDomain: domainAt(p)}[kind]
		client := newClient(t)
		got := client.SetPassword(within(t, patience), directory, guid, someone, secret.New(fresh))
		for _, r := range p.requests() {
			if dump := fmt.Sprintf("%s %s %v", r.Method, r.RequestURI, r.Header); strings.Contains(dump, fresh) {
				t.Errorf("request %s", dump)
			}
		}
		if strings.Contains(bodies[tokenPlace], fresh) || strings.Count(fmt.Sprint(bodies), fresh) != 1 {
			t.Errorf("bodies = %q", bodies)
		}

		for _, verb := range []string{"%v", "%+v", "%#v", "%x"} {
			printed := fmt.Sprintf(verb, got)
			wantNoCanary(t, "setting", printed)
			if strings.Contains(printed, fresh) {
				t.Errorf("setting %q", printed)
			}
		}
	}
}
