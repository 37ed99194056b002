package main

import (
	"cmp"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"vault-plugin-secrets-oracle-financials/agent/output"
	"vault-plugin-secrets-oracle-financials/internal/buildinfo"
)

// Set by the linker: -X main.version=v1.2.3
var version, commit, buildTime string

// buildVersion returns the version that the linker set, or else the version in Go's build information.
func buildVersion() output.Version {
	build := buildinfo.Read(buildinfo.Build{Version: version, Commit: commit, Time: buildTime})
	return output.Version{
		Name:      program,
		Version:   cmp.Or(build.Version, buildinfo.Unreleased),
		Commit:    build.Commit,
		BuildTime: build.Time,
		Go:        runtime.Version(),
	}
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
