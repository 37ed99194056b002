package main

import (
	"cmp"
	"context"
	"errors"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const (
	// watchedSize is the number of integrations in the part rounds. A quick run has minWatchedSize, which keeps a round of look-ups
	// longer than the reads that are timed during it.
	watchedSize    = 10_000
	minWatchedSize = 2500
	// shortestPeriod is the lowest lookup_period that the engine accepts.
	shortestPeriod = time.Minute
	// phaseTurns is how often each kind of read is timed during one round of look-ups. It is also the total before and after it.
	phaseTurns = 12
)

// A watchedMount is a Vault whose integrations share an identity domain. Its rounds of look-ups run only on request.
type watchedMount struct {
	*testbed
	sim   *oraclesim.Server
	began time.Time // when the last round of look-ups had begun

	// Each slice has one value for each round of look-ups: the latency of reads during it, divided by that before and after it.
	creds, token, credsTail []float64
	lookUpsPerSecond        []float64
}

// measureRounds compares reads during rounds of look-ups with reads just before and after them. The simulated domain runs in the
// client's process, so its work counts towards the latencies.
func (b *bench) measureRounds(ctx context.Context) (err error) {
	m := &watchedMount{}
	if m.testbed, err = b.newTestbed(ctx); err != nil {
		return err
	}
	defer m.close()

	if m.sim, err = startDomain(); err != nil {
		return err
	}
	defer m.sim.Close()

	if err := cmp.Or(m.setPeriod(ctx, 0), m.fillDomain(ctx, m.sim, max(b.scale(watchedSize), minWatchedSize))); err != nil {
		return err
	}

	for range b.scale(7) {
		if err := m.compareWithRound(ctx); err != nil {
			return err
		}
	}

	b.row("rounds", "Accounts looked up in a second", median(m.lookUpsPerSecond))
	b.row("rounds", "`creds`: median latency", m.creds...)
	b.row("rounds", "`creds`: p99", m.credsTail...)
	b.row("rounds", "`token`, cached: median latency", m.token...)
	return nil
}

func (m *watchedMount) setPeriod(ctx context.Context, period time.Duration) error {
	return m.write(ctx, engineName+"/config", engine.Fields{"lookup_period": period.String()})
}

// compareWithRound times reads before, during and after one round of look-ups.
func (m *watchedMount) compareWithRound(ctx context.Context) error {
	select {
	case <-time.After(time.Until(m.began.Add(shortestPeriod))):
	case <-ctx.Done():
		return ctx.Err()
	}

	var with, without readTimes
	if err := cmp.Or(m.awaitQuiet(ctx), m.timeWithout(ctx, &without), m.setPeriod(ctx, shortestPeriod)); err != nil {
		return err
	}

	m.began = time.Now()
	total := 0
	for range phaseTurns {
		lookUps, err := m.turn(ctx, &with)
		if err != nil || lookUps == 0 {
			return cmp.Or(err, errors.New("no look-up ran while reads were timed during a round"))
		}
		total += lookUps
	}

	m.lookUpsPerSecond = append(m.lookUpsPerSecond, float64(total)/time.Since(m.began).Seconds())
	if err := cmp.Or(m.setPeriod(ctx, 0), m.awaitQuiet(ctx), m.timeWithout(ctx, &without)); err != nil {
		return err
	}

	m.creds = append(m.creds, median(with.creds.latencies)/median(without.creds.latencies))
	m.token = append(m.token, median(with.token.latencies)/median(without.token.latencies))
	m.credsTail = append(m.credsTail, quantile(with.creds.latencies, 0.99)/quantile(without.creds.latencies, 0.99))
	return nil
}

// timeWithout times one half of the reads without a round of look-ups.
func (m *watchedMount) timeWithout(ctx context.Context, times *readTimes) error {
	for range phaseTurns / 2 {
		if lookUps, err := m.turn(ctx, times); err != nil || lookUps > 0 {
			return cmp.Or(err, errors.New("a look-up ran while lookup_period was 0"))
		}
	}
	return nil
}

// awaitQuiet reads without timing until a turn passes without a look-up. A stopped round still sends those that wait for their pace.
func (m *watchedMount) awaitQuiet(ctx context.Context) error {
	for range phaseTurns {
		if lookUps, err := m.turn(ctx, &readTimes{}); err != nil || lookUps == 0 {
			return err
		}
	}
	return errors.New("the look-ups did not stop")
}

// turn times reads of passwords and then of cached tokens, and returns the number of users that were looked up meanwhile.
func (m *watchedMount) turn(ctx context.Context, times *readTimes) (lookUps int, err error) {
	m.sim.Pod().ResetLogs()
	err = cmp.Or(m.reader().round(ctx, 1, engineName+"/creds/", &times.creds), m.reader().round(ctx, 1, engineName+"/token/", &times.token))
	return len(sortRequests(m.sim).lookUps), err
}
