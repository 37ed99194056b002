# Mounts the engine, in a version that plugin.tf has registered. Each environment has its own copy, with its own path and state. The
# token must be allowed to manage mounts.
#
#     terraform apply -var plugin_version=v0.1.0
#
# If the same configuration has main.tf, give its resources depends_on = [vault_mount.oracle_financials]. Those of handover.tf and read.tf
# are ephemeral, and need mount_id = vault_mount.oracle_financials.id instead, or the first plan fails because there is no mount yet.

variable "plugin_version" {
  type        = string
  description = "The version that the mount runs."
}

# After a change of plugin_version, the old program keeps running until you reload this mount. Avoid "vault plugin reload", whose
# -plugin reloads the other environments too, and whose -mounts fails in the root namespace. With the mount's path in MOUNT, run:
#
#     vault write sys/plugins/reload/backend mounts="${MOUNT:?}" scope=global
#
# For a hosted platform that asks for the version of a KV mount, such as Workato, add options = { version = "1" }.
resource "vault_mount" "oracle_financials" {
  path           = "oracle-financials"
  type           = "vault-plugin-secrets-oracle-financials"
  plugin_version = var.plugin_version

  # Destroying the mount deletes the only copy of every rotated password, whatever disable_delete says. Deleting this whole resource
  # from the file does so too, so use a "removed" block or terraform state rm for that.
  lifecycle {
    prevent_destroy = true
  }
}

# If Vault refuses a version, for example because it is not registered yet, the provider still records it. Without this check, the next
# apply would report no changes while the mount keeps the old version.
data "vault_generic_secret" "mounted" {
  path                  = "sys/mounts/${vault_mount.oracle_financials.path}"
  with_lease_start_time = false

  lifecycle {
    postcondition {
      condition     = self.data["plugin_version"] == var.plugin_version
      error_message = "The mount has another version, so apply plugin.tf and run: vault secrets tune -plugin-version=${var.plugin_version} MOUNT"
    }
  }
}

# A state from an earlier mount.tf also holds the plugin, which other mounts need. This makes the next apply forget it without
# deregistering it. Then import it into the state of plugin.tf. A destroy ignores this block, so apply once before you destroy.
removed {
  from = vault_plugin.oracle_financials

  lifecycle {
    destroy = false
  }
}
