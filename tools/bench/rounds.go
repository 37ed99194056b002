package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/internal/oraclesim"
	"vault-plugin-secrets-oracle-financials/tools/bench/faketime"
)

// roundSizes are the numbers of integrations with which rounds of look-ups are measured.
var roundSizes = []int{100, 1000, 10_000}

const (
	// minRoundSize keeps a round of look-ups longer than the reads that are timed during it, even in a quick run.
	minRoundSize = 100
	// shortestPeriod is the lowest lookup_period that the engine accepts.
	shortestPeriod = time.Minute
	// phaseTurns is how often each kind of read is timed during one round of look-ups. It is also the total before and after it.
	phaseTurns = 12
)

// measureLocks measures the time from a lock to its mail, and the traffic of quiet rounds, in fake time.
func (b *bench) measureLocks(ctx context.Context) error {
	for _, size := range roundSizes {
		locks, err := runInFakeTime[faketime.Locks](ctx, b, "TestLocks", size)
		if err != nil {
			return err
		}
		b.set(fmt.Sprint("locks", size), float64(len(locks.AnyTime)))
		b.set(fmt.Sprint("mailAnyTime", size), median(locks.AnyTime))
		b.set(fmt.Sprint("mailAfterLookUp", size), median(locks.AfterLookUp))
		b.set(fmt.Sprint("mailAfterCheck", size), median(locks.AfterCheck))
		b.set(fmt.Sprint("mailSlowestAfterLookUp", size), slices.Max(locks.AfterLookUp))
		b.set(fmt.Sprint("mailSlowest", size), slices.Max(slices.Concat(locks.AnyTime, locks.AfterLookUp, locks.AfterCheck)))

		quiet, err := runInFakeTime[faketime.Traffic](ctx, b, "TestQuietRounds", size)
		if err != nil {
			return err
		}
		b.set(fmt.Sprint("quietLookUps", size), float64(quiet.LookUps))
		b.set(fmt.Sprint("quietPodRequests", size), float64(quiet.PodRequests))
		b.set(fmt.Sprint("quietOtherWrites", size), float64(quiet.OtherWrites))
		b.set(fmt.Sprint("quietClientLogins", size), float64(quiet.ClientLogins))
		b.set(fmt.Sprint("quietDirectoryWrites", size), float64(quiet.DirectoryWrites))
	}
	return nil
}

// runInFakeTime runs one test of the package faketime, and returns its result.
func runInFakeTime[Result faketime.Locks | faketime.Traffic](ctx context.Context, b *bench, test string, size int) (result Result, err error) {
	path := filepath.Join(b.dir, fmt.Sprint(test, size, ".json"))
	cmd := exec.CommandContext(ctx, "go", "test", "-C", "tools/bench", "-trimpath", "-vet=off", "-count=1", "-timeout=30m", "-run=^"+test+"$",
		"./faketime", fmt.Sprint("-size=", max(b.scale(size), minRoundSize)), "-out="+path)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := cmd.CombinedOutput(); err != nil {
		return result, fmt.Errorf("run %s with %d integrations: %w: %s", test, size, err, output)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return result, err
	}
	err = json.Unmarshal(text, &result)
	return result, err
}

// A watchedMount is a Vault whose integrations share an identity domain. Its rounds of look-ups run only on request.
type watchedMount struct {
	*testbed
	sim     *oraclesim.Server
	size    int
	stopped time.Time // when the last round of look-ups had ended

	// Each slice has one value for each round of look-ups: the latency of reads during it, divided by that before and after it.
	creds, token, credsTail []float64
	lookUpsPerSecond        []float64
}

// measureRounds compares reads during rounds of look-ups with reads just before and after them. The engine pauses for at least a minute
// between two rounds, so the mounts take turns.
func (b *bench) measureRounds(ctx context.Context) (err error) {
	var mounts []*watchedMount
	for _, size := range roundSizes {
		m := &watchedMount{size: size}
		if m.testbed, err = b.newTestbed(ctx); err != nil {
			return err
		}
		defer m.close()
		if m.sim, err = startDomain(); err != nil {
			return err
		}
		defer m.sim.Close()
		if err := cmp.Or(m.setPeriod(ctx, 0), m.fillDomain(ctx, m.sim, max(b.scale(size), minRoundSize))); err != nil {
			return err
		}
		m.stopped = time.Now()
		mounts = append(mounts, m)
	}
	for range b.scale(7) {
		for _, m := range mounts {
			if err := m.compareWithRound(ctx); err != nil {
				return fmt.Errorf("%d integrations: %w", m.size, err)
			}
		}
	}
	for _, m := range mounts {
		b.set(fmt.Sprint("roundCreds", m.size), m.creds...)
		b.set(fmt.Sprint("roundToken", m.size), m.token...)
		b.set(fmt.Sprint("roundCredsTail", m.size), m.credsTail...)
		b.set(fmt.Sprint("roundPace", m.size), median(m.lookUpsPerSecond))
	}
	return nil
}

func (m *watchedMount) setPeriod(ctx context.Context, period time.Duration) error {
	return m.write(ctx, engineName+"/config", engine.Fields{"lookup_period": period.String()})
}

// compareWithRound times reads before, during and after one round of look-ups.
func (m *watchedMount) compareWithRound(ctx context.Context) error {
	select {
	case <-time.After(time.Until(m.stopped.Add(shortestPeriod))):
	case <-ctx.Done():
		return ctx.Err()
	}
	var with, without readTimes
	if err := cmp.Or(m.awaitQuiet(ctx), m.timeWithout(ctx, &without), m.setPeriod(ctx, shortestPeriod)); err != nil {
		return err
	}
	total, began := 0, time.Now()
	for range phaseTurns {
		lookUps, err := m.turn(ctx, &with)
		if err != nil || lookUps == 0 {
			return cmp.Or(err, errors.New("no look-up ran while reads were timed during a round"))
		}
		total += lookUps
	}
	m.lookUpsPerSecond = append(m.lookUpsPerSecond, float64(total)/time.Since(began).Seconds())
	if err := cmp.Or(m.setPeriod(ctx, 0), m.awaitQuiet(ctx), m.timeWithout(ctx, &without)); err != nil {
		return err
	}
	m.stopped = time.Now()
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
