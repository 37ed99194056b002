# For an integration whose password is set manually. The operator copies each field of connector/ into the Secret.
# connector/ has no ttl field, so the application restarts only after a real change.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultStaticSecret
metadata:
  name: gl-prod
spec:
  vaultAuthRef: default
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
