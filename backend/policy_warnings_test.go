package backend_test

import (
	"regexp"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

var unrotatedNames = regexp.MustCompile(`does not rotate (.*?), because`)

func TestScheduleNamesWhatItDoesNotRotate(t *testing.T) {
	t.Parallel()
	type fields = map[string]any
	period := fields{"rotation_period": "30d"}
	rotated := fields{"directory": "domain"}
	turnedOff := fields{"directory": "domain", "auto_rotate": false}

	for name, tt := range map[string]struct {
		policy, gl, ap fields
		want           string
	}{
		"a period":                   {policy: period, want: "ap, gl"},
		"a cron expression":          {policy: fields{"rotation_schedule": "0 2 1 * *"}, want: "ap, gl"},
		"before the expiry":          {policy: fields{"rotate_before_expiry": "21d"}, want: "ap, gl"},
		"one has a directory":        {policy: period, gl: rotated, want: "ap"},
		"all are turned off":         {policy: period, gl: turnedOff, ap: turnedOff, want: "ap, gl"},
		"one is turned off":          {policy: period, gl: rotated, ap: turnedOff},
		"no schedule":                {policy: fields{"rotation_period": "0"}},
		"the schedule is turned off": {policy: fields{"rotation_period": "30d", "disable_automated_rotation": true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := mounttest.NewMount(t, mounttest.Users()...)
			m.Put("directories/domain", m.DomainFields(nil))
			m.Write(tt.gl)
			m.Put("integrations/ap", m.Fields(tt.ap, fields{"username": mounttest.StandbyUser, "password": mounttest.StandbyPassword}))

			warnings := said(m, logical.UpdateOperation, "policies/default", tt.policy)

			got := ""
			if match := unrotatedNames.FindStringSubmatch(warnings); match != nil {
				got = match[1]
			}
			if got != tt.want {
				t.Errorf("the write names %q, want %q, in: %s", got, tt.want, warnings)
			}
		})
	}
}
