//go:build e2e

package scripts_test

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var summaryLine = regexp.MustCompile(`(?m)^soak-(\S+) +\d+s of +(\d+)s  (.*)$`)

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

func TestSoakContinuesAfterFailureAndFitsInAnHour(t *testing.T) {
	out, err := soak(t, t.TempDir(), `[ -z "$YEARS" ]`, "7")
	if err == nil || !strings.HasSuffix(out, "make -k soak-years SEED=7\n") || !strings.Contains(out, "\nsoak-vault ") {
		t.Fatalf("it ends with %v, and prints:\n%s", err, out)
	}

	total := 0
	for _, line := range summaryLine.FindAllStringSubmatch(out, -1) {
		budget, _ := strconv.Atoi(line[2])
		total += budget
		if (line[3] == "FAILED") != (line[1] == "years") {
			t.Errorf("the summary has %q", line[0])
		}
	}

	if total == 0 || total > 3600 {
		t.Errorf("the budgets add up to %d seconds", total)
	}
}

// A child that survived would keep the output open, and add a line to it.
func TestSoakStopsPartAtItsBudget(t *testing.T) {
	folder := t.TempDir()
	program(t, folder, "sleep", "/bin/sleep 1", 0o755)
	out, err := soak(t, folder, `trap '' TERM; /bin/sleep 30; echo survived`, "7", "proxies")
	if err == nil || !strings.Contains(out, "OUT OF TIME") || strings.Contains(out, "survived") {
		t.Errorf("it ends with %v, and prints:\n%s", err, out)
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
