package main

import (
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

func TestFlagSyntax(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"fault add hang -count 2 -control ADDRESS":              `{"kind":"hang","count":2}`,
		"fault add -count=2 hang -control=ADDRESS":              `{"kind":"hang","count":2}`,
		"fault add -after-login -count 2 hang -control ADDRESS": `{"kind":"hang","count":2,"after_login":true}`,
		"fault add hang -user -count --control ADDRESS":         `{"kind":"hang","user":"-count"}`,
		"fault add hang --user -h -control ADDRESS":             `{"kind":"hang","user":"-h"}`,
		"resource add -control ADDRESS -- -h GL":                "-h is served",
		"resource add - GL -control ADDRESS":                    "- is served",
		"down -control ADDRESS -help --unknown":                 "make the pod refuse connections",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			sim, err := oraclesim.Start(oraclesim.Config{})
			if err != nil {
				t.Fatal(err)
			}
			defer sim.Close()

			got := runProgram(t, "", strings.Fields(strings.ReplaceAll(line, "ADDRESS", sim.ControlURL()))...)
			if first, _, _ := strings.Cut(got.out, "\n"); got.code != exitOK || first != want {
				t.Errorf("got %+v, want exit code 0 and %q", got, want)
			}
		})
	}
}
