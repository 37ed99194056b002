package plugin

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"runtime/debug"
	"testing"

	"vault-plugin-secrets-oracle-financials/backend"
)

func TestVersionWithoutCommitUsesChecksum(t *testing.T) {
	t.Parallel()
	program, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(program)
	if v := Version(); v.Name != Name || v.Version != "v0.1.0-dev+dirty."+hex.EncodeToString(sum[:4]) {
		t.Errorf("the version is %+v", v)
	}
}

func TestLinkerValuesOverrideBuildInfo(t *testing.T) {
	t.Parallel()
	info := &debug.BuildInfo{
		Main:     debug.Module{Version: "v9.9.9"},
		Deps:     []*debug.Module{{Path: "other", Version: "v7"}, {Path: sdkModule, Version: "v0.25.1"}},
		Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}, {Key: "vcs.time", Value: "2026-01-31T06:00:00Z"}},
	}

	said := backend.Version{Version: "v1.2.3", Commit: "def"}
	fill(&said, info)
	if want := (backend.Version{Version: "v1.2.3", Commit: "def", BuildTime: "2026-01-31T06:00:00Z", SDKVersion: "v0.25.1"}); said != want {
		t.Errorf("got %+v", said)
	}

	silent := backend.Version{}
	fill(&silent, info)
	if silent.Version != "v9.9.9" || silent.Commit != "abc" {
		t.Errorf("got %+v", silent)
	}

	devel := backend.Version{}
	fill(&devel, &debug.BuildInfo{Main: debug.Module{Version: "(devel)"}})
	if devel.Version != "" {
		t.Errorf("a build of no version calls itself %q", devel.Version)
	}
}
