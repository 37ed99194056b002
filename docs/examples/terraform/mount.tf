# Registers the plugin and mounts the engine. The token must be allowed to manage plugins and mounts. Every node of Vault needs the
# program of each version in its plugin directory, under the name vault-plugin-secrets-oracle-financials-VERSION.
#
#     terraform apply -var plugin_version=v0.1.0 -var 'plugin_checksums={"v0.1.0": "SHA256"}'
#
# If the same configuration has the other files, give their resources depends_on = [vault_mount.oracle_financials]. The ephemeral ones
# need mount_id = vault_mount.oracle_financials.id instead, or the first plan fails because the mount does not exist yet.

variable "plugin_version" {
  type        = string
  description = "The version that the mount runs."
}

# To upgrade, add the new version here and name it in plugin_version. Remove the old one only after the reload below: if the version
# of a mount is no longer registered, the mount stops working at Vault's next restart.
variable "plugin_checksums" {
  type        = map(string)
  description = "The SHA-256 of the program of each version."
}

resource "vault_plugin" "oracle_financials" {
  for_each = var.plugin_checksums
  type     = "secret"
  name     = "vault-plugin-secrets-oracle-financials"
  version  = each.key
  command  = "vault-plugin-secrets-oracle-financials-${each.key}"
  sha256   = each.value
}

# After a change of plugin_version, the old program keeps running until you run:
#
#     vault plugin reload -plugin=vault-plugin-secrets-oracle-financials -scope=global
#
# For a hosted platform that asks for the version of a KV mount, such as Workato, add options = { version = "1" }.
resource "vault_mount" "oracle_financials" {
  path           = "oracle-financials"
  type           = vault_plugin.oracle_financials[var.plugin_version].name
  plugin_version = var.plugin_version

  # Destroying the mount deletes the only copy of every rotated password, whatever disable_delete says. Deleting this whole resource
  # from the file does so too, so use a "removed" block or terraform state rm for that.
  lifecycle {
    prevent_destroy = true
  }
}
