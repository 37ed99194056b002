package config

import "slices"

// AuthMethod is a Vault auth method.
type AuthMethod string

// The supported auth methods.
const (
	MethodToken      AuthMethod = "token"      // VAULT_TOKEN, or the token stored by `vault login`
	MethodTokenFile  AuthMethod = "token_file" // a token that another program renews, such as Vault Agent
	MethodAppRole    AuthMethod = "approle"
	MethodKubernetes AuthMethod = "kubernetes"
	MethodJWT        AuthMethod = "jwt"
	MethodCert       AuthMethod = "cert"
)

// AuthMethods lists every method.
func AuthMethods() []AuthMethod {
	return []AuthMethod{MethodToken, MethodTokenFile, MethodAppRole, MethodKubernetes, MethodJWT, MethodCert}
}

// KubernetesTokenFile is the file in which Kubernetes provides a container's service account token.
const KubernetesTokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token" //nolint:gosec // a path, not a token

// keys returns the keys of vault.auth that the method needs, and the others that it accepts besides "method".
func (m AuthMethod) keys() (needed, others []string) {
	switch m {
	case MethodToken: // it has none
	case MethodTokenFile:
		return []string{"token_file"}, nil
	case MethodAppRole: // it also needs role_id or role_id_file, which Auth.faults checks
		return []string{"secret_id_file"}, []string{"mount", "role_id", "role_id_file", "secret_id_wrapped"}
	case MethodKubernetes:
		return []string{"role", "jwt_file"}, []string{"mount"}
	case MethodJWT: // without a role, Vault uses the mount's default_role
		return []string{"jwt_file"}, []string{"mount", "role"}
	case MethodCert:
		return []string{"client_cert", "client_key"}, []string{"mount", "cert_name"}
	}

	return nil, nil
}

func (m AuthMethod) allows(key string) bool {
	needed, others := m.keys()
	return key == "method" || slices.Contains(needed, key) || slices.Contains(others, key)
}

func (a Auth) withDefaults() Auth {
	if a.Mount == "" && a.Method.allows("mount") {
		a.Mount = string(a.Method)
	}
	if a.Method == MethodKubernetes && a.JWTFile == "" {
		a.JWTFile = KubernetesTokenFile
	}
	return a
}
