//go:build unix

package faketime

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/agent/engine"
	"vault-plugin-secrets-oracle-financials/agent/fleet"
	"vault-plugin-secrets-oracle-financials/agent/importer"
	"vault-plugin-secrets-oracle-financials/agent/oneshot"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// TestWatching logs how the processor time grows from a tenth of the size to the size, for an import of watched users and an hour with the
// agent. The time includes the simulator's. To compare 1,000 users with 100:
//
//	go test -C tools/bench ./faketime -v -run TestWatching -size 1000
func TestWatching(t *testing.T) {
	watchUsers(t, 1) // what a process does only once would flatter the ratio
	small, large := watchUsers(t, *size/10), watchUsers(t, *size)
	t.Logf("the import costs %.1f times as much, the hour %.1f times, and both %.1f times", large.importing/small.importing,
		large.watching/small.watching, (large.importing+large.watching)/(small.importing+small.watching))
}

// A watchCost holds seconds of processor time.
type watchCost struct{ importing, watching float64 }

// watchUsers imports a list of watched users, and watches them for an hour with default settings.
func watchUsers(t *testing.T, count int) (cost watchCost) {
	inbox := newInbox(t)
	synctest.Test(t, func(t *testing.T) {
		m := newMount(t, unobserved)
		_, err := m.engine.Patch(t.Context(), mountPath, "directories/domain", engine.Fields{"allowed_server_hosts": podAddress}, nil)
		must(t, err)
		var list []byte
		for n := range count {
			must(t, m.pod.AddUser(oraclesim.User{Name: userName(n), Password: password}))
			list = fmt.Appendln(list, userName(n))
		}

		cost.importing = processorSeconds(t, func() { m.importWatched(list) })
		m.takeAsked()
		cost.watching = processorSeconds(t, func() {
			defer startAgent(m, inbox.address, t.TempDir())()
			time.Sleep(time.Hour)
		})

		busiest := Peak(m.takeAsked(), time.Minute)
		t.Logf("%d users: %.2f s for the import, %.2f s for the hour, and %.0f requests in its busiest minute", count, cost.importing, cost.watching, busiest)
		if limit := loadLimit(count).InMinute; busiest > limit {
			t.Errorf("%d users: got %.0f requests in a minute, want at most %.0f", count, busiest, limit)
		}
		if logins := m.takeTraffic().PodRequests; logins > 0 {
			t.Errorf("%d users: got %d requests to the pod, want none", count, logins)
		}
	})
	return cost
}

// importWatched does what the command import does with a list of names and --set watch_only=true.
func (m *mount) importWatched(list []byte) {
	ctx, mounts := m.t.Context(), []string{mountPath}
	source, err := importer.ReadCSV(list, importer.Options{DefaultsByField: map[string]string{"server_url": podAddress, "watch_only": "true"}})
	must(m.t, err)

	runner := fleet.Runner{Limits: fleet.ReadLimits(ctx, m.engine, mounts)}
	report := importer.Import(ctx, m.engine, oneshot.Read(ctx, m.engine, mounts)[0], source, false, runner.Run)
	for _, result := range report.Results {
		if result.Outcome != fleet.Done {
			m.t.Fatalf("%s: got %s (%s), want done", result.Name, result.Outcome, result.Message)
		}
	}
}

// processorSeconds returns the processor time that this process uses during work.
func processorSeconds(t *testing.T, work func()) float64 {
	used := func() time.Duration {
		var usage syscall.Rusage
		must(t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}

	runtime.GC()
	before := used()
	work()
	return (used() - before).Seconds()
}
