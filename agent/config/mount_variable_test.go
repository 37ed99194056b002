package config_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"vault-plugin-secrets-oracle-financials/agent/config"
)

func TestMountVariableComesLast(t *testing.T) {
	t.Parallel()
	emptyFile := filepath.Join(t.TempDir(), "agent.yaml")
	if err := os.WriteFile(emptyFile, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for name, test := range map[string]struct {
		mount, own, file string
		flags            []config.Flag
		want             string
		wantAdvice       bool
	}{
		"alone":                 {mount: "erp-test", want: "erp-test", wantAdvice: true},
		"trailing slashes":      {mount: "team/erp//", want: "team/erp", wantAdvice: true},
		"empty":                 {want: "oracle-financials"},
		"the agent's variable":  {mount: "/mnt/data", own: "own", want: "own"},
		"a flag":                {mount: "/mnt/data", flags: []config.Flag{{Name: "--mount", Key: "mounts", Value: "flag"}}, want: "flag"},
		"a file without mounts": {mount: "erp-test", file: emptyFile, want: "oracle-financials"},
	} {
		environ := map[string]string{"MOUNT": test.mount, "ORACLE_FINANCIALS_AGENT_MOUNTS": test.own}

		c, err := config.Load(test.file, func(name string) string { return environ[name] }, test.flags...)

		if err != nil || !slices.Equal(c.Mounts, []string{test.want}) {
			t.Errorf("%s: got the mounts %q and the error %v, want %s", name, c.Mounts, err, test.want)
		}
		if got := c.MountAdvice(); (got != "") != test.wantAdvice {
			t.Errorf("%s: advice = %q, want some: %t", name, got, test.wantAdvice)
		}
	}
}

func TestInvalidMountVariableIsAFault(t *testing.T) {
	t.Parallel()
	for _, value := range []string{"/mnt/data", "/", " ", "prod,test", "../sys", `D:\data`} {
		_, err := config.Load("", func(name string) string { return map[string]string{"MOUNT": value}[name] })

		invalid, ok := errors.AsType[*config.InvalidError](err)
		if !ok || len(invalid.Faults) != 1 || invalid.Faults[0].Place != "MOUNT" {
			t.Errorf("MOUNT=%q: got %v, want one fault of the variable", value, err)
		}
	}
}
