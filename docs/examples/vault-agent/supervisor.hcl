# Vault Agent starts the application with the credential in its environment, and starts it again two seconds after a change.
#
# That does not suit tokens, which change every ten minutes. Nor does it suit an MCP server, whose client does not initialise it again
# after a restart, so give that the proxy of docs/proxy.md.

vault {
  address = "https://vault.example.com:8200"

  # Keep this block, or a locked user can put the password into your log. By default, Vault Agent gives up after 12 retries and restarts
  # its templates. From then on, versions before 2.2.3 print every secret that they render. agent.hcl explains the number.
  retry {
    num_retries = 1000000
  }
}

auto_auth {
  method "approle" {
    mount_path = "auth/approle"
    config = {
      role_id_file_path                   = "/etc/vault-agent.d/role-id"
      secret_id_file_path                 = "/etc/vault-agent.d/secret-id"
      remove_secret_id_file_after_reading = false
    }
  }
}

template_config {
  # As in agent.hcl.
  static_secret_render_interval = "1m"
}

# Vault Agent reads the path once for all three templates, so the user name and the password match.
env_template "ORACLE_FINANCIALS_SERVER_URL" {
  contents             = "{{ with secret \"oracle-financials/creds/gl-prod\" }}{{ .Data.server_url }}{{ end }}"
  error_on_missing_key = true
}

env_template "ORACLE_FINANCIALS_USERNAME" {
  contents             = "{{ with secret \"oracle-financials/creds/gl-prod\" }}{{ .Data.username }}{{ end }}"
  error_on_missing_key = true
}

env_template "ORACLE_FINANCIALS_PASSWORD" {
  contents             = "{{ with secret \"oracle-financials/creds/gl-prod\" }}{{ .Data.password }}{{ end }}"
  error_on_missing_key = true
}

exec {
  command                   = ["/usr/local/bin/gl-application"]
  restart_on_secret_changes = "always"
  restart_stop_signal       = "SIGTERM"
}
