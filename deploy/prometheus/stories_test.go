//go:build e2e

package prometheus_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// A recording holds the agent's series at regular intervals.
type recording struct {
	began   time.Time
	scrapes []map[string]string
}

// add records the series for the mount's report, and returns what the agent has read.
func (r *recording) add(m *mounttest.Mount) mounts {
	data, err := json.Marshal(m.Read("report"))
	mounttest.Must(m.T, err)
	report, err := estate.ParseReportPage("m", data)
	mounttest.Must(m.T, err)
	source := mounts{estate.Mount{Path: "m"}.WithReport(report)}

	r.addSource(m.T, source)
	return source
}

// addSource records the series of an agent.
func (r *recording) addSource(t *testing.T, source metrics.Source) {
	t.Helper()
	if r.began.IsZero() {
		r.began = time.Now()
	}

	scraped := scrape(t, source)
	for series, value := range scraped {
		if strings.Contains(series, "_timestamp_seconds") { // promtool's clock starts in 1970
			seconds, _ := strconv.ParseInt(value, 10, 64)
			scraped[series] = strconv.FormatInt(seconds-r.began.Unix(), 10)
		}
	}
	r.scrapes = append(r.scrapes, scraped)
}

// run records the mount n times, and lets step pass after each.
func (r *recording) run(m *mounttest.Mount, n int, step time.Duration) {
	for range n {
		r.add(m)
		m.Advance(step)
	}
}

// input returns the recording as the elements of promtool's input_series.
func (r *recording) input() string {
	all := map[string]bool{}
	for _, scraped := range r.scrapes {
		for series := range scraped {
			all[series] = true
		}
	}

	var input strings.Builder
	for series := range all {
		values := make([]string, len(r.scrapes))
		for i, scraped := range r.scrapes {
			value, found := scraped[series]
			if !found {
				value = "stale"
			}
			values[i] = value
		}

		fmt.Fprintf(&input, "{series: '%s', values: '%s'},", series, strings.Join(values, " "))
	}
	return input.String()
}

// wantFiring checks for how many scrapes each alert fired, and that no other did. The keys of want are a name and a severity.
func (r *recording) wantFiring(t *testing.T, step time.Duration, want map[string]int) {
	t.Helper()
	var samples strings.Builder
	for alert, count := range want {
		name, severity, _ := strings.Cut(alert, " ")
		fmt.Fprintf(&samples, `{labels: '{alertname=%q,severity=%q}', value: %d},`, prefix+name, severity, count)
	}

	minutes := int(step.Minutes())
	testRules(t, fmt.Sprintf(firingTest, minutes, r.input(), (len(r.scrapes)-1)*minutes, &samples))
}

const firingTest = `
evaluation_interval: %[1]dm
tests:
  - interval: %[1]dm
    input_series: [%[2]s]
    promql_expr_test:
      - expr: sum by (alertname, severity) (count_over_time(ALERTS{alertstate="firing",severity!="none"}[1y]))
        eval_time: %[3]dm
        exp_samples: [%[4]s]
`

// Each story is recorded once a minute: 5 times before the change, and 30 times from its start.
func TestAlertsOfPlannedChange(t *testing.T) {
	t.Parallel()
	const changed = "Changed-Horse-2"
	refuse := func(m *mounttest.Mount) {
		m.ChangePassword(changed)
		m.Check()
	}

	for name, story := range map[string]struct {
		before   func(*mounttest.Mount)
		pause    time.Duration
		finished int // minutes until the integration is enabled, or 30
		want     map[string]int
	}{
		"finished":    {pause: time.Hour, finished: 14},
		"abandoned":   {pause: time.Hour, finished: 30, want: map[string]int{"AccountDisabled critical": 15}},
		"short pause": {pause: 10 * time.Minute, finished: 30, want: map[string]int{"AccountDisabled critical": 20}},
		"not paused":  {finished: 30, want: map[string]int{"AccountDisabled critical": 30}},
		"repair":      {before: refuse, pause: time.Hour, finished: 25, want: map[string]int{"LoginRejected critical": 30}},
		"repair given up": {
			before:   refuse,
			pause:    20 * time.Minute,
			finished: 30,
			want:     map[string]int{"LoginRejected critical": 25, "AccountDisabled critical": 10},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r recording
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.Advance(time.Hour)
				if story.before != nil {
					story.before(m)
				}
				r.run(m, 5, time.Minute)

				m.Patch("integrations/gl", map[string]any{
					"disabled":     true,
					"paused_until": mounttest.FormatTime(time.Now().Add(story.pause)),
					"pause_reason": "a change",
				})
				r.run(m, story.finished, time.Minute)

				m.ChangePassword(changed)
				m.Patch("integrations/gl", map[string]any{"password": changed, "disabled": false, "paused_until": nil})
				r.run(m, 30-story.finished, time.Minute)
			})

			r.wantFiring(t, time.Minute, story.want)
		})
	}
}

// The last 20 days of a directory's password are recorded twice a day. The warning begins 14 days ahead, and waits for one scrape.
func TestDirectoryExpiryIsOneAlert(t *testing.T) {
	t.Parallel()
	const step = 12 * time.Hour
	for name, story := range map[string]struct {
		policy map[string]any
		want   map[string]int
	}{
		"no schedule": {
			policy: map[string]any{"check_period": "1d"},
			want:   map[string]int{"DirectoryPasswordExpiring warning": 21, "DirectoryPasswordExpiring critical": 6},
		},
		"rotation two days ahead": {policy: map[string]any{"rotate_before_expiry": "2d"}},
		"rotation on the last day": {
			policy: map[string]any{"rotate_before_expiry": "12h"},
			want:   map[string]int{"DirectoryPasswordExpiring critical": 1},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r recording
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				set := time.Now().Add(-70*account.Day - step/2)
				m.Put("policies/own", story.policy)
				m.Put("directories/pod", m.FusionFields(map[string]any{
					"policy":            "own",
					"password_set_time": mounttest.FormatTime(set),
				}))
				m.Write(map[string]any{"directory": "pod", "password_set_time": mounttest.FormatTime(time.Now().Add(-time.Hour))})
				r.run(m, 40, step)
			})

			r.wantFiring(t, step, story.want)
		})
	}
}

// The problem is recorded for 5 minutes, and the wait after it for 20.
func TestWaitAfterUnlockKeepsItsAlert(t *testing.T) {
	t.Parallel()
	for alert, block := range map[string]func(m *mounttest.Mount, blocked bool){
		"AccountLocked critical": func(m *mounttest.Mount, blocked bool) {
			if blocked {
				m.FailLogins(mounttest.User, oraclesim.DefaultLockThreshold)
			} else {
				mounttest.Must(m.T, m.Sim.Pod().Unlock(mounttest.User))
			}
		},
		"AccountDisabled critical": func(m *mounttest.Mount, blocked bool) {
			if blocked {
				mounttest.Must(m.T, m.Sim.Pod().Disable(mounttest.User))
			} else {
				mounttest.Must(m.T, m.Sim.Pod().Enable(mounttest.User))
			}
		},
	} {
		t.Run(alert, func(t *testing.T) {
			t.Parallel()
			var r recording
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				m.AddDirectories("domain")
				block(m, true)
				m.Check()
				r.run(m, 5, time.Minute)

				block(m, false)
				m.Check()
				r.run(m, 20, time.Minute)

				m.Advance(time.Hour)
				r.run(m, 5, time.Minute)
			})

			r.wantFiring(t, time.Minute, map[string]int{alert: 25})
		})
	}
}

// A check meets each fault at its start. A fault that lasts is recorded for 25 minutes.
func TestAlertsOfUnreachableParts(t *testing.T) {
	t.Parallel()
	withDirectory := func(m *mounttest.Mount) { m.AddDirectories("fusion") }
	withSigner := func(m *mounttest.Mount) {
		m.AddSigner(nil)
		m.Write(map[string]any{"signer": "fin"})
		m.Read("token/gl")
	}
	pod := mounttest.Unavailable
	directory := pod
	directory.Path = "/hcmRestApi/"
	domain := pod
	domain.Domain = true

	for name, story := range map[string]struct {
		install func(*mounttest.Mount)
		fault   oraclesim.Fault
		minutes int
		want    map[string]int
	}{
		"short fault of a signer":      {withSigner, domain, 2, nil},
		"lasting fault of a signer":    {withSigner, domain, 25, map[string]int{"SignerFailing critical": 18}},
		"short fault of a directory":   {withDirectory, directory, 2, nil},
		"lasting fault of a directory": {withDirectory, directory, 25, map[string]int{"DirectoryTrouble warning": 10}},
		"start of the pod's outage":    {withDirectory, pod, 25, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r recording
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				story.install(m)
				m.Advance(2 * time.Hour)
				r.run(m, 3, time.Minute)

				mounttest.Must(m.T, m.Sim.Pod().Inject(story.fault))
				m.Check()
				r.run(m, story.minutes, time.Minute)

				m.Sim.Pod().ClearFaults()
				r.run(m, 25-story.minutes, time.Minute)
			})

			r.wantFiring(t, time.Minute, story.want)
		})
	}
}

// The identity domain fails for eight hours, which are recorded every 20 minutes. The directory's alert waits for one scrape.
func TestOutageOfDomainIsOneAlertForWatchedUsers(t *testing.T) {
	t.Parallel()
	const step = 20 * time.Minute
	outage := mounttest.Unavailable
	outage.Domain = true

	var r recording
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		m.Put("directories/domain", m.DomainFields(map[string]any{"allowed_server_hosts": oracle.Host(m.Sim.URL())}))
		m.Put("integrations/vendor", map[string]any{"server_url": m.Sim.URL(), "username": mounttest.StandbyUser, "directory": "domain", "watch_only": true})
		r.run(m, 1, step)

		mounttest.Must(m.T, m.Sim.Pod().Inject(outage))
		m.Put("check/vendor", nil)
		r.run(m, 24, step)
	})

	r.wantFiring(t, step, map[string]int{"DirectoryTrouble warning": 23})
}

func TestDashboardShowsTheStartOfAnOutage(t *testing.T) {
	t.Parallel()
	var r recording
	mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		r.run(m, 1, time.Minute)
		mounttest.Must(m.T, m.Sim.Pod().Inject(mounttest.Unavailable))
		m.Check()
		r.run(m, 1, time.Minute)
	})

	testRules(t, fmt.Sprintf(problemsTest, r.input(), panelQuery(t, "Problems")))
}

const problemsTest = `
tests:
  - interval: 1m
    input_series: [%s]
    promql_expr_test:
      - {expr: %[2]q, eval_time: 0m, exp_samples: []}
      - {expr: %[2]q, eval_time: 1m, exp_samples: [{labels: '{mount="m",name="gl",state="last check failed"}', value: 0}]}
`
