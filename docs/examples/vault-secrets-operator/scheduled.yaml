# For an integration that the engine rotates, by schedule or on request. The operator reads it again when its ttl ends.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata:
  name: gl-prod
spec:
  vaultAuthRef: default
  mount: oracle-financials
  path: creds/gl-prod
  allowStaticCreds: true
  destination:
    name: gl-prod
    create: true
  rolloutRestartTargets:
    - kind: Deployment
      name: gl-application
