package main

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// tokenLimit is an identity domain's rate limit: 40 tokens in any second, and 1,000 in any minute.
type tokenLimit struct {
	mu     sync.Mutex
	issued []time.Time
}

// allow counts a request and reports whether it is within the limit.
func (l *tokenLimit) allow() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	full := func(limit int, period time.Duration) bool {
		return len(l.issued) >= limit && time.Since(l.issued[len(l.issued)-limit]) < period
	}
	if full(40, time.Second) || full(1000, time.Minute) {
		return false
	}
	l.issued = append(l.issued, time.Now())
	return true
}

// serveToken answers as an identity domain that trusts every assertion.
func (p *pods) serveToken(w http.ResponseWriter) {
	p.tokens.Add(1)
	if !p.limit.allow() {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"access_token":%q,"token_type":"Bearer","expires_in":3600}`, strings.Repeat("t", 1200))
}

// measureColdStart lets many applications read at once while no token is cached.
func (b *bench) measureColdStart(ctx context.Context) error {
	failed, _, err := b.coldStart(ctx, 100)
	if err != nil {
		return err
	}

	b.row("coldstart", "Failed reads with 100 readers", failed)
	failed, requests, err := b.coldStart(ctx, 1000)
	if err != nil {
		return err
	}

	b.row("coldstart", "Token requests with 1,000 readers", requests)
	b.set("coldRepeats", failed)
	return nil
}

var retryAdvice = regexp.MustCompile(`rate limit: try again in (\w+)`)

// coldStart records the time until all readers have a token. It returns the numbers of failed reads and of token requests.
func (b *bench) coldStart(ctx context.Context, readers int) (failed, requests float64, err error) {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return 0, 0, err
	}
	defer s.close()

	if err := s.fillTokens(ctx, engineName, b.scale(readers)); err != nil {
		return 0, 0, err
	}

	var repeated atomic.Int64
	before := s.pods.tokens.Load()
	began := time.Now()

	err = forEach(ctx, b.scale(readers), readers, func(ctx context.Context, n int) error {
		for {
			_, err := s.reader().get(ctx, engineName+"/token/"+integrationName(n))
			match := retryAdvice.FindStringSubmatch(fmt.Sprint(err))
			if match == nil {
				return err
			}
			wait, _ := time.ParseDuration(match[1]) // the engine formatted it
			repeated.Add(1)
			select {
			case <-time.After(wait):
			case <-ctx.Done():
			}
		}
	})

	b.set(fmt.Sprint("coldSeconds", readers), time.Since(began).Seconds())
	return float64(repeated.Load()), float64(s.pods.tokens.Load() - before), err
}
