//go:build sim

package proxies_test

import (
	"fmt"
	"testing"
	"time"
)

func TestLatePasswordStopsNoProgram(t *testing.T) {
	busy := step{action: send, count: 150, gap: time.Second, request: request{kind: restGet, manner: patient}, wait: 10 * time.Second}
	for name, s := range map[string]setup{
		"proxy": {}, "client": {direct: true}, "client with Watch": {direct: true, watch: true}, "schedule": {rotationPeriod: "2m"},
	} {
		for _, directory := range []string{"fusion", "identity_domain"} {
			for _, idle := range []bool{false, true} {
				s.replicas, s.directory, s.checkPeriod = 1, directory, "6h"
				s.rotatedBefore, s.passwordDelay = true, 5*time.Second

				t.Run(fmt.Sprint(name, ", ", directory, ", idle: ", idle), func(t *testing.T) {
					steps := []step{busy, {action: rotate}}
					if idle {
						steps = []step{{action: rotate, wait: time.Second}, busy}
					}
					if r := play(t, story{s, steps}); r.failure != nil || r.failedCalls > 0 || r.stopped {
						t.Errorf("%+v", r)
					}
				})
			}
		}
	}
}
