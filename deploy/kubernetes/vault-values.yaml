# Values for HashiCorp's Helm chart hashicorp/vault that put the plugin into every Vault pod. docs/platforms.md has the steps.
#
# If you already run Vault, copy the entries into your own values instead of passing this file to Helm. Helm does not merge lists or
# the text of a configuration, so this file would replace your volumes and your settings for TLS, storage and unsealing.
server:
  # To upgrade, add a second init container, as docs/platforms.md describes. If you only change the tag, the file that Vault has
  # registered disappears, and every read answers "No value found".
  extraInitContainers:
    - name: oracle-financials-v0-1-0
      image: registry.example.com/vault-plugin-secrets-oracle-financials:v0.1.0
      args: [-copy-to, /vault/plugins]
      volumeMounts:
        - {name: plugins, mountPath: /vault/plugins}
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 128Mi}
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
        seccompProfile: {type: RuntimeDefault}
  volumes:
    - {name: plugins, emptyDir: {}}
  volumeMounts:
    - {name: plugins, mountPath: /vault/plugins, readOnly: true}

  # Vault registers one checksum for each version, so all Vault pods must have the same architecture: amd64 or arm64.
  nodeSelector:
    kubernetes.io/arch: amd64

  # This part sets up a new Vault with three nodes. Like the chart's default, it has no TLS, so add that before you store a real
  # password. For an existing Vault, keep the whole text of its configuration, and add the line with plugin_directory to it.
  ha:
    enabled: true
    raft:
      enabled: true
      config: |
        plugin_directory = "/vault/plugins"

        storage "raft" {
          path = "/vault/data"
        }
        listener "tcp" {
          address     = "[::]:8200"
          tls_disable = true
        }
        service_registration "kubernetes" {}
