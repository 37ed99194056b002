package main

import (
	"runtime/debug"
	"strings"
)

// Set by the linker: -X main.version=v1.2.3
var version string

// unreleased is the version of a build without version information.
const unreleased = "v0.1.0-dev"

// buildVersion returns the version that the linker set, or else the one in Go's build information, in the form that the plugin gives it.
func buildVersion() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok && strings.HasPrefix(info.Main.Version, "v") {
		return strings.Replace(info.Main.Version, "v0.0.0-", unreleased+".", 1)
	}
	return unreleased
}
