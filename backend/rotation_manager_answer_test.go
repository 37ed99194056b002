package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/helper/automatedrotationutil"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The rotation manager's error has a gRPC code and a text if it comes over the plugin's connection, and only a text within one
// process.
func TestManagerErrorIsClassifiedByCodeAndText(t *testing.T) {
	t.Parallel()
	community := automatedrotationutil.ErrRotationManagerUnsupported.Error()
	for name, tt := range map[string]struct {
		err     error
		written string // part of the warning when a schedule is written; empty for no warning
		dropped string // part of the warning when a job is dropped
	}{
		"it works": {nil, "", ""},
		"a Vault that does not know the call": {
			status.Error(codes.Unimplemented, "unknown method RegisterRotationJobWithResponse for service pb.SystemView"),
			"accepts no jobs from this plugin", "",
		},
		"the community edition": {
			status.Error(codes.Internal, "error registering rotation job: "+community),
			"accepts no jobs from this plugin", "",
		},
		"the community edition in one process": {
			fmt.Errorf("error registering rotation job: %s", community), "accepts no jobs from this plugin", "",
		},
		"a refusal": {
			status.Error(codes.Internal, "rotation policy not found"),
			"refused the schedule (rotation policy not found)", "did not delete its job for this policy (rotation policy not found)",
		},
		"a refusal in one process": {errors.New("rotation policy not found"), "(rotation policy not found)", "(rotation policy not found)"},
		"a connection that is broken": {
			status.Error(codes.Unavailable, "transport is closing"),
			"(transport is closing)", "(transport is closing)",
		},
		"no response in time": {
			status.Error(codes.DeadlineExceeded, "stream ended"),
			"did not respond within 3 seconds", "may still have a job",
		},
		"no response in time in one process": {
			fmt.Errorf("wait for its turn: %w", context.DeadlineExceeded), "did not respond within 3 seconds", "may still have a job",
		},
		"a manager that waited too long itself": {
			status.Error(codes.Internal, context.DeadlineExceeded.Error()), "did not respond within 3 seconds", "may still have a job",
		},
	} {
		for registers, want := range map[bool]string{true: tt.written, false: tt.dropped} {
			warning := managerWarning(registers, tt.err)
			if !strings.Contains(warning, want) || (want == "") != (warning == "") {
				t.Errorf("%s: warned with %q, want %q in it", name, warning, want)
			}
			if registers && warning != "" && !strings.Contains(warning, "The engine's own schedule rotates") {
				t.Errorf("%s: %q does not say who rotates", name, warning)
			}
			if strings.Contains(warning, "rpc error") {
				t.Errorf("%s: %q is not for people", name, warning)
			}
		}
	}
}

func TestIsEnterprise(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		version, metadata string
		want              bool
	}{
		{"", "", false},
		{"1.21.4", "", false},
		{"1.21.4", "ent", true},
		{"1.21.4", "ent.hsm.fips1403", true},
		{"1.21.4+ent", "", true},
		{"1.21.4+ent.hsm", "", true},
		{"1.21.4", "builtin.ent", true},
		{"1.21.4-ent", "", false},
		{"2.4.1", "bao", false},
		{"1.21.4", "enter", false},
		{"1.21.4+content", "", false},
	} {
		if got := isEnterprise(tt.version, tt.metadata); got != tt.want {
			t.Errorf("version %q with %q is Enterprise: %t", tt.version, tt.metadata, got)
		}
	}
}
