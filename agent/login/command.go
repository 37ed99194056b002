package login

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

// commandToken finds the token that the vault command would use: that of VAULT_TOKEN, else of the token helper that ~/.vault
// names, else the one that vault login left in the home directory. Without any, a request has none, and a Vault Agent or Vault
// Proxy that stands at the address adds its own.
type commandToken struct {
	given  secret.Value // of the environment
	helper string       // the program that keeps the token
	file   string       // where vault login leaves it without one; empty without a home directory
	unread bool         // ~/.vault cannot be read, so whether there is a helper is not known
}

// tokenMethod is the method that logs in as the vault command does.
func tokenMethod() method {
	command := &commandToken{given: secret.New(os.Getenv(api.EnvVaultToken))}
	chosen := method{AuthMethod: &tokenLogin{command: command}, given: true}
	if !command.given.IsZero() {
		chosen.hint = "restart the agent with a new VAULT_TOKEN, or use an auth method that can log in again"
		return chosen
	}
	chosen.hint = "run vault login, or set VAULT_TOKEN to a new token"
	home, err := os.UserHomeDir()
	if err != nil {
		return chosen
	}
	helper, err := cliconfig.DefaultTokenHelper()
	if external, is := helper.(*tokenhelper.ExternalTokenHelper); is {
		command.helper = external.Path()
		return chosen
	}
	command.unread, command.file = err != nil, filepath.Join(home, ".vault-token")
	chosen.files = []string{command.file}
	return chosen
}

// read gives the token, or a zero value where there is none.
func (c *commandToken) read(ctx context.Context) (secret.Value, error) {
	switch {
	case !c.given.IsZero():
		return c.given, nil
	case c.helper != "":
		return c.ask(ctx)
	case c.file == "":
		return secret.Value{}, nil
	}
	read, err := readFile(c.file)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, config.ErrEmpty) {
		return secret.Value{}, nil
	}
	return read, err
}

// ask asks the token helper, which answers "get" with the token on its standard output. What it writes beside it is not
// repeated, because it may be a secret as well.
func (c *commandToken) ask(ctx context.Context) (secret.Value, error) {
	helper := exec.CommandContext(ctx, c.helper, "get") //nolint:gosec // G204: the user named the program, for this
	helper.WaitDelay = time.Second                      // for what it started, and what still holds its output
	said, err := helper.Output()
	if err != nil {
		return secret.Value{}, &Failure{Reason: Unready, cause: err, Text: fmt.Sprintf("cannot log in: the token helper %s failed (%s): "+
			"run it with the argument get to see the reason, or set VAULT_TOKEN", c.helper, oneLine(err.Error()))}
	}
	return secret.New(strings.TrimSpace(string(said))), nil
}

// none says what to do where there is no token, and nobody added one.
func (c *commandToken) none(cause error) *Failure {
	text := "cannot log in: there is no token: set VAULT_TOKEN, run vault login, or choose another vault.auth.method; " +
		"a Vault Agent or Vault Proxy at this address adds its own with use_auto_auth_token in its api_proxy"
	if c.helper != "" {
		text = "cannot log in: the token helper " + c.helper + " has no token: run vault login, or set VAULT_TOKEN"
	}
	if c.unread { // why is for vault to say: the file may be Ansible's, and hold a password
		text += "; the agent cannot look for a token helper, because Vault's configuration file (~/.vault) is invalid: run vault token lookup to see the reason"
	}
	return &Failure{Reason: Unready, Text: text, cause: cause}
}
