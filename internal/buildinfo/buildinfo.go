// Package buildinfo identifies the running build, in the same way for every program of the product.
package buildinfo

import (
	"cmp"
	"runtime/debug"
	"strings"
)

// Unreleased is the version prefix of builds made before the first Git tag. Vault requires a semantic version with a leading v.
const Unreleased = "v0.1.0-dev"

// Build identifies a build. Unknown fields are empty.
type Build struct {
	Version string
	Commit  string
	Time    string
}

// Read returns linked, the values that the linker set, with its empty fields taken from Go's build information.
func Read(linked Build) Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return linked
	}
	return linked.withDefaults(info)
}

func (b Build) withDefaults(info *debug.BuildInfo) Build {
	if b.Version == "" && strings.HasPrefix(info.Main.Version, "v") {
		// Replace the v0.0.0 that Go gives an untagged build. Vault runs the highest registered version on a new mount, and would otherwise
		// prefer an earlier build labeled v0.1.0-dev.
		b.Version = strings.Replace(info.Main.Version, "v0.0.0-", Unreleased+".", 1)
	}

	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			b.Commit = cmp.Or(b.Commit, setting.Value)
		case "vcs.time":
			b.Time = cmp.Or(b.Time, setting.Value)
		}
	}
	return b
}
