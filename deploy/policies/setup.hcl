# Lets a person run "oracle-financials-agent setup" without a root token. Give it only to a Vault administrator, and only for that
# task: whoever may register a plugin or write the agent's policy can gain any access to Vault.

# Only if the plugin is not registered yet. With namespaces, these three paths belong to the root namespace.
path "sys/plugins/catalog" {
  capabilities = ["read"]
}

path "sys/plugins/catalog/secret/vault-plugin-secrets-oracle-financials" {
  capabilities = ["update", "sudo"]
}

path "sys/config/state/sanitized" {
  capabilities = ["read"]
}

# Only if the mount does not exist yet.
path "sys/mounts/oracle-financials" {
  capabilities = ["update"]
}

# Only if the agent has no login yet.
path "sys/auth" {
  capabilities = ["read"]
}

path "sys/auth/approle" {
  capabilities = ["update", "sudo"]
}

path "sys/policies/acl/oracle-financials-agent" {
  capabilities = ["read", "update"]
}

path "auth/approle/role/oracle-financials-agent" {
  capabilities = ["read", "create"]
}

path "auth/approle/role/oracle-financials-agent/role-id" {
  capabilities = ["read"]
}

path "auth/approle/role/oracle-financials-agent/secret-id" {
  capabilities = ["update"]
}

# For each user. If its pod is already allowed, the operator's policy is enough.
path "oracle-financials/info" {
  capabilities = ["read"]
}

path "oracle-financials/report" {
  capabilities = ["read"]
}

path "oracle-financials/config" {
  capabilities = ["read", "update"]
}

# Only --domain needs patch, to give stored users the directory.
path "oracle-financials/integrations/*" {
  capabilities = ["create", "patch", "read"]
}

path "oracle-financials/moves/*" {
  capabilities = ["read", "list"]
}

# Only for --domain. A directory can reset the password of every user that it allows.
path "oracle-financials/directories/*" {
  capabilities = ["create", "patch"]
}

path "oracle-financials/policies/*" {
  capabilities = ["read"]
}

# Optional. With it, a later run can tell when the agent's saved login ends.
path "auth/approle/role/oracle-financials-agent/secret-id/lookup" {
  capabilities = ["update"]
}
