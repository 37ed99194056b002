//go:build sim

package sequences_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	clientSecretMark = "idcscs-" // every client secret of a story begins with it
	maxRefusedTokens = 4
)

// A clientGrant is what a token is requested with. It is zero for a signer.
type clientGrant struct{ Secret, Scope string }

// storedClient is the part of an integration's entry that says how it logs in.
type storedClient struct {
	Client           clientGrant
	Password, Signer string
	Disabled         bool
}

// A clientJudge watches the engine's calls to Oracle and its writes to storage, and fails the test if a promise is broken.
type clientJudge struct {
	t       *testing.T
	storage logical.Storage
	counted *counters

	mu       sync.Mutex
	story    []string
	entry    storedClient
	held     map[string]bool        // every secret that was ever stored
	grants   map[string]clientGrant // by token
	accepted map[clientGrant]bool   // the stored grant if it has worked, and others that have worked during the running write

	personActs    bool
	personRefused bool // the pod has refused a token that a person's request sent
	refusalsEnded bool // an accepted token has followed refused ones, which the simulator still counts
	refusedInARow int  // tokens of the client's user, whoever sent them
	engineInARow  int  // those of them that the engine sent by itself

	// These describe the stored grant.
	lastIssued  bool            // the domain has issued a token in the running check
	lastRefused bool            // Oracle has refused the secret, or that token
	shown       map[string]bool // the reasons of refusals that the status has shown, and that no later answer has contradicted
}

func newClientJudge(t *testing.T, storage logical.Storage, counted *counters) *clientJudge {
	t.Helper()
	j := &clientJudge{
		t:        t,
		storage:  storage,
		counted:  counted,
		held:     map[string]bool{},
		grants:   map[string]clientGrant{},
		accepted: map[clientGrant]bool{},
		shown:    map[string]bool{},
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("the story:\n" + strings.Join(j.story, "\n"))
		}
	})
	return j
}

func (j *clientJudge) tell(format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tellLocked(format, args...)
}

func (j *clientJudge) tellLocked(format string, args ...any) {
	j.story = append(j.story, time.Now().UTC().Format("Jan _2 15:04:05.0 ")+fmt.Sprintf(format, args...))
}

func (j *clientJudge) stored() storedClient {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.entry
}

func (j *clientJudge) heldSecrets() map[string]bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return maps.Clone(j.held)
}

// engineMayRetry reports whether the engine has attempts left, without a person's release. Each fault of its storage may have cost one.
func (j *clientJudge) engineMayRetry(storageFaults int) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.refusedInARow+storageFaults < maxRefusedTokens
}

// byPerson runs a write or a release, whose tokens are not the engine's own.
func (j *clientJudge) byPerson(request func()) {
	set := func(acts bool) {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.personActs = acts
		maps.DeleteFunc(j.accepted, func(grant clientGrant, _ bool) bool { return grant != j.entry.Client })
	}
	set(true)
	defer set(false)
	request()
}

// observe is the mount's CallHook. Each call takes a moment, so that requests can overlap.
func (j *clientJudge) observe(call *mounttest.Call) {
	time.Sleep(100 * time.Millisecond)
	call.Do()

	j.mu.Lock()
	defer j.mu.Unlock()
	switch sent := call.Password.Reveal(); {
	case call.Is(mounttest.CallToken):
		j.noteToken(clientGrant{sent, call.Scope}, call)
	case strings.Contains(sent, clientSecretMark):
		j.t.Errorf("a %s has the client secret", call.Kind)
	case call.Is(mounttest.CallSurveyByToken):
		j.noteSurvey(j.grants[sent], call.Findings.Login)
	}
}

func (j *clientJudge) noteToken(grant clientGrant, call *mounttest.Call) {
	issued := call.Answer.Outcome == oracle.OK
	if !issued && call.Refusal == oracle.NotRefused {
		return
	}

	j.tellLocked("    the domain answers %q: issued %v", grant.Secret, issued)
	if issued {
		j.grants[call.Token.Token.Reveal()] = grant
	}
	if grant == j.entry.Client {
		j.lastIssued, j.lastRefused = issued, !issued
		j.shown["token_denied"] = j.shown["token_denied"] && !issued
	}
}

func (j *clientJudge) noteSurvey(grant clientGrant, result oracle.LoginResult) {
	j.tellLocked("    the pod answers a token of %q: %v", grant.Secret, result)
	switch result {
	case oracle.LoginAccepted:
		j.accepted[grant] = true
		j.refusalsEnded = j.refusalsEnded || j.refusedInARow > 0
		j.refusedInARow, j.engineInARow = 0, 0
		j.shown["token_refused"] = false

	case oracle.LoginRefused:
		// The refusal of a cached token proves nothing, because that token alone may have been revoked.
		j.lastRefused = j.lastRefused || j.lastIssued && grant == j.entry.Client
		j.refusedInARow++
		if j.personActs {
			j.personRefused = true
			return
		}

		j.engineInARow++
		if j.engineInARow == maxRefusedTokens {
			j.counted.add("limits of refused tokens reached", 1)
		}
		if j.engineInARow > maxRefusedTokens {
			j.t.Errorf("the engine has sent %d refused tokens in a row", j.engineInARow)
		}

	case oracle.LoginUnanswered, oracle.LoginUnproved:
	}
}

// noteWrite is called after each write to storage.
func (j *clientJudge) noteWrite(key string) {
	if key != "integration/ap" {
		return
	}
	var next storedClient
	entry, err := j.storage.Get(context.Background(), key)
	if err != nil || json.Unmarshal(entry.Value, &next) != nil {
		j.t.Errorf("%s cannot be read (%v)", key, err)
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	if secret := next.Client.Secret; secret != "" && secret != j.entry.Client.Secret && j.held[secret] {
		j.counted.add("earlier secrets stored", 1)
		if !next.Disabled && !j.accepted[next.Client] {
			j.t.Errorf("the earlier secret %s was stored without verification", secret)
		}
	}

	if next.Client != j.entry.Client {
		j.tellLocked("    stored: %+v", next)
		j.lastRefused = false
		clear(j.shown)
	}
	j.entry = next
	if next.Client.Secret != "" {
		j.held[next.Client.Secret] = true
	}
}

// checkStatus checks that the status claims no more than Oracle has shown, and has not lost a refusal.
func (j *clientJudge) checkStatus(status map[string]any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tellLocked("    status: %v, %v", status["state"], status["reason"])
	if j.entry.Client.Secret == "" {
		return
	}

	if mounttest.LoginAccepted(status) && !j.accepted[j.entry.Client] {
		j.t.Errorf("the state is %v, but the pod has accepted no token of %s", status["state"], j.entry.Client.Secret)
	}

	if status["state"] == "rejected" {
		outdated := status["reason"] == "token_denied" && j.lastIssued // the check that got the token is still running
		j.shown[fmt.Sprint(status["reason"])] = !outdated
		return
	}
	for reason, stands := range j.shown {
		if stands && !j.entry.Disabled {
			j.t.Errorf("the state is %v (%v), but nothing has contradicted %s", status["state"], status["reason"], reason)
		}
	}
}

func (j *clientJudge) forgetLastAnswer() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lastIssued, j.lastRefused = false, false
}

// checkRefusalShows checks the status that a check has returned.
func (j *clientJudge) checkRefusalShows(status map[string]any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.lastRefused && j.entry.Client.Secret != "" && !j.entry.Disabled && status["state"] != "rejected" {
		j.t.Errorf("a check has met a refusal, but the state is %v (%v)", status["state"], status["reason"])
	}
}

// checkServed checks that a token is from the grant that was stored when its read began, or from the one that is stored now.
func (j *clientJudge) checkServed(token string, before storedClient) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if grant := j.grants[token]; grant != before.Client && grant != j.entry.Client {
		j.t.Errorf("token/ has served a token of %q, which is not stored", grant.Secret)
	}
}

// checkPod checks the simulator's own log since the last call, and its locks.
func (j *clientJudge) checkPod(pod *oraclesim.Pod) {
	for _, r := range pod.Requests() {
		if r.HadPassword && r.User == mounttest.OAuthID && (!r.Domain || r.Path != "/oauth2/v1/token") {
			j.t.Errorf("the client has sent a secret to %s (of the domain: %v)", r.Path, r.Domain)
		}
	}
	pod.ResetLogs()

	j.mu.Lock()
	defer j.mu.Unlock()
	excepted := j.personRefused || j.refusalsEnded // docs/guarantees.md lists both
	if state, err := pod.State(mounttest.OAuthID); err == nil && state.Locks > 0 && !excepted {
		j.t.Error("the engine's tokens have locked the user")
	}
}
