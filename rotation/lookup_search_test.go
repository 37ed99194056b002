package rotation_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// searches counts the requests for several users.
func searches(m *mounttest.Mount) int {
	return m.CountRequests(func(r oraclesim.Request) bool { return strings.Contains(r.Query, "%20or%20") })
}

func wantState(m *mounttest.Mount, name, state string) {
	m.T.Helper()
	mounttest.AssertFields(m.T, name, m.Read("status/"+name), fields{"state": state})
}

// changeSearches lets change alter the result of each search, as a domain might.
func changeSearches(m *mounttest.Mount, change func(names []string, search *oracle.UserSearchResult)) {
	m.Client.After(func(call *mounttest.Call) { change(call.Usernames, &call.Search) }, mounttest.CallSearch)
}

func TestRoundSearchesForTwentyFiveNames(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 59)
		m.Advance(10 * time.Minute)
		if lookups(m) != 3*10 || searches(m) != 3*10 {
			t.Errorf("%d requests with %d searches in ten minutes, want three searches a minute for 60 accounts", lookups(m), searches(m))
		}

		mounttest.Must(t, m.Sim.Pod().Lock("API_30"))
		mounttest.Must(t, m.Sim.Pod().Disable(mounttest.User))
		m.Advance(round)
		wantState(m, "API_30", "locked")
		wantStatus(m, "after a round", fields{"reason": "inactive"})
		wantState(m, "API_31", "ok")
		if n := requestsTo(m, "/fscmRestApi"); n != 0 {
			t.Errorf("%d requests to the pod", n)
		}
	})
}

func TestSearchHasUsersOfOneDirectoryThatItPermits(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 6)
		second := oraclesim.Client{ID: "second", Secret: mounttest.ClientKey}
		mounttest.Must(t, m.Sim.Pod().Domain.AddClient(second))
		m.Put("directories/second", m.DomainFields(fields{"client_id": second.ID}))
		for _, name := range []string{"API_1", "API_3"} {
			m.Put("integrations/"+name, fields{"directory": "second"})
		}
		m.Put("directories/idm", fields{"allowed_usernames": "API_0,API_4,API_5," + mounttest.User, "force": true})

		var asked []string
		m.Client.After(func(call *mounttest.Call) {
			asked = append(asked, fmt.Sprint(call.Directory.Login.Username, call.Usernames))
		}, mounttest.CallSearch)
		m.Advance(time.Minute)
		slices.Sort(asked)
		want := []string{"second[API_1 API_3]", mounttest.ClientID + "[API_0 API_4 API_5 " + mounttest.User + "]"}
		slices.Sort(want)
		if !slices.Equal(slices.Compact(asked), want) {
			t.Errorf("searches for %q, want %q", asked, want)
		}
	})
}

func TestPermissionThatEndsDuringRoundStopsSearch(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 2)
		throttle(m, 1)
		beginRound(m)
		m.Advance(time.Second)
		m.Put("directories/idm", fields{"allowed_usernames": "API_0," + mounttest.User, "force": true})
		m.Sim.Pod().ResetLogs()
		m.Advance(round)

		if n := m.CountRequests(func(r oraclesim.Request) bool { return strings.Contains(r.Query, "API_1") }); n != 0 || searches(m) == 0 {
			t.Errorf("%d of %d searches asked for a user whom the directory may not look up", n, searches(m))
		}
	})
}

// throttle lets the domain answer the next requests with 429.
func throttle(m *mounttest.Mount, requests int) {
	m.T.Helper()
	mounttest.Must(m.T, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 429, Domain: true, Count: requests}))
}

func TestThrottledSearchLeadsToNoSingleLookup(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 2)
		throttle(m, 3)
		beginRound(m)
		m.Advance(3 * time.Minute)
		if lookups(m) != searches(m) {
			t.Errorf("%d single lookups after searches that got 429", lookups(m)-searches(m))
		}
	})
}

func TestStartRepeatsSearchAfterOutage(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 2)
		m.Put("config", fields{"lookup_period": 0})
		mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: 503, Domain: true}))
		restoreAfter(m, mounttest.User, time.Minute)
		m.Advance(time.Minute)
		m.Sim.Pod().ClearFaults()
		m.Advance(2 * time.Minute)
		wantStatus(m, "after the outage", fields{"reason": "password_set_elsewhere"})
	})
}

func TestRoundEndsShortOutageThatCheckHasReported(t *testing.T) {
	t.Parallel()
	for status, state := range map[int]string{http.StatusServiceUnavailable: "unreachable", http.StatusForbidden: "forbidden"} {
		withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			mounttest.Must(t, m.Sim.Pod().Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: status, Domain: true}))
			m.Check()
			m.Advance(round)
			mounttest.AssertFields(t, "after a check", m.Read("directories/idm"), fields{"state": state})
			m.Sim.Pod().ClearFaults()
			m.Advance(round)
			mounttest.AssertFields(t, "after the outage", m.Read("directories/idm"), fields{"state": "ok"})
		})
	}
}

func TestSearchProvesNoDeletion(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 9)
		changeSearches(m, func(names []string, search *oracle.UserSearchResult) {
			if len(names) > 1 {
				search.Users[slices.Index(names, mounttest.User)] = oracle.UserStatus{}
			}
		})
		m.Advance(3 * time.Minute)
		if checks(m) != 0 || searches(m) != 3 || lookups(m) != 3+3 {
			t.Errorf("%d checks, %d searches and %d requests in three rounds that left one user out", checks(m), searches(m), lookups(m))
		}

		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round)
		wantState(m, "gl", "locked")
	})
}

func TestRoundFindsDeletedUsersAtFullPace(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 2)
		for _, name := range []string{"API_0", "API_1"} {
			mounttest.Must(t, m.Sim.Pod().RemoveUser(name))
		}
		m.Advance(round)
		mounttest.AssertFields(t, "after a round", m.Read("status/API_1"), fields{"reason": "no_such_user"})

		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round)
		wantState(m, "gl", "locked")
	})
}

func TestDomainThatCannotSearchGetsSingleLookupsEveryFiveMinutes(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*mounttest.Mount){
		"refuses or":         func(m *mounttest.Mount) { setSwitches(m, oraclesim.Switches{DomainRefusesOr: true}) },
		"ignores the filter": func(m *mounttest.Mount) { setSwitches(m, oraclesim.Switches{DomainIgnoresFilterWithOr: true}) },
		"reads one term": func(m *mounttest.Mount) {
			changeSearches(m, func(names []string, search *oracle.UserSearchResult) {
				if len(names) > 1 {
					clear(search.Users[1:])
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addUsers(m, 19)
				spoil(m)
				mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
				beginRound(m)
				m.Advance(5 * time.Second)
				wantState(m, "gl", "locked")

				m.Sim.Pod().ResetLogs()
				m.Advance(4*time.Minute + 55*time.Second)
				if lookups(m) != 0 {
					t.Errorf("%d requests within five minutes of the round's end", lookups(m))
				}
				m.Advance(10 * time.Second)
				if searches(m) == 0 || lookups(m)-searches(m) < 19 {
					t.Errorf("the next round sent %d searches and %d requests, want a search and then each name", searches(m), lookups(m))
				}
				mounttest.AssertFields(t, "the directory", m.Read("directories/idm"), fields{"state": "ok"})

				setSwitches(m, oraclesim.Switches{})
				m.Client.SetHook(nil)
				m.Advance(5 * time.Minute)
				wantFullPace(m)
			})
		})
	}
}

func TestRoundStopsSearchingOnceSearchesFail(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{DomainRefusesOr: true}, func(m *mounttest.Mount) {
		addUsers(m, 299)
		beginRound(m)
		m.Advance(time.Minute)
		if singles := lookups(m) - searches(m); searches(m) > 2*8 || singles < 300 {
			t.Errorf("%d searches and %d single lookups for 300 accounts", searches(m), singles)
		}
	})
}

// wantFullPace asserts that one search a minute covers all accounts.
func wantFullPace(m *mounttest.Mount) {
	m.T.Helper()
	m.Sim.Pod().ResetLogs()
	m.Advance(3 * time.Minute)
	if searches(m) != 3 || lookups(m) != 3 {
		m.T.Errorf("%d searches and %d requests in three minutes, want one search a minute", searches(m), lookups(m))
	}
}

// The outage ends after each request of a round in turn. One of these ends lies between a search and the request for one name.
func TestShortOutageLeavesRoundsAtFullPace(t *testing.T) {
	t.Parallel()
	for _, fault := range []oraclesim.Fault{
		{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable},
		{Kind: oraclesim.FaultMaintenancePage},
		{Kind: oraclesim.FaultReset},
		{Kind: oraclesim.FaultHang},
	} {
		for failures := 1; failures <= 4; failures++ {
			withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				addUsers(m, 19)
				fault.Domain = true
				fault.Count = failures
				mounttest.Must(t, m.Sim.Pod().Inject(fault))
				for range 2 * 60 {
					m.Advance(time.Second)
					mounttest.AssertFields(t, fmt.Sprint(fault.Kind, failures), m.Read("directories/idm"), fields{"state": "ok"})
				}

				m.Advance(30 * time.Second)
				if lookups(m) > failures+3 {
					t.Errorf("%d requests in two rounds with %d failures of the kind %s", lookups(m), failures, fault.Kind)
				}
				wantFullPace(m)
			})
		}
	}
}

func TestOneFailingUserHidesNoOther(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 19)
		changeSearches(m, func(names []string, search *oracle.UserSearchResult) {
			if slices.Contains(names, "API_0") {
				*search = oracle.UserSearchResult{Answer: oracle.Answer{Outcome: oracle.Unavailable, Delivery: oracle.Answered, HTTPStatus: 500}}
			}
		})

		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(20 * time.Minute)
		wantState(m, "gl", "locked")
		mounttest.AssertFields(t, "the directory", m.Read("directories/idm"), fields{"state": "ok"})
	})
}

func TestPeriodCountsFromStartOfRoundAndRoundsDoNotOverlap(t *testing.T) {
	t.Parallel()
	for delay, want := range map[time.Duration]int{7 * time.Second: 10, 100 * time.Second: 6} {
		withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			var begun, running atomic.Int32
			beginRound(m)
			m.Advance(time.Minute - time.Second)

			m.Client.After(func(*mounttest.Call) {
				begun.Add(1)
				if running.Add(1) > 1 {
					t.Error("two rounds overlap")
				}
				time.Sleep(delay)
				running.Add(-1)
			}, mounttest.CallSearch)

			m.Advance(10 * time.Minute)
			if int(begun.Load()) != want {
				t.Errorf("%d rounds of %s began in ten minutes, want %d", begun.Load(), delay, want)
			}

			m.Client.SetHook(nil)
			m.Advance(delay)
		})
	}
}

func TestChecksOfManyChangesKeepThePace(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
		addUsers(m, 24)
		beginRound(m)
		m.Advance(time.Minute - time.Second)
		for n := range 24 {
			mounttest.Must(t, m.Sim.Pod().Lock(fmt.Sprint("API_", n)))
		}

		m.Advance(2 * time.Second)
		if checks(m) == 0 || checks(m) > 4 {
			t.Errorf("%d checks in the first second", checks(m))
		}

		m.Advance(15 * time.Second)
		wantState(m, "API_9", "locked")
	})
}

func TestRoundsWorkWithTokensThatExpireAtOnce(t *testing.T) {
	t.Parallel()
	withDomain(t, oraclesim.Switches{TokenLifetime: time.Minute}, func(m *mounttest.Mount) {
		addUsers(m, 3)
		m.Advance(5 * time.Minute)
		mounttest.Must(t, m.Sim.Pod().Lock(mounttest.User))
		m.Advance(round)
		wantState(m, "gl", "locked")
	})
}
