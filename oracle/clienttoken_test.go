package oracle_test

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/oracle"
)

func TestParseTokenURL(t *testing.T) {
	t.Parallel()
	const domain = "https://idcs-0123.identity.oraclecloud.com"
	for text, want := range map[string]string{
		domain:                                     domain,
		domain + ":443/":                           domain,
		domain + ":443/oauth2/v1/token":            domain,
		" " + domain + "/oauth2/v1/token/\r\n":     domain,
		"IDCS-0123.identity.oraclecloud.com":       domain,
		domain + "/oauth2/v1/authorize":            "",
		domain + "/oauth2/v1/token?scope=all":      "",
		"http://idcs-0123.example/oauth2/v1/token": "",
		"https://id:secret@idcs-0123.example":      "",
		"/oauth2/v1/token":                         "",
	} {
		if got, err := oracle.ParseDomainURL(text); got != want || (err == nil) != (want != "") {
			t.Errorf("ParseDomainURL(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
}
