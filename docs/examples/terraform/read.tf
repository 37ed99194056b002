# Reads the credential for this run without storing it in the state. It is valid until the next rotation, or for a pair
# until the one after that. The token needs the Vault policy deploy/policies/application.hcl.

# These have no defaults, so that a workspace for a test pod cannot get production's password by omission.
variable "read_mount" {
  type        = string
  description = "The path of the engine's mount, such as oracle-financials."
}

variable "read_name" {
  type        = string
  description = "The name of the integration, such as gl-prod."
}

ephemeral "vault_generic_secret" "oracle" {
  path = "${var.read_mount}/creds/${var.read_name}"
}

# Use it in another provider like this:
#
#     username = ephemeral.vault_generic_secret.oracle.data["username"]
#     password = ephemeral.vault_generic_secret.oracle.data["password"]
#
# A run of less than a minute can read a token in the same way. For a longer run, an administrator sets token_ttl=1h on the signer, and
# you pass the token in an ephemeral variable:
#
#     export TF_VAR_oracle_token="$(vault read -field=token "$MOUNT/token/gl-prod" min_ttl=55m)"
