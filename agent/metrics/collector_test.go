package metrics_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	dto "github.com/prometheus/client_model/go"

	"vault-plugin-secrets-oracle-financials/account"
	"vault-plugin-secrets-oracle-financials/agent/estate"
	"vault-plugin-secrets-oracle-financials/agent/metrics"
	"vault-plugin-secrets-oracle-financials/agent/notify"
)

// fakeSource is a metrics.Source with fixed data.
type fakeSource struct {
	mounts        []estate.Mount
	badReload     bool
	expiry        time.Time
	notifications []notify.DeliveryCount
	waiting       []notify.Backlog
	unstored      bool
}

func (s *fakeSource) Snapshot() estate.Snapshot             { return estate.Snapshot{Mounts: s.mounts} }
func (s *fakeSource) ReloadedOK() bool                      { return !s.badReload }
func (s *fakeSource) TokenExpiry() (time.Time, bool)        { return s.expiry, !s.expiry.IsZero() }
func (s *fakeSource) Notifications() []notify.DeliveryCount { return s.notifications }

func (s *fakeSource) Waiting() []notify.Backlog { return s.waiting }
func (s *fakeSource) Stored() bool              { return !s.unstored }

var build = metrics.BuildInfo{Version: "v1.2.3", Commit: "abcdef"}

func unixTime(seconds int64) *time.Time {
	t := time.Unix(seconds, 0)
	return &t
}

// fullStatus returns an integration with a value for every metric.
func fullStatus(name string) estate.Status {
	return estate.Status{
		Mount: "m", Name: name, State: account.StateExpiring, Expiry: unixTime(1), LastCheck: unixTime(2), LastSuccess: unixTime(3),
		NextCheck: unixTime(4), LastRotation: unixTime(5), NextRotation: unixTime(6), Held: true, Reason: account.ReasonExpiring,
		Modules: map[string]estate.ModuleFinding{"GL": {Result: "accessible"}, "AP": {Result: "empty"}, "AR": {Result: "forbidden"}},
		Access:  account.AccessBoth, Usage: estate.PasswordUsage{LastRead: unixTime(7)}, Severity: account.SeverityWarning,
	}
}

// signer returns a signer whose certificate expires at the Unix time ends.
func signer(name string, state account.SignerState, ends int64) estate.Signer {
	return estate.Signer{Name: name, State: state, RenewBefore: 100, Certificates: []estate.Certificate{{Phase: account.KeyCurrent, NotAfter: unixTime(ends)}}}
}

func up(path string, statuses ...estate.Status) estate.Mount {
	return estate.Mount{Path: path, Revision: "r-1", Up: true, Statuses: statuses}
}

// register returns a pedantic registry with a collector for s.
func register(t testing.TB, s metrics.Source) *prometheus.Registry {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	if err := registry.Register(metrics.New(s, build)); err != nil {
		t.Fatal(err)
	}
	return registry
}

// scrape returns the value of every series, keyed by its name without the prefix and its labels.
func scrape(t *testing.T, s metrics.Source) map[string]string {
	t.Helper()
	families, err := register(t, s).Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := map[string]string{}

	for _, family := range families {
		for _, metric := range family.GetMetric() {
			var labels []string
			for _, pair := range metric.GetLabel() {
				labels = append(labels, pair.GetName()+"="+pair.GetValue())
			}
			name := strings.TrimPrefix(family.GetName(), "oracle_financials_")
			series[name+"{"+strings.Join(labels, ",")+"}"] = fmt.Sprint(metric.GetGauge().GetValue() + metric.GetCounter().GetValue())
		}
	}
	return series
}

// expect checks that series contains want, and no other series whose key starts with prefix.
func expect(t *testing.T, series map[string]string, prefix string, want map[string]string) {
	t.Helper()
	for name, value := range want {
		if got, found := series[name]; got != value {
			t.Errorf("%s: got %q (there: %t), want %s", name, got, found, value)
		}
	}
	for name, value := range series {
		if _, wanted := want[name]; strings.HasPrefix(name, prefix) && !wanted {
			t.Errorf("%s %s should not be there", name, value)
		}
	}
}

func TestOnlyDisabledAndPausedIntegrationIsInPlannedChange(t *testing.T) {
	t.Parallel()
	later := new(time.Now().Add(time.Hour))
	series := scrape(t, &fakeSource{mounts: []estate.Mount{up("m",
		estate.Status{Name: "both", StateSince: unixTime(9), Disabled: true, PausedUntil: later},
		estate.Status{Name: "disabled", StateSince: unixTime(9), Disabled: true},
		estate.Status{Name: "paused", StateSince: unixTime(9), PausedUntil: later},
		estate.Status{Name: "ended", StateSince: unixTime(9), Disabled: true, PausedUntil: unixTime(10)},
	)}})
	expect(t, series, "credential_planned_change", map[string]string{"credential_planned_change_since_timestamp_seconds{mount=m,name=both}": "9"})
}

func TestScrapeHasEverySeries(t *testing.T) {
	t.Parallel()
	mount := up("team/m", fullStatus("gl.prod"))
	mount.Sweep.LagSeconds = 90

	mount.Directories = []estate.Directory{
		{Name: "prod", State: account.DirectoryRejected},
		{Name: "test", State: account.DirectoryOK, Reason: account.DirectoryReasonUnresolved},
		{Name: "old", State: account.DirectoryOK, Reason: account.DirectoryReasonRotationFailed},
	}

	mount.Signers = []estate.Signer{signer("fin", account.SignerRefused, 2000), {Name: "new", State: account.SignerUnproven}}
	mount.Signers[0].Severity, mount.Signers[1].Severity = account.SeverityCritical, account.SeverityUnknown
	mount.IntegrationCountByAccess, mount.PasswordLoginDeadline = map[account.AccessKind]int{account.AccessBoth: 1}, unixTime(8)

	series := scrape(t, &fakeSource{
		mounts: []estate.Mount{mount}, expiry: time.Unix(99, 0),
		notifications: []notify.DeliveryCount{{Receiver: "ops", Result: "delivered", Count: 7}, {Receiver: "ops", Result: "failed"}},
		waiting:       []notify.Backlog{{Receiver: "ops", Count: 3, Since: time.Unix(77, 0)}, {Receiver: "idle"}},
	})

	want := map[string]string{
		"credential_password_expiry_timestamp_seconds{mount=team/m,name=gl.prod}":               "1",
		"credential_last_check_timestamp_seconds{mount=team/m,name=gl.prod}":                    "2",
		"credential_last_success_timestamp_seconds{mount=team/m,name=gl.prod}":                  "3",
		"credential_next_check_timestamp_seconds{mount=team/m,name=gl.prod}":                    "4",
		"credential_last_rotation_timestamp_seconds{mount=team/m,name=gl.prod}":                 "5",
		"credential_rotation_due_timestamp_seconds{mount=team/m,name=gl.prod}":                  "6",
		"credential_held{mount=team/m,name=gl.prod}":                                            "1",
		"credential_severity{mount=team/m,name=gl.prod,severity=warning}":                       "1",
		"signer_severity{mount=team/m,severity=critical,signer=fin}":                            "1",
		"signer_severity{mount=team/m,severity=unknown,signer=new}":                             "1",
		"credential_reason{mount=team/m,name=gl.prod,reason=password_expiring}":                 "1",
		"credential_module_accessible{module=GL,mount=team/m,name=gl.prod}":                     "1",
		"credential_module_accessible{module=AP,mount=team/m,name=gl.prod}":                     "1",
		"credential_module_accessible{module=AR,mount=team/m,name=gl.prod}":                     "0",
		"credential_password_last_read_timestamp_seconds{mount=team/m,name=gl.prod}":            "7",
		"credential_needs_password{mount=team/m,name=gl.prod}":                                  "1",
		"credentials{access=password,mount=team/m}":                                             "0",
		"credentials{access=token,mount=team/m}":                                                "0",
		"credentials{access=none,mount=team/m}":                                                 "0",
		"credentials{access=both,mount=team/m}":                                                 "1",
		"password_end_timestamp_seconds{mount=team/m}":                                          "8",
		"signer_certificate_expiry_timestamp_seconds{mount=team/m,signer=fin}":                  "2000",
		"signer_certificate_due_timestamp_seconds{mount=team/m,signer=fin}":                     "1950",
		"sweep_lag_seconds{mount=team/m}":                                                       "90",
		"source_up{mount=team/m}":                                                               "1",
		"notifications_total{receiver=ops,result=delivered}":                                    "7",
		"notifications_total{receiver=ops,result=failed}":                                       "0",
		"notifications_pending{receiver=ops}":                                                   "3",
		"notifications_pending_since_timestamp_seconds{receiver=ops}":                           "77",
		"notifications_pending{receiver=idle}":                                                  "0",
		"notifications_stored{}":                                                                "1",
		"vault_token_expiry_timestamp_seconds{}":                                                "99",
		"config_last_reload_successful{}":                                                       "1",
		fmt.Sprintf("build_info{commit=abcdef,goversion=%s,version=v1.2.3}", runtime.Version()): "1",
	}

	for _, state := range account.States() {
		key := fmt.Sprintf("credential_state{mount=team/m,name=gl.prod,state=%s}", state)
		want[key] = map[bool]string{true: "1", false: "0"}[state == account.StateExpiring]
	}

	for _, state := range estate.DirectoryStates() {
		want[fmt.Sprintf("directory_state{directory=prod,mount=team/m,state=%s}", state)] = map[bool]string{true: "1", false: "0"}[state == "rejected"]
		want[fmt.Sprintf("directory_state{directory=test,mount=team/m,state=%s}", state)] = map[bool]string{true: "1", false: "0"}[state == "unresolved"]
		want[fmt.Sprintf("directory_state{directory=old,mount=team/m,state=%s}", state)] = map[bool]string{true: "1", false: "0"}[state == "rotation_failed"]
	}

	for _, state := range account.SignerStates() {
		want[fmt.Sprintf("signer_state{mount=team/m,signer=fin,state=%s}", state)] = map[bool]string{true: "1", false: "0"}[state == account.SignerRefused]
		want[fmt.Sprintf("signer_state{mount=team/m,signer=new,state=%s}", state)] = map[bool]string{true: "1", false: "0"}[state == account.SignerUnproven]
	}
	expect(t, series, "", want)
}

// A read from before the password was removed does not count.
func TestRemovedPasswordHasNoLastReadSeries(t *testing.T) {
	t.Parallel()
	status := fullStatus("a")
	status.Access = account.AccessToken
	expect(t, scrape(t, &fakeSource{mounts: []estate.Mount{up("m", status)}}), "credential_password_last_read", nil)
}

func TestOnlyCurrentStateSeriesIsOne(t *testing.T) {
	t.Parallel()
	for _, state := range append(account.States(), "of_a_newer_engine") {
		series := scrape(t, &fakeSource{mounts: []estate.Mount{up("m", estate.Status{Name: "a", State: state})}})
		want := map[string]string{}
		for _, other := range account.States() {
			want[fmt.Sprintf("credential_state{mount=m,name=a,state=%s}", other)] = map[bool]string{true: "1", false: "0"}[state == other]
		}
		expect(t, series, "credential_state", want)
	}
}

func TestUnknownValuesHaveNoSeries(t *testing.T) {
	t.Parallel()
	zero := &time.Time{}
	for name, status := range map[string]estate.Status{
		"never checked":    {Name: "a", State: account.StateUnchecked},
		"zero times":       {Name: "a", Expiry: zero, LastCheck: zero, LastSuccess: zero, NextCheck: zero, LastRotation: zero, NextRotation: zero},
		"empty module map": {Name: "a", Modules: map[string]estate.ModuleFinding{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			series := scrape(t, &fakeSource{mounts: []estate.Mount{up("m", status)}})
			for series := range series {
				if strings.Contains(series, "timestamp") || strings.Contains(series, "module") || strings.Contains(series, "notifications") {
					t.Errorf("%s should not be there", series)
				}
			}
		})
	}
}

func TestUnreadMountIsDownWithoutLag(t *testing.T) {
	t.Parallel()
	series := scrape(t, &fakeSource{
		mounts: []estate.Mount{{Path: "m", ReadFault: "sealed"}}, badReload: true, unstored: true,
		waiting: []notify.Backlog{{Receiver: "a"}},
	})
	expect(t, series, "notifications_stored", map[string]string{"notifications_stored{}": "0"})
	expect(t, series, "source_up", map[string]string{"source_up{mount=m}": "0"})
	expect(t, series, "sweep_lag", nil)
	expect(t, series, "config", map[string]string{"config_last_reload_successful{}": "0"})
}

func TestDownMountKeepsLastSeries(t *testing.T) {
	t.Parallel()
	s := &fakeSource{mounts: []estate.Mount{up("m", fullStatus("a"))}}
	before := scrape(t, s)
	s.mounts[0] = s.mounts[0].WithReadFault("gone")
	s.mounts[0].ReadAt = time.Now()

	after := scrape(t, s)
	expect(t, after, "source_up", map[string]string{"source_up{mount=m}": "0"})
	for name, value := range before {
		if strings.HasPrefix(name, "credential_") && after[name] != value {
			t.Errorf("%s was %s and is %q", name, value, after[name])
		}
	}
}

func TestDeletedIntegrationLeavesNextScrape(t *testing.T) {
	t.Parallel()
	s := &fakeSource{mounts: []estate.Mount{up("m", fullStatus("a"), fullStatus("b")), up("n", fullStatus("a"))}}
	registry := register(t, s)
	for _, step := range []struct {
		mounts []estate.Mount
		want   int
	}{{s.mounts, 3}, {[]estate.Mount{up("m", fullStatus("b")), up("n", fullStatus("a"))}, 2}, {[]estate.Mount{up("m", fullStatus("b"))}, 1}, {nil, 0}} {
		s.mounts = step.mounts
		for _, name := range []string{"held", "password_expiry_timestamp_seconds", "rotation_due_timestamp_seconds"} {
			if got, err := testutil.GatherAndCount(registry, "oracle_financials_credential_"+name); err != nil || got != step.want {
				t.Errorf("%s: got %d series and %v, want %d", name, got, err, step.want)
			}
		}
	}
}

func TestUnusualLabelValuesDoNotBreakScrape(t *testing.T) {
	t.Parallel()
	odd := []string{
		"a", "a\uFFFD", "quote\"brace{}", "new\nline", "back\\slash", "日本語", "", strings.Repeat("x", 5000),
	}
	var statuses []estate.Status

	for _, text := range odd {
		status := fullStatus(text)
		status.Modules = map[string]estate.ModuleFinding{text: {}}
		statuses = append(statuses, status)
	}

	series := scrape(t, &fakeSource{mounts: []estate.Mount{up("odd", statuses...), up("other", statuses...)}})

	held := map[string]string{}
	for _, mount := range []string{"odd", "other"} {
		for _, name := range odd {
			held[fmt.Sprintf("credential_held{mount=%s,name=%s}", mount, name)] = "1"
		}
	}

	expect(t, series, "credential_held", held)
}

func TestMetricsPassPrometheusLint(t *testing.T) {
	t.Parallel()
	s := &fakeSource{
		mounts: []estate.Mount{
			{
				Path: "m", Revision: "r-1", Up: true, Statuses: []estate.Status{fullStatus("a")},
				Directories: []estate.Directory{{Name: "d"}}, Signers: []estate.Signer{signer("fin", account.SignerOK, 900)},
				IntegrationCountByAccess: map[account.AccessKind]int{}, PasswordLoginDeadline: unixTime(9),
			},
		},
		expiry:        time.Unix(9, 0),
		notifications: []notify.DeliveryCount{{Receiver: "ops", Result: "delivered"}},
		waiting:       []notify.Backlog{{Receiver: "ops", Count: 1, Since: time.Unix(9, 0)}},
	}

	registry := register(t, s)
	problems, err := testutil.GatherAndLint(registry)
	if err != nil || len(problems) > 0 {
		t.Errorf("%v, %v", problems, err)
	}
}

// A scrape holds all its series at once. With a copy of the label pairs in each, four scrapes of a large mount exceed the shipped limit.
func TestSeriesShareTheirLabelPairs(t *testing.T) {
	t.Parallel()
	families, err := register(t, &fakeSource{mounts: []estate.Mount{up("m", fullStatus("ap"), fullStatus("gl"))}}).Gather()
	if err != nil {
		t.Fatal(err)
	}

	copies := map[*dto.LabelPair]bool{}
	pairs := map[string]bool{}
	for _, family := range families {
		for _, series := range family.GetMetric() {
			for _, pair := range series.GetLabel() {
				copies[pair] = true
				pairs[pair.GetName()+"="+pair.GetValue()] = true
			}
		}
	}

	if len(copies) != len(pairs) || !pairs["name=gl"] {
		t.Errorf("the scrape holds %d copies of these %d label pairs: %v", len(copies), len(pairs), pairs)
	}
}

func BenchmarkScrapeOfTenThousand(b *testing.B) {
	var statuses []estate.Status
	for i := range 10_000 {
		statuses = append(statuses, fullStatus(fmt.Sprintf("integration-%05d", i)))
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(metrics.New(&fakeSource{mounts: []estate.Mount{up("oracle-financials", statuses...)}}, build))
	b.ReportAllocs()

	for b.Loop() {
		if _, err := registry.Gather(); err != nil {
			b.Fatal(err)
		}
	}
}
