package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

const (
	// tokenNames is for how many integrations the requests to the identity domain are counted.
	tokenNames = 1000
	// tokenLength is that of a short token of an identity domain.
	tokenLength = 1200
	tokenPath   = "/oauth2/v1/token" //nolint:gosec // G101: a path
	tokens      = "token"
)

// giveToken answers as an identity domain that trusts everybody.
func (p *pods) giveToken(w http.ResponseWriter) {
	p.tokens.Add(1)
	if !p.limit.allow() {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = fmt.Fprintf(w, `{"access_token":%q,"token_type":"Bearer","expires_in":3600}`, strings.Repeat("t", tokenLength))
}

// measureTokens compares reads of access tokens with an empty plugin, and counts what they cost the identity domain.
func (b *bench) measureTokens(ctx context.Context) error {
	return b.withSigner(ctx, tokenNames, func(s *stage, domain *pods) error { return b.readTokens(ctx, s, domain) })
}

// withSigner calls measure with a new Vault whose integrations get tokens from a new domain.
func (b *bench) withSigner(ctx context.Context, integrations int, measure func(*stage, *pods) error) error {
	domain, err := startPods(b.binaries)
	if err != nil {
		return err
	}
	defer domain.close()
	s, err := b.open(ctx, func(ctx context.Context, options vaultdev.Options) (*vaultdev.Server, error) {
		options.Env = append(options.Env, domain.env())
		return vaultdev.StartDev(ctx, options)
	})
	if err != nil {
		return err
	}
	defer s.Close() //nolint:errcheck // nothing of it is kept
	if err := s.fillTokens(ctx, domain.url(0), integrations); err != nil {
		return err
	}
	return measure(s, domain)
}

func (b *bench) readTokens(ctx context.Context, s *stage, domain *pods) error {
	r, before := s.reader(), domain.tokens.Load()
	all := over(tokens, engineName+"/token/i-%06d", tokenNames)
	if err := r.warm(ctx, all); err != nil {
		return err
	}
	if _, err := r.read(ctx, all, 16, b.length(5*time.Second)); err != nil {
		return err
	}
	what := []readable{over(tokens, engineName+"/token/i-%06d", credsNames), over(emptyPlugin, "empty/token/i-%06d", credsNames)}
	for _, clients := range []int{1, 16} {
		done, err := r.interleaved(ctx, what, clients, b.count(101), b.length(500*time.Millisecond))
		if err != nil {
			return err
		}
		b.found.add(judged(fmt.Sprintf("`token` read by %s, reads per second", clientsInWords(clients)), emptyNote, atLeast(0.95, " times"),
			figureOf(ratios(done.perSecond(tokens), done.perSecond(emptyPlugin))), " times"))
	}
	b.found.tabulate([]string{"Integrations", "Requests to the identity domain for all reads"}, strconv.Itoa(tokenNames), strconv.FormatInt(int64(domain.tokens.Load()-before), 10))
	return nil
}

// fillTokens mounts the engine and an empty plugin, with a signer that the domain trusts and integrations that have no password.
func (s *stage) fillTokens(ctx context.Context, domain string, integrations int) error {
	err := errors.Join(
		s.register(ctx, emptyName, buildEmpty), s.mount(ctx, emptyName, emptyName), s.mount(ctx, engineName, engineName),
		s.write(ctx, engineName+"/config", map[string]any{"allowed_hosts": "127.0.0.1", "disable_automated_sweep": true}),
		s.write(ctx, engineName+"/signers/fin", map[string]any{
			"url": domain, "client_id": "app", "scope": "scope", "allowed_usernames": userName(0) + ",API_*", "allowed_server_hosts": "127.0.0.1", "token_ttl": "1h",
		}),
		s.write(ctx, engineName+"/signers/fin/check", nil),
	)
	for n := 0; n < integrations && err == nil; n++ {
		err = s.write(ctx, engineName+"/integrations/"+integrationName(n), map[string]any{
			"server_url": domain, "username": userName(n), "signer": "fin", "verify_connection": false,
		})
	}
	return err
}
