//go:build e2e

package crashes_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"vault-plugin-secrets-oracle-financials/test/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/test/vaultdev"
)

// A poller reads one path at one node again and again, as an application does.
type poller struct {
	m       e2etest.Mount
	path    string
	field   string // a field that a successful response has
	reads   atomic.Int64
	gap     time.Duration // the longest time without a successful read
	refused []string      // responses with a status that the engine uses for refusals
}

// run reads until ctx ends. Other failures than refusals only count as a gap, because Vault may have no active node.
func (p *poller) run(ctx context.Context, pause time.Duration) {
	served := time.Now()
	for ctx.Err() == nil {
		got, err := try(ctx, p.m, "read", p.path, nil)
		switch {
		case err == nil && got.Status == http.StatusOK && got.Data[p.field] != nil:
			p.reads.Add(1)
			p.gap = max(p.gap, time.Since(served))
			served = time.Now()
		case ctx.Err() != nil:
			return
		case got.Status == http.StatusBadRequest || got.Status == http.StatusForbidden || got.Status == http.StatusBadGateway:
			p.refused = append(p.refused, fmt.Sprintf("%d %s", got.Status, got.Raw))
		}

		e2etest.Pause(p.m.T, pause)
	}
}

// awaitReads waits for ten more successful reads by each poller.
func awaitReads(t *testing.T, pollers []*poller) {
	t.Helper()
	for _, p := range pollers {
		before := p.reads.Load()
		e2etest.Await(t, "ten more reads of "+p.path, func() bool { return p.reads.Load() >= before+10 })
	}
}

// awaitAnswer repeats a request until it ends with a status below 500. On a busy machine, raft can hold an election at any time.
func awaitAnswer(m e2etest.Mount, verb, path string) (got e2etest.Answer) {
	m.T.Helper()
	e2etest.Await(m.T, "an answer from "+path, func() bool {
		var err error
		got, err = try(m.T.Context(), m, verb, path, nil)
		return err == nil && got.Status < http.StatusInternalServerError
	})
	return got
}

// awaitRenewal waits until the current certificate of the signer "fin" has another alias than old, and returns that alias.
func awaitRenewal(m e2etest.Mount, old string) (alias string) {
	m.T.Helper()
	e2etest.Await(m.T, "the domain to trust the next certificate", func() bool {
		certificate := awaitAnswer(m, "read", "signers/fin/certificate")
		alias = certificate.Text("alias")
		return certificate.Status == http.StatusOK && certificate.Text("phase") == "current" && alias != old
	})
	return alias
}

// The signer's directory renews the certificate three times while applications read tokens at every node: undisturbed, during
// a reload of the plugin, and during a change of the active node. No reader may be refused. The length of an election depends on
// the machine, so the longest wait for a token is compared with the longest wait for one of Vault's own paths at the same node.
func TestCertificatesAreRenewedUnderLoad(t *testing.T) {
	t.Parallel()
	const engineDelay = 30 * time.Second // how much longer than Vault itself the engine may be unavailable
	cluster := e2etest.OwnCluster(t)
	m := e2etest.NewMount(t, cluster.Nodes()[0], "")
	password := e2etest.NewPassword()
	pod, signer := e2etest.StartSigningPod(t, password)
	active, err := cluster.AwaitHealthy(t.Context())
	e2etest.MustDo(t, err)
	m = m.On(active)
	m.Write("directories/domain", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	m.Write("signers/fin", signer.With(e2etest.Fields{
		"client_id": e2etest.SigningApp, "scope": pod.Pod().Domain.FusionScope(), "directory": "domain",
	})).Want(http.StatusOK)
	alias := awaitRenewal(m, "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"signer": "fin"})).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"password": nil, "replace_user": true}).Want(http.StatusOK)

	reading, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	stop := func() {
		cancel()
		running.Wait()
	}
	defer stop()
	var readers, controls []*poller
	for _, node := range cluster.Nodes() {
		reader := &poller{m: m.On(node), path: "token/gl", field: "token"}
		control := &poller{m: e2etest.Mount{T: t, Client: node.Client(), Path: "sys"}, path: "mounts/" + m.Path, field: "type"}
		readers = append(readers, reader)
		controls = append(controls, control)
		running.Go(func() { reader.run(reading, 5*time.Millisecond) })
		running.Go(func() { control.run(reading, 50*time.Millisecond) })
	}
	pollers := slices.Concat(readers, controls)
	awaitReads(t, pollers)
	for _, disturb := range []func(context.Context, *vaultdev.Server) error{
		func(context.Context, *vaultdev.Server) error { return nil },
		e2etest.ReloadPlugin,
		func(ctx context.Context, node *vaultdev.Server) error { return node.StepDown(ctx) },
	} {
		active, _ = onActiveNode(t, cluster, func(node *vaultdev.Server) {
			awaitAnswer(m.On(node), "write", "signers/fin/rotate").Want(http.StatusOK)
		})
		e2etest.MustDo(t, disturb(t.Context(), active))
		active, err = cluster.AwaitHealthy(t.Context())
		e2etest.MustDo(t, err)
		m = m.On(active)
		alias = awaitRenewal(m, alias)
		awaitReads(t, pollers)
	}
	stop()
	for n, reader := range readers {
		t.Logf("node %d served %d tokens; the longest wait was %v for a token and %v for Vault itself",
			n+1, reader.reads.Load(), reader.gap.Round(time.Millisecond), controls[n].gap.Round(time.Millisecond))
		if len(reader.refused) > 0 {
			t.Errorf("node %d refused a token: %q", n+1, reader.refused)
		}
		if reader.gap > controls[n].gap+engineDelay {
			t.Errorf("node %d served no token for %v, but Vault was unavailable for only %v", n+1, reader.gap, controls[n].gap)
		}
	}
	awaitAnswer(m, "read", "status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "access": "token"})
	if state, err := pod.Pod().State(e2etest.User); err != nil || state.Locks != 0 {
		t.Errorf("the user was locked %d times (%v)", state.Locks, err)
	}
}
