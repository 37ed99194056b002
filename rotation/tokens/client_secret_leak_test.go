package tokens_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A leakWatch is a mount whose responses, log, events, storage and requests to the pod are searched for mounttest.Canary.
type leakWatch struct {
	*mounttest.Mount
	logged         bytes.Buffer
	podURL, caCert string
	domainURL      string
	echoStatus     atomic.Int64 // if not zero, the domain answers with this status, and repeats the request
	echoes, atPod  atomic.Int64
	mu             sync.Mutex
	written        map[string]bool // the storage keys that have ever held the canary
}

func newLeakWatch(t *testing.T) *leakWatch {
	t.Helper()
	w := &leakWatch{Mount: mounttest.NewTLSMount(t), written: map[string]bool{}}
	w.Log, w.Bus = log.NewLeveledWriter(&w.logged, nil), &mounttest.Bus{}
	w.WrapStorage(func(op *mounttest.Op) error {
		if op.Kind == mounttest.Put && strings.Contains(op.Key+string(op.Entry.Value), mounttest.Canary) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.written[op.Key] = true
		}
		return op.Do()
	})

	pod := httptest.NewTLSServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		w.atPod.Add(1)
		w.wantNone("a request to the pod", requestText(r))
		w.Sim.Pod().Handler(false, nil).ServeHTTP(rw, r)
	}))
	t.Cleanup(pod.Close)

	domain := httptest.NewTLSServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		status := int(w.echoStatus.Load())
		if status == 0 {
			w.Sim.Pod().Handler(true, nil).ServeHTTP(rw, r)
			return
		}

		w.echoes.Add(1)
		id, secret, _ := r.BasicAuth()
		echo := fmt.Sprintf("%s is not valid for %s", id, r.FormValue("scope"))
		if strings.Contains(secret, mounttest.Canary) { // a text with the field client_secret is withheld, which would hide the others
			echo += fmt.Sprintf(" with %s (%s)", secret, r.Header.Get("Authorization"))
		}
		rw.Header().Set("Content-Type", "application/json")
		rw.WriteHeader(status)
		_ = json.NewEncoder(rw).Encode(map[string]string{"error": "invalid_client", "error_description": echo})
	}))
	t.Cleanup(domain.Close)

	w.podURL, w.domainURL = pod.URL, domain.URL
	w.caCert = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pod.Certificate().Raw})) // both servers have it
	return w
}

// requestText returns a whole request, with its Basic header and the parts of its token decoded.
func requestText(r *http.Request) string {
	dump, _ := httputil.DumpRequest(r, true)
	name, secret, _ := r.BasicAuth()
	parts := []string{string(dump), name, secret}
	for part := range strings.SplitSeq(r.Header.Get("Authorization"), ".") {
		decoded, _ := base64.RawURLEncoding.DecodeString(part)
		parts = append(parts, string(decoded))
	}
	return strings.Join(parts, " ")
}

// fields returns the fields of the integration ap with a secret, overridden by more.
func (w *leakWatch) fields(secret string, more map[string]any) map[string]any {
	own := map[string]any{"server_url": w.podURL, "token_url": w.domainURL, "ca_cert": w.caCert, "client_secret": secret}
	return w.OAuthFields(mounttest.Merge(own, more))
}

func (w *leakWatch) wantNone(where, text string) {
	w.T.Helper()
	header := base64.StdEncoding.EncodeToString([]byte(mounttest.OAuthID + ":" + mounttest.Canary))
	if strings.Contains(strings.ToLower(text), strings.ToLower(mounttest.Canary)) || strings.Contains(text, header[:len(header)-4]) {
		w.T.Errorf("%s has the secret: %.600s", where, text)
	}
}

// send makes a request, searches its response, and reports whether it has succeeded.
func (w *leakWatch) send(operation logical.Operation, path string, data map[string]any) bool {
	w.T.Helper()
	answer, err := w.Do(operation, path, data)
	text, _ := json.Marshal(answer)
	w.wantNone(fmt.Sprint(operation, " ", path), fmt.Sprintf("%v %s", err, text))
	return err == nil && !answer.IsError()
}

// useEveryPath searches the response of each path that concerns ap, except for a plain read of creds/.
func (w *leakWatch) useEveryPath() {
	w.T.Helper()
	for _, path := range []string{"check/ap", "rotate/ap", "retire/ap", "retire/ap/invalidate"} {
		w.send(logical.UpdateOperation, path, nil)
	}
	w.send(logical.UpdateOperation, "reconcile/ap", map[string]any{"action": "release"})
	w.send(logical.ReadOperation, "creds/ap", map[string]any{"watch": true})

	for _, path := range []string{"integrations/ap", "status/ap", "history/ap", "token/ap", "connector/ap"} {
		w.send(logical.ReadOperation, path, nil)
	}
	for _, path := range []string{"report", "audit", "info"} {
		if !w.send(logical.ReadOperation, path, nil) {
			w.T.Errorf("%s cannot be read", path)
		}
	}
	for _, path := range []string{"integrations/", "status/", "creds/"} {
		w.send(logical.ListOperation, path, nil)
	}
}

// finish searches the log and the events, and checks that only the entries with the given keys have ever held a secret.
func (w *leakWatch) finish(keys ...string) {
	w.T.Helper()
	w.Stop()
	w.wantNone("the log", w.logged.String())
	for _, event := range w.Bus.Take() {
		w.wantNone("an event", event.Text)
	}

	wrapped := w.Backend.SpecialPaths().SealWrapStorage
	for _, key := range keys {
		if !w.written[key] || !slices.ContainsFunc(wrapped, func(prefix string) bool { return strings.HasPrefix(key, prefix) }) {
			w.T.Errorf("%s has never held the secret, or is not wrapped", key)
		}
		delete(w.written, key)
	}
	for key := range w.written {
		w.T.Errorf("%s has held the secret", key)
	}
	if w.echoes.Load() == 0 || w.atPod.Load() == 0 {
		w.T.Errorf("got %d echoes and %d requests to the pod, want some of each", w.echoes.Load(), w.atPod.Load())
	}
}

// Only creds/ may show a client secret, only the integration's seal-wrapped entry may hold it, and only the domain may get it.
func TestClientSecretDoesNotLeak(t *testing.T) {
	t.Parallel()
	const first, second = mounttest.Canary + "-first", mounttest.Canary + "-second"
	w := newLeakWatch(t)
	w.AddOAuthClient(mounttest.OAuthID, first)
	mustSend := func(operation logical.Operation, data map[string]any) {
		t.Helper()
		if !w.send(operation, "integrations/ap", data) {
			t.Fatalf("%s of ap has failed", operation)
		}
		w.useEveryPath()
	}

	mustSend(logical.UpdateOperation, w.fields(first, nil))
	mounttest.AssertFields(t, "creds/", w.Read("creds/ap"), map[string]any{"client_secret": first})

	for _, status := range []int{401, 500} {
		w.echoStatus.Store(int64(status))
		w.Restart() // forget the token
		w.useEveryPath()
		w.send(logical.PatchOperation, "integrations/ap", map[string]any{"client_secret": second})
	}
	w.echoStatus.Store(0)

	// The pod refuses the token.
	mounttest.Must(t, w.Sim.Pod().SetSwitches(oraclesim.Switches{ClientCredentialsEnded: true}))
	w.Restart()
	w.useEveryPath()
	mounttest.Must(t, w.Sim.Pod().SetSwitches(oraclesim.Switches{}))

	// The secret is replaced, and an outdated playbook sends it again.
	mounttest.Must(t, w.Sim.Pod().Domain.SetApplicationSecret(mounttest.OAuthID, second))
	mustSend(logical.PatchOperation, map[string]any{"client_secret": second})
	w.echoStatus.Store(401)
	w.send(logical.PatchOperation, "integrations/ap", map[string]any{"client_secret": first})
	if stored := fmt.Sprint(w.Stored()); strings.Contains(stored, first) {
		t.Error("the replaced secret is still stored")
	}

	mustSend(logical.PatchOperation, map[string]any{
		"client_secret": nil, "username": mounttest.User, "password": mounttest.Password, "replace_user": true,
	})
	w.wantNone("the storage after a move to a password", fmt.Sprint(w.Stored()))
	w.wantNone("creds/ after a move to a password", fmt.Sprint(w.Read("creds/ap")))
	mustSend(logical.DeleteOperation, nil)
	w.finish("integration/ap")
}

// A person puts the secret into another field as well, or exchanges it with that field's value.
func TestMisplacedClientSecretDoesNotLeak(t *testing.T) {
	t.Parallel()
	const secret = mounttest.Canary + "-misplaced"
	w := newLeakWatch(t)
	w.AddOAuthClient(mounttest.OAuthID, secret)
	w.Put("integrations/ap", w.fields(secret, nil))

	for _, status := range []int{0, 401} {
		w.echoStatus.Store(int64(status))
		for _, field := range []string{
			"client_id", "token_url", "scope", "client_secret_set_time", "server_url", "ca_cert", "username", "password", "standby_password",
			"signer", "directory", "policy", "modules",
		} {
			exchanged := w.fields(fmt.Sprint(w.fields(secret, nil)[field]), map[string]any{field: secret})
			for _, data := range []map[string]any{w.fields(secret, map[string]any{field: secret}), exchanged} {
				for _, path := range []string{"integrations/ap", "integrations/new"} {
					if w.send(logical.UpdateOperation, path, data) {
						t.Errorf("%s was stored with the secret in %s", path, field)
					}
				}
			}
		}
	}

	w.useEveryPath()
	w.finish("integration/ap")
}
