package notify_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

func TestHangingDiskDelaysMessagesOnlyBriefly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{hangs: make(chan struct{})}, &source{}, &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, disk, from, to("a", r))
		advance(4 * time.Second)
		if len(r.messages()) > 0 {
			t.Error("sent before it was stored, and before it is known that the disk hangs")
		}

		advance(2 * time.Second)
		from.set(integration("a", locked, 2), integration("b", locked, 2), integration("c", locked, 2))
		advance(20 * time.Second)
		if diff := cmp.Diff([]string{"m/a/2", "m/b/2", "m/c/2"}, ids(r.messages())); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		if r.asked[0] > 6*time.Second || r.asked[2] > 16*time.Second {
			t.Errorf("sent after %v", r.asked)
		}
		if got := s.counts("a"); got[notify.Unstored] != 3 || !strings.Contains(s.StateWriteFault(), "state_dir") ||
			strings.Count(s.log.String(), "failed to save") != 1 {
			t.Errorf("counted %v, fault %q, the log:\n%s", got, s.StateWriteFault(), s.log)
		}

		close(disk.hangs)
		advance(time.Minute)
		if s.StateWriteFault() != "" || strings.Count(s.log.String(), "state recovered") != 1 {
			t.Errorf("when the disk is back: fault %q, the log:\n%s", s.StateWriteFault(), s.log)
		}
		if state, err := notify.Decode(disk.data); err != nil || len(state.Receivers["a"].SentLog.Entries) != 3 || len(state.Receivers["a"].Pending) > 0 {
			t.Errorf("stored is %v, %v", state, err)
		}
		s.stop()
	})
}

func TestOversizedStateIsReportedAndDoesNotStopDelivery(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{fault: notify.ErrTooLarge, slow: 6 * time.Second}, &source{}, &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, disk, from, to("a", r))

		advance(time.Hour)
		s.stop()
		advance(time.Minute) // lets the last write end

		if n := len(r.messages()); n != 1 {
			t.Errorf("got %d messages, want 1", n)
		}
		fault := s.Snapshot().Notifications.SentLogFault
		if !strings.Contains(fault, "48 MiB") || !strings.Contains(fault, "min_severity") {
			t.Errorf("got the fault %q, want the limit and how to get below it", fault)
		}
		if n := strings.Count(s.log.String(), "48 MiB"); n != 1 {
			t.Errorf("logged the limit %d times, want once", n)
		}
	})
}

func TestHangingDiskDoesNotBlockShutdown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from := &fakeDisk{hangs: make(chan struct{})}, &source{}
		from.set()
		s := run(t, disk, from, to("a", &fakeReceiver{began: time.Now()}))
		advance(time.Minute)
		began := time.Now()
		s.stop()
		if took := time.Since(began); took > 6*time.Second {
			t.Errorf("the end took %s", took)
		}
		close(disk.hangs)
	})
}

func TestMessageIsStoredBeforeItIsSent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{slow: 3 * time.Second}, &source{}, &fakeReceiver{began: time.Now()}
		r.sees = func(m receiver.Message) {
			if data, _ := disk.Read(); !strings.Contains(string(data), `"`+m.ID+`"`) {
				t.Errorf("%s is sent, and not stored", m.ID)
			}
		}

		s := run(t, disk, from, to("a", r))
		for i := range 40 {
			from.set(integration(fmt.Sprint("n", i), locked, 2))
			advance(20*time.Second + time.Duration(i)*100*time.Millisecond)
		}
		if n := len(r.messages()); n < 40 || s.counts("a")[notify.Unstored] != 0 {
			t.Errorf("%d messages, counted %v", n, s.counts("a"))
		}
		s.stop()
	})
}

func TestMessageQueuedDuringSlowWriteIsStored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{slow: 4 * time.Second}, &source{}, &fakeReceiver{began: time.Now()}
		from.set()
		s := run(t, disk, from, to("a", r)) // starts the first write
		advance(time.Second)
		from.set(integration("a", locked, 2))
		s.QueueNewMessages(time.Now())
		advance(10 * time.Second)
		if got := s.counts("a"); got[notify.Delivered] != 1 || got[notify.Unstored] != 0 || s.log.String() != "" {
			t.Errorf("counted %v, the log:\n%s", got, s.log)
		}
		if len(r.asked) != 1 || r.asked[0] != 8*time.Second {
			t.Errorf("sent after %v, and not at the end of the second write", r.asked)
		}

		s.stop()
	})
}
