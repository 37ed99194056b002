package notify_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

var errKilled = errors.New("killed")

// process simulates the crash of an agent. Once it is dead, its writes and messages have no effect.
type process struct {
	mu   sync.Mutex
	left int // steps until the crash; negative for never
	dead bool
}

// step marks a crash point before or after a write or a send. It reports whether the process is still alive.
func (l *process) step() bool {
	if l == nil {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.left == 0 {
		l.dead = true
	}
	l.left--
	return !l.dead
}

// fakeDisk keeps the state file in memory.
type fakeDisk struct {
	mu          sync.Mutex
	data        []byte
	fault       error // returned by Write
	readErr     error // returned by Read
	setAsideErr error // returned by SetAside
	kept        string
	process     *process
	writes      int
	hangs       chan struct{} // Write blocks until this is closed
	slow        time.Duration // how long Write takes
}

func (d *fakeDisk) Read() ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.readErr != nil {
		return nil, d.readErr
	}
	if d.data == nil {
		return nil, fs.ErrNotExist
	}
	return d.data, nil
}

func (d *fakeDisk) Write(data []byte) error {
	if d.hangs != nil {
		<-d.hangs
	}
	if d.slow > 0 {
		time.Sleep(d.slow)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.fault != nil {
		return d.fault
	}

	if !d.process.step() {
		return errKilled
	}
	d.data, d.writes = data, d.writes+1
	if !d.process.step() {
		return errKilled
	}
	return nil
}

func (d *fakeDisk) SetAside() (string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.setAsideErr != nil {
		return "", d.setAsideErr
	}
	d.kept, d.data, d.readErr = string(d.data), nil, nil
	return "aside", nil
}

// fakeReceiver records the messages that it accepts.
type fakeReceiver struct {
	mu      sync.Mutex
	got     []receiver.Message
	asked   []time.Duration // the time of each attempt, since began
	answer  func(n int) error
	sees    func(m receiver.Message)
	process *process
	began   time.Time
}

func (r *fakeReceiver) Send(ctx context.Context, m receiver.Message) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.process.step() {
		return errKilled
	}
	r.asked = append(r.asked, time.Since(r.began))
	if r.sees != nil {
		r.sees(m)
	}

	if r.answer != nil {
		if err := r.answer(len(r.asked)); err != nil {
			return err
		}
	}

	r.got = append(r.got, m)
	if !r.process.step() {
		return errKilled
	}
	return ctx.Err()
}

func (r *fakeReceiver) messages() []receiver.Message {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]receiver.Message(nil), r.got...)
}

// hanging never answers.
type hanging struct{}

func (hanging) Send(ctx context.Context, _ receiver.Message) error {
	<-ctx.Done()
	return ctx.Err()
}

// refreshing is a receiver that wants open incidents resent every minute.
type refreshing struct{ *fakeReceiver }

func (refreshing) RefreshInterval() time.Duration { return time.Minute }

func (r refreshing) Refresh(ctx context.Context, open []receiver.Message) error {
	for _, m := range open {
		if err := r.Send(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// source supplies the snapshot, which a test can change.
type source struct {
	mu  sync.Mutex
	now estate.Snapshot
}

func (s *source) set(statuses ...estate.Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = snapshotOf(statuses...)
}

func (s *source) snapshot() estate.Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

// fixture is a notifier that runs in fake time.
type fixture struct {
	*notify.Notifier
	source *source
	disk   *fakeDisk
	log    *lockedBuffer
	stop   func()
}

type lockedBuffer struct {
	mu sync.Mutex
	bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Buffer.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Buffer.String()
}

func to(name string, r receiver.Receiver) notify.Destination {
	settings := defaultReceiver()
	settings.Name = name
	return notify.Destination{Settings: settings, Receiver: r}
}

func run(t *testing.T, disk *fakeDisk, from *source, everyone ...notify.Destination) *fixture {
	t.Helper()
	log := &lockedBuffer{}
	n, err := notify.New(notify.Options{
		Source: from.snapshot, Disk: disk, Log: hclog.New(&hclog.LoggerOptions{Output: log}),
		Link: func(mount, name string) string { return "https://agent/" + mount + "/" + name },
	}, everyone)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		n.Run(ctx)
		close(done)
	}()
	return &fixture{Notifier: n, source: from, disk: disk, log: log, stop: func() {
		cancel()
		<-done
	}}
}

// advance lets fake time pass.
func advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (s *fixture) counts(name string) map[notify.DeliveryResult]int64 {
	all := map[notify.DeliveryResult]int64{}
	for _, c := range s.Counts() {
		if c.Receiver == name && c.Count > 0 {
			all[c.Result] = c.Count
		}
	}
	return all
}

func TestReceiverOutageDelaysNoOtherAndLosesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		down := true
		good, bad := &fakeReceiver{began: time.Now()}, &fakeReceiver{began: time.Now()}
		bad.answer = func(int) error {
			if down {
				return errNoAnswer
			}
			return nil
		}

		from := &source{}
		from.set(integration("a", locked, 2))
		s := run(t, &fakeDisk{}, from, to("bad", bad), to("hangs", hanging{}), to("good", good))
		advance(time.Second)
		from.set(integration("a", ok, 3), integration("b", locked, 2))
		advance(time.Minute)

		want := []string{"m/a/2", "m/b/2", "m/a/2/resolved"}
		if diff := cmp.Diff(want, ids(good.messages())); diff != "" {
			t.Errorf("the good one (-want +got):\n%s", diff)
		}
		if len(bad.messages()) > 0 {
			t.Error("the bad one got something")
		}

		advance(10 * time.Hour)
		bad.mu.Lock()
		tries := len(bad.asked)
		down = false
		bad.mu.Unlock()
		if tries < 120 || tries > 180 {
			t.Errorf("%d tries in ten hours", tries)
		}

		advance(5 * time.Minute)

		// Each message has its own backoff, so the order may change. But a resolution never comes before its incident.
		late := ids(bad.messages())
		want = append(want, fmt.Sprintf("receiver/hangs/%d", bad.began.Add(5*time.Minute).Unix()))
		if slices.Index(late, want[2]) < slices.Index(late, want[0]) {
			t.Errorf("an end overtook its trouble: %v", late)
		}
		if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(late))); diff != "" {
			t.Errorf("the bad one when it is back (-want +got):\n%s", diff)
		}
		if got := s.counts("bad"); got[notify.Delivered] != 4 || got[notify.Failed] != int64(tries) || got[notify.Dropped] != 0 {
			t.Errorf("counted %v for %d tries", got, tries)
		}

		if got := s.counts("good"); got[notify.Delivered] != 3+3 || len(got) != 1 { // two receivers failed, and one is back
			t.Errorf("counted %v for the good one", got)
		}
		if n := strings.Count(s.log.String(), "not delivered"); n != 2 { // one line for each failing receiver
			t.Errorf("%d lines in the log:\n%s", n, s.log)
		}
		if link := good.messages()[0].Link; link != "https://agent/m/a" {
			t.Errorf("the link is %q", link)
		}
		s.stop()
	})
}

func TestPermanentRefusalIsRetriedWithinMinutesAndLoggedOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &fakeReceiver{began: time.Now(), answer: func(int) error { return errPermanent }}
		from := &source{}
		from.set(integration("a", locked, 2))

		s := run(t, &fakeDisk{}, from, to("a", r))
		advance(5 * time.Hour)
		s.stop()

		if n := len(r.asked); n < 60 || n > 90 {
			t.Fatalf("got %d attempts in five hours, want one every four or five minutes", n)
		}
		if wait := r.asked[1] - r.asked[0]; wait > 5*time.Second {
			t.Errorf("the first retry came after %v, want at most 5s", wait)
		}
		if n := strings.Count(s.log.String(), "not delivered"); n != 1 {
			t.Errorf("got %d lines in the log, want 1:\n%s", n, s.log)
		}
	})
}

func TestRestartRepeatsNoMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{}, &source{}, &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2), integration("b", ok, 1, expires(time.Now().Add(2*day))))
		s := run(t, disk, from, to("a", r))
		advance(time.Minute)
		s.stop()
		told := len(r.messages())
		writes := disk.writes
		s = run(t, disk, from, to("a", r))
		advance(time.Hour)
		s.stop()
		if got := len(r.messages()); told != 2 || got != told {
			t.Errorf("%d messages before, %d after", told, got)
		}
		if disk.writes > writes+1 {
			t.Errorf("%d writes in an hour in which nothing happened", disk.writes-writes)
		}

		disk.data = nil // state_dir is lost
		s = run(t, disk, from, to("a", r))
		advance(time.Hour)
		s.stop()

		if got := r.messages(); len(got) != 2*told || got[2].ID != got[0].ID {
			t.Errorf("after the loss: %v", ids(got))
		}
	})
}

func TestFullDiskIsReportedAndDoesNotStopDelivery(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := &fakeDisk{fault: errors.New("no space left on device")}
		from := &source{}
		r := &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, disk, from, to("a", r))
		advance(time.Hour)
		if diff := cmp.Diff([]string{"m/a/2"}, ids(r.messages())); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		if got := s.counts("a"); got[notify.Unstored] != 1 || !strings.Contains(s.StateWriteFault(), "state_dir") ||
			strings.Count(s.log.String(), "failed to save") != 1 {
			t.Errorf("counted %v, fault %q, the log:\n%s", got, s.StateWriteFault(), s.log)
		}

		disk.mu.Lock()
		disk.fault = nil
		disk.mu.Unlock()
		advance(time.Minute)
		if s.StateWriteFault() != "" || disk.data == nil {
			t.Errorf("with room again: %q", s.StateWriteFault())
		}
		s.stop()
	})
}

func TestInvalidStateIsLoggedAndIncidentsAreResent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk, from, r := &fakeDisk{data: []byte("{}")}, &source{}, &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, disk, from, to("a", r))
		advance(time.Minute)
		s.stop()
		if len(r.messages()) != 1 || !strings.Contains(s.log.String(), "renamed") {
			t.Errorf("got %v, the log:\n%s", ids(r.messages()), s.log)
		}
	})
}

// An operator may still be able to recover the file.
func TestUnreadableStateIsNotOverwritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := &fakeDisk{data: []byte("precious"), readErr: errors.New("input/output error"), setAsideErr: errors.New("read-only file system")}
		from := &source{}
		r := &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, disk, from, to("a", r))
		advance(time.Minute)
		disk.mu.Lock()
		if string(disk.data) != "precious" || len(r.messages()) != 1 {
			t.Errorf("stored is %q, told was %v", disk.data, ids(r.messages()))
		}

		disk.setAsideErr = nil
		disk.mu.Unlock()
		if !strings.Contains(s.StateWriteFault(), "rename the unreadable record") {
			t.Errorf("the fault is %q", s.StateWriteFault())
		}

		advance(time.Minute)
		s.stop()
		if disk.kept != "precious" || len(disk.data) == 0 || s.StateWriteFault() != "" {
			t.Errorf("kept is %q, stored %q, the fault %q", disk.kept, disk.data, s.StateWriteFault())
		}
	})
}

func TestOnlyRefreshersGetOpenIncidentsAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, r, once := &source{}, &fakeReceiver{began: time.Now()}, &fakeReceiver{began: time.Now()}
		from.set(append(many(20, locked, 2), integration("x", rejected, 2))...)
		s := run(t, &fakeDisk{}, from, to("a", refreshing{r}), to("b", once))
		advance(3*time.Minute + time.Second)

		got := r.messages()
		if len(got) != 8 {
			t.Fatalf("the refresher got %v, want 8 messages", ids(got))
		}
		if refreshed := ids(got[2:4]); !slices.Contains(refreshed, got[0].ID) {
			t.Errorf("first refresh = %v, want %s in it", refreshed, got[0].ID)
		}
		if got := once.messages(); len(got) != 2 {
			t.Errorf("the other receiver got %v, want 2 messages", ids(got))
		}
		for _, m := range got {
			if strings.HasPrefix(m.ProblemKey, "together/") && m.MemberCount != 20 {
				t.Errorf("%s has %d members", m.ID, m.MemberCount)
			}
		}

		from.set(many(20, ok, 3)...)
		advance(time.Hour)

		ends := map[string]int{}
		for _, m := range r.messages()[8:] {
			if m.Kind != receiver.Resolved {
				t.Errorf("after the end %s is sent", m.ID)
			}
			ends[m.ID]++
		}

		for id, n := range ends { // once as a message, and then every minute for 15 minutes
			if n < 15 || n > 16 {
				t.Errorf("%s is sent %d times", id, n)
			}
		}
		if len(ends) != 2 {
			t.Errorf("%d ends are sent", len(ends))
		}
		s.stop()
	})
}

func TestDroppedMessagesAreLoggedOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pending := manyMessages(notify.MaxPending, receiver.Trouble, account.SeverityWarning, "x")
		data, err := notify.State{Receivers: map[string]notify.Outbox{"a": {Pending: pending}}}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		from, s := &source{}, (*fixture)(nil)
		from.set(integration("a", locked, 2), integration("b", locked, 2))
		s = run(t, &fakeDisk{data: data}, from, to("a", hanging{}))
		advance(11 * time.Second)
		from.set(integration("a", locked, 2), integration("b", locked, 2), integration("c", locked, 2))
		advance(11 * time.Second)
		if got := s.counts("a")[notify.Dropped]; got != 3 ||
			strings.Count(s.log.String(), "too many notifications") != 1 || !strings.Contains(s.log.String(), "lost=2") {
			t.Errorf("%d dropped, the log:\n%s", got, s.log)
		}

		s.stop()
	})
}

func TestUseReplacesReceivers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, first, second := &source{}, &fakeReceiver{began: time.Now()}, &fakeReceiver{began: time.Now()}
		from.set(integration("a", locked, 2))
		s := run(t, &fakeDisk{}, from, to("one", first), to("gone", hanging{}))
		advance(time.Minute)
		s.SetReceivers([]notify.Destination{to("one", first), to("two", second)})
		advance(time.Minute)
		if len(first.messages()) != 1 || len(second.messages()) != 1 {
			t.Errorf("the one that stays got %v, the new one %v", ids(first.messages()), ids(second.messages()))
		}
		if strings.Contains(string(s.disk.data), `"gone"`) {
			t.Error("what was told to who is gone is kept")
		}

		s.stop()
	})
}

// slowReceiver takes 20 seconds to accept a message.
type slowReceiver struct{ *fakeReceiver }

func (r slowReceiver) Send(ctx context.Context, m receiver.Message) error {
	time.Sleep(20 * time.Second) // outside the lock, because fake time stops while a goroutine waits for a mutex
	return r.fakeReceiver.Send(ctx, m)
}

func TestReloadDoesNotDisturbUnchangedReceivers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, other := &source{}, &fakeReceiver{began: time.Now()}
		asks := &fakeReceiver{began: time.Now(), answer: func(int) error { return errRetryIn20Minutes }} // for 20 minutes
		slow := &fakeReceiver{began: time.Now()}
		stands := &fakeRefresher{heard: map[string]time.Time{}}
		from.set(integration("a", locked, 2))
		before := []notify.Destination{to("asks", asks), to("slow", slowReceiver{slow}), to("stands", stands)}
		s := run(t, &fakeDisk{}, from, before...)
		for range 60 {
			advance(10 * time.Second)
			s.SetReceivers(append(before[:3:3], to("other", other)))
		}
		if len(asks.asked) != 1 {
			t.Errorf("one that asks to be left alone for 20 minutes was asked at %v", asks.asked)
		}
		if len(slow.asked) != 2 || len(slow.messages()) != 2 { // the lock, and that asks is failing
			t.Errorf("one that is slow was sent %d times, and took %d", len(slow.asked), len(slow.messages()))
		}

		if stale := stands.stale(2*time.Minute + time.Second); len(stale) > 0 || len(stands.heard) != 2 {
			t.Errorf("what stands lapses: %v", stale)
		}

		from.set(integration("a", locked, 2), integration("b", locked, 2))
		advance(12 * time.Second)
		if len(stands.heard) != 3 || len(other.messages()) != 3 {
			t.Errorf("after the reloads %d and %d are told", len(stands.heard), len(other.messages()))
		}

		changed := to("asks", other)
		changed.Settings.RepeatInterval++
		s.SetReceivers([]notify.Destination{changed})
		advance(time.Minute)
		if len(other.messages()) != 5 {
			t.Errorf("one that is changed was told %v", ids(other.messages()[3:]))
		}
		s.stop()
	})
}

func TestNewRequiresSource(t *testing.T) {
	t.Parallel()
	if _, err := notify.New(notify.Options{Disk: notify.NopDisk{}, Log: hclog.NewNullLogger()}, nil); err == nil {
		t.Error("made without a source")
	}
}

func TestPartlyDeliveredMessageIsReportedAndNotRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		mail := &fakeReceiver{began: time.Now(), answer: func(int) error { return &receiver.PartialError{} }}
		s := run(t, &fakeDisk{}, &source{now: snapshotOf(integration("gl", locked, 1))}, to("mail", mail))
		defer s.stop()
		advance(time.Hour)
		s.source.set(integration("gl", ok, 2))
		advance(3 * time.Hour)

		if diff := cmp.Diff(map[notify.DeliveryResult]int64{notify.Failed: 2}, s.counts("mail")); diff != "" {
			t.Errorf("the problem and its end (-want +got):\n%s", diff)
		}
		if waiting := s.Backlogs()[0].Count; waiting != 0 || strings.Count(s.log.String(), "[ERROR]") != 2 {
			t.Errorf("%d are waiting, and the log is\n%s", waiting, s.log)
		}
	})
}
