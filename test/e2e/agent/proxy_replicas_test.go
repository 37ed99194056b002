//go:build e2e

package agent_test

import (
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/oraclesim"
	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
)

// Four proxies under load go through ten rotations, and one of them restarts during each.
func TestReplicasSurviveRotationsAndRestarts(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]e2etest.RotationMode{"password": e2etest.ThroughDomain, "pair": e2etest.AsPair, "token": e2etest.ThroughDomain} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := &behindProxy{Mount: e2etest.NewMount(t, e2etest.SharedVault(t), ""), pod: e2etest.StartRotatingPod(t, oraclesim.Switches{})}
			integration := b.AddRotating(b.pod, "gl", way)
			if name == "token" {
				b.addSigner()
			}

			var sent atomic.Int64
			start := func() (stop func()) {
				p := b.proxy()
				var stopped atomic.Bool
				var load sync.WaitGroup
				for range callers {
					load.Go(func() {
						for !stopped.Load() && t.Context().Err() == nil {
							if wrong := p.call(t, int(sent.Add(1)), name); wrong != "" {
								t.Error(wrong)
								return
							}
							time.Sleep(30 * time.Millisecond)
						}
					})
				}
				t.Cleanup(load.Wait)

				return func() {
					stopped.Store(true)
					load.Wait()
					p.stop()
				}
			}

			replicas := []func(){start(), start(), start(), start()}
			for n := range 10 {
				var rotation sync.WaitGroup
				rotation.Go(func() { b.Write("rotate/gl", nil) })
				replicas[n%4]()
				replicas[n%4] = start()
				rotation.Wait()

				// On a busy machine, the rotation can outlast its request.
				e2etest.Await(t, "the rotation to end", func() bool {
					status := b.Read("status/gl")
					return status.Text("rotation_phase") == "idle" && status.Text("credential_version") == strconv.Itoa(n+2)
				})
				e2etest.Pause(t, 600*time.Millisecond)
			}

			for _, stop := range replicas {
				stop()
			}
			if lost := integration.Problem(b.pod.Pod(), b.Read("creds/gl")); lost != "" {
				t.Error(lost)
			}

			state, err := b.pod.Pod().State(e2etest.User)
			e2etest.MustDo(t, err)
			t.Logf("%d requests, at most %d failed logins in a row", sent.Load(), state.RefusedInARowMax)
		})
	}
}

// The first proxy reports a password that was changed in Oracle, so later ones do not send it. That costs two failed logins, or up to
// four on a busy machine, because a proxy tests the password itself if Vault is silent for seven seconds.
func TestRestartsAfterAChangeInOracleDoNotLock(t *testing.T) {
	t.Parallel()
	b := newBehindProxy(t)
	e2etest.MustDo(t, b.pod.Pod().SetPassword(e2etest.User, e2etest.NewPassword()))

	for range 6 {
		p := b.proxy()
		if status := p.ask(t, "/fscmRestApi/resources", "", ""); status != http.StatusBadGateway {
			t.Errorf("status %d", status)
		}
		p.stop()
	}

	if state, err := b.pod.Pod().State(e2etest.User); err != nil || state.RefusedInARowMax > 4 {
		t.Errorf("%d failed logins, %v", state.RefusedInARowMax, err)
	}
}
