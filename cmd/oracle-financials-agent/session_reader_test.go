package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/vault/api"
)

func TestProxyBlamesPolicyOnlyForVaultDenial(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]string{
		"1 error occurred:\n\t* permission denied\n\n":                        "policy --mount team/erp proxy gl",
		`integration "gl" is disabled: ask its owner to patch disabled=false`: "disabled=false",
		`integration "gl" is disabled: do not set disabled=false yourself`:    "is disabled",
	} {
		denial := &api.ResponseError{StatusCode: http.StatusForbidden, Errors: []string{answer}}
		if got := describeVaultError(denial, "team/erp/creds/gl"); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q in it", answer, got, want)
		}
	}
}
