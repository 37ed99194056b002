package oraclesim_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
)

func TestAppRoles(t *testing.T) {
	t.Parallel()
	const denied = "error.common.common.accessDenied"
	user, security := oraclesim.AppRoleUserAdministrator, oraclesim.AppRoleSecurityAdministrator
	for name, tt := range map[string]struct {
		roles          []oraclesim.AppRole
		resource, body string
		status         int
	}{
		"users":           {[]oraclesim.AppRole{user}, "Users", "totalResults", 200},
		"policy denied":   {[]oraclesim.AppRole{user}, "PasswordPolicies", denied, 401},
		"policy allowed":  {[]oraclesim.AppRole{user, security}, "PasswordPolicies", "maxIncorrectAttempts", 200},
		"certificates":    {[]oraclesim.AppRole{user}, "OAuthPartnerCertificates", denied, 401},
		"roles not named": {nil, "PasswordPolicies", "maxIncorrectAttempts", 200},
		"no role":         {[]oraclesim.AppRole{}, "Users", "invalid_scope", 400},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := startSCIM(t, oraclesim.Switches{}).Pod().Domain
			if err := d.AddClient(oraclesim.Client{ID: "roles", Secret: "secret", Roles: tt.roles}); err != nil {
				t.Fatal(err)
			}
			form := strings.NewReader("grant_type=client_credentials&scope=urn:opc:idm:__myscopes__")
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, domain.OAuthPath, form)
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			r.SetBasicAuth("roles", "secret")
			w := httptest.NewRecorder()
			domain.NewAPI(d).Serve(w, r)

			var token struct {
				Value string `json:"access_token"`
			}
			if json.Unmarshal(w.Body.Bytes(), &token) == nil && token.Value != "" {
				r = httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/admin/v1/"+tt.resource, http.NoBody)
				r.Header.Set("Authorization", "Bearer "+token.Value)
				w = httptest.NewRecorder()
				domain.NewAPI(d).Serve(w, r)
			}

			if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.body) {
				t.Errorf("got %d %s, want %d with %s", w.Code, w.Body, tt.status, tt.body)
			}
		})
	}
}
