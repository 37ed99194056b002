package byhand_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/agent/byhand"
	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/engine/enginetest"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/internal/clock"
	"vault-plugin-secrets-oracle-financials/internal/secret"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type fields = map[string]any

const (
	user  = mounttest.User
	fresh = "Fresh-Horse-2"
	// twice enters the new password, stored enters the old one, and wholeChange has all answers of a change without trouble.
	stored      = " " + mounttest.Password + " " + mounttest.Password + " "
	twice       = " " + fresh + " " + fresh + " "
	wholeChange = "yes wait SET done" + twice
)

// A fixture is a mount in fake time, an application that obeys ttl, and a byhand.Person who follows a script.
type fixture struct {
	*mounttest.Mount
	pod *oraclesim.Pod

	script []string
	screen []string
	waited time.Duration // the length of the last countdown that was not skipped

	cached      string // the application's password
	cachedUntil time.Time
	refused     int // the application's failed logins

	requests int
	failAt   int  // the number of the request to Vault that fails, or 0
	applied  bool // Vault carries that request out, and only its answer is lost
}

func runTest(t *testing.T, name string, test func(*fixture)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			f := &fixture{Mount: m, pod: m.Sim.Pod()}
			f.Put("policies/default", fields{"check_period": "5m"})
			f.pass(time.Minute)
			test(f)
		})
	})
}

// change runs the command, and returns its exit code. The script has the person's answers, and acts in capitals. At its end, the
// person interrupts the command.
func (f *fixture) change(script string) int {
	f.T.Helper()
	f.script = strings.Fields(script)
	client := engine.New(enginetest.NewVault(f.T, "oracle-financials", f.serve))
	code := byhand.ChangePassword(f.T.Context(), client, f, estate.Status{Mount: "oracle-financials", Name: "gl", ServerURL: f.Sim.URL()}, time.Now())
	shown := strings.Join(f.screen, "\n")
	f.T.Log(shown)

	last := f.screen[len(f.screen)-1]
	if strings.Contains(shown, "Horse") || !strings.Contains(last, "pplications get") {
		f.T.Error("the output shows a password, or does not end with what applications get")
	}
	for _, line := range f.screen {
		decides := line == last || strings.HasPrefix(line, "Are the applications stopped") || strings.HasPrefix(line, "Enable ")
		if decides && (!strings.Contains(line, "mount oracle-financials") || !strings.Contains(line, "pod "+oracle.Host(f.Sim.URL()))) {
			f.T.Errorf("got %q, want the mount and the pod in it", line)
		}
	}
	if clock.ReadableIn(shown) != shown {
		f.T.Error("the output has a time in RFC 3339 outside a command")
	}
	if disabled := f.Read("status/gl")["disabled"] == true; !strings.Contains(last, "not known") && strings.Contains(last, "get nothing") != disabled {
		f.T.Errorf("disabled is %t, but the last line is %q", disabled, last)
	}

	f.pass(2 * time.Minute)
	return code
}

func (f *fixture) wantExit(want int, script string) {
	f.T.Helper()
	if code := f.change(script); code != want || len(f.script) > 0 {
		f.T.Fatalf("exit code %d, want %d; unused answers: %q", code, want, f.script)
	}
}

// wantServed asserts that the application gets in, has never been refused, and that checks run.
func (f *fixture) wantServed() {
	f.T.Helper()
	if !f.call() || f.refused > 0 || f.Read("integrations/gl")["pause_reason"] != nil {
		f.T.Errorf("the application had %d failed logins, and the status is: %v", f.refused, f.Read("status/gl")["message"])
	}
}

func (f *fixture) wantFailedLogins(want int) {
	f.T.Helper()
	failed := 0
	for _, login := range f.pod.Logins(user) {
		if login.Reason != oraclesim.ReasonAccepted {
			failed++
		}
	}
	if failed != want {
		f.T.Errorf("Oracle refused %d logins, want %d", failed, want)
	}
}

// shows reports whether the command has shown the text.
func (f *fixture) shows(text string) bool {
	return strings.Contains(strings.Join(f.screen, "\n"), text)
}

//nolint:contextcheck // the mount's requests use the test's context
func (f *fixture) serve(_ context.Context, request *logical.Request) (*logical.Response, error) {
	f.requests++
	if f.requests == f.failAt && !f.applied {
		return nil, enginetest.ErrNoResponse
	}

	response, err := f.Do(request.Operation, request.Path, request.Data)
	if f.requests == f.failAt {
		return nil, enginetest.ErrNoResponse
	}
	return response, err
}

// call reports whether the application gets in.
func (f *fixture) call() bool {
	if !time.Now().Before(f.cachedUntil) {
		creds, err := f.Do(logical.ReadOperation, "creds/gl", nil)
		if err != nil || creds.IsError() {
			return false
		}
		ttl, _ := time.ParseDuration(fmt.Sprint(creds.Data["ttl"], "s"))
		f.cached = fmt.Sprint(creds.Data["password"])
		f.cachedUntil = time.Now().Add(ttl)
	}

	status := f.PodRequest(http.MethodGet, "/fscmRestApi/resources/latest/ledgersLOV?limit=1", user, f.cached, "")
	if status != http.StatusOK {
		f.refused++
	}
	return status == http.StatusOK
}

// pass lets time pass, in which the application calls every 25 seconds.
func (f *fixture) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); f.call() {
		f.Advance(min(25*time.Second, time.Until(end)))
	}
}

// next does the script's acts up to the next answer, and returns that.
func (f *fixture) next() (string, error) {
	for len(f.script) > 0 {
		word := f.script[0]
		f.script = f.script[1:]

		switch word {
		case "SET":
			mounttest.Must(f.T, f.pod.SetPassword(user, fresh))
			f.pass(7 * time.Minute)
		case "HOURS-PASS":
			f.pass(2 * time.Hour)
		case "LOCK":
			mounttest.Must(f.T, f.pod.Lock(user))
		case "UNLOCK":
			mounttest.Must(f.T, f.pod.Unlock(user))
		case "ACTIVATE":
			mounttest.Must(f.T, f.pod.Enable(user))
		case "NOTHING":
			return "", nil
		case "COLLEAGUE-ENABLES":
			f.Patch("integrations/gl", fields{"disabled": false})
		default:
			return word, nil
		}
	}

	return "", io.EOF
}

func (f *fixture) ShowHeading(text string) { f.Say(text) }
func (f *fixture) Say(text string)         { f.screen = append(f.screen, text) }

//nolint:contextcheck // the mount's requests use the test's context
func (f *fixture) Ask(_ context.Context, question string) (string, error) {
	f.Say(question)
	return f.next()
}

func (f *fixture) AskSecret(ctx context.Context, question string) (secret.Value, error) {
	answer, err := f.Ask(ctx, question)
	return secret.New(answer), err
}

//nolint:contextcheck // the mount's requests use the test's context
func (f *fixture) Wait(_ context.Context, length time.Duration) error {
	word, err := f.next()
	if err != nil {
		return err
	}

	switch word {
	case "wait":
		f.waited = length
		f.pass(length)
	case "skip":
	default:
		f.T.Fatalf("the command waits, but the script has %q", word)
	}
	return nil
}
