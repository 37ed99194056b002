---
# NOTES.txt
The agent monitors oracle-financials in https://vault.vault.svc:8200.

1. Allow the agent to log in with the auth method token_file. Give it a role and a policy that no other agent uses.
   This command prints the policy:

   oracle-financials-agent policy --mount oracle-financials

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
        method: token_file
        token_file: /var/run/secrets/oracle-financials-agent/token
    web_config_file: /etc/oracle-financials-agent/web/web-config.yaml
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
        checksum/config: e405f809598c55ba54fbd6b807627162344b374d6513f22ebe56edb09427623d
    spec:
      serviceAccountName: shared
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
            - name: web
              mountPath: /etc/oracle-financials-agent/web
              readOnly: true
            - name: credentials
              mountPath: /var/run/secrets/oracle-financials-agent
              readOnly: true
          ports:
            - name: http
              containerPort: 9720
          # /healthz checks only that the main loop runs. The agent must stay up during an outage of Vault or Oracle to report it.
          livenessProbe:
            tcpSocket:
              port: http
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz succeeds once the agent has logged in to Vault and read every mount.
          readinessProbe:
            tcpSocket:
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
      volumes:
        - name: config
          configMap:
            name: fusion-oracle-financials-agent
        - name: web
          secret:
            secretName: agent-web
            defaultMode: 0440
        - name: credentials
          secret:
            secretName: agent-token
            defaultMode: 0440
        - name: state
          persistentVolumeClaim:
            claimName: agent-state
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
