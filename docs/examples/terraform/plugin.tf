# Registers the plugin. The catalog belongs to the whole Vault, so apply this file once for each Vault, with provider.tf in a folder and
# state of their own. The token must be allowed to manage plugins. Every node of Vault needs the program of each version in its plugin
# directory, under the name vault-plugin-secrets-oracle-financials-VERSION.
#
#     terraform apply -var 'plugin_checksums={"v0.1.0": "SHA256"}'
#
# If a version is already registered, import it first, so that the plan shows what an apply would change in it:
#
#     terraform import -var 'plugin_checksums={"v0.1.0": "SHA256"}' \
#         'vault_plugin.catalog["v0.1.0"]' secret/version/v0.1.0/name/vault-plugin-secrets-oracle-financials

# To upgrade, add the new version here, and then name it in the plugin_version of each mount. That changes no other mount.
variable "plugin_checksums" {
  type        = map(string)
  description = "The SHA-256 of the program of each version."
}

resource "vault_plugin" "catalog" {
  for_each = var.plugin_checksums
  type     = "secret"
  name     = "vault-plugin-secrets-oracle-financials"
  version  = each.key
  command  = "vault-plugin-secrets-oracle-financials-${each.key}"
  sha256   = each.value

  # A version must stay until no mount runs it. Vault lets you deregister it earlier, and those mounts then stop at its next restart.
  # To drop one, run terraform state rm 'vault_plugin.catalog["VERSION"]', take it out of plugin_checksums, and deregister it as
  # "Deregister a version" in docs/upgrade.md says.
  lifecycle {
    prevent_destroy = true
  }
}
