package tokens

import (
	"context"

	"github.com/hashicorp/go-hclog"

	"vault-plugin-secrets-oracle-financials/oracle"
	"vault-plugin-secrets-oracle-financials/rotation/jobs"
	"vault-plugin-secrets-oracle-financials/rotation/store"
)

// Domain sends requests to identity domains. Those about certificates use a directory's cached token, and report false if there is none.
type Domain interface {
	UserToken(ctx context.Context, request oracle.TokenRequest) (oracle.UserToken, oracle.TokenRefusal, oracle.Answer)
	ClientToken(ctx context.Context, domain oracle.Endpoint, client oracle.Login, scope string) (oracle.UserToken, oracle.TokenRefusal, oracle.Answer)
	ImportCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
	RemoveCertificate(ctx context.Context, directory oracle.Directory, certificate oracle.Certificate) (oracle.Answer, bool)
}

// VaultNode gives a Manager the logger of its Vault node, and tells it whether that node may write to storage.
type VaultNode interface {
	Logger() hclog.Logger
	WriteSafeReplicationState() bool
}

// DirectoryAuthenticator logs in to an identity domain with a directory's OAuth client, if the lockout guard allows it.
type DirectoryAuthenticator interface {
	LogInToCacheToken(ctx context.Context, name string) oracle.Answer
}

// Manager maintains the signers of a mount and gets tokens with them.
type Manager struct {
	vault         VaultNode
	store         *store.Store
	cache         *store.Cache
	jobs          *jobs.Group
	oracle        Domain
	directoryAuth DirectoryAuthenticator
	tokens        userTokens
}

// NewManager returns a Manager with an empty token cache.
func NewManager(vault VaultNode, entries *store.Store, group *jobs.Group, domain Domain, directories DirectoryAuthenticator) *Manager {
	return &Manager{
		vault:         vault,
		store:         entries,
		cache:         entries.Cache(),
		jobs:          group,
		oracle:        domain,
		directoryAuth: directories,
	}
}
