//go:build sim

package main

import (
	"net/http"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
)

// withConnector runs test on a site whose integration api_a follows rotations, and whose api_copy has auto_rotate=false.
func withConnector(t *testing.T, test func(domainSite)) {
	t.Parallel()
	onDomainSite(t, []string{"API_A", "API_COPY"}, func(s domainSite) {
		s.connect("idm")
		s.want(s.importOf("username,password", "API_A,PASSWORD", "API_COPY,PASSWORD"), 0)
		s.want("set api_a auto_rotate=true", 0)
		s.Pass(time.Minute)
		test(s)
	})
}

func TestWiderSelectionSkipsRotationOff(t *testing.T) {
	withConnector(t, func(s domainSite) {
		const set, byName = "set --mount oracle-financials api_copy auto_rotate=true", "rotate --mount oracle-financials api_copy"

		s.want("rotate api_* --dry-run", 1, "api_a planned", "api_copy skipped", set, byName)
		s.want("rotate api_* --yes", 1, "api_a done", "api_copy skipped", set, byName)
		s.want("rotate --all --yes", 1, "api_a unchanged", "api_copy skipped")
		s.want("set api_copy disabled=true", 0)
		s.want("rotate --directory idm --yes", 1, "api_copy skipped")
		if !s.Pod.HasPassword("API_COPY", domainPassword) {
			s.t.Error("the copy's password has ended")
		}

		s.want(set+" disabled=false", 0)
		s.want("rotate api_* --yes", 0, "api_copy done")
	})
}

func TestExactNameRotatesDespiteRotationOff(t *testing.T) {
	withConnector(t, func(s domainSite) {
		s.want("rotate api_* api_copy --yes", 0, "2 done")
		s.want("rotate api_* --yes", 0, "2 unchanged")

		s.Pass(time.Minute)
		s.want("rotate api_* --before now --yes", 1, "api_copy skipped")
		s.want("rotate api_copy --yes", 0, "rotated;")
		s.want("replace api_* --before now --yes", 0, "2 done")
	})
}

func TestWiderSelectionFinishesRotationDespiteRotationOff(t *testing.T) {
	withConnector(t, func(s domainSite) {
		must(s.t, s.Pod.Inject(oraclesim.Fault{Kind: oraclesim.FaultStatus, Status: http.StatusServiceUnavailable, User: "API_COPY"}))
		s.write("rotate/api_copy", map[string]any{"force": true})
		if phase := s.field("status/api_copy", "rotation_phase"); phase == "idle" {
			s.t.Fatal("the rotation is not open")
		}
		s.Pod.ClearFaults()

		s.want("rotate api_c* --dry-run", 0, "api_copy planned")
		s.want("rotate api_c* --yes", 0, "api_copy done")

		s.wantField("status/api_copy", "credential_version", "2")
	})
}

func TestRepeatedCommandKeepsThePasswordOfAPairsCopy(t *testing.T) {
	t.Parallel()
	onDomainSite(t, []string{"API_A", "API_B"}, func(s domainSite) {
		s.connect("idm")
		s.want(s.importOf("username,password,standby_username,standby_password", "API_A,PASSWORD,API_B,PASSWORD"), 0)
		s.Pass(time.Minute)
		s.want("rotate api_* --yes", 2, "api_a skipped", "rotate/api_a cas=1")

		s.want("rotate api_a --yes", 0, "rotated;")
		s.Pass(2 * time.Hour)
		s.want("rotate api_a --yes", 3, "rotate/api_a cas=2")
		if !s.Pod.HasPassword("API_A", domainPassword) {
			s.t.Error("the copy's password has ended")
		}

		s.want("rotate api_a --before now --yes", 0, "api_a done")
	})
}
