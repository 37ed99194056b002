package vaultauth

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"
	"github.com/hashicorp/vault/api/cliconfig"
	"github.com/hashicorp/vault/api/tokenhelper"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// cliToken finds the token that the vault command would use: VAULT_TOKEN, then the token helper named in ~/.vault, then ~/.vault-token. If
// it finds no token, requests are still sent, because a Vault Agent or Vault Proxy may add a token to them.
type cliToken struct {
	cliName   string // "vault" or "bao", for messages
	variable  string // "VAULT_TOKEN" or "BAO_TOKEN", for messages
	fromEnv   secret.Value
	helper    string // path of the token helper
	file      string // path of ~/.vault-token, or empty without a home directory
	badConfig bool   // ~/.vault is invalid, so it is unknown whether it names a token helper
}

// cliTokenMethod returns the method that uses the token of the vault or bao command.
func cliTokenMethod(openBao bool) (method, error) {
	find := vaultCLITokenSource
	command := "vault"
	variable := api.EnvVaultToken
	if openBao {
		find = baoCLITokenSource
		command = "bao"
		variable = "BAO_TOKEN"
	}

	source, err := find()
	if err != nil {
		return method{}, err
	}

	source.cliName = command
	source.variable = variable
	advice := "run " + command + " login, or set " + variable + " to a new token"
	if !source.fromEnv.IsZero() {
		advice = "set " + variable + " to a new token and start the command again, or use an auth method that can log in again"
	}

	return method{
		AuthMethod:        &tokenLogin{cliSource: source},
		usesSuppliedToken: true,
		files:             nonEmpty(source.file),
		refusedAdvice:     advice,
	}, nil
}

func vaultCLITokenSource() (*cliToken, error) {
	source := &cliToken{fromEnv: secret.New(secret.TrimLineBreaks(os.Getenv(api.EnvVaultToken)))}
	if home, err := os.UserHomeDir(); err == nil && source.fromEnv.IsZero() {
		helper, err := cliconfig.DefaultTokenHelper()
		if external, ok := helper.(*tokenhelper.ExternalTokenHelper); ok {
			source.helper = external.Path()
		} else {
			source.badConfig = err != nil
			source.file = filepath.Join(home, ".vault-token")
		}
	}

	return source, nil
}

// read returns the token, or the zero value if there is none.
func (c *cliToken) read(ctx context.Context) (secret.Value, error) {
	switch {
	case !c.fromEnv.IsZero():
		return c.fromEnv, nil
	case c.helper != "":
		return c.runHelper(ctx)
	case c.file == "":
		return secret.Value{}, nil
	}

	read, err := readFile(c.file)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, config.ErrEmpty) {
		return secret.Value{}, nil
	}
	return read, err
}

// runHelper gets the token from the token helper. Errors omit the helper's stderr, which may contain a secret.
func (c *cliToken) runHelper(ctx context.Context) (secret.Value, error) {
	helper := exec.CommandContext(ctx, c.helper, "get") //nolint:gosec // the user configured this program
	helper.WaitDelay = time.Second                      // do not hang if a child of the helper keeps stdout open
	output, err := helper.Output()
	if err != nil {
		return secret.Value{}, &Failure{
			Reason: Unready,
			cause:  err,
			Text: fmt.Sprintf("cannot log in: the token helper %s failed (%s): "+
				"run it with the argument get to see the reason, or set %s", c.helper, oneLine(err.Error()), c.variable),
		}
	}

	return secret.New(strings.TrimSpace(string(output))), nil
}

// noTokenFailure returns the failure for a request that Vault denied because it had no token.
func (c *cliToken) noTokenFailure(cause error) *Failure {
	text := "cannot log in: there is no token. Set " + c.variable + ", run " + c.cliName + " login, or choose another vault.auth.method. A Vault " +
		"Agent or Vault Proxy at this address can add its own token, with use_auto_auth_token in its api_proxy"
	if c.helper != "" {
		text = "cannot log in: the token helper " + c.helper + " has no token: run " + c.cliName + " login, or set " + c.variable
	}
	if c.badConfig { // do not quote the parse error: Ansible users may keep a password in ~/.vault
		text += "; the agent cannot look for a token helper, because Vault's configuration file (~/.vault) is invalid: run vault token lookup to see the reason"
	}
	return &Failure{Reason: Unready, Text: text, cause: cause}
}
