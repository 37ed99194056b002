package setup

import (
	"slices"
	"strings"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/prose"
)

// neededVariables returns the names of the variables that are set, and that decide how an agent with these settings reaches Vault or its
// receivers. The trial of the agent inherits them, so it cannot show that the agent works without them.
func neededVariables(vault config.Vault, getenv func(string) string) []string {
	endings := strings.Fields("SKIP_VERIFY TLS_SERVER_NAME CLIENT_CERT CLIENT_KEY PROXY_ADDR HTTP_PROXY HEADERS SRV_LOOKUP")
	if vault.Address == "" {
		endings = append(endings, "ADDR", "AGENT_ADDR")
	}
	if vault.Namespace == "" {
		endings = append(endings, "NAMESPACE")
	}
	if vault.CACert == "" {
		endings = append(endings, "CACERT", "CACERT_BYTES", "CAPATH")
	}

	setWith := func(prefix string, endings ...string) (set []string) {
		for _, ending := range endings {
			if getenv(prefix+ending) != "" {
				set = append(set, prefix+ending)
			}
		}
		return set
	}

	// The agent reads OpenBao's variables only together with its address.
	openBao := setWith("BAO_", endings...)
	if len(openBao) > 0 && vault.Address != "" {
		openBao = append(setWith("BAO_", "ADDR", "AGENT_ADDR"), openBao...)
	}

	system := strings.Fields("SSL_CERT_FILE SSL_CERT_DIR HTTPS_PROXY https_proxy HTTP_PROXY http_proxy NO_PROXY no_proxy")
	return slices.Concat(setWith("VAULT_", endings...), openBao, setWith("", system...))
}

// noteVariables names what the agent needs besides its configuration. It omits the values, which may hold a proxy's password.
func (r *run) noteVariables() {
	vault := r.agentVault()
	if r.kept == nil && !exists(r.file(secretIDFile)) {
		vault.CACert = r.VaultCAFile // the real run saves it with the login
	}

	if names := neededVariables(vault, r.Getenv); len(names) > 0 {
		r.notef("The agent also needs %s, which this shell has and %s does not. For a service, write each as NAME=VALUE into %s.",
			prose.And(names), r.ConfigFile, r.file(environmentFile))
	}
}
