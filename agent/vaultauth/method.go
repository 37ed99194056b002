package vaultauth

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// method is an auth method with the properties that the session needs.
type method struct {
	api.AuthMethod
	name config.AuthMethod
	// files lists the files that the method reads to log in. A refused login is retried as soon as one of the files changes.
	files []string
	// usesSuppliedToken means that the token was supplied to the agent, so the agent cannot log in to get a new token.
	usesSuppliedToken bool
	// renewedElsewhere means that another program renews the token.
	renewedElsewhere bool
	refusedAdvice    string // advice for the user after a refused login
	// lockableRole identifies the AppRole role, which Vault locks after repeated failed logins. It is empty for other methods.
	lockableRole string
	lockedAdvice string // advice if the role may be locked
}

func newMethod(auth config.Auth, openBao bool) (method, error) {
	mount := strings.Trim(cmp.Or(auth.Mount, string(auth.Method)), "/")
	switch auth.Method {
	case config.MethodToken:
		return cliTokenMethod(openBao)
	case config.MethodTokenFile:
		return method{
			AuthMethod:        &tokenLogin{file: auth.TokenFile},
			files:             []string{auth.TokenFile},
			usesSuppliedToken: true,
			renewedElsewhere:  true,
			refusedAdvice: "the agent needs another token in " + auth.TokenFile +
				": check that Vault Agent, or the program that writes the file, is running",
		}, nil
	case config.MethodAppRole:
		return method{
			AuthMethod:    &approleLogin{mount: mount, auth: auth},
			files:         nonEmpty(auth.RoleIDFile, auth.SecretIDFile),
			refusedAdvice: "check role_id, and check whether the secret ID in " + auth.SecretIDFile + " has expired or was used too often",
			lockableRole:  mount + "\n" + auth.RoleID + "\n" + auth.RoleIDFile,
			lockedAdvice: "after five failed logins Vault locks this role for 15 minutes (user lockout). Find the client that uses an outdated " +
				"secret ID (vault read sys/locked-users), or check that AppRole is mounted at auth/" + mount + ". Then run the command again if " +
				"it has ended",
		}, nil
	case config.MethodKubernetes:
		return method{
			AuthMethod:    &kubernetesLogin{mount: mount, auth: auth},
			files:         nonEmpty(auth.JWTFile),
			refusedAdvice: "check that the role " + auth.Role + " at auth/" + mount + " allows this service account and its namespace",
		}, nil
	case config.MethodJWT:
		return method{
			AuthMethod: &jwtLogin{mount: mount, auth: auth},
			files:      nonEmpty(auth.JWTFile),
			refusedAdvice: "check that the role " + auth.Role + " at auth/" + mount + " accepts the claims of the token in " + auth.JWTFile +
				", and that the token has not expired",
		}, nil
	case config.MethodCert:
		return method{
			AuthMethod:    &certLogin{mount: mount, auth: auth},
			files:         nonEmpty(auth.ClientCert, auth.ClientKey),
			refusedAdvice: "check that " + auth.ClientCert + " is still valid, and that auth/" + mount + " trusts its CA",
		}, nil
	}

	return method{}, fmt.Errorf("unknown auth method %q: use token, token_file, approle, kubernetes, jwt or cert", auth.Method)
}

func readFile(path string) (secret.Value, error) {
	value, err := config.ReadSecret(path)
	if err != nil {
		return value, &Failure{Reason: Unready, Text: "cannot log in: " + err.Error(), cause: err}
	}
	return value, nil
}

// scrubbed returns err with the secret redacted from Vault's messages.
func scrubbed(err error, sent secret.Value) error {
	var response *api.ResponseError
	if sent.IsZero() || !errors.As(err, &response) {
		return err
	}
	for i, message := range response.Errors {
		response.Errors[i] = strings.ReplaceAll(message, sent.Reveal(), sent.String())
	}
	return err
}

func nonEmpty(paths ...string) []string {
	return slices.DeleteFunc(paths, func(path string) bool { return path == "" })
}
