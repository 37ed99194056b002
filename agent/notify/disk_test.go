package notify_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestStateSurvivesRoundTrip(t *testing.T) {
	t.Parallel()
	messages, told := runSteps(t, defaultReceiver(), []step{{0, snapshotOf(integration("gl", locked, 2),
		integration("ok", ok, 1, expires(start.Add(2*day)))), []string{"trouble m/gl/2", "expiry m/ok/expiry/2026-03-04/3"}}})
	want := notify.State{Receivers: map[string]notify.Outbox{"a": {SentLog: told, Pending: messages}}}
	data, err := want.Encode()
	if err != nil {
		t.Fatal(err)
	}

	disk := notify.Dir(t.TempDir())
	if err := disk.Write([]byte("old")); err != nil {
		t.Fatal(err)
	}
	if err := disk.Write(data); err != nil {
		t.Fatal(err)
	}

	got, warning := notify.Load(disk)
	if diff := cmp.Diff(want, got); diff != "" || warning != "" {
		t.Errorf("%q (-want +got):\n%s", warning, diff)
	}

	left, _ := os.ReadDir(string(disk))
	if len(left) != 1 {
		t.Errorf("%d files are left", len(left))
	}
	if info, _ := left[0].Info(); info.Mode().Perm() != 0o600 {
		t.Errorf("the file has the mode %s", info.Mode())
	}
}

func TestInvalidStateIsSetAsideAndReported(t *testing.T) {
	t.Parallel()
	for name, data := range map[string]string{
		"nothing":            "",
		"truncated":          `{"schema":"oracle-financials.notify/v1","receivers":{"a":{"told"`,
		"of another program": `{"groups":[]}`,
		"of a newer agent":   `{"schema":"oracle-financials.notify/v2","receivers":{}}`,
		"no JSON":            "\x00\x00\x00",
		"another structure":  `{"schema":"oracle-financials.notify/v1","receivers":["a"]}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := notify.Dir(t.TempDir())
			if err := disk.Write([]byte(data)); err != nil {
				t.Fatal(err)
			}

			state, warning := notify.Load(disk)
			aside := filepath.Join(string(disk), "notifications.json.bad")
			if len(state.Receivers) != 0 || !strings.Contains(warning, aside) {
				t.Errorf("got %v, said %q", state, warning)
			}
			if kept, err := os.ReadFile(aside); err != nil || string(kept) != data {
				t.Errorf("set aside is %q, %v", kept, err)
			}

			_, warning = notify.Load(disk)
			if warning != "" {
				t.Errorf("the next start says %q", warning)
			}
		})
	}
}

// The test is not parallel, because it counts the allocations of the whole process.
func TestOversizedFileIsSetAsideUnread(t *testing.T) {
	disk := notify.Dir(t.TempDir())
	file := filepath.Join(string(disk), "notifications.json")
	if err := errors.Join(disk.Write(nil), os.Truncate(file, notify.MaxFileBytes+1)); err != nil {
		t.Fatal(err)
	}

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, warning := notify.Load(disk)
	runtime.ReadMemStats(&after)

	if !strings.Contains(warning, "48 MiB") || !strings.Contains(warning, file+".bad") {
		t.Errorf("got the warning %q, want the limit and the file's new name", warning)
	}
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 1<<20 {
		t.Errorf("allocated %d bytes, want less than 1 MiB", allocated)
	}
}

func TestOnlyWhatCanBeReadIsWritten(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	data := make([]byte, notify.MaxFileBytes+1)

	if err := disk.Write(data[:notify.MaxFileBytes]); err != nil {
		t.Fatalf("at the limit: %v", err)
	}
	if err := disk.Write(data); !errors.Is(err, notify.ErrTooLarge) {
		t.Errorf("past the limit: got %v, want %v", err, notify.ErrTooLarge)
	}

	if kept, err := disk.Read(); err != nil || len(kept) != notify.MaxFileBytes {
		t.Errorf("got %d bytes and %v, want the file at the limit", len(kept), err)
	}
}

func TestSetAsideKeepsUpToTenFiles(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	names := map[string]string{}
	for _, data := range []string{"first", "second", "third"} {
		if err := disk.Write([]byte(data)); err != nil {
			t.Fatal(err)
		}
		name, err := disk.SetAside()
		if err != nil {
			t.Fatal(err)
		}
		names[name] = data
	}

	for name, data := range names {
		if kept, err := os.ReadFile(name); err != nil || string(kept) != data {
			t.Errorf("%s holds %q, %v", name, kept, err)
		}
	}

	for range 20 {
		if err := disk.Write([]byte("more")); err != nil {
			t.Fatal(err)
		}
		if _, err := disk.SetAside(); err != nil {
			t.Fatal(err)
		}
	}

	if left, _ := os.ReadDir(string(disk)); len(names) != 3 || len(left) != 10 {
		t.Errorf("%d names, and %d files are left", len(names), len(left))
	}
}

// The test puts a directory in place of the file, because even root cannot read that.
func TestUnreadableFileIsSetAside(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	inside := filepath.Join(string(disk), "notifications.json", "precious")
	if err := os.MkdirAll(inside, 0o700); err != nil {
		t.Fatal(err)
	}

	_, warning := notify.Load(disk)
	aside := filepath.Join(string(disk), "notifications.json.bad")
	if !strings.Contains(warning, aside) {
		t.Errorf("said %q", warning)
	}

	if _, err := os.Stat(filepath.Join(aside, "precious")); err != nil {
		t.Error(err)
	}
	if err := disk.Write([]byte("x")); err != nil {
		t.Error(err)
	}
}

func TestInterruptedWriteKeepsPreviousFile(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	if err := disk.Write([]byte("whole")); err != nil {
		t.Fatal(err)
	}

	// A crash before the rename leaves this file.
	left := filepath.Join(string(disk), "notifications.json.123.tmp")
	if err := os.WriteFile(left, []byte("a half that is longer than the next"), 0o600); err != nil {
		t.Fatal(err)
	}
	if data, err := disk.Read(); err != nil || string(data) != "whole" {
		t.Errorf("got %q, %v", data, err)
	}

	if err := disk.Write([]byte("next")); err != nil {
		t.Fatal(err)
	}
	if data, err := disk.Read(); err != nil || string(data) != "next" {
		t.Errorf("got %q, %v", data, err)
	}

	if _, err := os.Stat(left); err != nil {
		t.Errorf("what another may just be writing is gone: %v", err)
	}
	long := time.Now().Add(-time.Hour)
	if err := os.Chtimes(left, long, long); err != nil {
		t.Fatal(err)
	}

	if err := disk.Write([]byte("next")); err != nil {
		t.Fatal(err)
	}
	if all, _ := os.ReadDir(string(disk)); len(all) != 1 {
		t.Errorf("what a kill left stays: %v", all)
	}
}

// Two agents should not share a directory, but if they do, the file must not mix their writes.
func TestConcurrentWritesAreAtomic(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	texts := []string{strings.Repeat("a", 300_000), strings.Repeat("b", 200_000)}
	var work sync.WaitGroup
	for _, text := range texts {
		work.Go(func() {
			for range 30 {
				if err := disk.Write([]byte(text)); err != nil {
					t.Errorf("one of two cannot write: %v", err)
				}
				if data, err := disk.Read(); err != nil || !slices.Contains(texts, string(data)) {
					t.Errorf("what is stored is of nobody, %v", err)
				}
			}
		})
	}
	work.Wait()
}

// A leftover file would make a full disk worse.
func TestFailedWriteLeavesNoTemporaryFile(t *testing.T) {
	t.Parallel()
	disk := notify.Dir(t.TempDir())
	if err := os.MkdirAll(filepath.Join(string(disk), "notifications.json", "x"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := disk.Write([]byte("x")); err == nil {
		t.Error("a file was written in the place of a folder")
	}
	if all, _ := os.ReadDir(string(disk)); len(all) != 1 {
		t.Errorf("left is %v", all)
	}

	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip("no file here is full")
	}
	if err := notify.WriteSynced(full, []byte("x")); err == nil {
		t.Error("written to a full disk")
	}
}

func TestStateDirIsCreatedOrReported(t *testing.T) {
	t.Parallel()
	gone := notify.Dir(filepath.Join(t.TempDir(), "gone", "too"))
	if _, warning := notify.Load(gone); warning != "" {
		t.Errorf("nothing was ever written there, and it says %q", warning)
	}

	if err := gone.Write([]byte("x")); err != nil {
		t.Error(err)
	}
	if info, err := os.Stat(string(gone)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder that was made: %v, %v", info, err)
	}

	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	if err := notify.Dir(file).Write([]byte("x")); err == nil {
		t.Error("written into a file as if it were a folder")
	}
	if _, warning := notify.Load(notify.Dir(file)); !strings.Contains(warning, "state_dir") {
		t.Errorf("of a file in the place of the folder it says %q", warning)
	}
}

func TestNowhereStoresNothing(t *testing.T) {
	t.Parallel()
	if err := (notify.NopDisk{}).Write([]byte("x")); err != nil {
		t.Error(err)
	}
	if state, warning := notify.Load(notify.NopDisk{}); warning != "" || len(state.Receivers) != 0 {
		t.Errorf("got %v, %q", state, warning)
	}
	if m := notify.TestMessage(start); m.Kind != receiver.Test || m.ID == "" || m.ID == notify.TestMessage(start.Add(1)).ID {
		t.Errorf("a test message must have an id of its own: %+v", m)
	}
}

func TestLockWaitsOnlyForAnAgentThatStops(t *testing.T) {
	t.Parallel()
	dir := notify.Dir(filepath.Join(t.TempDir(), "new"))
	synctest.Test(t, func(t *testing.T) {
		unlock, err := dir.Lock(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := dir.Lock(t.Context()); !errors.Is(err, notify.ErrDirInUse) {
			t.Errorf("beside a running agent: got %v, want %v", err, notify.ErrDirInUse)
		}

		time.AfterFunc(time.Second, unlock)
		unlock, err = dir.Lock(t.Context())
		if err != nil {
			t.Fatalf("after an agent that takes a second to stop: %v", err)
		}
		unlock()
	})
}
