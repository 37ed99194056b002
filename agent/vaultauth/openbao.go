package vaultauth

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hashicorp/go-secure-stdlib/parseutil"
	"github.com/hashicorp/hcl"
	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/api/tokenhelper"

	"vault-plugin-secrets-oracle-financials/internal/input"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// useOpenBao reports whether to read the BAO_ environment variables instead of the VAULT_ variables. The two sets are never mixed, because
// they may describe different servers. The note explains the choice and is appended to login errors. The note is empty if no OpenBao
// address or token is set.
func useOpenBao(address string) (use bool, note string) {
	server := os.Getenv("BAO_ADDR")
	agent := os.Getenv("BAO_AGENT_ADDR")
	if server+agent+os.Getenv("BAO_TOKEN") == "" {
		return false, ""
	}

	const ignored = "the BAO_ variables are ignored, because "
	// Only these VAULT_ variables count, because Kubernetes sets others, such as VAULT_PORT, for any service named vault.
	for _, name := range []string{
		api.EnvVaultAddress, api.EnvVaultAgentAddr, api.EnvVaultToken, api.EnvVaultNamespace, api.EnvVaultHeaders, "VAULT_CONFIG_PATH",
		api.EnvVaultCACert, api.EnvVaultCACertBytes, api.EnvVaultCAPath, api.EnvVaultClientCert, api.EnvVaultClientKey,
		api.EnvVaultSkipVerify, api.EnvVaultTLSServerName, api.EnvHTTPProxy, api.EnvVaultProxyAddr, api.EnvVaultSRVLookup,
	} {
		if os.Getenv(name) != "" {
			return false, ignored + name + " is set"
		}
	}

	address = strings.TrimRight(address, "/")
	switch {
	case server+agent == "":
		return false, ignored + "BAO_ADDR is not set"
	case address != "" && address != strings.TrimRight(server, "/") && address != strings.TrimRight(agent, "/"):
		return false, ignored + "vault.address or --address differs from BAO_ADDR"
	}
	return true, "the agent reads BAO_ variables in place of VAULT_ variables"
}

// CAFile returns the file of Vault's CA that the environment names, or "".
func (s *Session) CAFile() string {
	if s.openBao {
		return os.Getenv("BAO_CACERT")
	}
	return os.Getenv(api.EnvVaultCACert)
}

// readOpenBaoEnvironment applies the BAO_ connection variables, which Vault's client library does not read.
func readOpenBaoEnvironment(settings *api.Config, transport *http.Transport) (err error) {
	settings.Address = cmp.Or(os.Getenv("BAO_ADDR"), settings.Address)
	settings.AgentAddress = os.Getenv("BAO_AGENT_ADDR")
	tls := api.TLSConfig{
		CACert:        os.Getenv("BAO_CACERT"),
		CACertBytes:   []byte(os.Getenv("BAO_CACERT_BYTES")),
		CAPath:        os.Getenv("BAO_CAPATH"),
		ClientCert:    os.Getenv("BAO_CLIENT_CERT"),
		ClientKey:     os.Getenv("BAO_CLIENT_KEY"),
		TLSServerName: os.Getenv("BAO_TLS_SERVER_NAME"),
	}

	// Parse the Boolean variables. If a variable is not set, its setting keeps its current value.
	for name, flag := range map[string]*bool{
		"BAO_SKIP_VERIFY":       &tls.Insecure,
		"BAO_SRV_LOOKUP":        &settings.SRVLookup,
		"BAO_DISABLE_REDIRECTS": &settings.DisableRedirects,
	} {
		if *flag, err = strconv.ParseBool(cmp.Or(os.Getenv(name), strconv.FormatBool(*flag))); err != nil {
			return fmt.Errorf("%s must be true or false", name)
		}
	}

	timeout, err := parseutil.ParseDurationSecond(os.Getenv("BAO_CLIENT_TIMEOUT"))
	if err != nil {
		return errors.New("BAO_CLIENT_TIMEOUT must be a duration, such as 60s")
	}
	settings.Timeout = cmp.Or(timeout, settings.Timeout)

	if text := cmp.Or(os.Getenv("BAO_PROXY_ADDR"), os.Getenv("BAO_HTTP_PROXY")); text != "" {
		proxy, err := url.Parse(text)
		if err != nil {
			return redactURLError(err, "BAO_PROXY_ADDR or BAO_HTTP_PROXY")
		}
		transport.Proxy = http.ProxyURL(proxy)
	}
	return settings.ConfigureTLS(&tls)
}

// baoCLITokenSource returns the token source of the bao command. It never uses Vault's token helper. The default token file is
// ~/.vault-token, which the bao and vault commands share.
func baoCLITokenSource() (*cliToken, error) {
	if token := secret.New(secret.TrimLineBreaks(os.Getenv("BAO_TOKEN"))); !token.IsZero() {
		return &cliToken{fromEnv: token}, nil
	}

	configFile := os.Getenv("BAO_CONFIG_PATH")
	tokenFile := os.Getenv("BAO_TOKEN_PATH")
	if home, err := os.UserHomeDir(); err == nil {
		configFile = cmp.Or(configFile, filepath.Join(home, ".bao"))
		tokenFile = cmp.Or(tokenFile, filepath.Join(home, ".vault-token"))
		if rest, ok := strings.CutPrefix(configFile, "~/"); ok {
			configFile = filepath.Join(home, rest)
		}
	}

	var settings struct {
		Helper string `hcl:"token_helper"`
	}

	raw, err := os.ReadFile(configFile) //nolint:gosec // the user names the file
	unreadable := err != nil && !errors.Is(err, fs.ErrNotExist)
	text, err := input.Decode(raw)
	if unreadable || err != nil || hcl.Decode(&settings, text) != nil {
		return nil, fmt.Errorf("cannot read OpenBao's configuration %s: run bao token lookup to see the reason, or set BAO_TOKEN", configFile)
	}
	if settings.Helper == "" {
		return &cliToken{file: tokenFile}, nil
	}

	helper, err := tokenhelper.ExternalTokenHelperPath(settings.Helper)
	if err != nil {
		return nil, fmt.Errorf("cannot find the token helper (%w): correct %s, or set BAO_TOKEN", err, configFile)
	}
	return &cliToken{helper: helper}, nil
}
