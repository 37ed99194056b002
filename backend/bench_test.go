package backend_test

import (
	"context"
	"fmt"
	"testing"

	log "github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend"
	"vault-plugin-secrets-oracle-financials/backend/mounttest"
)

// Benchmarks of the engine's hot paths. Compare two runs with benchstat:
//
//	go test -run '^$' -bench . -count 10 ./backend | tee new.txt; benchstat old.txt new.txt

// benchSize is the number of integrations for which the performance targets are stated.
const benchSize = 10_000

// newBenchMount returns a mount on the active node, with size unverified integrations and the automatic sweep disabled.
func newBenchMount(b *testing.B, size int) (*mounttest.Mount, context.Context) {
	b.Helper()
	ctx := context.Background()
	config := logical.TestBackendConfig()
	config.StorageView, config.Logger = &logical.InmemStorage{}, log.NewNullLogger()
	made, err := backend.New(backend.Options{Version: backend.Version{Name: "test", Version: "v1.2.3"}})(ctx, config)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { made.Cleanup(ctx) })
	m := &mounttest.Mount{Backend: made, Storage: config.StorageView, Config: config}
	m.Bench(ctx, b, logical.UpdateOperation, "config", map[string]any{"disable_automated_sweep": true})
	if err := made.Initialize(ctx, &logical.InitializationRequest{Storage: m.Storage}); err != nil {
		b.Fatal(err)
	}

	for n := range size {
		m.Bench(ctx, b, logical.CreateOperation, fmt.Sprintf("integrations/i-%06d", n), map[string]any{
			"server_url": fmt.Sprintf("https://pod-%02d.fa.us2.oraclecloud.com", n%50), "username": fmt.Sprintf("API_USER_%06d", n),
			"password": "Bench-Horse-9", "verify_connection": false,
		})
	}
	return m, ctx
}

func BenchmarkCredsRead(b *testing.B) {
	m, ctx := newBenchMount(b, 100)
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		m.Bench(ctx, b, logical.ReadOperation, fmt.Sprintf("creds/i-%06d", n%100), nil)
	}
}

func BenchmarkCredsReadByManyAtOnce(b *testing.B) {
	m, ctx := newBenchMount(b, 100)
	b.ReportAllocs()
	b.RunParallel(func(p *testing.PB) {
		for n := 0; p.Next(); n++ {
			m.Bench(ctx, b, logical.ReadOperation, fmt.Sprintf("creds/i-%06d", n%100), nil)
		}
	})
}

func BenchmarkStatusRead(b *testing.B) {
	m, ctx := newBenchMount(b, 100)
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		m.Bench(ctx, b, logical.ReadOperation, fmt.Sprintf("status/i-%06d", n%100), nil)
	}
}

// BenchmarkIntegrationWrite writes to a small mount and to one of benchSize. Both should take the same time.
func BenchmarkIntegrationWrite(b *testing.B) {
	for _, size := range []int{100, benchSize} {
		b.Run(fmt.Sprintf("%d integrations", size), func(b *testing.B) {
			m, ctx := newBenchMount(b, size)
			b.ReportAllocs()
			for n := 0; b.Loop(); n++ {
				m.Bench(ctx, b, logical.UpdateOperation, fmt.Sprintf("integrations/i-%06d", n%100), map[string]any{
					"password": fmt.Sprintf("Bench-Horse-%d", n), "verify_connection": false,
				})
			}
		})
	}
}

// BenchmarkReport reads the report of a mount of benchSize, as the agent does.
func BenchmarkReport(b *testing.B) {
	m, ctx := newBenchMount(b, benchSize)
	revision := m.Bench(ctx, b, logical.ReadOperation, "report", map[string]any{"limit": 1}).Data["revision"]

	b.Run("page", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			m.Bench(ctx, b, logical.ReadOperation, "report", map[string]any{"limit": 500, "after": "i-005000"})
		}
	})

	b.Run("unchanged", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			m.Bench(ctx, b, logical.ReadOperation, "report", map[string]any{"limit": 500, "since": revision})
		}
	})
}

func BenchmarkSweepWithNothingDue(b *testing.B) {
	m, ctx := newBenchMount(b, benchSize)
	b.ReportAllocs()
	for b.Loop() {
		m.Bench(ctx, b, logical.UpdateOperation, "sweep", nil)
	}
}

// BenchmarkLoad reads a mount of benchSize from storage, as after an unseal.
func BenchmarkLoad(b *testing.B) {
	m, ctx := newBenchMount(b, benchSize)
	for b.Loop() {
		m.Backend.InvalidateKey(ctx, "") // an unknown key invalidates the whole cache
		m.Bench(ctx, b, logical.ReadOperation, "report", map[string]any{"limit": 1})
	}
}
