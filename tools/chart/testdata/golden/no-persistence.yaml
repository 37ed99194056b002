---
# NOTES.txt
The agent monitors oracle-financials in https://vault.vault.svc:8200.

1. Allow the agent to log in. These commands overwrite no policy or role, because another agent may depend on it:

   vault policy read fusion-oracle-financials-agent > /dev/null 2>&1 || \
       oracle-financials-agent policy --mount oracle-financials | vault policy write fusion-oracle-financials-agent -
   vault policy read fusion-oracle-financials-agent | grep -F '"oracle-financials/' > /dev/null && \
       { vault read auth/kubernetes/role/fusion-oracle-financials-agent > /dev/null 2>&1 || \
         vault write auth/kubernetes/role/fusion-oracle-financials-agent \
           bound_service_account_names=fusion-oracle-financials-agent \
           bound_service_account_namespaces=monitoring \
           audience=vault token_policies=fusion-oracle-financials-agent token_period=1h; } && \
       [ "$(for field in bound_service_account_names bound_service_account_namespaces token_policies; do \
           vault read -format=table -field=$field auth/kubernetes/role/fusion-oracle-financials-agent; done)" = \
         "[fusion-oracle-financials-agent][monitoring][fusion-oracle-financials-agent]" ] || \
       { echo "The policy or role fusion-oracle-financials-agent does not fit this release: see step 1 of the notes." >&2; false; }

   If the policy or role does not fit, and another agent uses it, set config.vault.auth.role to a new name, upgrade the release, and
   follow its notes. If only this release uses it, compare it with the commands above, and add what it lacks, such as a new mount.

   If every login gets 403, Vault is outside of this cluster and has no token_reviewer_jwt in auth/kubernetes/config.

2. The agent is ready after it has logged in and read every mount:

   kubectl --namespace monitoring rollout status deployment/fusion-oracle-financials-agent
   kubectl --namespace monitoring port-forward service/fusion-oracle-financials-agent 9720
   curl http://127.0.0.1:9720/metrics

   While that port is forwarded, the status page is at http://127.0.0.1:9720/.
   If it does not become ready, its log shows what to do: kubectl --namespace monitoring logs deployment/fusion-oracle-financials-agent

No alerts are installed. With the Prometheus operator, set prometheusRule.enabled and serviceMonitor.enabled.

You will not be alerted if the agent stops. Set config.heartbeat_url_file (see deploy/README.md), or install the alerts.
---
# configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: fusion-oracle-financials-agent
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
data:
  config.yaml: |
    interval: 30s
    listen: :9720
    log_format: json
    log_level: info
    mounts:
    - oracle-financials
    receivers: []
    state_dir: /var/lib/oracle-financials-agent
    vault:
      address: https://vault.vault.svc:8200
      auth:
        jwt_file: /var/run/secrets/vault/token
        method: kubernetes
        role: fusion-oracle-financials-agent
---
# deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fusion-oracle-financials-agent
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: daemon
spec:
  # The state volume supports only one writer, and a second replica would send duplicate notifications. The Recreate strategy stops
  # the old pod before it starts the new one.
  replicas: 1
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: oracle-financials-agent
      app.kubernetes.io/instance: fusion
      app.kubernetes.io/component: daemon
  template:
    metadata:
      labels:
        helm.sh/chart: oracle-financials-agent-0.1.0
        app.kubernetes.io/name: oracle-financials-agent
        app.kubernetes.io/instance: fusion
        app.kubernetes.io/version: "v0.1.0"
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/component: daemon
      annotations:
        # The checksum makes the Deployment replace its pod when the configuration changes.
        checksum/config: 96730a76fa301a26b6406c5512dbdaadb7a669c8424cfe4172d11abf93675e42
    spec:
      serviceAccountName: fusion-oracle-financials-agent
      # The agent never calls the Kubernetes API. If it needs a ServiceAccount token for Vault, a projected volume provides it.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      containers:
        - name: agent
          image: "oracle-financials-agent:v0.1.0"
          imagePullPolicy: IfNotPresent
          args: ["run","--config=/etc/oracle-financials-agent/config/config.yaml"]
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /etc/oracle-financials-agent/config
              readOnly: true
            - name: state
              mountPath: /var/lib/oracle-financials-agent
            - name: vault-token
              mountPath: /var/run/secrets/vault
              readOnly: true
          ports:
            - name: http
              containerPort: 9720
          # /healthz checks only that the main loop runs. The agent must stay up during an outage of Vault or Oracle to report it.
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
              scheme: HTTP
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz succeeds once the agent has logged in to Vault and read every mount.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
              scheme: HTTP
            periodSeconds: 10
            timeoutSeconds: 5
      volumes:
        - name: config
          configMap:
            name: fusion-oracle-financials-agent
        - name: vault-token
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken:
                  audience: "vault"
                  expirationSeconds: 3600
                  path: token
        - name: state
          emptyDir:
            sizeLimit: 100Mi
---
# service.yaml
apiVersion: v1
kind: Service
metadata:
  name: fusion-oracle-financials-agent
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: daemon
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/component: daemon
  ports:
    - name: http
      port: 9720
      targetPort: http
---
# serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: fusion-oracle-financials-agent
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
automountServiceAccountToken: false
