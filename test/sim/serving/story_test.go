//go:build sim

package serving_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	user = mounttest.User
	// readPeriod is the time between two requests of the application. A much faster one locks its user before a poll can notice anything.
	readPeriod = time.Minute
)

// A story is a mount with one integration and its identity domain, an application, and the people who change the user.
type story struct {
	*mounttest.Mount
	pod    *oraclesim.Pod
	seed   int
	random *rand.Rand
	lines  []string

	facts facts

	tallies map[exception]tally
	streak  streak
}

func newStory(t *testing.T, seed int) *story {
	t.Helper()
	s := &story{seed: seed, random: rand.New(rand.NewPCG(uint64(seed), 1)), tallies: map[exception]tally{}}
	switches := oraclesim.Switches{
		LockDuration:  oneOf(s, time.Hour, 30*account.Day),
		NoAPILockLag:  oneOf(s, false, false, true),
		PasswordDelay: oneOf(s, 0, 0, 30*time.Second),
	}
	checkPeriod := oneOf(s, "15m", "15m", "6h")

	s.Mount = mounttest.NewRunningMount(t, switches, &logical.InmemStorage{})
	s.pod = s.Sim.Pod()
	s.Put("policies/default", map[string]any{"check_period": checkPeriod})
	s.Put("directories/domain", s.DomainFields(nil))
	s.Write(map[string]any{"directory": "domain"})
	s.Advance(time.Duration(1+s.random.IntN(59)) * time.Second) // so that reads and polls have any distance

	s.observe()
	s.notef("locks last %v, no lag after an unlock: %t, new passwords need %v, checks every %s",
		switches.LockDuration, switches.NoAPILockLag, switches.PasswordDelay, checkPeriod)
	return s
}

func oneOf[T any](s *story, choices ...T) T { return choices[s.random.IntN(len(choices))] }

func (s *story) notef(format string, values ...any) {
	s.lines = append(s.lines, time.Now().UTC().Format(time.TimeOnly)+" "+fmt.Sprintf(format, values...))
}

func (s *story) failf(format string, values ...any) {
	s.T.Helper()
	status := s.Read("status/gl")
	s.T.Fatalf("%s\nthe status is %v: %v\n%s", fmt.Sprintf(format, values...), status["reason"], status["message"], strings.Join(s.lines, "\n"))
}

func (s *story) state() oraclesim.State {
	state, err := s.pod.State(user)
	mounttest.Must(s.T, err)
	return state
}

// storedPassword returns the password that creds/ serves or withholds.
func (s *story) storedPassword() string {
	password, _ := s.ReadWith("creds/gl", map[string]any{"watch": true})["password"].(string)
	return password
}

func (s *story) play() {
	for range 6 + s.random.IntN(8) {
		oneOf(s, s.possibleSteps()...)()

		pause := oneOf(s, 5, 10, 40, 100)
		for range pause + s.random.IntN(pause) {
			s.Advance(readPeriod)
			s.request()
		}
	}
}

// possibleSteps returns what can happen next. Repairs are listed several times, so that most faults end within the story.
func (s *story) possibleSteps() []func() {
	state := s.state()
	steps := []func(){s.rotate, s.rotate, s.release, s.switchDomain, s.switchDomain, s.Restart}

	add := func(faulty bool, repair func(), faults ...func()) {
		if faulty {
			steps = append(steps, repair, repair, repair, repair)
		} else {
			steps = append(steps, faults...)
		}
	}
	add(state.Locked, s.change("unlocked", s.pod.Unlock), s.change("locked", s.pod.Lock), s.change("locked by another program", s.guess))
	add(state.Disabled, s.change("activated", s.pod.Enable), s.change("deactivated", s.pod.Disable))
	add(state.Expired || !s.pod.HasPassword(user, s.storedPassword()), oneOf(s, s.change("password set back", s.setBack), s.rotate),
		s.change("password expired", s.pod.Expire), s.change("password replaced", s.replace))
	if s.facts.domainDown {
		steps = append(steps, s.switchDomain, s.switchDomain)
	}
	return steps
}

// change returns a step in which somebody changes the user in Oracle.
func (s *story) change(what string, do func(user string) error) func() {
	return func() {
		s.notef("%s", what)
		mounttest.Must(s.T, do(user))
		s.observe()
	}
}

func (s *story) guess(user string) error {
	s.FailLogins(user, oraclesim.DefaultLockThreshold)
	s.facts.timedLockEnd = s.state().LockedUntil
	return nil
}

func (s *story) replace(user string) error { return s.pod.SetPassword(user, "Somebody-Elses-1") }

func (s *story) setBack(user string) error {
	s.facts.setBackAt = time.Now()
	return s.pod.SetPassword(user, s.storedPassword())
}

func (s *story) rotate() {
	status, _ := s.StatusOf(logical.UpdateOperation, "rotate/gl", map[string]any{"force": true})
	s.notef("rotation: %d, phase %v", status, s.Read("status/gl")["rotation_phase"])
	s.observe()
}

func (s *story) release() {
	status, _ := s.StatusOf(logical.UpdateOperation, "reconcile/gl", map[string]any{"action": "release"})
	s.notef("release: %d", status)
	s.facts.waitBeganAt = time.Now()
	s.observe()
}

func (s *story) switchDomain() {
	s.facts.domainDown = !s.facts.domainDown
	if !s.facts.domainDown {
		s.pod.ClearFaults()
		s.facts.domainUpSince = time.Now()
		s.notef("the domain recovers")
		return
	}

	status := oneOf(s, http.StatusServiceUnavailable, http.StatusTooManyRequests)
	mounttest.Must(s.T, s.pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status, Domain: true}))
	s.notef("the domain answers %d", status)
}
