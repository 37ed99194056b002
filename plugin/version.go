package plugin

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/internal/buildinfo"
)

// Name is the name of the plugin's executable, and its usual name in Vault's catalog.
const Name = "vault-plugin-secrets-oracle-financials"

// Set by the linker: -X MODULE/plugin.version=v1.2.3
var version, commit, buildTime string

// dirty is the suffix with which Go marks a build with uncommitted changes.
const dirty = "+dirty"

const sdkModule = "github.com/hashicorp/vault/sdk"

// Version returns the build's version. Values set by the linker take precedence over Go's build information.
func Version() backend.Version {
	build := buildinfo.Read(buildinfo.Build{Version: version, Commit: commit, Time: buildTime})
	v := backend.Version{
		Name:       Name,
		Version:    cmp.Or(build.Version, buildinfo.Unreleased+dirty),
		Commit:     build.Commit,
		BuildTime:  build.Time,
		SDKVersion: sdkVersion(),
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

// sdkVersion returns the version of Vault's SDK in this build, or "" if it is unknown.
func sdkVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path == sdkModule {
				return module.Version
			}
		}
	}
	return ""
}
