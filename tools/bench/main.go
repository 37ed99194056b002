package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/test/testenv"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A part is a group of measurements that can run alone.
type part struct {
	name    string
	measure func(*bench, context.Context) error
}

func parts() []part {
	return []part{
		{"reads", (*bench).measureReads},
		{"proxy", (*bench).measureProxy},
		{"import", (*bench).measureImport},
		{"audit", (*bench).measureAudit},
		{"auditlog", (*bench).measureAuditLog},
		{"lookups", (*bench).measureLookUps},
		{"locks", (*bench).measureLocks},
		{"writes", (*bench).measureWrites},
		{"rounds", (*bench).measureRounds},
		{"match", (*bench).measureMatch},
		{"fill", (*bench).fillFleets}, // before coldstart, so that the sweep's checks become due meanwhile
		{"coldstart", (*bench).measureColdStart},
		{"sweep", (*bench).measureSweep},
	}
}

// A bench holds the state of one run.
type bench struct {
	*page
	quick                bool
	dir                  string // temporary directory
	engine, empty, agent string // paths of the built programs
	baseline             string // path of an agent to compare with, or empty
	fleets               []fleet
}

func main() {
	testenv.Clear()
	only := flag.String("only", "", "measure only these comma-separated `PARTS`, and write no page")
	quick := flag.Bool("quick", false, "test the benchmark at a small size, and print the results instead of writing them")
	baseline := flag.String("baseline", "", "in the part auditlog, also print the figures of this other agent `PROGRAM`")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *only, *baseline, *quick); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, only, baseline string, quick bool) error {
	chosen, err := choose(only)
	if err != nil {
		return err
	}

	began := time.Now()
	b := &bench{page: newPage(os.Stdout), quick: quick, baseline: baseline}
	if b.dir, err = os.MkdirTemp("", "bench-"); err != nil {
		return err
	}
	defer b.close()

	if err := b.build(ctx); err != nil {
		return err
	}

	for _, p := range chosen {
		fmt.Fprintf(os.Stderr, "%s: %s\n", time.Since(began).Round(time.Second), p.name)
		if err := p.measure(b, ctx); err != nil {
			return fmt.Errorf("measure %s: %w", p.name, err)
		}
	}

	if only != "" {
		return nil
	}

	b.Machine = machine(ctx)
	b.set("cores", float64(runtime.NumCPU()))
	b.set("minutes", math.Round(time.Since(began).Minutes()))
	benchmarks, pageErr := b.render(pageTemplate)
	planning, planningErr := b.render(planningTemplate)
	if err := errors.Join(pageErr, planningErr); err != nil || quick {
		fmt.Fprintf(os.Stdout, "%s\n%s", benchmarks, planning)
		return err
	}
	return writeManual(benchmarks, planning)
}

// runsOnlyOnRequest reports whether the manual shows none of the part's figures, so that a run that writes the manual can skip it.
func (p part) runsOnlyOnRequest() bool {
	return slices.Contains([]string{"import", "audit", "lookups", "rounds", "match"}, p.name)
}

// choose returns the named parts. If names is empty, it returns those that the manual needs.
func choose(names string) ([]part, error) {
	if names == "" {
		return slices.DeleteFunc(parts(), part.runsOnlyOnRequest), nil
	}

	var known []string
	for _, p := range parts() {
		known = append(known, p.name)
	}

	chosen := strings.Split(names, ",")
	for _, name := range chosen {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("there is no part %q: choose from %s", name, strings.Join(known, ", "))
		}
	}
	return slices.DeleteFunc(parts(), func(p part) bool { return !slices.Contains(chosen, p.name) }), nil
}

func (b *bench) build(ctx context.Context) (err error) {
	b.empty = filepath.Join(b.dir, "empty")
	b.agent = filepath.Join(b.dir, "agent")
	for binary, source := range map[string]string{b.empty: "tools/bench/empty", b.agent: "cmd/oracle-financials-agent"} {
		cmd := exec.CommandContext(ctx, "go", "build", "-C", source, "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", binary)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build %s: %w: %s", source, err, output)
		}
	}

	b.engine, err = vaultdev.BuildPlugin(ctx, b.dir, "v0.0.1")
	return err
}

// scale returns a size or a number of rounds, reduced in a quick run.
func (b *bench) scale(n int) int {
	if b.quick {
		return max(2, n/50)
	}
	return n
}

func (b *bench) close() {
	for _, f := range b.fleets {
		f.close()
	}
	_ = os.RemoveAll(b.dir)
}
