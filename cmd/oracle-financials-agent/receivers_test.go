package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/rogpeppe/go-internal/testscript"

	"vault-plugin-secrets-oracle-financials/agent/receiver/receiverfake"
)

// These are the secrets of the fake receivers.
const (
	signingSecret = "a signing secret of the scripts"
	routingKey    = "0123456789abcdef0123456789abcdef"
)

// receiversKey is the key of a script's receivers in its values.
type receiversKey struct{}

// pingedKey is the key of the flag that says whether a heartbeat has arrived.
type pingedKey struct{}

// listenAsReceivers starts one fake receiver of each type, at $RECEIVERS/TYPE, and takes heartbeats below $RECEIVERS/ping/.
func listenAsReceivers(env *testscript.Env) {
	fakes := map[string]*receiverfake.Fake{}
	mux := http.NewServeMux()
	for _, kind := range []string{"webhook", "slack", "teams", "pagerduty", "alertmanager"} {
		fakes[kind] = &receiverfake.Fake{Type: kind, Secrets: []string{signingSecret}, RoutingKey: routingKey}
		mux.Handle("/"+kind, fakes[kind])
		mux.Handle("/"+kind+"/", fakes[kind])
	}

	pinged := new(atomic.Bool)
	mux.HandleFunc("GET /ping/", func(http.ResponseWriter, *http.Request) { pinged.Store(true) })
	env.Values[pingedKey{}] = pinged
	server := httptest.NewServer(mux)
	env.Defer(server.Close)
	env.Values[receiversKey{}] = fakes
	env.Setenv("RECEIVERS", server.URL)
	env.Setenv("SIGNING_SECRET", signingSecret)
	env.Setenv("ROUTING_KEY", routingKey)
}

func receiverOf(ts *testscript.TestScript, kind string) *receiverfake.Fake {
	fake, known := ts.Value(receiversKey{}).(map[string]*receiverfake.Fake)[kind]
	if !known {
		ts.Fatalf("there is no receiver of the type %s", kind)
	}
	return fake
}

// cmdExpand implements "expand FILE...", which replaces the script's variables in each file.
func cmdExpand(ts *testscript.TestScript, _ bool, args []string) {
	for _, name := range args {
		text := os.Expand(ts.ReadFile(name), ts.Getenv)
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(text), 0o600))
	}
}

// cmdFailNext implements "failnext RECEIVER STATUS", which makes the receiver answer its next request with STATUS.
func cmdFailNext(ts *testscript.TestScript, _ bool, args []string) {
	code, err := strconv.Atoi(args[1])
	ts.Check(err)
	receiverOf(ts, args[0]).Fail(receiverfake.Status(code))
}

// cmdPinged implements "pinged", which waits for a heartbeat.
func cmdPinged(ts *testscript.TestScript, _ bool, _ []string) {
	waitUntil(ts, "a heartbeat arrives", ts.Value(pingedKey{}).(*atomic.Bool).Load)
}

// cmdDelivered implements "[!] delivered RECEIVER TITLE". It waits until the receiver has accepted a message whose title contains
// TITLE. After "!", it checks that none has arrived so far.
func cmdDelivered(ts *testscript.TestScript, neg bool, args []string) {
	fake := receiverOf(ts, args[0])
	has := func() bool {
		for _, delivery := range fake.Delivered() {
			if strings.Contains(delivery.Title, args[1]) {
				return true
			}
		}
		return false
	}

	if !neg {
		waitUntil(ts, args[0]+" accepts or rejects a message", func() bool { return has() || len(fake.Problems()) > 0 })
	}
	if has() == neg {
		ts.Fatalf("%s has taken %d messages; problems: %v", args[0], len(fake.Delivered()), fake.Problems())
	}
}
