# Reads the credential for this run without storing it in the state. It is valid until the next rotation, or for a pair
# until the one after that. The token needs the Vault policy deploy/policies/application.hcl.

ephemeral "vault_generic_secret" "gl_prod" {
  path = "oracle-financials/creds/gl-prod"
}

# Use it in another provider like this:
#
#     username = ephemeral.vault_generic_secret.gl_prod.data["username"]
#     password = ephemeral.vault_generic_secret.gl_prod.data["password"]
