# Keep version v1. With v2 the operator inserts data/ into the path and gets a 404.
apiVersion: external-secrets.io/v1
kind: SecretStore
metadata:
  name: oracle-financials
spec:
  provider:
    vault:
      server: https://vault.example.com:8200
      path: oracle-financials
      version: v1
      auth:
        kubernetes:
          mountPath: kubernetes
          role: gl-application
          serviceAccountRef:
            name: gl-application
