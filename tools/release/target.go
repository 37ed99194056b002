package main

import "strings"

// The released programs.
const (
	plugin    = "vault-plugin-secrets-oracle-financials"
	agent     = "oracle-financials-agent"
	podTest   = "oracle-financials-podtest"
	simulator = "oracle-financials-sim"
)

func programs() []string { return []string{plugin, agent, podTest, simulator} }

// target is a platform.
type target struct{ os, arch string }

// targets lists the platforms of a release: where Vault servers run, and where people try things out.
func targets() []target {
	return []target{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}}
}

func (t target) String() string { return t.os + "_" + t.arch }

// file returns a program's file name.
func (t target) file(program string) string {
	if t.os == "windows" {
		return program + ".exe"
	}
	return program
}

// folder returns the directory into which an archive unpacks, which is also its name without the extension.
func (t target) folder(version string) string {
	return plugin + "_" + strings.TrimPrefix(version, "v") + "_" + t.String()
}

// archive returns the archive's file name: a zip for Windows, and a tar.gz otherwise.
func (t target) archive(version string) string {
	if t.os == "windows" {
		return t.folder(version) + ".zip"
	}
	return t.folder(version) + ".tar.gz"
}

// build identifies the source, as the programs report it.
type build struct {
	module  string // the path in go.mod
	version string // semantic, with a v
	commit  string
	time    string // time of the commit, in RFC 3339
}

// flags returns the linker flags.
func (b build) flags() string {
	said := []string{"version=" + b.version, "commit=" + b.commit, "buildTime=" + b.time}
	all := []string{"-s", "-w", "-buildid="}
	for _, one := range said {
		all = append(all, "-X", b.module+"/plugin."+one, "-X", "main."+one)
	}
	return strings.Join(all, " ")
}
