package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// began is one start of the engine.
type began struct {
	creds time.Duration // until the first credential was served
	empty time.Duration // until an empty plugin answered
	queue time.Duration // until the due queue was whole
}

// measureUnseal unseals a Vault that keeps a full mount on disk.
func (b *bench) measureUnseal(ctx context.Context) error {
	size := estateSize
	if b.quick {
		size = 500
	}
	s, err := b.open(ctx, vaultdev.StartRaft)
	if err != nil {
		return err
	}
	defer s.Close() //nolint:errcheck // nothing of it is kept
	if err := errors.Join(s.register(ctx, emptyName, buildEmpty), s.mount(ctx, emptyName, emptyName), s.mount(ctx, engineName, engineName)); err != nil {
		return err
	}
	if err := s.overdue(ctx, engineName, size); err != nil {
		return err
	}
	if err := s.awaitDue(ctx, engineName, size); err != nil {
		return err
	}
	var creds, empty, queue []time.Duration
	for range b.count(5) {
		if err := s.Seal(ctx); err != nil {
			return err
		}
		if err := s.Unseal(ctx); err != nil {
			return err
		}
		start, err := s.begins(ctx, engineName, size)
		if err != nil {
			return err
		}
		creds, empty, queue = append(creds, start.creds), append(empty, start.empty), append(queue, start.queue)
	}
	var later []float64
	for i := range creds {
		later = append(later, float64(creds[i]-empty[i])/float64(time.Millisecond))
	}
	b.found.add(
		judged(fmt.Sprintf("unseal with %d integrations: delay of the first answer of `creds`", size), "the first answer of an empty plugin", atMost(100, " ms"), figureOf(later), " ms"),
		judged(fmt.Sprintf("unseal with %d integrations: time until the schedule is complete", size), "–", atMost(3, " s"), figureOf(in(time.Second, queue...)), " s"),
	)
	b.found.explain("The time starts when Vault reports that it is active, which is before it starts its plugins. The first answer of `creds` is",
		"compared with that of an empty plugin, which reads nothing from storage. The schedule is complete when the engine counts every",
		"integration as due. Automatic checks are disabled in this part, so all of them are due.")
	return nil
}

// overdue fills a mount with integrations that all become due and stay so.
func (s *stage) overdue(ctx context.Context, mount string, size int) error {
	if err := s.write(ctx, mount+"/config", map[string]any{"disable_automated_sweep": true}); err != nil {
		return err
	}
	if err := s.write(ctx, mount+"/policies/default", map[string]any{"check_period": int(checkPeriod / time.Second)}); err != nil {
		return err
	}
	return s.fillWith(ctx, mount, 0, size, func(n int) map[string]any { return unproved(n, serverURL(n%podCount)) })
}

// begins watches a start: when the first credential is served, and when every check is known to be due.
func (s *stage) begins(ctx context.Context, mount string, size int) (began, error) {
	var b began
	started := time.Now()
	var faults [2]error
	var work sync.WaitGroup
	for i, first := range []struct {
		of  readable
		set func(time.Duration)
	}{
		{over(ours, mount+"/creds/i-%06d", size), func(d time.Duration) { b.creds = d }},
		{over(emptyPlugin, "empty/creds/i-%06d", size), func(d time.Duration) { b.empty = d }},
	} {
		work.Go(func() {
			r := s.reader()
			faults[i] = s.await(ctx, func(ctx context.Context) error { return r.once(ctx, first.of, size/2) })
			first.set(time.Since(started))
		})
	}
	work.Wait()
	if err := errors.Join(faults[:]...); err != nil {
		return b, err
	}
	ctx, cancel := context.WithTimeout(ctx, sweepPatience)
	defer cancel()
	for {
		due, err := s.due(ctx, mount)
		if err != nil {
			return b, err
		}
		if due == size {
			b.queue = time.Since(started)
			return b, nil
		}
		select {
		case <-ctx.Done():
			return b, fmt.Errorf("%d of %d checks are known to be due: %w", due, size, ctx.Err())
		case <-time.After(10 * time.Millisecond):
		}
	}
}
