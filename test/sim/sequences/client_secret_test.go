//go:build sim

package sequences_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// TestClientSecretInAnyOrder plays seeded stories of one integration with a client secret, and checks these promises:
//
//  1. The secret goes only to the token endpoint.
//  2. By itself, the engine sends at most four tokens in a row that the pod refuses, and so one fault locks nobody.
//  3. The state is ok only after the pod has accepted a token of the stored secret, and token/ serves no token of another secret.
//  4. An earlier secret replaces the stored one only after it has worked again, unless the integration is disabled.
//  5. A check shows a refusal of the secret or of a new token, and no outage hides it afterwards.
//  6. An invalidation is complete only if Oracle has replaced every secret that Vault held before the cutoff.
//  7. Once everything is repaired, time or the status's action leads to ok, and a new secret completes the invalidation.
//
// SEED sets the first seed, and SEEDS their number, of which -short plays a fifth. A failure prints its story, and SEED with the
// subtest's number repeats it.
func TestClientSecretInAnyOrder(t *testing.T) {
	t.Parallel()
	first, count := uint64(1), uint64(200)
	if seed, err := strconv.ParseUint(os.Getenv("SEED"), 10, 64); err == nil {
		first, count = seed, 1
	}
	if seeds, err := strconv.ParseUint(os.Getenv("SEEDS"), 10, 64); err == nil {
		count = seeds
	}
	if testing.Short() {
		count = max(1, count/5)
	}

	// All stories share the signer's key, which is slow to generate.
	var entries map[string]string
	synctest.Test(t, func(t *testing.T) {
		m := mounttest.NewRunningMount(t, oraclesim.Switches{}, &logical.InmemStorage{})
		m.Put("policies/default", map[string]any{"check_period": "12h"})
		m.Put("signers/fin", m.SignerFields(map[string]any{"disabled": true})) // its own checks are slow too
		entries = m.Stored()
	})

	counted := &counters{counts: map[string]int{}}
	t.Cleanup(func() { t.Log(counted) })
	for seed := first; seed < first+count; seed++ {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { newClientStory(t, seed, entries, counted).play() })
		})
	}
}

// A clientStory is one history of the integration ap.
type clientStory struct {
	*mounttest.Mount
	random  *rand.Rand
	pod     *oraclesim.Pod
	disk    *mounttest.ProcessStorage
	judge   *clientJudge
	counted *counters

	secrets     []string // all that Oracle has generated; only the last one is valid
	userRemoved bool
	diskFaults  int
	cutoff      time.Time
	leaked      map[string]bool // the secrets that Vault held before the cutoff
}

func newClientStory(t *testing.T, seed uint64, entries map[string]string, counted *counters) *clientStory {
	t.Helper()
	mounttest.StartClock()
	random := rand.New(rand.NewPCG(seed, 0))
	jitter := random.Float64()
	sim := mounttest.NewPod(t, oraclesim.Switches{BearerRefusalsCount: random.IntN(2) == 0}, mounttest.Users()...)
	s := &clientStory{
		Mount:   &mounttest.Mount{T: t, Sim: sim, Sweeps: true, Jitter: func() float64 { return jitter }},
		random:  random,
		pod:     sim.Pod(),
		disk:    mounttest.NewProcessStorage(mounttest.NewStorageWith(t, entries), nil),
		counted: counted,
		secrets: []string{mounttest.OAuthSecret},
	}
	s.judge = newClientJudge(t, s.disk.Inner, counted)
	s.Hook = s.judge.observe
	s.restart()

	mounttest.Must(t, s.pod.Domain.AddApplication(oraclesim.Application{ID: mounttest.Application}))
	s.TrustSigner("fin")
	s.AddOAuthClient(mounttest.OAuthID, mounttest.OAuthSecret)
	s.Put("policies/default", map[string]any{"failure_threshold": 1 + random.IntN(3)})
	s.Put("integrations/ap", s.OAuthFields(map[string]any{"verify_connection": random.IntN(4) > 0}))
	s.settle()
	s.noteIncident()
	return s
}

func (s *clientStory) play() {
	steps := []func(){
		s.regenerate, s.regenerate, s.breakClient, s.breakClient, s.repairClient, s.beginOutage, s.outageAfterRefusal, s.endOutages,
		s.writeSecret, s.writeSecret, s.writeSecret, s.writeSecret, s.changeScope, s.move, s.setDisabled,
		s.check, s.check, s.check, s.checkOften, s.release, s.readDuringWrite, s.noteIncident, s.renewSecret,
		s.restart, s.failStorage, s.wait, s.wait,
	}
	for range 10 + s.random.IntN(25) {
		pickOne(s, steps...)()
		s.invalidate()
		s.settle()
	}

	s.recoverByStatus()
	s.replaceSecret()
}

func pickOne[T any](s *clientStory, choices ...T) T { return choices[s.random.IntN(len(choices))] }

func (s *clientStory) validSecret() string { return s.secrets[len(s.secrets)-1] }

// request makes a request that may fail, and returns its data, or nil if it has failed.
func (s *clientStory) request(operation logical.Operation, path string, data map[string]any) map[string]any {
	answer, err := s.Do(operation, path, data)
	if err == nil && answer.IsError() {
		err = answer.Error()
	}

	shown := mounttest.Merge(map[string]any{}, data)
	delete(shown, "ca_cert")
	s.judge.tell("%s %s %v: %v", operation, path, shown, err)
	if err != nil {
		return nil
	}
	return answer.Data
}

// settle ends a step: it replaces a process that has died, and checks the promises that must always hold.
func (s *clientStory) settle() {
	s.Advance(pickOne(s, time.Second, 20*time.Second, 20*time.Second, 2*time.Minute))
	if s.disk.IsDead() {
		s.restart()
		s.Advance(time.Second)
	}

	if answer, err := s.Do(logical.ReadOperation, "status/ap", nil); err == nil && !answer.IsError() {
		s.judge.checkStatus(answer.Data)
	}
	s.judge.checkPod(s.pod)
	if s.T.Failed() {
		s.T.FailNow()
	}
}

// recoverByStatus repairs everything but the stored secret, and then lets time pass or does what the status says.
func (s *clientStory) recoverByStatus() {
	s.disk.Disarm()
	s.endOutages()
	s.repairClient()
	s.Advance(10 * time.Minute)
	s.settle()

	if stored := s.judge.stored(); stored.Client.Secret == "" || stored.Client.Scope != s.pod.Domain.FusionScope() {
		s.mustWrite(s.secretFields(s.validSecret()))
	}
	s.mustWrite(map[string]any{"disabled": false})

	if s.random.IntN(2) == 0 && s.judge.stored().Client.Secret == s.validSecret() && s.judge.engineMayRetry(s.diskFaults) {
		s.judge.tell("nobody acts")
		s.counted.add("recoveries by time", 1)
		s.Advance(26 * time.Hour)
	} else {
		s.followAction()
		s.followAction() // a repaired secret may reveal the refused tokens behind it
	}

	s.settle()
	if status := s.Read("status/ap"); status["state"] != "ok" {
		s.T.Fatalf("after the repair, the state is %v: %s", status["state"], mounttest.AdviceOf(status))
	}
	if !s.OracleAccepts(s.Read("creds/ap")) {
		s.T.Fatal("the state is ok, but Oracle refuses the credential")
	}
}

// followAction runs the action of a status that is not ok. Where that asks for a secret, the person has the valid one.
func (s *clientStory) followAction() {
	s.settle()
	status := s.Read("status/ap")
	if status["state"] == "ok" && s.judge.stored().Client.Secret == s.validSecret() {
		return
	}
	if status["state"] == "ok" { // no check has met the regenerated secret yet
		s.Advance(13 * time.Hour)
		status = s.Read("status/ap")
	}

	command, ok := mounttest.ParseCommand(mounttest.VaultAction(status))
	if !ok {
		s.T.Fatalf("the state %v has no action: %s", status["state"], mounttest.AdviceOf(status))
	}
	if command.Secret != "" {
		command.Fields[command.Secret] = s.validSecret()
	}
	s.counted.add("actions followed", 1)
	s.judge.byPerson(func() { s.request(command.Operation, command.Path, command.Fields) })
	s.Advance(20 * time.Second)
}

// replaceSecret plays the answer to a leak, which must complete the invalidation.
func (s *clientStory) replaceSecret() {
	s.noteIncident()
	s.regenerate()
	s.mustWrite(map[string]any{"client_secret": s.validSecret()})
	if strings.Contains(fmt.Sprint(s.Read("integrations/ap")["former_usernames"]), mounttest.User) {
		s.mustWrite(map[string]any{"forget_former_users": mounttest.User})
	}

	answer := s.Put("retire/ap/invalidate", map[string]any{"before": mounttest.FormatTime(s.cutoff)})
	if answer.Data["complete"] != true {
		s.T.Errorf("a new secret has worked, but the invalidation is not complete: %q", answer.Warnings)
	}
}
