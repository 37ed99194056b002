//go:build e2e

package consumers_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// Commands of the job. The file "copy" stands for the service that keeps the login.
const (
	updates  = "cat >next && mv next copy"
	declines = "exit 1"
)

// A copiesJob runs deploy/copies/rotate.sh for the pair gl, with the shipped policy.
type copiesJob struct {
	*vaultProgram
	pod *oraclesim.Server
	env []string
}

// newCopiesJob returns a job that has run once. Both passwords are 40 days old.
func newCopiesJob(t *testing.T) copiesJob {
	t.Helper()
	server := e2etest.SharedVault(t)
	m := e2etest.NewMount(t, server, "")
	pod := e2etest.StartRotatingPod(t, oraclesim.Switches{})
	set := time.Now().AddDate(0, 0, -40)
	m.AddAged(pod, "gl", e2etest.AsPair, set)
	m.Patch("integrations/gl", e2etest.Fields{"auto_rotate": false, "password_set_time": set.Format(time.RFC3339)}).Want(http.StatusOK)

	j := copiesJob{vaultProgram: &vaultProgram{Mount: m, dir: t.TempDir()}, pod: pod}
	binary, err := vaultdev.Binary(t.Context())
	e2etest.MustDo(t, err)
	e2etest.MustDo(t, os.Symlink(binary, filepath.Join(j.dir, "vault")))
	j.env = []string{
		"HOME=" + j.dir,
		"PATH=" + j.dir + ":" + os.Getenv("PATH"),
		"VAULT_ADDR=" + server.Address(),
		"VAULT_TOKEN=" + m.Token(e2etest.CopiesPolicy, true),
		"MOUNT=" + m.Path,
		"STATE_DIRECTORY=state",
	}
	j.want("0", updates, true, 1)
	return j
}

func (j copiesJob) command(days, update string, env ...string) *exec.Cmd {
	j.T.Helper()
	script, err := filepath.Abs("../../../deploy/copies/rotate.sh")
	e2etest.MustDo(j.T, err)
	cmd := exec.CommandContext(j.T.Context(), script, "gl", days, "sh", "-c", update)
	cmd.Dir = j.dir
	cmd.Env = append(env, j.env...)
	return cmd
}

// run runs the job, and reports whether it has succeeded. However it ends, Oracle must accept the copy's login.
func (j copiesJob) run(days, update string, env ...string) (succeeded bool, output string) {
	j.T.Helper()
	out, err := j.command(days, update, env...).CombinedOutput()
	username, password := j.copy()
	if !j.pod.Pod().HasPassword(username, password) {
		j.T.Fatalf("the copy's password of %s has ended after this run:\n%s", username, out)
	}
	if strings.Contains(string(out), password) {
		j.T.Errorf("the job prints the password:\n%s", out)
	}
	return err == nil, fmt.Sprint(string(out), err)
}

// want runs the job, and checks its result and the credential_version afterwards. After a success, the copy must be up to date.
func (j copiesJob) want(days, update string, succeeds bool, version int) {
	j.T.Helper()
	if succeeded, output := j.run(days, update); succeeded != succeeds {
		j.T.Fatalf("the job has succeeded: %t, want %t:\n%s", succeeded, succeeds, output)
	}
	creds := j.Read("creds/gl").Has(e2etest.Fields{"credential_version": version})
	if _, password := j.copy(); succeeds && password != creds.Text("password") {
		j.T.Fatal("the job has succeeded, but the copy is behind")
	}
}

func (j copiesJob) copy() (username, password string) {
	j.T.Helper()
	var login map[string]string
	e2etest.MustDo(j.T, json.Unmarshal(e2etest.ReadAll(j.T, filepath.Join(j.dir, "copy")), &login))
	return login["username"], login["password"]
}

func TestCopiesJobRotatesOnlyWhatTheCopyHas(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	j.want("41", declines, true, 1) // there is nothing to deliver
	j.want("40", updates, true, 2)
	j.want("40", declines, true, 2)

	j.want("0", declines, false, 3)
	j.want("0", declines, false, 3)
	j.want("0", updates, true, 3)
	j.want("0", updates, true, 4)

	j.Write("rotate/gl", e2etest.Fields{"force": true}).Want(http.StatusOK) // a person rotates
	j.want("0", updates, true, 5)
}

func TestCopiesJobReplacesAnOldStandbyBeforeItExpires(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	j.Patch("integrations/gl", e2etest.Fields{"password_set_time": time.Now().AddDate(0, 0, -86).Format(time.RFC3339)}).Want(http.StatusOK)
	j.want("365", updates, true, 2)
	j.want("365", updates, true, 3)
	j.want("365", updates, true, 3)
}

func TestCopiesJobNeedsAPairWithoutASchedule(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	j.want("30d", updates, false, 1)
	j.Patch("integrations/gl", e2etest.Fields{"auto_rotate": true}).Want(http.StatusOK)
	j.want("0", updates, false, 1)
	for range 2 { // the job keeps the copy up to date all the same
		j.Write("rotate/gl", nil).Want(http.StatusOK)
		j.run("0", updates)
	}
	j.Patch("integrations/gl", e2etest.Fields{"auto_rotate": false, "standby_username": nil, "replace_user": true}).Want(http.StatusOK)
	j.want("0", updates, false, 3)
}

func TestCopiesJobKeepsTheCopyFromAnAccountThatDoesNotWork(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	e2etest.MustDo(t, j.pod.Pod().SetPrivilege("API_GL_B", oraclesim.GeneralLedger, oraclesim.AccessDenied))
	j.want("0", updates, false, 1) // the rotation finds that out, and exchanges nothing
	j.want("0", updates, false, 1)
	e2etest.MustDo(t, j.pod.Pod().SetPrivilege("API_GL_B", oraclesim.GeneralLedger, oraclesim.AccessGranted))
	j.CheckWhenAllowed("gl")

	j.want("0", declines, false, 2)
	e2etest.ChangeInOracle(t, j.pod, "API_GL_B")
	j.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "rejected"})
	j.want("0", updates, false, 2)
}

func TestCopiesJobFailsWhileOracleRefusesTheCopy(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	e2etest.MustDo(t, j.pod.Pod().Lock("API_GL"))
	j.CheckWhenAllowed("gl").Has(e2etest.Fields{"state": "rejected"})
	j.want("41", updates, false, 1)
}

func TestCopiesJobWaitsForAPause(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	j.Patch("integrations/gl", e2etest.Fields{"paused_until": "2099-01-31", "pause_reason": "month end"}).Want(http.StatusOK)
	j.want("0", updates, true, 1)
}

func TestCopiesJobWaitsForAnUnfinishedRotation(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	e2etest.Inject(t, j.pod, oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, User: "API_GL_B"})
	j.want("0", updates, false, 1)
	j.want("40", updates, false, 1)
	j.want("41", updates, false, 1)

	j.pod.Pod().ClearFaults()
	j.Write("reconcile/gl", e2etest.Fields{"action": "release", "account": "standby"}).Want(http.StatusOK)
	e2etest.Await(t, "the end of the rotation", func() bool { return j.Read("status/gl").Text("rotation_phase") == "idle" })
	j.want("0", declines, false, 2)
	j.want("0", updates, true, 2)
}

// The command of a killed run could otherwise deliver its login after a later run has delivered a newer one.
func TestCopiesJobRunsOnceAtATime(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	first := j.command("0", "echo started; until [ -e continue ]; do sleep 0.1; done; "+updates)
	output, err := first.StdoutPipe()
	e2etest.MustDo(t, err)
	first.Stderr = os.Stderr
	e2etest.MustDo(t, first.Start())

	// The read returns when the command starts or the job ends, however busy the machine is.
	if line, _ := bufio.NewReader(output).ReadString('\n'); line != "started\n" {
		t.Fatalf("the first run prints %q, want the start of its command", line)
	}
	j.want("0", updates, false, 2)

	e2etest.MustDo(t, first.Process.Kill())
	_ = first.Wait() // it reports the signal
	j.want("0", updates, false, 2)

	j.writeFile("continue", "")
	e2etest.Await(t, "the end of the lock", func() bool {
		succeeded, _ := j.run("0", updates)
		return succeeded
	})
	j.want("0", updates, true, 3)
}

func TestCopiesJobAddsNoRotationToThatOfAPerson(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	const rotatesFirst = `trap '[[ $BASH_COMMAND != "vault write"* ]] || vault write -f "$MOUNT/rotate/gl"' DEBUG`
	j.run("0", declines, "BASH_ENV="+j.writeFile("rotate-first.sh", rotatesFirst))
	j.want("0", updates, true, 2)
}

// crashTrap kills the job before the command with the number CRASH_AT among those that match CRASH_BEFORE.
const crashTrap = `set -T
commands=0
trap '[[ $BASH_SUBSHELL != 0 || ! $BASH_COMMAND =~ $CRASH_BEFORE ]] || ((++commands < CRASH_AT)) || kill -KILL $$' DEBUG
`

// With -short, the job crashes only before and after the commands that change something.
func TestCopiesJobSurvivesACrashAtAnyLine(t *testing.T) {
	t.Parallel()
	j := newCopiesJob(t)
	before := "."
	if testing.Short() {
		before = "^(rm |vault write|read_login|printf .*login|echo )"
	}
	env := []string{"BASH_ENV=" + j.writeFile("crash.sh", crashTrap), "CRASH_BEFORE=" + before}

	for at := 1; ; at++ {
		finished, output := j.run("0", updates, append(env, fmt.Sprint("CRASH_AT=", at))...)
		if !finished && !strings.HasSuffix(output, "signal: killed") {
			t.Fatalf("the job fails before command %d:\n%s", at, output)
		}

		if finished {
			if at < 5 {
				t.Errorf("the job has crashed at only %d points", at-1)
			}
			return
		}

		j.run("0", declines)
		j.run("0", declines)
		if succeeded, output := j.run("0", updates); !succeeded {
			t.Fatalf("after a crash before command %d, the job does not recover:\n%s", at, output)
		}
	}
}
