package backend

import (
	"context"
	"fmt"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/internal/netproxy"
	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
	"vault-plugin-secrets-oracle-financials/rotation/tokens"
)

// operationPrefix begins the name of each operation in Vault's OpenAPI document.
const operationPrefix = "oracle-financials"

// These constants are the first segments of the API's paths, such as "creds" in creds/NAME.
const (
	nounPolicies     = "policies"
	nounDirectories  = "directories"
	nounSigners      = "signers"
	nounToken        = "token"
	nounIntegrations = "integrations"
	nounCreds        = "creds"
	nounConnector    = "connector"
	nounCheck        = "check"
	nounRotate       = "rotate"
	nounReconcile    = "reconcile"
	nounMoves        = "moves"
	nounStatus       = "status"
	nounHistory      = "history"
)

const helpText = `
The Oracle Financials secrets engine stores the user names and passwords of Oracle Fusion
integration users, each in an integration, which resembles a static role. The engine verifies
each password by a login before it stores it, then checks it on a schedule. It limits failed
logins, so that Oracle does not lock the account, and reports passwords that Oracle rejects or
that expire soon. With a directory, it rotates passwords. With a signer, it issues access
tokens at token/, so that applications need no password.

    vault write oracle-financials/integrations/gl-prod \
        server_url=https://abcd.fa.us2.oraclecloud.com username=API_USER password=@password.txt
    vault read oracle-financials/creds/gl-prod
    vault read oracle-financials/status/gl-prod
`

// Options configures a backend.
type Options struct {
	Version Version
	// Oracle sends the requests to Oracle. If nil, the real HTTP client is used.
	Oracle rotation.Oracle
	// Jitter returns the factor by which a retry's delay is multiplied, between account.MinRetryJitter and account.MaxRetryJitter. If
	// Jitter is nil, the factor is random.
	Jitter func() float64
	// OnError, if not nil, is called with the context and error of each failed request. Vault's responses have a
	// usererror.Code only with the status 400, so tests read the code here.
	OnError func(context.Context, error)
}

// Version identifies a build of the plugin.
type Version struct {
	Name, Version, Commit, BuildTime, SDKVersion string
}

// backend handles Vault's requests for one mount.
type backend struct {
	*framework.Backend

	engine  *rotation.Engine
	writer  *rotation.Writer
	tokens  *tokens.Manager
	sweeper *sweep.Sweeper
	store   *store.Store
	cache   *store.Cache
	readers store.ReaderNameCache
	version Version
	onError func(context.Context, error)
}

// New returns a backend factory. Vault calls it once for each mount that the process serves.
func New(options Options) logical.Factory {
	return func(ctx context.Context, config *logical.BackendConfig) (logical.Backend, error) {
		b := newBackend(options, config.StorageView)
		if err := b.Setup(ctx, config); err != nil {
			return nil, fmt.Errorf("set up the engine: %w", err)
		}
		if err := netproxy.CheckEnvironment(); err != nil {
			b.Logger().Warn(err.Error())
		}
		return b, nil
	}
}

func newBackend(options Options, storage logical.Storage) *backend {
	b := &backend{version: options.Version, onError: options.OnError}
	b.Backend = &framework.Backend{
		Help:           helpText,
		BackendType:    logical.TypeLogical,
		RunningVersion: options.Version.Version,
		PathsSpecial:   &logical.Paths{SealWrapStorage: store.SealWrapped()},
	}

	mount := rotation.NewMountComponents(b.Backend, storage, options.Oracle, options.Jitter)
	b.engine = mount.Engine
	b.writer = mount.Writer
	b.tokens = mount.Tokens
	b.sweeper = mount.Sweeper
	b.store = mount.Store
	b.cache = mount.Store.Cache()

	b.Paths = b.paths()
	for _, path := range b.Paths {
		path.DisplayAttrs = &framework.DisplayAttributes{OperationPrefix: operationPrefix}
		path.HelpDescription += durationHelp(path.Fields)
	}

	b.InitializeFunc = b.engine.Start
	b.Clean = b.engine.Stop
	b.Invalidate = b.engine.InvalidateKey

	// Vault calls PeriodicFunc every minute. Start starts the engine if Vault skipped Initialize, as after an interrupted reload. Start
	// also asks Vault for its replication state, which keeps the gRPC connection to Vault in use. gRPC closes an idle connection, and could
	// not reconnect if the socket file is gone by then.
	b.PeriodicFunc = func(ctx context.Context, _ *logical.Request) error { return b.engine.Start(ctx, nil) }
	b.RotateCredential = b.rotateForManager
	return b
}

func (b *backend) paths() []*framework.Path {
	retire := retireHandlers{b.engine, b.writer, b.cache}
	return []*framework.Path{
		pathCreds(b), pathConnector(b), pathToken(b), // the busiest paths come first, because patterns are tried in order
		pathConfig(b),
		pathPoliciesList(b), pathPolicies(b),
		pathDirectoriesList(b), pathDirectoryRotate(b), pathDirectoryReconcile(b), pathDirectories(b),
		pathSignersList(b), pathSignerCertificate(b), pathSignerCheck(b), pathSignerRotate(b), pathSigners(b),
		pathIntegrationsList(b), pathIntegrations(b),
		pathCredsList(b), pathTokenList(b),
		pathCheck(b),
		pathRotate(b), pathReconcile(b), pathRelease(b),
		pathRetire(retire), pathInvalidate(retire),
		pathMovesList(b), pathMoves(b), pathMove(b),
		pathStatusList(b), pathStatus(b),
		pathHistory(b), pathAudit(b),
		pathReport(b),
		pathSweep(b),
		pathInfo(b),
	}
}
