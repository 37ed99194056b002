# OpenBao 2.5 and later download the plugin's image into a writable plugin_directory, and by default do not start if that fails. This
# example is untested. docs/platforms.md says how to push the image.
#
# Add these lines to each node's configuration, restart the node, and mount the plugin as usual. The tag must equal the plugin's version,
# which rules out a +dirty build. To upgrade, add a second block, and keep the first until all mounts run the new version.
#
# For a binary that you copy yourself, leave out plugin_auto_download and image, and rename binary_name to command.

plugin_auto_download = true
plugin_auto_register = true

plugin "secret" "vault-plugin-secrets-oracle-financials" {
  image       = "registry.example.com/vault-plugin-secrets-oracle-financials"
  version     = "VERSION" # the image's tag
  binary_name = "vault-plugin-secrets-oracle-financials"
  sha256sum   = "SHA256" # of the plugin for the nodes' architecture, from PROGRAM_SHA256SUMS
}
