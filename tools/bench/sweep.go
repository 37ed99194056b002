package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"
)

// A fleet is a Vault with one full mount, and the max_concurrent_checks with which it is swept.
type fleet struct {
	*testbed
	size, workers int
}

// fillFleets creates the fleets unless they exist. All their checks are due a minute later.
func (b *bench) fillFleets(ctx context.Context) (err error) {
	if b.fleets != nil {
		return nil
	}

	for _, f := range []fleet{{size: 10_000, workers: 64}, {size: 1000, workers: 16}} {
		if f.testbed, err = b.newTestbed(ctx); err != nil {
			return err
		}
		b.fleets = append(b.fleets, f)
		if err := cmp.Or(
			f.write(ctx, engineName+"/config", map[string]any{"max_concurrent_checks": f.workers}),
			f.write(ctx, engineName+"/policies/default", map[string]any{"check_period": "1m"}),
			f.fillPasswords(ctx, engineName, b.scale(f.size)),
		); err != nil {
			return err
		}
	}

	return nil
}

// measureSweep checks all integrations of each fleet once, and then measures memory.
func (b *bench) measureSweep(ctx context.Context) error {
	if err := b.fillFleets(ctx); err != nil {
		return err
	}

	for _, f := range b.fleets {
		plugins, err := f.PluginPIDs(ctx)
		if err != nil || len(plugins) != 1 {
			return cmp.Or(err, fmt.Errorf("found %d plugin processes, want 1", len(plugins)))
		}
		if err := b.sweep(ctx, f, plugins[0]); err != nil {
			return err
		}
		if err := b.measureMemory(ctx, f, plugins[0]); err != nil {
			return err
		}
	}

	return nil
}

func (b *bench) sweep(ctx context.Context, f fleet, plugin int) error {
	size := b.scale(f.size)
	if err := poll(ctx, time.Second, func() error {
		var report struct{ Sweep struct{ Due int } }
		err := f.read(ctx, engineName+"/report?limit=1", &report)
		return cmp.Or(err, wantCount("due checks", report.Sweep.Due, size))
	}); err != nil {
		return err
	}

	stopPlugin := startCPUTimer(plugin)
	stopAll := startCPUTimer(plugin, f.PID(), os.Getpid())
	began := time.Now()
	if err := f.write(ctx, engineName+"/sweep", map[string]any{"wait": 0}); err != nil {
		return err
	}
	if err := poll(ctx, 10*time.Millisecond, func() error { return wantCount("logins", int(f.pods.logins.Load()), size) }); err != nil {
		return err
	}

	checks := float64(size)
	seconds := time.Since(began).Seconds()
	cpu := stopAll()
	ideal := checks * podDelay.Seconds() / float64(f.workers)
	b.row("sweep", fmt.Sprintf("%s checks, %d at once: time, relative to the ideal", format(checks), f.workers), seconds/ideal)
	b.set(fmt.Sprint("sweepSeconds", f.workers), seconds)
	b.set(fmt.Sprint("checkCPU", f.workers), cpu/checks*1000)
	b.set(fmt.Sprint("checkPluginCPU", f.workers), stopPlugin()/checks*1000)
	b.set(fmt.Sprint("idealCores", f.workers), cpu/ideal)
	return nil
}

// wantCount returns an error if got is less than want.
func wantCount(noun string, got, want int) error {
	if got < want {
		return fmt.Errorf("got %d %s, want %d", got, noun, want)
	}
	return nil
}
