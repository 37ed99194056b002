# The operator reads creds/ again when its ttl ends, so it follows the schedule of rotations.
# It logs in with the VaultAuth named default in the operator's namespace. To use another one, add spec.vaultAuthRef.
# The operator's chart creates that VaultAuth with defaultAuthMethod.enabled=true. Its role needs deploy/policies/application.hcl.
#
# The operator restarts the workloads when the password or a setting changes. Keep allowStaticCreds, or the operator up to version 1.4.1
# restarts them at each reconciliation.
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultDynamicSecret
metadata:
  name: gl-prod
spec:
  mount: oracle-financials
  path: creds/gl-prod
  allowStaticCreds: true
  destination:
    name: gl-prod
    create: true
  rolloutRestartTargets:
    - kind: Deployment
      name: gl-application
