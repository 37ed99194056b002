package main

import (
	"testing"

	"vault-plugin-secrets-oracle-financials/scripts/stage"
)

func TestFault(t *testing.T) {
	t.Parallel()
	result := stage.Result{Code: 2, Stdout: "state     ok\nheld      false\n", Stderr: "a warning\nin two lines\n"}
	tests := map[string]struct {
		step step
		want string
	}{
		"as expected": {step{exit: 2, want: []string{"state ok", "warning in two"}}, ""},
		"exit code":   {step{}, "expected exit code 0, got 2"},
		"not there":   {step{exit: 2, want: []string{"state expired"}}, `expected "state expired" in its output`},
		"none shown":  {step{exit: 2, show: []string{"action"}}, `expected a line that begins with each of ["action"]`},
	}
	for name, test := range tests {
		if got := test.step.fault(result); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
