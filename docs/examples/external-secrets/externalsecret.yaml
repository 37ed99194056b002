# extract takes all fields from one read, so the user name and the password match. Separate data entries are separate reads.
# connector/ has no ttl field, so the Secret changes only after a rotation.
# If the integration has a proxy_url, the Secret gets the proxy's URL and login instead of Oracle's.
# Use a pair of accounts, because the Secret keeps the old password for up to refreshInterval.
#
# The operator's generator VaultDynamicSecret can read creds/, but ignores ttl. From version 2.4.0, it can read tokens with getParameters
# such as min_ttl: ["7m"], which must exceed refreshInterval plus the time that a Secret takes to reach the container.
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata:
  name: gl-prod
spec:
  refreshInterval: 5m
  secretStoreRef:
    kind: SecretStore
    name: oracle-financials
  target:
    name: gl-prod
    template:
      data:
        username: '{{ index . "oracle-financials-username" }}'
        password: '{{ index . "oracle-financials-password" }}'
        server_url: '{{ index . "oracle-financials-server-url" }}'
  dataFrom:
    - extract:
        key: connector/gl-prod
