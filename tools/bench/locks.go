package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"vault-plugin-secrets-oracle-financials/tools/bench/faketime"
)

// roundSizes are the numbers of integrations with which rounds of look-ups are measured in fake time.
var roundSizes = []int{100, 1000, 10_000}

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
		b.set(fmt.Sprint("mailSlowest", size), locks.Slowest())

		quiet, err := runInFakeTime[faketime.Traffic](ctx, b, "TestQuietRounds", size)
		if err != nil {
			return err
		}
		b.set(fmt.Sprint("quietLookUps", size), float64(quiet.LookUps))
		b.set(fmt.Sprint("quietPodRequests", size), float64(quiet.PodRequests))
		b.set(fmt.Sprint("quietOtherWrites", size), float64(quiet.OtherWrites))
		b.set(fmt.Sprint("quietClientLogins", size), float64(quiet.ClientLogins))
		b.set(fmt.Sprint("quietDirectoryWrites", size), float64(quiet.DirectoryWrites))

		load, err := runInFakeTime[faketime.Load](ctx, b, "TestLoad", size)
		if err != nil {
			return err
		}
		b.set(fmt.Sprint("loadInSecond", size), load.InSecond)
		b.set(fmt.Sprint("loadInMinute", size), load.InMinute)
		b.set(fmt.Sprint("writesPerCheck", size), load.WritesPerCheck)
	}
	return nil
}

// runInFakeTime runs one test of the package faketime, and returns its result.
func runInFakeTime[Result faketime.Locks | faketime.Traffic | faketime.Load | faketime.DailyWrites](
	ctx context.Context, b *bench, test string, size int,
) (result Result, err error) {
	path := filepath.Join(b.dir, fmt.Sprint(test, size, ".json"))
	cmd := exec.CommandContext(ctx, "go", "test", "-C", "tools/bench", "-trimpath", "-vet=off", "-count=1", "-timeout=30m", "-run=^"+test+"$",
		"./faketime", fmt.Sprint("-size=", max(b.scale(size), roundSizes[0])), "-out="+path)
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
