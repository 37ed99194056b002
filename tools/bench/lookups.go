package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/tools/bench/faketime"
)

const (
	lookUpAccounts = 1000
	// newTokens is the number of timed requests for a token that is not cached, both during the look-ups and after them.
	newTokens = 30
	// lookUpLimit is the time after which the benchmark stops waiting for the look-ups.
	lookUpLimit = 5 * time.Minute
)

// measureLookUps restarts an engine whose integrations have an identity domain, and watches the domain, readers and the agent.
// No check is due, and the simulated domain responds at once. At the end a user is locked, to prove that a notification would arrive.
func (b *bench) measureLookUps(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	sim, err := startDomain()
	if err != nil {
		return err
	}
	defer sim.Close()
	size := max(b.scale(lookUpAccounts), readNames+2*newTokens)
	if err := cmp.Or(s.register(ctx, "empty", b.empty), s.mount(ctx, "empty", "empty"), s.fillDomain(ctx, sim, size)); err != nil {
		return err
	}
	var notifications atomic.Int64
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { notifications.Add(1) }))
	defer receiver.Close()
	agent, err := b.startNotifier(ctx, s, receiver.URL)
	if err != nil {
		return err
	}
	defer agent.stop()

	if err := b.watchStart(ctx, s, sim, size); err != nil {
		return err
	}
	b.row("lookups", "Notifications", float64(notifications.Load()))

	// A lock must cause a notification; otherwise the count above proves nothing.
	before := notifications.Load()
	if err := cmp.Or(sim.Pod().Lock(userName(0)), s.write(ctx, engineName+"/check/"+integrationName(0), nil)); err != nil {
		return err
	}
	return poll(ctx, time.Second, func() error { return wantCount("notifications of a lock", int(notifications.Load()-before), 1) })
}

// startDomain starts a simulator with the client and the application that fillDomain needs.
func startDomain() (*oraclesim.Server, error) {
	return oraclesim.Start(oraclesim.Config{
		Domain:       true,
		Clients:      []oraclesim.Client{{ID: "vault", Secret: passwordOf(0)}},
		Applications: []oraclesim.Application{{ID: "app"}},
	})
}

// fillDomain writes verified integrations with the simulator's domain as their directory. Those that timed reads use also have a signer.
func (s *testbed) fillDomain(ctx context.Context, sim *oraclesim.Server, size int) error {
	ca := string(sim.CACertPEM())
	domain := sim.Pod().Domain
	var key struct{ Alias, Certificate string }
	if err := cmp.Or(
		s.write(ctx, engineName+"/config", map[string]any{"allowed_hosts": "localhost", "disable_automated_sweep": false}),
		s.write(ctx, engineName+"/policies/default", map[string]any{"check_period": "24h"}),
		s.write(ctx, engineName+"/directories/domain", map[string]any{
			"type":                 "identity_domain",
			"url":                  sim.DomainURL(),
			"ca_cert":              ca,
			"client_id":            "vault",
			"client_secret":        passwordOf(0),
			"allowed_usernames":    "API_*",
			"allowed_server_hosts": "localhost",
		}),
		s.write(ctx, engineName+"/signers/fin", map[string]any{
			"url":                  sim.DomainURL(),
			"ca_cert":              ca,
			"client_id":            "app",
			"scope":                domain.FusionScope(),
			"token_ttl":            "1h",
			"allowed_usernames":    "API_*",
			"allowed_server_hosts": "localhost",
		}),
		s.read(ctx, engineName+"/signers/fin/certificate", &key),
	); err != nil {
		return err
	}

	return cmp.Or(
		domain.ImportCertificate(key.Alias, []byte(key.Certificate)),
		domain.AssignCertificate("app", key.Alias, []byte(key.Certificate)),
		forEach(ctx, size, 4, func(ctx context.Context, n int) error {
			fields := map[string]any{
				"server_url": sim.URL(),
				"ca_cert":    ca,
				"username":   userName(n),
				"password":   passwordOf(n),
				"directory":  "domain",
				"modules":    "GL",
			}
			if n < readNames+2*newTokens {
				fields["signer"] = "fin"
			}

			return cmp.Or(
				sim.Pod().AddUser(oraclesim.User{Name: userName(n), Password: passwordOf(n)}),
				s.write(ctx, engineName+"/integrations/"+integrationName(n), fields),
			)
		}),
	)
}

// startNotifier starts an agent that sends warnings and worse to a webhook.
func (b *bench) startNotifier(ctx context.Context, s *testbed, webhook string) (*process, error) {
	return program{"the agent", func(ctx context.Context, address string) (*exec.Cmd, error) {
		path := filepath.Join(b.dir, "notifier.yaml")
		secret := filepath.Join(b.dir, "webhook-secret")
		config := fmt.Appendf(nil, "vault:\n  address: %s\nmounts: [%s]\ninterval: 5s\nlisten: %s\nstate_dir: %s\n"+
			"receivers:\n  - {name: bench, type: webhook, url: %q, secret_file: %q, min_severity: warning}\n",
			s.Address(), engineName, address, filepath.Join(b.dir, "notifier"), webhook, secret)
		cmd := b.agentCommand(ctx, s, "run", "--config", path)
		cmd.Stderr = io.Discard
		return cmd, cmp.Or(os.WriteFile(path, config, 0o600), os.WriteFile(secret, []byte("whsec_"+strings.Repeat("YmVu", 11)), 0o600))
	}}.start(ctx)
}

// watchStart reloads the plugin, and times reads until every account has been looked up, and for newTokens rounds after that.
func (b *bench) watchStart(ctx context.Context, s *testbed, sim *oraclesim.Server, size int) error {
	sim.Pod().ResetLogs()
	began := time.Now()
	if _, err := s.Client().Sys().ReloadPluginWithContext(ctx, &api.ReloadPluginInput{Mounts: []string{engineName}}); err != nil {
		return err
	}

	during := readTimes{firstNew: readNames}
	after := readTimes{firstNew: readNames + newTokens}
	for done := false; !done; done = len(sortRequests(sim).lookUps) >= size {
		if time.Since(began) > lookUpLimit {
			return errors.New("the engine did not look up every account")
		}
		if err := during.round(ctx, s.reader()); err != nil {
			return err
		}
	}

	for range b.scale(newTokens) {
		if err := after.round(ctx, s.reader()); err != nil {
			return err
		}
	}

	log := sortRequests(sim)
	b.set("lookUpSeconds", log.lookUps[size-1].Sub(began).Seconds())
	b.set("lookUpRequests", float64(len(log.admin)))
	b.row("lookups", "Most administrative requests in one second", faketime.Peak(log.admin, time.Second))
	b.row("lookups", "Most administrative requests in one minute", faketime.Peak(log.admin, time.Minute))
	b.row("lookups", "Most token requests in one second", faketime.Peak(log.tokens, time.Second))
	b.row("lookups", "Most token requests in one minute", faketime.Peak(log.tokens, time.Minute))
	b.row("lookups", "Requests to the pod, such as logins", float64(log.toPod))
	b.row("lookups", "`creds`: median latency, relative to afterwards", median(during.creds.p50)/median(after.creds.p50))
	b.row("lookups", "`token`, cached: median latency, relative to afterwards", median(during.token.p50)/median(after.token.p50))
	b.row("lookups", "`token`, new: median latency, relative to afterwards", median(during.newToken)/median(after.newToken))
	b.set("lookUpEmptyRatio", median(during.empty.p50)/median(after.empty.p50))
	return nil
}

// readTimes holds the latencies of one client's reads.
type readTimes struct {
	creds, token, empty series
	newToken            []float64 // seconds
	firstNew            int       // the first integration whose token is not cached
}

// round times each kind of read once more.
func (t *readTimes) round(ctx context.Context, r *reader) error {
	err := cmp.Or(
		r.round(ctx, 1, engineName+"/creds/", &t.creds), r.round(ctx, 1, "empty/creds/", &t.empty),
		r.round(ctx, 1, engineName+"/token/", &t.token),
	)
	if err != nil || len(t.newToken) == newTokens {
		return err
	}

	sent := time.Now()
	_, err = r.get(ctx, engineName+"/token/"+integrationName(t.firstNew+len(t.newToken)))
	t.newToken = append(t.newToken, time.Since(sent).Seconds())
	return err
}

// A requestLog holds the arrival times of the simulator's requests by kind, oldest first.
type requestLog struct {
	admin, tokens []time.Time
	lookUps       []time.Time // the first request for each user
	toPod         int
}

// userNamePattern matches the results of userName.
var userNamePattern = regexp.MustCompile(`API_USER_\d+`)

func sortRequests(sim *oraclesim.Server) (log requestLog) {
	seen := map[string]bool{}
	for _, r := range sim.Pod().Requests() {
		switch {
		case !r.Domain:
			log.toPod++
		case strings.HasPrefix(r.Path, "/oauth2/"):
			log.tokens = append(log.tokens, r.Time)
		default:
			log.admin = append(log.admin, r.Time)
		}

		for _, user := range userNamePattern.FindAllString(r.Query, -1) {
			if r.Domain && !seen[user] {
				seen[user] = true
				log.lookUps = append(log.lookUps, r.Time)
			}
		}
	}

	return log
}
