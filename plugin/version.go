package plugin

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"vault-plugin-secrets-oracle-financials/backend"
)

// Name is the name of the plugin's executable, and its usual name in Vault's catalog.
const Name = "vault-plugin-secrets-oracle-financials"

// Set by the linker: -X MODULE/plugin.version=v1.2.3
var version, commit, buildTime string

// unreleased is the version prefix of builds made before the first Git tag. Vault requires a semantic version with a leading v.
const unreleased = "v0.1.0-dev"

// dirty is the suffix with which Go marks a build with uncommitted changes.
const dirty = "+dirty"

const sdkModule = "github.com/hashicorp/vault/sdk"

// Version returns the build's version. Values set by the linker take precedence over Go's build information.
func Version() backend.Version {
	v := backend.Version{Name: Name, Version: version, Commit: commit, BuildTime: buildTime}
	if info, ok := debug.ReadBuildInfo(); ok {
		fill(&v, info)
	}
	if v.Version == "" {
		v.Version = unreleased + dirty
	}

	// Vault's catalog holds one binary per version, so add a checksum to tell builds with uncommitted changes apart.
	if version == "" && strings.HasSuffix(v.Version, dirty) {
		v.Version += checksumSuffix()
	}
	return v
}

// checksumSuffix returns a dot and the start of the running program's SHA-256, or "" if the program cannot be read.
func checksumSuffix() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}

	file, err := os.Open(path) //nolint:gosec // G304: the running program
	if err != nil {
		return ""
	}
	defer file.Close() //nolint:errcheck // opened for reading

	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return ""
	}
	return fmt.Sprintf(".%.4x", hash.Sum(nil))
}

func fill(v *backend.Version, info *debug.BuildInfo) {
	if v.Version == "" && strings.HasPrefix(info.Main.Version, "v") {
		// Replace the v0.0.0 that Go gives an untagged build. Vault runs the highest registered version on a new mount, and would otherwise
		// prefer an earlier build labeled v0.1.0-dev.
		v.Version = strings.Replace(info.Main.Version, "v0.0.0-", unreleased+".", 1)
	}

	for _, setting := range info.Settings {
		switch {
		case setting.Key == "vcs.revision" && v.Commit == "":
			v.Commit = setting.Value
		case setting.Key == "vcs.time" && v.BuildTime == "":
			v.BuildTime = setting.Value
		}
	}

	for _, module := range info.Deps {
		if module.Path == sdkModule {
			v.SDKVersion = module.Version
		}
	}
}
