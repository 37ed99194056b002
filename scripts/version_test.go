//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The steps build on each other in a temporary repository. No two may give the same version.
func TestEachSourceHasItsOwnVersion(t *testing.T) {
	t.Parallel()
	script, err := filepath.Abs("version.sh")
	if err != nil {
		t.Fatal(err)
	}

	dir, seen := t.TempDir(), map[string]bool{}
	const commit = "git add -A; git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m next; "
	for _, step := range []struct{ name, commands, want string }{
		{"without Git", "mkdir cmd; echo 1 >cmd/a.go", "v0.1.0-dev+dirty.SUM"},
		{"without a commit", "git init -q; echo 2 >cmd/a.go", "v0.1.0-dev+dirty.SUM"},
		{"without a tag", commit, "v0.1.0-dev.STAMP"},
		{"a change", "echo 3 >cmd/a.go", "v0.1.0-dev.STAMP+dirty.SUM"},
		{"another change", "echo 4 >cmd/a.go", "v0.1.0-dev.STAMP+dirty.SUM"},
		{"a new file", "git checkout -q .; touch 'cmd/b c.go'", "v0.1.0-dev.STAMP+dirty.SUM"},
		{"tags that are no versions", commit + "git tag v1; git tag v2026.01.05", "v0.1.0-dev.STAMP"},
		{"a candidate", "git tag v1.2.9-rc.1", "v1.2.9-rc.1"},
		{"after a candidate", commit, "v1.2.9-rc.1.0.STAMP"},
		{"a release", "git tag v1.2.9-rc.2; git tag v1.2.9", "v1.2.9"},
		{"a changed release", "echo 5 >go.mod", "v1.2.9+dirty.SUM"},
		{"after a release", commit, "v1.2.10-0.STAMP"},
		{"a shallow clone", `git clone -q --depth 1 "file://$PWD" copy; cd copy`, "v0.1.0-dev.STAMP"},
		{"inside another repository", "cd copy; rm -rf .git", "v0.1.0-dev+dirty.SUM"},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", step.commands+"\n"+`"$0"; git rev-parse --short=12 HEAD || true`, script)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "TZ=JST-9", "GIT_COMMITTER_DATE=2026-01-31T07:00:00+01:00"}
		out, err := cmd.Output()

		version, head, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
		want := strings.NewReplacer("STAMP", "20260131060000-"+head, "SUM", "[0-9a-f]{8}").Replace(regexp.QuoteMeta(step.want))
		if err != nil || seen[version] || !regexp.MustCompile("^"+want+"$").MatchString(version) {
			t.Errorf("%s: got %q (%v), want a new version like %s", step.name, version, err, want)
		}
		seen[version] = true
	}
}
