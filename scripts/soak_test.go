//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

var summaryLine = regexp.MustCompile(`(?m)^soak-(\S+) +\d+s  (.*)$`)

// otherGoCommands answers every command of go but test. A build leaves an empty file.
const otherGoCommands = `case $1 in
test) ;;
build) while [ "$1" != -o ]; do shift; done; touch "$2"; exit ;;
*) echo cc; exit ;;
esac
`

// soak runs soak.sh with a shell script in place of go test. It finds other programs in the folder first.
func soak(t *testing.T, folder, goTest, seed string, args ...string) (string, error) {
	t.Helper()
	program(t, folder, "go", otherGoCommands+goTest, 0o755)
	for _, name := range []string{"cc", "vault", "chromium"} {
		file(t, folder, name, 0o755)
	}
	cmd := exec.CommandContext(t.Context(), "./soak.sh", args...)
	cmd.Env = []string{"PATH=" + folder + ":" + os.Getenv("PATH"), "HOME=" + folder, "SEED=" + seed, "AXE_PATH=" + file(t, folder, "axe", 0o644)}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestSoakContinuesAfterFailure(t *testing.T) {
	out, err := soak(t, t.TempDir(), `[ -z "$YEARS" ]`, "7")
	if err == nil || !strings.HasSuffix(out, "make -k soak-years SEED=7\n") || !strings.Contains(out, "\nsoak-vault ") {
		t.Fatalf("it ends with %v, and prints:\n%s", err, out)
	}

	lines := summaryLine.FindAllStringSubmatch(out, -1)
	if parts := strings.Count(out, "== make soak-"); len(lines) != parts {
		t.Errorf("the summary has %d lines, want %d", len(lines), parts)
	}
	for _, line := range lines {
		if (line[2] == "FAILED") != (line[1] == "years") {
			t.Errorf("the summary has %q, want only soak-years to fail", line[0])
		}
	}
}

// Go's default of ten minutes would fail a slow machine.
func TestSoakGivesEachTestHoursBeforeItCountsAsHung(t *testing.T) {
	if out, err := soak(t, t.TempDir(), `echo "$@" | grep -e '-timeout [1-9]h'`, "7"); err != nil {
		t.Errorf("it ends with %v, want a -timeout of hours in each part:\n%s", err, out)
	}
}

func TestSoakPlaysLongWaitsAtFullPace(t *testing.T) {
	for _, part := range []string{"crashes", "sequences", "proxies", "pace"} {
		if out, err := soak(t, t.TempDir(), `[ -n "$FULL_PACE" ]`, "7", part); err != nil {
			t.Errorf("soak-%s ends with %v, want FULL_PACE to be set:\n%s", part, err, out)
		}
	}
}

func TestSoakSeedChoosesWhatIsPlayed(t *testing.T) {
	played := func(seed string) string {
		out, err := soak(t, t.TempDir(), `echo played "$@"`, seed, "race-sample")
		if err != nil {
			t.Fatalf("%v:\n%s", err, out)
		}
		return regexp.MustCompile(`played .*`).FindString(out)
	}
	if first, again, next := played("7"), played("7"), played("8"); first != again || first == next {
		t.Errorf("the seeds 7, 7 and 8 give %q, %q and %q", first, again, next)
	}
}

func TestSoakRefusesUnknownPartAndSeed(t *testing.T) {
	for seed, part := range map[string]string{"7": "nothing", "seven": "proxies"} {
		if out, err := soak(t, t.TempDir(), "", seed, part); err == nil || !strings.HasPrefix(out, "error: ") {
			t.Errorf("SEED=%s and part %s: it ends with %v, and prints %q", seed, part, err, out)
		}
	}
}
