package backend

import (
	"context"
	"fmt"

	"vault-plugin-secrets-oracle-financials/rotation"
	"vault-plugin-secrets-oracle-financials/rotation/store"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
)

// operationPrefix names our operations in Vault's OpenAPI document.
const operationPrefix = "oracle-financials"

// The nouns of the paths.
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
	nounStatus       = "status"
	nounHistory      = "history"
)

const helpText = `
The Oracle Financials secrets engine stores the user names and passwords of Oracle Fusion
integration users. It verifies each password by a login before it stores it, then checks it on
a schedule. It limits failed logins, so that Oracle does not lock the account, and reports
passwords that Oracle refuses or that expire soon.

    vault write oracle-financials/integrations/gl-prod \
        server_url=https://abcd.fa.us2.oraclecloud.com username=API_USER password=@password.txt
    vault read oracle-financials/creds/gl-prod
    vault read oracle-financials/status/gl-prod
`

// Options are what a backend is built of.
type Options struct {
	Version Version
	// Oracle is who is asked; nil means Oracle itself.
	Oracle rotation.Oracle
	// Jitter gives a factor for the delay of a retry, from rotation.MinRetryJitter to MaxRetryJitter; nil means a
	// random one.
	Jitter func() float64
	// OnError, if not nil, is called with the context and error of each failed request. Vault's responses have no field for a
	// usererror.Code, so tests read the code here.
	OnError func(context.Context, error)
}

// Version says which build this is.
type Version struct {
	Name, Version, Commit, BuildTime, SDKVersion string
}

// backend is what Vault asks of one mount.
type backend struct {
	*framework.Backend
	local   *framework.Backend // the same paths without a connection to Vault: see frameworkFor
	engine  *rotation.Engine
	cache   *store.Cache
	version Version
	onError func(context.Context, error)
}

// New gives a factory of backends: Vault calls it once for each mount that a process serves.
func New(options Options) logical.Factory {
	return func(ctx context.Context, config *logical.BackendConfig) (logical.Backend, error) {
		b := newBackend(options, config.StorageView)
		if err := b.Setup(ctx, config); err != nil {
			return nil, fmt.Errorf("set up the engine: %w", err)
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
	b.engine = rotation.NewEngine(b.Backend, storage, options.Oracle, options.Jitter)
	b.cache = b.engine.Cache()
	b.Paths = b.paths()
	b.local = &framework.Backend{Paths: b.Paths}
	b.local.Route("") // completes the patterns, which both have, before there are requests
	b.InitializeFunc, b.Clean, b.Invalidate = b.engine.Start, b.engine.Stop, b.engine.Forget
	b.RotateCredential = b.rotateForManager
	return b
}

func (b *backend) paths() []*framework.Path {
	return []*framework.Path{
		b.pathCreds(), b.pathConnector(), b.pathToken(), // the framework tries each pattern in turn, and these are asked for most
		b.pathConfig(),
		b.pathPoliciesList(), b.pathPolicies(),
		b.pathDirectoriesList(), b.pathDirectoryRotate(), b.pathDirectoryReconcile(), b.pathDirectories(),
		b.pathSignersList(), b.pathSignerCertificate(), b.pathSignerCheck(), b.pathSignerRotate(), b.pathSigners(),
		b.pathIntegrationsList(), b.pathIntegrations(),
		b.pathCredsList(), b.pathTokenList(),
		b.pathCheck(),
		b.pathRotate(), b.pathReconcile(), b.pathRelease(),
		b.pathStatusList(), b.pathStatus(),
		b.pathHistory(),
		b.pathReport(),
		b.pathSweep(),
		b.pathInfo(),
	}
}
