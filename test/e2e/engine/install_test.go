//go:build e2e

package engine_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// These tests run the commands of these pages.
const (
	installPage      = "../../../docs/install.md"
	platformsPage    = "../../../docs/platforms.md"
	applicationsPage = "../../../docs/consumers.md"
)

// Without the linker flags of make build, the programs take their version from Go's build information, and Vault accepts it.
func TestGoInstallFromClone(t *testing.T) {
	t.Parallel()
	server, bin := emptyVault(t), t.TempDir()
	developer := newGitShell(t).with("GOBIN="+bin, "PATH="+bin+":"+programs(t, "vault")+":"+os.Getenv("PATH"),
		"VAULT_ADDR="+server.Address(), "VAULT_TOKEN="+server.RootToken())
	commands := shellBlocks(t, installPage, "Get the binaries")[0]
	for _, heading := range []string{"go install", "Register the plugin"} {
		commands += shellBlocks(t, installPage, heading)[0]
	}

	developer.run(commands)
	commit := developer.run("git -C oracle-financials rev-parse HEAD")

	version := developer.run("cd oracle-financials && scripts/version.sh")
	for _, command := range []string{
		"vault-plugin-secrets-oracle-financials -version", "oracle-financials-agent version", "oracle-financials-podtest --version",
	} {
		if said := developer.run(command); !slices.Contains(strings.Fields(said), version) {
			t.Errorf("%s says %q, want %s as from make build", command, said, version)
		}
	}

	developer.run("vault-plugin-secrets-oracle-financials --help | grep -e -version")
	developer.run("oracle-financials-sim --help")
	wantMainJob(t, server, commit)
}

// Each replace line on the page is enough to build the example in Go.
func TestPackageForAnotherPlatformIsNotRegistered(t *testing.T) {
	t.Parallel()
	const plugin = "vault-plugin-secrets-oracle-financials"
	server := emptyVault(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "bin") + ":" + programs(t, "vault") + ":" + os.Getenv("PATH")
	admin := shell{t, dir, []string{"HOME=" + dir, "PATH=" + path, "VAULT_ADDR=" + server.Address(), "VAULT_TOKEN=" + server.RootToken()}}
	admin.run(`mkdir bin; printf '\317\372\355\376\0\n' >bin/` + plugin + "; chmod +x bin/*") // begins like a program for macOS

	for page, heading := range map[string]string{installPage: "Register the plugin", upgradePage: "Upgrade the engine"} {
		pasted := strings.Join(shellBlocks(t, page, heading), "")
		admin.with("PASTED=" + pasted).run(`printf %s "$PASTED" | sh -i || true`) // an interactive shell continues after an error

		if catalog := admin.run("vault plugin list secret"); strings.Contains(catalog, plugin) {
			t.Fatalf("%s has registered a program that does not run:\n%s", page, catalog)
		}
	}
}

func TestPackageClientInAnotherModule(t *testing.T) {
	t.Parallel()
	m, pod, _ := e2etest.NewVerifiedMount(t, e2etest.SharedVault(t))
	program := string(e2etest.ReadAll(t, "../../../docs/examples/go/main.go"))
	source := strings.Replace(program, "oracle-financials/creds/gl-prod", m.Path+"/creds/gl", 1)
	certificate := filepath.Join(t.TempDir(), "pod-ca.pem")
	e2etest.MustDo(t, os.WriteFile(certificate, pod.CACertPEM(), 0o600))

	text := string(e2etest.ReadAll(t, applicationsPage))
	lines := regexp.MustCompile(`(?m)^replace .*$`).FindAllString(text, -1)
	if len(lines) != 2 {
		t.Fatalf("the page shows the lines %q, want one for a folder and one for a server", lines)
	}

	developer := newGitShell(t)
	developer.run("git clone -q https://git.example.com/team/oracle-financials.git")

	// Use a separate module cache, because the branch has another commit in each run. Other modules come from the usual cache if they
	// are there.
	developer = developer.with("GOMODCACHE="+t.TempDir(), "GOFLAGS=-trimpath -modcacherw", "GOPRIVATE=git.example.com", "GOSUMDB=off",
		"GOPROXY=file://"+developer.run("go env GOMODCACHE")+"/cache/download,"+developer.run("go env GOPROXY"),
		"VAULT_ADDR="+m.Client.Address(), "VAULT_TOKEN="+m.Client.Token())
	top := developer.dir

	for i, line := range lines {
		developer.dir = filepath.Join(top, []string{"one", "another"}[i])
		e2etest.MustDo(t, os.Mkdir(developer.dir, 0o700))
		e2etest.MustDo(t, os.WriteFile(filepath.Join(developer.dir, "main.go"), []byte(source), 0o600))
		e2etest.MustDo(t, os.WriteFile(filepath.Join(developer.dir, "go.mod"), []byte("module example.com/application\n\n"+line+"\n"), 0o600))
		developer.run(strings.Join(shellBlocks(t, applicationsPage, "Use package client in your own module"), ""))
		developer.run("go build -o application .")
		if runtime.GOOS == "darwin" {
			continue // Go ignores SSL_CERT_FILE there
		}

		if said := developer.with("SSL_CERT_FILE=" + certificate).run("./application"); said != e2etest.User+" 200 OK" {
			t.Errorf("with %s the application says %s", line, said)
		}
	}
}

// wantMainJob stores, checks, rotates and reads an integration in the mount that the pages create. The plugin must report the
// given commit, and the version that Vault has registered.
func wantMainJob(t *testing.T, server *vaultdev.Server, commit string) {
	t.Helper()
	m := e2etest.Mount{T: t, Client: server.Client(), Path: "oracle-financials"}
	known, err := m.Client.Sys().GetMountWithContext(t.Context(), m.Path)
	e2etest.MustDo(t, err)
	m.Read("info").Want(http.StatusOK).Has(e2etest.Fields{"version": known.RunningVersion, "commit": commit})

	m.Write("config", e2etest.Fields{"allowed_hosts": "localhost"}).Want(http.StatusNoContent)
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	r := m.AddRotating(pod, "gl", e2etest.ThroughFusion)
	m.Write("check/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok"})
	m.Write("rotate/gl", nil).Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "rotation_phase": "idle"})
	if fault := r.Problem(pod.Pod(), m.Read("creds/gl").Want(http.StatusOK).Has(e2etest.Fields{"credential_version": 2})); fault != "" {
		t.Error(fault)
	}
}

// emptyVault starts a Vault without a registered plugin.
func emptyVault(t *testing.T) *vaultdev.Server {
	t.Helper()
	server, err := vaultdev.StartDev(t.Context(), vaultdev.Options{Dir: t.TempDir()})
	e2etest.MustDo(t, err)
	t.Cleanup(func() {
		for _, fault := range e2etest.InspectFiles(server, server.LogPath()) {
			t.Error(fault)
		}
		e2etest.MustDo(t, server.Close())
	})
	return server
}

// shell is a working directory and an environment in which commands run.
type shell struct {
	t   *testing.T
	dir string
	env []string
}

func (s shell) with(env ...string) shell {
	s.env = append(s.env[:len(s.env):len(s.env)], env...)
	return s
}

// run runs commands with MOUNT set, as the pages ask. All of them must succeed. It returns their output.
func (s shell) run(commands string) string {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), "/bin/sh", "-euc", commands)
	cmd.Dir, cmd.Env = s.dir, s.with("MOUNT=oracle-financials").env
	said, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s\n%v\n%s", commands, err, said)
	}
	return strings.TrimSpace(string(said))
}

// newGitShell returns a shell in an empty directory, in which Git maps the page's server to a local repository. That repository
// has the current working tree as its only commit. So it does not matter what was committed, how this checkout was made, or who
// owns it.
func newGitShell(t *testing.T) shell {
	t.Helper()
	server, config := t.TempDir(), filepath.Join(t.TempDir(), "gitconfig")
	e2etest.MustDo(t, os.WriteFile(config, []byte(`[user]
	name = Test
	email = test@example.com
[url "file://`+server+`/"]
	insteadOf = https://git.example.com/team/
[protocol]
	allow = never
[protocol "file"]
	allow = always
`), 0o600))

	env := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "GIT_") || strings.HasPrefix(variable, "MAKE")
	})
	s := shell{t, filepath.Join("..", "..", ".."), env}.with("GIT_CONFIG_GLOBAL="+config, "GIT_CONFIG_NOSYSTEM=1",
		// Reuse the packages that the other tests and make build have compiled.
		"GOFLAGS=-trimpath", "CGO_ENABLED=0")
	s.run(`git init -q --bare --initial-branch=main "` + server + `/oracle-financials.git"`)
	git := `git --git-dir="` + server + `/oracle-financials.git" --work-tree=. `
	s.run(git + "add --all && " + git + "commit -q -m 'The working tree'")
	s.dir = t.TempDir()
	return s
}

// programs returns a directory that has only the named programs, for use as a PATH.
func programs(t *testing.T, names ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, name := range names {
		path, err := exec.LookPath(name)
		if name == "vault" {
			path, err = vaultdev.Binary(t.Context())
		}
		e2etest.MustDo(t, err)
		e2etest.MustDo(t, os.Symlink(path, filepath.Join(dir, name)))
	}
	return dir
}

// shellBlocks returns the sh blocks under a heading of a page, or all of them if heading is empty.
func shellBlocks(t *testing.T, page, heading string) (blocks []string) {
	t.Helper()
	text := string(e2etest.ReadAll(t, page))
	if heading != "" {
		_, text, _ = strings.Cut(text, "## "+heading+"\n")
		text, _, _ = strings.Cut(text, "\n## ")
	}
	for _, found := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, found[1])
	}
	if len(blocks) == 0 {
		t.Fatalf("%s shows no commands under %q", page, heading)
	}
	return blocks
}
