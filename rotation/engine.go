package rotation

import (
	"context"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/keylock"
	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// Oracle is what the engine asks of Oracle.
type Oracle interface {
	Pinger
	Surveyor
	LookUps
	Setter
	TokenGiver
	TokenSurveyor
	CertificateKeeper
}

// Host is what the engine needs of Vault besides storage.
type Host interface {
	logical.EventSender
	Logger() hclog.Logger
	System() logical.SystemView
	WriteSafeReplicationState() bool
}

// Engine is the job of one mount: it checks, rotates, settles and remembers.
type Engine struct {
	vault           Host
	jitter          func() float64
	store           store
	Creds           *credsCache
	*Cache                                // the mount in memory
	locks           keylock.Locks[string] // of names, for one write of each at a time
	oracle          Oracle
	Verifier        *Verifier
	DirectoryClient *DirectoryClient
	fingerprints    fingerprinter
	tokens          userTokens
	checker         *Checker
	Rotator         *Rotator
	Sweeper         *sweep.Sweeper
	placing         sync.Mutex
	placed          int64 // the load of the cache that the sweeper was told of
	tally           tally
	life            lifecycle
	close           func()
}

// NewEngine gives the engine of a mount, which does nothing before start. Without an oracle it asks Oracle itself, and
// without a jitter it draws one.
func NewEngine(vault Host, storage logical.Storage, asked Oracle, jitter func() float64) *Engine {
	kept := &credsCache{doubts: make(chan struct{}, 1)}
	b := &Engine{vault: vault, jitter: jitter, store: store{storage, kept}, Creds: kept, oracle: asked, close: func() {}}
	if b.jitter == nil {
		b.jitter = randomJitter
	}
	b.Cache = &Cache{store: b.store, loading: make(chan struct{}, 1), dropped: make(chan struct{}, 1)}
	b.complain = func(text string, facts ...any) { b.vault.Logger().Error(text, facts...) }
	b.life.work, b.life.abort = context.WithCancel(context.Background())
	if b.oracle == nil {
		client := oracle.NewClient()
		b.oracle, b.close = client, client.Close
	}
	b.fingerprints.store, b.fingerprints.reading = b.store, make(chan struct{}, 1)
	b.Verifier = NewVerifier(b.oracle, b)
	b.DirectoryClient = NewDirectoryClient(b, b.oracle, b.Verifier, b.LoginContext, b.complain)
	b.checker = NewChecker(b, b.Verifier, b.oracle, b.DirectoryClient)
	b.Rotator = NewRotator(b, b.Verifier, b.oracle, b.DirectoryClient, b.oracle, b)
	b.Sweeper = sweep.NewSweeper(b)
	return b
}

// SealWrapped are the keys of storage that hold passwords or signing keys.
func SealWrapped() []string {
	return []string{integrationPrefix, directoryPrefix, signerPrefix, fingerprintKey}
}
