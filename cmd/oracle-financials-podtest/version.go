package main

import (
	"cmp"

	"vault-plugin-secrets-oracle-financials/internal/buildinfo"
)

// Set by the linker: -X main.version=v1.2.3
var version string

// buildVersion returns the version that the linker set, or else the one in Go's build information.
func buildVersion() string {
	return cmp.Or(buildinfo.Read(buildinfo.Build{Version: version}).Version, buildinfo.Unreleased)
}
