# mount.tf of commit 2d1faaf9, whose state holds the plugin too.

variable "plugin_version" {
  type        = string
  description = "The version that the mount runs."
}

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

resource "vault_mount" "oracle_financials" {
  path           = "oracle-financials"
  type           = vault_plugin.oracle_financials[var.plugin_version].name
  plugin_version = var.plugin_version

  lifecycle {
    prevent_destroy = true
  }
}
