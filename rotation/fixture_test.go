package rotation_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/oraclesim"
)

type fields = map[string]any

const write = logical.UpdateOperation

// The modes of a fixture: whose password can be rotated, and who sets it.
const (
	fusion = mounttest.ThroughFusion
	domain = mounttest.ThroughDomain
	self   = mounttest.SelfManaged
	pair   = mounttest.AsPair

	none          mounttest.RotationMode = "no directory"
	domainPair    mounttest.RotationMode = "domain pair"
	directoryUser mounttest.RotationMode = "directory user" // the own user of a Fusion directory, not that of an integration
)

func usesDomain(mode mounttest.RotationMode) bool { return mode == domain || mode == domainPair }

func isPair(mode mounttest.RotationMode) bool { return mode == pair || mode == domainPair }

// A fixture is a mount in fake time with one entry under test: the integration gl, or the directory idm. Tests refer to passwords by
// name: "old" is the initial one ("old2" for a standby), and "new1", "new2", … are generated.
//
// Tests of checks get a fixture from runCheck, those of rotations from runRotation, and those of settling from runTraced.
type fixture struct {
	*mounttest.Mount
	t       *testing.T // unlike Mount.T, it may be read while another process starts
	pod     *oraclesim.Pod
	storage *mounttest.Storage
	log     strings.Builder
	mode    mounttest.RotationMode
	user    string // the user whose password the next rotation changes
	key     string // the entry's storage key
	policy  string // the name of the entry's policy

	mu    sync.Mutex
	names map[string]string // names by password
	drawn int               // generated passwords that have a name
}

// A step is an action in a table of test cases.
type step = func(*fixture)

// newFixture returns a fixture without entries. The caller must be in a synctest bubble.
func newFixture(t *testing.T, mode mounttest.RotationMode, switches oraclesim.Switches) *fixture {
	t.Helper()
	f := &fixture{
		t: t, storage: mounttest.NewStorage(nil, nil), mode: mode, user: mounttest.User, key: "integration/gl", policy: "default",
		names: map[string]string{mounttest.Password: "old", mounttest.StandbyPassword: "old2"},
	}
	f.Mount = mounttest.NewRunningMount(t, switches, f.storage)
	f.pod = f.Sim.Pod()
	if isPair(mode) {
		f.user = mounttest.StandbyUser
	}

	if mode == directoryUser {
		f.user = mounttest.AdminUser
		f.key = "directory/idm"
		f.names = map[string]string{mounttest.AdminSecret: "old"}
	}
	return f
}

// configure writes the entries of the fixture's mode.
func (f *fixture) configure() {
	directory := f.FusionFields(nil)
	if usesDomain(f.mode) {
		directory = f.DomainFields(nil)
	}
	entry := fields{"policy": f.policy}
	if isPair(f.mode) {
		entry["standby_username"] = mounttest.StandbyUser
		entry["standby_password"] = mounttest.StandbyPassword
	}

	switch f.mode {
	case none:
		f.Write(entry)
	case self:
		f.must(f.pod.SetIdentityAdmin(f.user, true))
		f.Write(entry, fields{"self_managed": true, "accept_broad_privilege": true})
	case directoryUser:
		f.Put("directories/idm", mounttest.Merge(directory, entry))
	default:
		f.Put("directories/idm", directory)
		f.Write(entry, fields{"directory": "idm"})
	}
}

// each runs test as a parallel subtest for every case.
func each[T any](t *testing.T, cases map[string]T, test func(*testing.T, T)) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, c)
		})
	}
}

func (f *fixture) must(err error) {
	f.t.Helper()
	mounttest.Must(f.t, err)
}

// path returns the entry's path for "status", "rotate" or "reconcile".
func (f *fixture) path(noun string) string {
	switch {
	case f.mode != directoryUser:
		return noun + "/gl"
	case noun == "status":
		return "directories/idm"
	}
	return "directories/idm/" + noun
}

func (f *fixture) setPolicy(policy fields) { f.Put("policies/"+f.policy, policy) }

// The faults that the tests use, besides mounttest.Unavailable.
var (
	lostRequest = oraclesim.Fault{Kind: oraclesim.FaultReset}
	lostReply   = oraclesim.Fault{Kind: oraclesim.FaultLostReply}
)

// failChanges injects a fault into every request that sets a password.
func (f *fixture) failChanges(fault oraclesim.Fault) {
	fault.Method = "PATCH"
	fault.Path = "/hcmRestApi/scim"
	if usesDomain(f.mode) {
		fault.Domain = true
		fault.Method = "PUT"
		fault.Path = "/admin/v1/UserPasswordChanger"
	}
	f.must(f.pod.Inject(fault))
}
