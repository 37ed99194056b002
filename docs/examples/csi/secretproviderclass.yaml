# Use one secretPath for all objects. The provider then reads it once, so the user name and the password match.
# Use a pair of accounts, because the files keep the old password until the next poll.
# Give each object a secretKey, or the file changes at every poll.
#
# The driver updates files only with enableSecretRotation=true. It ignores ttl, and polls every rotationPollInterval, by default two
# minutes. For tokens, keep that interval, and set secretPath: oracle-financials/token/gl-prod?min_ttl=5m and secretKey: token.
apiVersion: secrets-store.csi.x-k8s.io/v1
kind: SecretProviderClass
metadata:
  name: gl-prod
spec:
  provider: vault
  parameters:
    vaultAddress: https://vault.example.com:8200
    roleName: gl-application
    objects: |
      - objectName: username
        secretPath: oracle-financials/creds/gl-prod
        secretKey: username
      - objectName: password
        secretPath: oracle-financials/creds/gl-prod
        secretKey: password
      - objectName: rest_api_url
        secretPath: oracle-financials/creds/gl-prod
        secretKey: rest_api_url
