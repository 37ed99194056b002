# Vault Agent writes the credential into a file, and again after each rotation. docs/consumers.md says how soon.
#
# To try it, run these commands in the top folder of the package or the source. They write ~/gl-prod/credential.json. Set MOUNT to
# the mount's path first. Skip the first command if that policy exists, because it would overwrite your changes, and the second if AppRole is
# enabled.
#
#     oracle-financials-agent policy application gl-prod | vault policy write "$MOUNT-gl-prod-application" -
#     vault auth enable approle
#     vault write "auth/approle/role/${MOUNT:?}-gl-application" token_policies="$MOUNT-gl-prod-application" token_period=1h
#     mkdir -p ~/gl-prod && sed "s#oracle-financials/#${MOUNT:?}/#" docs/examples/vault-agent/gl-prod.ctmpl > ~/gl-prod/gl-prod.ctmpl
#     sed "s#/etc/vault-agent.d#$HOME/gl-prod#; s#/run/gl-prod#$HOME/gl-prod#" docs/examples/vault-agent/agent.hcl > ~/gl-prod/agent.hcl
#     (umask 077 && vault read -field=role_id "auth/approle/role/$MOUNT-gl-application/role-id" > ~/gl-prod/role-id)
#     (umask 077 && vault write -f -field=secret_id "auth/approle/role/$MOUNT-gl-application/secret-id" > ~/gl-prod/secret-id)
#     vault agent -config="$HOME/gl-prod/agent.hcl"
#
# To run it as a service, enter Vault's URL below. Give each application its own AppRole role, because retries with an outdated SecretID
# lock a role for everybody.

vault {
  address = "https://vault.example.com:8200"

  # The engine refuses a read for as long as the user is locked. By default, Vault Agent gives up after 12 retries, or about five
  # minutes, and then fetches all its other secrets again. No value means "for ever" (0 means 12, and -1 means none), but this one
  # lasts almost two years, because the pause between retries grows to a minute.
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
  # How often to read connector/, which has no ttl (default: 5m). creds/ and token/ are read when their ttl ends.
  # Vault Agent waits for 85 to 95 % of this interval.
  static_secret_render_interval = "1m"
}

# For a token, use this template: {{ with secret "oracle-financials/token/gl-prod?min_ttl=5m" }}{{ .Data.token }}{{ end }}
# For connector/, write the fields as: index .Data "oracle-financials-password"
template {
  source               = "/etc/vault-agent.d/gl-prod.ctmpl"
  destination          = "/run/gl-prod/credential.json"
  perms                = "0600"
  error_on_missing_key = true
}
