//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// newCheckout returns a folder that has only .ci/run.
func newCheckout(t *testing.T) string {
	t.Helper()
	checkout := t.TempDir()
	if err := os.CopyFS(filepath.Join(checkout, ".ci"), os.DirFS("../.ci")); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { // only a run that passes removes its scratch folder
		if out, err := runCI(t, checkout, ""); err != nil {
			t.Errorf("a run without a failure ends with %v, and prints:\n%s", err, out)
		}
	})
	return checkout
}

// runCI runs the checkout's .ci/run with a shell script in place of make.
func runCI(t *testing.T, checkout, makeCommand string) (string, error) {
	t.Helper()
	program(t, checkout, "bin/make", makeCommand, 0o755)
	cmd := exec.Command("bash", filepath.Join(checkout, ".ci/run")) // the test's context has ended when the cleanup runs
	cmd.Env = []string{"PATH=" + filepath.Join(checkout, "bin") + ":" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestCIRunsEveryTierAfterAFailure(t *testing.T) {
	t.Parallel()
	checkout := newCheckout(t)

	out, err := runCI(t, checkout, `[ "$2" != check ] && [ "$2" != test-slow ]`)

	var summary []string
	for _, line := range regexp.MustCompile(`(?m)^(\S+) +\d+s  (\S+)$`).FindAllStringSubmatch(out, -1) {
		summary = append(summary, line[1]+" "+line[2])
	}
	if want := []string{"check FAILED", "test ok", "test-slow FAILED", "race ok"}; err == nil || !slices.Equal(summary, want) {
		t.Errorf("got the error %v and the summary %q, want an error and %q:\n%s", err, summary, want, out)
	}
}

// Go's test cache serves a second run only if the folders have the same names.
func TestCIEmptiesAndReusesTheFoldersOfItsCheckout(t *testing.T) {
	t.Parallel()
	const litterAndFail = `[ "$2" = race ] || exit 0; echo "race in $PWD with $TMPDIR:" $(ls . "$TMPDIR"); touch litter "$TMPDIR/litter"; exit 1`
	folders := func(checkout string) string {
		out, _ := runCI(t, checkout, litterAndFail)
		return regexp.MustCompile(`race in .*`).FindString(out)
	}
	checkout := newCheckout(t)

	first, second, other := folders(checkout), folders(checkout), folders(newCheckout(t))

	if first == "" || second != first {
		t.Errorf("the second run printed %q, want %q as in the first", second, first)
	}
	if other == first {
		t.Errorf("another checkout printed %q too, want folders of its own", other)
	}
}

func TestCIRefusesASecondRunUntilTheFirstHasEnded(t *testing.T) {
	t.Parallel()
	checkout := newCheckout(t)

	// The first run starts a second one, and is then killed. The cleanup's run must take over the lock that is left.
	out, _ := runCI(t, checkout, `[ -z "$SECOND" ] || exit 0; SECOND=1 bash .ci/run; echo "the second run exits with $?"; kill -9 $PPID`)

	if !strings.Contains(out, "the second run exits with 2") {
		t.Errorf("got this output, want the second run to exit with 2:\n%s", out)
	}
}
