# Configures the provider for the other files. The token needs Vault's default policy and the one that each file names.

terraform {
  required_providers {
    vault = {
      source = "hashicorp/vault"
      # 5.8.0 has the ephemeral vault_generic_secret, 5.9.0 the ephemeral vault_generic_endpoint.
      version = ">= 5.9.0"
    }
  }
}

# The address and the token come from VAULT_ADDR and VAULT_TOKEN.
provider "vault" {
  # The shipped Vault policies do not allow the provider to create a child token. Give it a short-lived token instead.
  skip_child_token = true
}
