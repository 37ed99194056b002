//go:build e2e

package crashes_test

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/e2e/e2etest"
	"vault-plugin-secrets-oracle-financials/internal/vaultdev"
)

// tokenReader is an application that reads its token all the time, at one node.
type tokenReader struct {
	m     e2etest.Mount
	reads atomic.Int64
	gap   time.Duration // the longest in which nothing was served
}

// run reads until it is told to stop. What the engine itself refuses is never right; while Vault has no active node, nothing answers.
func (r *tokenReader) run(ctx context.Context) {
	served := time.Now()
	for ctx.Err() == nil {
		got, err := r.m.Try(ctx, "read", "token/gl", func(ctx context.Context, c *api.Logical, full string) error {
			_, err := c.ReadWithContext(ctx, full)
			return err
		})
		switch {
		case err == nil && got.Status == http.StatusOK && got.Data["token"] != nil:
			r.reads.Add(1)
			r.gap, served = max(r.gap, time.Since(served)), time.Now()
		case ctx.Err() != nil:
			return
		case got.Status == http.StatusBadRequest || got.Status == http.StatusForbidden || got.Status == http.StatusBadGateway:
			r.m.T.Errorf("a reader is told %d: %s", got.Status, got.Raw)
		}
		pauseOr(ctx, 5*time.Millisecond)
	}
}

func pauseOr(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// A certificate is renewed again and again under load, by the signer's directory, while the plugin is reloaded and the active node
// changes: no reader is refused, none waits for longer than Vault has no active node, and in the end one certificate is trusted.
func TestCertificatesAreRenewedUnderLoad(t *testing.T) {
	t.Parallel()
	cluster := e2etest.OwnCluster(t)
	m := e2etest.NewMount(t, cluster.Nodes()[0], "")
	password := e2etest.NewPassword()
	pod, signer := e2etest.Signing(t, password)
	active, err := cluster.AwaitWhole(t.Context())
	e2etest.MustDo(t, err)
	m = m.On(active)
	m.Write("directories/domain", e2etest.DomainDirectory(pod, password)).Want(http.StatusOK)
	m.Write("signers/fin", signer.With(e2etest.Fields{"client_id": e2etest.SigningApp, "scope": pod.Pod().Domain.FusionScope(), "directory": "domain"})).Want(http.StatusOK)
	renewed := func(m e2etest.Mount, before string) string {
		t.Helper()
		var alias string
		e2etest.Await(t, time.Minute, "the domain to trust the next certificate", func() bool {
			certificate := m.Read("signers/fin/certificate")
			alias = certificate.Text("alias")
			return certificate.Status == http.StatusOK && certificate.Text("phase") == "current" && alias != before
		})
		return alias
	}
	alias := renewed(m, "")
	m.Write("integrations/gl", e2etest.Integration(pod, e2etest.User, password).With(e2etest.Fields{"signer": "fin"})).Want(http.StatusOK)
	m.Patch("integrations/gl", e2etest.Fields{"password": nil}).Want(http.StatusOK)

	reading, stop := context.WithCancel(t.Context())
	var applications sync.WaitGroup
	var readers []*tokenReader
	for _, node := range cluster.Nodes() {
		r := &tokenReader{m: m.On(node)}
		readers = append(readers, r)
		applications.Go(func() { r.run(reading) })
	}
	for _, happens := range []func(context.Context, *vaultdev.Server) error{
		func(context.Context, *vaultdev.Server) error { return nil },
		e2etest.ReloadPlugin,
		func(ctx context.Context, node *vaultdev.Server) error { return node.StepDown(ctx) },
	} {
		m.Write("signers/fin/rotate", nil).Want(http.StatusOK)
		e2etest.MustDo(t, happens(t.Context(), active))
		active, err = cluster.AwaitWhole(t.Context())
		e2etest.MustDo(t, err)
		m = m.On(active)
		alias = renewed(m, alias)
	}
	for _, r := range readers {
		before := r.reads.Load()
		e2etest.Await(t, time.Minute, "ten more tokens from each node", func() bool { return r.reads.Load() >= before+10 })
	}
	stop()
	applications.Wait()
	for n, r := range readers {
		t.Logf("node %d served %d reads, the longest pause was %v", n+1, r.reads.Load(), r.gap.Round(time.Millisecond))
		if r.gap > 30*time.Second {
			t.Errorf("node %d served %d reads, and none for %v", n+1, r.reads.Load(), r.gap)
		}
	}
	m.Read("status/gl").Want(http.StatusOK).Has(e2etest.Fields{"state": "ok", "access": "token"})
	if state, err := pod.Pod().State(e2etest.User); err != nil || state.Locks != 0 {
		t.Errorf("the user was locked %d times (%v)", state.Locks, err)
	}
}
