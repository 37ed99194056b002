package backend_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

const anyResource = "/fscmRestApi/resources/"

// behindGateway runs a test for each form of a gateway's 403. The function forbid injects that response where the fault says.
func behindGateway(t *testing.T, name string, test func(m *mounttest.Mount, forbid func(oraclesim.Fault))) {
	t.Helper()
	for _, form := range []oraclesim.BodyForm{"html", "empty"} {
		t.Run(name+"/"+string(form), func(t *testing.T) {
			t.Parallel()
			mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
				test(m, func(f oraclesim.Fault) {
					f.Kind = oraclesim.FaultStatus
					f.Status = http.StatusForbidden
					f.Body = form
					mounttest.Must(m.T, m.Sim.Pod().Inject(f))
				})
			})
		})
	}
}

func wantFaultsMet(m *mounttest.Mount) {
	m.T.Helper()
	if left := m.Sim.Pod().Faults(); len(left) > 0 {
		m.T.Errorf("no request has met the faults %v", left)
	}
}

func TestLasting403OfTheMainResourceLimitsTheModule(t *testing.T) {
	t.Parallel()
	behindGateway(t, "", func(m *mounttest.Mount, forbid func(oraclesim.Fault)) {
		forbid(oraclesim.Fault{Path: anyResource + "11.13.18.05/invoices"})

		m.Patch("integrations/gl", map[string]any{"modules": "AP"})
		m.CheckAndAssert("with the main resource", map[string]any{"state": "limited", "reason": "module_error"})

		m.Patch("integrations/gl", map[string]any{"probes": map[string]any{"AP": "latest/payablesPayments?limit=1"}})
		m.CheckAndAssert("with another probe", map[string]any{"state": "ok"})
	})
}

func TestWriteThatGetsOnly403sNamesPrivilegeAndFirewall(t *testing.T) {
	t.Parallel()
	behindGateway(t, "", func(m *mounttest.Mount, forbid func(oraclesim.Fault)) {
		forbid(oraclesim.Fault{Path: anyResource})

		if got := patchGL(m, "modules", "AP"); !strings.Contains(got, "privilege") || !strings.Contains(got, "firewall") {
			m.T.Errorf("the error is %q, want advice on the privilege and a firewall", got)
		}
	})
}

func TestStray403FailsNoRequest(t *testing.T) {
	t.Parallel()
	pair := map[string]any{"standby_username": mounttest.StandbyUser, "standby_password": mounttest.StandbyPassword}
	stray := oraclesim.Fault{Path: anyResource, Count: 1}
	ofStandby := oraclesim.Fault{Path: anyResource, Count: 1, User: mounttest.StandbyUser}
	ofDomain := oraclesim.Fault{Domain: true, Path: "/oauth2", Count: 1}

	for name, tt := range map[string]struct {
		prepare map[string]any
		fault   oraclesim.Fault
		path    string
		fields  map[string]any
		want    map[string]any
	}{
		"a check":               {fault: stray, path: "check/gl"},
		"a check of one probe":  {prepare: map[string]any{"modules": "FA"}, fault: stray, path: "check/gl"},
		"a write":               {fault: stray, path: "integrations/gl", fields: map[string]any{"modules": "AP"}},
		"a check of a standby":  {prepare: pair, fault: ofStandby, path: "check/gl"},
		"a swap":                {prepare: pair, fault: ofStandby, path: "rotate/gl", want: map[string]any{"username": mounttest.StandbyUser}},
		"a check of the signer": {prepare: map[string]any{"signer": "fin"}, fault: ofDomain, path: "signers/fin/check", want: map[string]any{"state": "ok"}},
		"a rotation's ping":     {fault: stray, path: "rotate/gl", want: map[string]any{"rotated": true}},
		"a rotation's look-up": {
			fault: oraclesim.Fault{Domain: true, Path: "/admin/v1/Users", Count: 1},
			path:  "rotate/gl",
			want:  map[string]any{"rotated": true},
		},
		"a retirement": {
			prepare: map[string]any{"signer": "fin"},
			fault:   stray,
			path:    "retire/gl",
			fields:  map[string]any{"force": true},
			want:    map[string]any{"result": "retired"},
		},
	} {
		behindGateway(t, name, func(m *mounttest.Mount, forbid func(oraclesim.Fault)) {
			addDomain(m)
			m.AddSigner(nil)
			m.Patch("integrations/gl", tt.prepare)
			m.Advance(10 * time.Minute)
			forbid(tt.fault)

			answer := m.Put(tt.path, tt.fields)

			mounttest.AssertFields(m.T, "the answer", answer.Data, tt.want)
			mounttest.AssertFields(m.T, "the status", m.Read("status/gl"), map[string]any{"severity": "ok", "consecutive_failures": 0})
			wantFaultsMet(m)
		})
	}
}

func TestStray403FailsNoWriteOfADirectory(t *testing.T) {
	t.Parallel()
	for path, kind := range map[string]string{"/hcmRestApi": "fusion", "/oauth2": "identity_domain", "/admin": "identity_domain"} {
		behindGateway(t, path, func(m *mounttest.Mount, forbid func(oraclesim.Fault)) {
			forbid(oraclesim.Fault{Domain: kind == "identity_domain", Path: path, Count: 1})

			m.Put("directories/idm", m.DirectoryKinds()[kind])

			mounttest.AssertFields(m.T, "the directory", m.Read("directories/idm"), map[string]any{"state": "ok"})
			wantFaultsMet(m)
		})
	}
}

func TestLasting403OfTheTokenEndpointIsAnOutage(t *testing.T) {
	t.Parallel()
	behindGateway(t, "", func(m *mounttest.Mount, forbid func(oraclesim.Fault)) {
		m.AddSigner(nil)
		m.Patch("integrations/gl", map[string]any{"signer": "fin"})
		m.Advance(10 * time.Minute)
		forbid(oraclesim.Fault{Domain: true, Path: "/oauth2"})

		said(m, logical.UpdateOperation, "signers/fin/check", nil)

		mounttest.AssertFields(m.T, "the signer", m.Read("signers/fin"), map[string]any{"state": "unreachable"})
	})
}

func TestUnconfirmedRotationNamesTheResponse(t *testing.T) {
	t.Parallel()
	for kind, fault := range map[string]oraclesim.Fault{
		"identity_domain": {Domain: true, Method: http.MethodPut, Status: http.StatusForbidden, Body: "html"},
		"fusion":          {Method: http.MethodPatch, Status: http.StatusInternalServerError, Body: "adf_json"},
	} {
		mounttest.InFakeTime(t, oraclesim.Switches{}, func(m *mounttest.Mount) {
			m.Put("directories/idm", m.DirectoryKinds()[kind])
			m.Patch("integrations/gl", map[string]any{"directory": "idm"})
			fault.Kind = oraclesim.FaultStatus
			mounttest.Must(m.T, m.Sim.Pod().Inject(fault))

			warnings := fmt.Sprint(m.Put("rotate/gl", nil).Warnings)
			m.Advance(20 * time.Minute)
			lastError := fmt.Sprint(m.Read("status/gl")["last_rotation_error"])

			want := fmt.Sprint("HTTP ", fault.Status)
			if !strings.Contains(warnings, want) || !strings.HasPrefix(lastError, "not_applied") || !strings.Contains(lastError, want) {
				m.T.Errorf("%s: got the warnings %s and the error %q, want %s in both", kind, warnings, lastError, want)
			}
		})
	}
}
