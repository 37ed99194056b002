# Runs the proxy as a sidecar of an application that supports only a user name and a password. The application uses
# http://127.0.0.1:9721 as its Fusion URL, which is unreachable from outside the pod. This requires Kubernetes 1.29 or later, whose
# native sidecars start before the application and stop after it.
#
# Replace the images, the resource names, the namespace, the integration name gl-prod, the mount and Vault's address with your own.
#
# The application must retry its first connection, because Kubernetes may start it before the proxy listens. A startupProbe
# over the network cannot reach 127.0.0.1.
# With a password, run at most three replicas: more can lock the account if somebody changes the password outside Vault.
# Tokens have no such limit. See docs/proxy.md.
#
# Create the proxy's policy and role in Vault. Each application needs its own in each environment, so they are named after the
# namespace and the application. If another cluster has the same names and the same Vault, add the cluster's name, also in agent.yaml.
# Set MOUNT to the mount's path first.
#
#   NAME=finance-journal-import-proxy
#   if vault policy read $NAME > /dev/null 2>&1 || vault read auth/kubernetes/role/$NAME > /dev/null 2>&1; then
#       echo "Vault already has a policy or role $NAME, so choose another name." >&2; false
#   else
#       oracle-financials-agent policy proxy gl-prod | vault policy write $NAME - &&
#           vault write auth/kubernetes/role/$NAME audience=vault bound_service_account_names=journal-import \
#               bound_service_account_namespaces=finance token_policies=$NAME token_period=1h
#   fi
apiVersion: v1
kind: ServiceAccount
metadata:
  name: journal-import
  namespace: finance
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: journal-import-proxy
  namespace: finance
data:
  agent.yaml: |
    mounts: [oracle-financials]
    vault:
      address: https://vault.example.com:8200
      auth:
        method: kubernetes
        role: finance-journal-import-proxy
        jwt_file: /var/run/secrets/vault/token
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: journal-import
  namespace: finance
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: journal-import}
  template:
    metadata:
      labels: {app.kubernetes.io/name: journal-import}
    spec:
      serviceAccountName: journal-import
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: fusion
          restartPolicy: Always
          image: registry.example.com/oracle-financials-agent:v0.1.0
          args: [proxy, gl-prod, --config=/etc/oracle-financials-agent/agent.yaml]
          env:
            - {name: GOMEMLIMIT, value: 80MiB} # makes Go collect garbage before the process nears the limit below
          resources:
            requests: {cpu: 20m, memory: 32Mi}
            limits: {memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/oracle-financials-agent, readOnly: true}
            - {name: vault-token, mountPath: /var/run/secrets/vault, readOnly: true}
      containers:
        - name: application
          image: registry.example.com/journal-import:v1
          env:
            - {name: FUSION_URL, value: "http://127.0.0.1:9721"}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        - name: config
          configMap: {name: journal-import-proxy}
        - name: vault-token
          projected:
            sources:
              - serviceAccountToken: {path: token, audience: vault, expirationSeconds: 3600}
