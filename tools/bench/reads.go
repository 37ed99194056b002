package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"path"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	checksPerSecond = 100
	// checkedNames is the number of integrations that the checks beside reads cycle through.
	checkedNames = 500
)

// measureReads compares reads of passwords and tokens with the empty plugin, first idle and then during checks.
func (b *bench) measureReads(ctx context.Context) error {
	s, err := b.newTestbed(ctx)
	if err != nil {
		return err
	}
	defer s.close()

	if err := cmp.Or(
		s.mount(ctx, "kv", "kv-v2"), s.register(ctx, "empty", b.empty), s.mount(ctx, "empty", "empty"),
		s.fillPasswords(ctx, engineName, checkedNames), s.mountEngine(ctx, "tokens", engineName), s.fillTokens(ctx, "tokens", readNames),
	); err != nil {
		return err
	}

	if err := b.measureKV(ctx, s); err != nil {
		return err
	}

	if err := b.compareReads(ctx, s, func(kind string, clients int, engine, empty series) {
		b.row("reads", readLabel(kind, clients)+": rate, relative to the empty plugin", ratios(engine.perSecond, empty.perSecond)...)
		b.set(fmt.Sprint(kind, "Rate", clients), median(engine.perSecond))
		b.set(fmt.Sprint(kind, "Median", clients), median(engine.latencies))
		b.set(fmt.Sprint(kind, "Tail", clients), quantile(engine.latencies, 0.99))
	}); err != nil {
		return err
	}

	began := time.Now()
	stop := s.startChecks(ctx)
	err = b.compareReads(ctx, s, func(kind string, clients int, engine, empty series) {
		p99 := quantile(engine.latencies, 0.99)
		b.row("reads", readLabel(kind, clients)+", during checks: p99, relative to the empty plugin", p99/quantile(empty.latencies, 0.99))
		b.set(fmt.Sprint(kind, "BusyTail", clients), p99)
	})

	b.set("busyChecks", math.Round(float64(s.pods.logins.Load())/time.Since(began).Seconds()))
	return cmp.Or(err, stop())
}

// compareReads calls report with the results for each kind of credential and each number of clients.
func (b *bench) compareReads(ctx context.Context, s *testbed, report func(kind string, clients int, engine, empty series)) error {
	for _, prefix := range []string{engineName + "/creds/", "tokens/token/"} {
		kind := path.Base(prefix)
		for _, clients := range []int{1, 16} {
			results, err := s.reader().compare(ctx, clients, b.scale(24), prefix, "empty/"+kind+"/")
			if err != nil {
				return err
			}
			report(kind, clients, results[0], results[1])
		}
	}

	return nil
}

func readLabel(kind string, clients int) string {
	if clients == 1 {
		return fmt.Sprintf("`%s`, 1 client", kind)
	}
	return fmt.Sprintf("`%s`, %d clients", kind, clients)
}

// measureKV compares the latency of a password with Vault's built-in KV engine.
func (b *bench) measureKV(ctx context.Context, s *testbed) error {
	for n := range readNames {
		write := func() error {
			return s.write(ctx, "kv/data/"+integrationName(n), map[string]any{"data": s.integration(n)})
		}
		if err := poll(ctx, time.Second, write); err != nil { // a new KV mount refuses writes for a moment
			return err
		}
	}

	results, err := s.reader().compare(ctx, 1, b.scale(8), engineName+"/creds/", "kv/data/")
	if err == nil {
		b.set("kvRatio", median(ratios(results[0].p50, results[1].p50)))
	}
	return err
}

// startChecks requests checks at an even pace until stop is called. stop waits for the running checks.
func (s *testbed) startChecks(ctx context.Context) (stop func() error) {
	var group errgroup.Group
	var stopped atomic.Bool
	group.SetLimit(checksPerSecond) // a slow machine gets fewer checks instead of a backlog

	group.Go(func() error {
		tick := time.Tick(time.Second / checksPerSecond)
		for n := 0; !stopped.Load(); n++ {
			<-tick
			group.Go(func() error { return s.write(ctx, engineName+"/check/"+integrationName(n%checkedNames), nil) })
		}
		return nil
	})

	return func() error {
		stopped.Store(true)
		return group.Wait()
	}
}
