package buildinfo

import (
	"runtime/debug"
	"testing"
)

func TestLinkedValuesComeBeforeBuildInformation(t *testing.T) {
	tests := map[string]struct {
		linked Build
		module string
		want   Build
	}{
		"linked":     {Build{"v2.0.0", "def", "today"}, "v1.0.0", Build{"v2.0.0", "def", "today"}},
		"tagged":     {Build{}, "v1.0.0", Build{"v1.0.0", "abc", "yesterday"}},
		"untagged":   {Build{}, "v0.0.0-20270108120000-abc+dirty", Build{"v0.1.0-dev.20270108120000-abc+dirty", "abc", "yesterday"}},
		"no version": {Build{}, "(devel)", Build{"", "abc", "yesterday"}},
	}
	for name, tt := range tests {
		info := &debug.BuildInfo{
			Main:     debug.Module{Version: tt.module},
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}, {Key: "vcs.time", Value: "yesterday"}},
		}

		if got := tt.linked.withDefaults(info); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}
