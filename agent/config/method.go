package config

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

// allowedKeys returns the keys of vault.auth that the method accepts, except "method".
func (m AuthMethod) allowedKeys() []string {
	switch m {
	case MethodToken:
		return nil
	case MethodTokenFile:
		return []string{"token_file"}
	case MethodAppRole:
		return []string{"mount", "role_id", "role_id_file", "secret_id_file", "secret_id_wrapped"}
	case MethodKubernetes, MethodJWT:
		return []string{"mount", "role", "jwt_file"}
	case MethodCert:
		return []string{"mount", "client_cert", "client_key", "cert_name"}
	}

	return nil
}

// requiredKeys returns the keys that the method needs. AppRole also needs role_id or role_id_file, which Auth.faults checks. JWT
// does not need a role, because Vault can use the mount's default_role.
func (m AuthMethod) requiredKeys() []string {
	switch m {
	case MethodToken:
		return nil
	case MethodTokenFile:
		return []string{"token_file"}
	case MethodAppRole:
		return []string{"secret_id_file"}
	case MethodKubernetes:
		return []string{"role", "jwt_file"}
	case MethodJWT:
		return []string{"jwt_file"}
	case MethodCert:
		return []string{"client_cert", "client_key"}
	}

	return nil
}

// presentKeys reports for each key, except "method", whether it has a value.
func (a Auth) presentKeys() map[string]bool {
	return map[string]bool{
		"mount":             a.Mount != "",
		"token_file":        a.TokenFile != "",
		"role_id":           a.RoleID != "",
		"role_id_file":      a.RoleIDFile != "",
		"secret_id_file":    a.SecretIDFile != "",
		"secret_id_wrapped": a.SecretIDWrapped,
		"role":              a.Role != "",
		"jwt_file":          a.JWTFile != "",
		"client_cert":       a.ClientCert != "",
		"client_key":        a.ClientKey != "",
		"cert_name":         a.CertName != "",
	}
}

func (a Auth) withDefaults() Auth {
	if a.Mount == "" && len(a.Method.allowedKeys()) > 1 {
		a.Mount = string(a.Method)
	}
	if a.Method == MethodKubernetes && a.JWTFile == "" {
		a.JWTFile = KubernetesTokenFile
	}
	return a
}
