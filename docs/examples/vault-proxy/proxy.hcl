# Vault Proxy runs on the application's host and logs in to Vault. The application reads creds/ through it without a token.
#
# Create the two ID files as ../vault-agent/agent.hcl shows, and enter their paths and Vault's URL below. Then start it, and let
# applications read http://127.0.0.1:8100/v1/oracle-financials/creds/gl-prod:
#
#     vault proxy -config=proxy.hcl

vault {
  address = "https://vault.example.com:8200"
}

auto_auth {
  method "approle" {
    mount_path = "auth/approle"
    config = {
      role_id_file_path                   = "/etc/vault-proxy.d/role-id"
      secret_id_file_path                 = "/etc/vault-proxy.d/secret-id"
      remove_secret_id_file_after_reading = false
    }
  }
}

api_proxy {
  use_auto_auth_token = true
}

# The engine's answers are never cached, because they have no lease and are not kv secrets. So an application should keep
# each answer until its ttl ends.
cache {}

listener "tcp" {
  address     = "127.0.0.1:8100"
  tls_disable = true
}
