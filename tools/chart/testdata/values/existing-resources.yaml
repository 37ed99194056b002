# An existing service account and volume claim. The port requires a client certificate.
config:
  vault:
    auth:
      method: token_file
      token_file: /var/run/secrets/oracle-financials-agent/token
credentialsSecret: agent-token
serviceAccount:
  create: false
  name: shared
persistence:
  existingClaim: agent-state
web:
  configSecret: agent-web
  probe: TCP
