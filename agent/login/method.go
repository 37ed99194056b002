package login

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/vault/api"

	"vault-plugin-secrets-oracle-financials/agent/config"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

// method is one way to log in, and what follows from it.
type method struct {
	api.AuthMethod
	name config.Method
	// files hold what is shown to Vault: a login that was refused is tried again as soon as one of them changes.
	files []string
	// given is a token that somebody else made: when it ends, there is nothing to log in with but another one.
	given bool
	// kept is a token that somebody else renews, so that we do not.
	kept bool
	hint string // what to look at when Vault refuses
	// role is whose refusals Vault counts together, and locks it after some; empty where it locks nobody.
	role       string
	lockedHint string // the hint where Vault may have done so
}

// newMethod chooses the way to log in.
func newMethod(auth config.Auth) (method, error) {
	mount := strings.Trim(cmp.Or(auth.Mount, string(auth.Method)), "/")
	switch auth.Method {
	case config.MethodToken:
		return tokenMethod(), nil
	case config.MethodTokenFile:
		return method{
			AuthMethod: &tokenLogin{file: auth.TokenFile}, files: []string{auth.TokenFile}, given: true, kept: true,
			hint: "the agent waits for another token in " + auth.TokenFile + ": check that Vault Agent, or the program that writes the file, is running",
		}, nil
	case config.MethodAppRole:
		return method{
			AuthMethod: &approleLogin{mount: mount, auth: auth}, files: some(auth.RoleIDFile, auth.SecretIDFile),
			hint: "check role_id, and check whether the secret ID in " + auth.SecretIDFile + " has expired or was used too often",
			role: mount + "\n" + auth.RoleID + "\n" + auth.RoleIDFile,
			lockedHint: "after five failed logins Vault locks this role for 15 minutes (user lockout): find the client that uses an outdated secret ID " +
				"(vault read sys/locked-users), or check that AppRole is mounted at auth/" + mount + "; the agent tries again by itself",
		}, nil
	case config.MethodKubernetes:
		return method{
			AuthMethod: &kubernetesLogin{mount: mount, auth: auth}, files: some(auth.JWTFile),
			hint: "check that the role " + auth.Role + " at auth/" + mount + " allows this service account and its namespace",
		}, nil
	case config.MethodJWT:
		return method{
			AuthMethod: &jwtLogin{mount: mount, auth: auth}, files: some(auth.JWTFile),
			hint: "check that the role " + auth.Role + " at auth/" + mount + " accepts the claims of the token in " + auth.JWTFile + ", and that the token has not expired",
		}, nil
	case config.MethodCert:
		return method{
			AuthMethod: &certLogin{mount: mount, auth: auth}, files: some(auth.ClientCert, auth.ClientKey),
			hint: "check that " + auth.ClientCert + " is still valid, and that auth/" + mount + " trusts its authority",
		}, nil
	}
	return method{}, fmt.Errorf("unknown auth method %q: use token, token_file, approle, kubernetes, jwt or cert", auth.Method)
}

// some is the paths that are not empty.
func some(paths ...string) []string {
	var named []string
	for _, path := range paths {
		if path != "" {
			named = append(named, path)
		}
	}
	return named
}

// readFile returns the secret in a file, or a Failure.
func readFile(path string) (secret.Value, error) {
	value, err := config.ReadSecret(path)
	if err != nil {
		return value, &Failure{Reason: Unready, Text: "cannot log in: " + err.Error(), cause: err}
	}
	return value, nil
}

// scrubbed is an error of Vault's without a secret that was sent to it.
func scrubbed(err error, sent secret.Value) error {
	var answer *api.ResponseError
	if sent.IsZero() || !errors.As(err, &answer) {
		return err
	}
	for i, words := range answer.Errors {
		answer.Errors[i] = strings.ReplaceAll(words, sent.Reveal(), sent.String())
	}
	return err
}
