package main

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/oracle"
)

// The tests of all packages range over these two lists, so they would skip a constant that is missing there.
func TestEveryModuleAndReceiverTypeIsListed(t *testing.T) {
	t.Parallel()
	if diff := cmp.Diff(declared[oracle.Module](t, "oracle/module.go", "Module"), oracle.Modules()); diff != "" {
		t.Errorf("oracle.Modules (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(declared[config.ReceiverType](t, "agent/config/receiver.go", "ReceiverType"), config.ReceiverTypes()); diff != "" {
		t.Errorf("config.ReceiverTypes (-want +got):\n%s", diff)
	}
}

// declared returns the values of a file's constants of one type.
func declared[T ~string](t *testing.T, file, typeName string) []T {
	t.Helper()
	var values []T
	for _, found := range regexp.MustCompile(` `+typeName+` = "(.*?)"`).FindAllStringSubmatch(readFile(t, file), -1) {
		values = append(values, T(found[1]))
	}
	return values
}

func TestManualHasEveryModule(t *testing.T) {
	t.Parallel()
	for _, module := range oracle.Modules() {
		probes := oracle.ProbesFor(module, "").Candidates
		if len(probes) == 0 {
			t.Fatalf("%s has no probe, want at least one", module)
		}
		resource := path.Base(oracle.ProbePath(probes[0]))
		privilege := oracle.Privilege(resource)
		if privilege == "" {
			t.Errorf("oracle.Privilege(%q) is empty, want the code that opens %s", resource, module)
		}

		wantInPage(t, "docs/setup.md", fmt.Sprintf("`%s`", module))
		wantInPage(t, "docs/oracle-administrator.md", fmt.Sprintf("| %s | `%s`", module, resource))
		wantInPage(t, "docs/oracle-administrator.md", privilege)
		wantInPage(t, "docs/contributors/oracle.md", fmt.Sprintf("| %s | `%s`", module.Title(), resource))
	}
}

func TestManualHasEveryReceiverType(t *testing.T) {
	t.Parallel()
	letters := strings.NewReplacer("-", "", "_", "") // the section of the type email is "E-mail"
	sections := map[string]bool{}
	for anchor := range anchors(readFile(t, "docs/receivers.md")) {
		sections[letters.Replace(anchor)] = true
	}

	for _, kind := range config.ReceiverTypes() {
		wantInPage(t, "docs/agent-configuration.md", fmt.Sprintf("`%s`", kind))
		if !sections[letters.Replace(string(kind))] {
			t.Errorf("docs/receivers.md has no heading for %s, want one for each type", kind)
		}
	}
}

func wantInPage(t *testing.T, page, want string) {
	t.Helper()
	if !strings.Contains(readFile(t, page), want) {
		t.Errorf("%s lacks %q", page, want)
	}
}
