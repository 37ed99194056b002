package notify_test

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/notify"
	"vault-plugin-secrets-oracle-financials/agent/receiver"
)

// alertmanager models Alertmanager. An update whose end is in the future by its own clock never shortens a firing alert. It
// announces an alert's end only if it announced the alert. A restart forgets the alerts, but not what was announced.
type alertmanager struct {
	mu     sync.Mutex
	behind time.Duration        // how far its clock is behind
	ends   map[string]time.Time // by name and severity
	told   map[string]bool      // alerts announced as firing
	over   map[string]bool      // alerts announced as resolved
	never  []string             // alerts that ended without having fired
	said   map[string]time.Time // the last end time received for each alert
	moved  int                  // repeated resolutions with a different end time
	heard  int                  // resolutions received
}

func (a *alertmanager) RoundTrip(r *http.Request) (*http.Response, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var alerts []struct {
		Labels map[string]string
		EndsAt time.Time
	}
	if err := json.NewDecoder(r.Body).Decode(&alerts); err != nil {
		return nil, err
	}

	now := time.Now().Add(-a.behind)
	for _, alert := range alerts {
		key := strings.TrimPrefix(alert.Labels["alertname"], "OracleFinancials") + " " + alert.Labels["name"] + " " + alert.Labels["severity"]
		if !alert.EndsAt.After(time.Now()) {
			if before, again := a.said[key]; again && !before.Equal(alert.EndsAt) {
				a.moved++
			}
			a.said[key] = alert.EndsAt
			a.heard++
		}

		switch {
		case !alert.EndsAt.After(now):
			a.ends[key] = alert.EndsAt
			if !a.told[key] {
				a.never = append(a.never, key)
			}
			a.over[key] = a.told[key]

		case alert.EndsAt.After(a.ends[key]):
			a.ends[key], a.told[key], a.over[key] = alert.EndsAt, true, false
			delete(a.said, key)
		}
	}

	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("")), Header: http.Header{}, Request: r}, nil
}

func (a *alertmanager) restart() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ends, a.over = map[string]time.Time{}, map[string]bool{}
}

func (a *alertmanager) isOver(key string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.told[key] && a.over[key]
}

func newAlertmanager(t *testing.T) (*alertmanager, notify.Destination) {
	t.Helper()
	am := &alertmanager{ends: map[string]time.Time{}, told: map[string]bool{}, over: map[string]bool{}, said: map[string]time.Time{}}
	settings := defaultReceiver()
	settings.Name = "am"
	settings.Type = config.ReceiverAlertmanager
	settings.URL = "http://alertmanager.example.com"
	made, err := receiver.New(settings, &http.Client{Transport: am})
	if err != nil {
		t.Fatal(err)
	}
	return am, notify.Destination{Settings: settings, Receiver: made}
}

func TestAlertmanagerResolvesDespiteRestartsAndClockSkew(t *testing.T) {
	t.Parallel()
	soon := func(s *estate.Status) {
		at := time.Now().Add(5 * day)
		s.Expiry = &at
	}
	lighter := func(s *estate.Status) { s.Severity = account.SeverityWarning }

	for name, row := range map[string]struct {
		behind    time.Duration
		restarts  bool // Alertmanager restarts after it has received the resolution
		restarted bool // the agent restarts
		first     estate.Status
		then      estate.Status
		over      string
	}{
		"its clock is behind": {behind: 5 * time.Millisecond, first: integration("a", locked, 2), then: integration("a", ok, 3), over: "Trouble a critical"},
		"it restarts":         {restarts: true, first: integration("a", locked, 2), then: integration("a", ok, 3), over: "Trouble a critical"},
		"both restart": {
			restarts: true, restarted: true, first: integration("a", limited, 2), then: integration("a", ok, 3),
			over: "Trouble a warning",
		},
		"the severity changes": {
			restarts: true, restarted: true, first: integration("a", account.StateExpired, 2),
			then: integration("a", account.StateExpired, 3, lighter), over: "Trouble a critical",
		},
		"an expiry reminder": {
			behind: 5 * time.Millisecond, first: integration("a", ok, 2, soon), then: integration("a", ok, 3),
			over: "ExpiryReminder a warning",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				am, told := newAlertmanager(t)
				am.behind = row.behind
				disk, from := &fakeDisk{}, &source{}
				if row.first.Expiry != nil {
					soon(&row.first)
				}
				from.set(row.first)
				s := run(t, disk, from, told)
				advance(20 * time.Minute)
				from.set(row.then)
				advance(11 * time.Second)
				if row.restarts {
					am.restart()
				}

				if row.restarted {
					s.stop()
					_, again := newAlertmanager(t)
					again.Receiver, _ = receiver.New(again.Settings, &http.Client{Transport: am})
					s = run(t, disk, from, again)
				}

				advance(3 * time.Minute)
				if !am.isOver(row.over) {
					t.Errorf("%s: that it is over is lost: %+v", row.over, am)
				}

				advance(15 * time.Minute)
				heard := am.heard
				advance(time.Hour)
				if len(am.never) > 0 || am.moved > 0 || am.heard != heard {
					t.Errorf("ended, and never told: %q; %d ends moved; %d were said after a quarter of an hour", am.never, am.moved, am.heard-heard)
				}
				s.stop()
			})
		})
	}
}

// No message is sent twice, and those that were pending are delivered.
func TestStateOfEarlierVersionIsRead(t *testing.T) {
	t.Parallel()
	stored, err := os.ReadFile("testdata/stored-by-v0.1.json")
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(61 * time.Minute) // the file was stored an hour after the start of synctest's clock
		am, told := newAlertmanager(t)
		from, disk := &source{}, &fakeDisk{data: stored}
		date := time.Date(2000, 1, 6, 1, 0, 0, 0, time.UTC)
		from.set(integration("a", locked, 2), integration("b", ok, 3), integration("c", limited, 2), integration("d", ok, 1, expires(date)))
		s := run(t, disk, from, told)
		advance(time.Minute)
		if got := s.counts("am"); got[notify.Delivered] != 2 || len(got) != 1 {
			t.Errorf("of what waited %v", got)
		}
		if _, ended := am.said["Trouble b critical"]; !ended || am.told["Trouble b critical"] {
			t.Errorf("the end that waited: %+v", am)
		}

		from.set(integration("a", ok, 4), integration("b", ok, 3), integration("c", limited, 2), integration("d", ok, 1, expires(date)))
		advance(3 * time.Minute)
		if ends := am.ends["Trouble a critical"]; ends.IsZero() || ends.After(time.Now()) || !am.told["Trouble c warning"] {
			t.Errorf("of what stood: %+v", am)
		}
		s.stop()
	})
}
