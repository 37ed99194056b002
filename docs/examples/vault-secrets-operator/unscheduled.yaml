# For an integration whose password is set manually. The operator copies each field of connector/ into the Secret.
# connector/ has no ttl field, so the application restarts only after a real change.
# If the integration has a proxy_url, the Secret gets the proxy's URL and login instead of Oracle's.
# It logs in with the VaultAuth named default in the operator's namespace. To use another one, add spec.vaultAuthRef.
# The operator's chart creates that VaultAuth with defaultAuthMethod.enabled=true. Its role needs deploy/policies/application.hcl.
#
# On Vault Enterprise, instantUpdates needs the plugin registered under the name oracle-financials, because the operator subscribes to
# the events of the mount's type.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata:
  name: gl-prod
spec:
  type: kv-v1
  mount: oracle-financials
  path: connector/gl-prod
  refreshAfter: 5m
  destination:
    name: gl-prod
    create: true
  rolloutRestartTargets:
    - kind: Deployment
      name: gl-application
