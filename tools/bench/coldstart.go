package main

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// tokenLimit is an identity domain's rate limit: 40 tokens in any second, and 1,000 in any minute.
type tokenLimit struct {
	mu        sync.Mutex
	issued    []time.Time
	throttled atomic.Int64
}

// allow counts a request and reports whether it is within the limit.
func (l *tokenLimit) allow() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	full := func(limit int, period time.Duration) bool {
		return len(l.issued) >= limit && time.Since(l.issued[len(l.issued)-limit]) < period
	}
	if full(40, time.Second) || full(1000, time.Minute) {
		l.throttled.Add(1)
		return false
	}
	l.issued = append(l.issued, time.Now())
	return true
}

// measureColdStart lets many applications read at once while no token is cached.
func (b *bench) measureColdStart(ctx context.Context) error {
	for _, readers := range []int{100, tokenNames} {
		if err := b.withSigner(ctx, readers, func(s *stage, domain *pods) error { return b.coldStart(ctx, s, domain, readers) }); err != nil {
			return err
		}
	}
	b.found.explain("The identity domain allows 40 token requests a second and 1,000 a minute. A reader that gets an error waits as long as the error says.")
	return nil
}

func (b *bench) coldStart(ctx context.Context, s *stage, domain *pods, readers int) error {
	before, began := domain.tokens.Load(), time.Now()
	repeated, err := s.reader().readAtOnce(ctx, over(tokens, engineName+"/token/i-%06d", readers))
	if err != nil {
		return err
	}
	requests := domain.tokens.Load() - before
	if readers == tokenNames {
		b.found.add(judged("Token requests for 1,000 readers at once", "–", atMost(1050, ""), once(float64(requests)), ""))
	} else {
		b.found.add(judged(fmt.Sprintf("Failed reads of %d readers at once", readers), "–", atMost(0, ""), once(float64(repeated)), ""))
	}
	b.found.tabulate([]string{"Readers", "Repeated reads", "Token requests", "Answered with 429", "Seconds until all have a token"},
		strconv.Itoa(readers), strconv.FormatInt(repeated, 10), strconv.FormatInt(requests, 10),
		strconv.FormatInt(domain.limit.throttled.Load(), 10), written(time.Since(began).Seconds()))
	return nil
}

// readAtOnce reads all paths concurrently, and repeats a throttled read when its error says to. It returns the number of repeats.
func (r *reader) readAtOnce(ctx context.Context, what readable) (int64, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	advice := regexp.MustCompile(`rate limit: try again in (\w+)`)
	var repeated atomic.Int64
	var readers sync.WaitGroup
	for n := range what.names {
		readers.Go(func() {
			for err := r.once(ctx, what, n); err != nil; err = r.once(ctx, what, n) {
				match := advice.FindStringSubmatch(err.Error())
				if match == nil {
					cancel(err)
					return
				}
				wait, _ := time.ParseDuration(match[1]) // the engine formatted it
				repeated.Add(1)
				select {
				case <-time.After(wait):
				case <-ctx.Done():
				}
			}
		})
	}
	readers.Wait()
	if err := context.Cause(ctx); err != nil {
		return 0, fmt.Errorf("read %s: %w", what.name, err)
	}
	return repeated.Load(), nil
}
