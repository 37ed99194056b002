package main

import (
	"io"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/output"
)

// Set by the linker: -X main.version=v1.2.3
var version, commit, buildTime string

// unreleased is the version of a build without version information.
const unreleased = "v0.1.0-dev"

// buildVersion returns the version that the linker set, or else the version in Go's build information.
func buildVersion() output.Version {
	v := output.Version{Name: program, Version: version, Commit: commit, BuildTime: buildTime, Go: runtime.Version()}
	if info, ok := debug.ReadBuildInfo(); ok {
		if v.Version == "" && strings.HasPrefix(info.Main.Version, "v") {
			// Go labels an untagged build with the prefix v0.0.0-. Replace it as the Vault plugin does, so that both report the same version.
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
	}

	if v.Version == "" {
		v.Version = unreleased
	}
	return v
}

func versionCommand(s *settings) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Example: `  oracle-financials-agent version
  oracle-financials-agent version --output json`,
		Args: noArguments,
		RunE: func(*cobra.Command, []string) error { return s.printVersion() },
	}
}

func (s *settings) printVersion() error {
	format, err := s.format()
	if err != nil {
		return err
	}
	return finish(s.proc.out, func(w io.Writer) error { return buildVersion().Write(w, format) }, output.ExitOK)
}
