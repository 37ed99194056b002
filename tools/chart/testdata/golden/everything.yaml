---
# NOTES.txt
The agent monitors oracle-financials, team-b/oracle-financials in https://vault.example.com.

1. Allow the agent to log in with the auth method jwt. Give it a role and a policy that no other agent uses.
   This command prints the policy:

   oracle-financials-agent policy --mount oracle-financials --mount team-b/oracle-financials

2. The agent is ready after it has logged in and read every mount:

   kubectl --namespace monitoring rollout status deployment/credentials
   kubectl --namespace monitoring port-forward service/credentials 9720
   curl https://127.0.0.1:9720/metrics

   While that port is forwarded, the status page is at https://127.0.0.1:9720/.
   If it does not become ready, its log shows what to do: kubectl --namespace monitoring logs deployment/credentials

A sweep runs at "5 6 * * *" (Etc/UTC). To run one now:

   kubectl --namespace monitoring create job --from=cronjob/credentials-sweep credentials-sweep-now
---
# configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
data:
  config.yaml: |
    external_url: https://oracle-financials.example.com
    heartbeat_url_file: /var/run/secrets/oracle-financials-agent/heartbeat-url
    interval: 45s
    listen: :9720
    log_format: json
    log_level: debug
    mounts:
    - oracle-financials
    - team-b/oracle-financials
    public_page: true
    receivers:
    - name: admins
      type: slack
      url_file: /var/run/secrets/oracle-financials-agent/slack-url
    - match:
        owners:
        - Treasury*
      name: treasury
      type: teams
      url_file: /var/run/secrets/oracle-financials-agent/teams-url
    state_dir: /var/lib/oracle-financials-agent
    vault:
      address: https://vault.example.com
      auth:
        jwt_file: /var/run/secrets/vault/token
        method: jwt
        mount: cluster-1
        role: agent
      ca_cert: /etc/oracle-financials-agent/vault-ca/ca.crt
      namespace: team-a
    web_config_file: /etc/oracle-financials-agent/web/web-config.yaml
---
# cronjob.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: credentials-sweep
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: sweep
spec:
  schedule: "5 6 * * *"
  timeZone: "Etc/UTC"
  suspend: false
  # The engine runs one sweep at a time, so a second would only wait for the first.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        helm.sh/chart: oracle-financials-agent-0.1.0
        app.kubernetes.io/name: oracle-financials-agent
        app.kubernetes.io/instance: fusion
        app.kubernetes.io/version: "v0.1.0"
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/component: sweep
    spec:
      # Do not retry a failed Job, because repeated failed logins can cause a lockout. The next sweep runs whatever is still due.
      backoffLimit: 0
      activeDeadlineSeconds: 1200
      template:
        metadata:
          labels:
            helm.sh/chart: oracle-financials-agent-0.1.0
            app.kubernetes.io/name: oracle-financials-agent
            app.kubernetes.io/instance: fusion
            app.kubernetes.io/version: "v0.1.0"
            app.kubernetes.io/managed-by: Helm
            app.kubernetes.io/component: sweep
            cost-centre: "42"
          annotations:
            # The checksum makes the Deployment replace its pod when the configuration changes.
            checksum/config: 604434fdfa32946fe81f7f687d81ae1ef54a8305e4ce396fa1c878139d7e226b
            example.com/owner: finance
        spec:
          serviceAccountName: credentials-agent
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
          imagePullSecrets:
            - name: registry
          nodeSelector:
            kubernetes.io/os: linux
          tolerations:
            - key: dedicated
              operator: Exists
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                - matchExpressions:
                  - key: kubernetes.io/arch
                    operator: In
                    values:
                    - amd64
          priorityClassName: monitoring
          restartPolicy: Never
          containers:
            - name: agent
              image: "registry.example.com/oracle-financials-agent:v1.2.3@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
              imagePullPolicy: IfNotPresent
              args: ["sweep","--fail-before-expiry","--config=/etc/oracle-financials-agent/config/config.yaml"]
              env:
                - name: HTTPS_PROXY
                  value: http://proxy.example.com:3128
              resources:
                limits:
                  memory: 256Mi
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
                - name: vault-ca
                  mountPath: /etc/oracle-financials-agent/vault-ca
                  readOnly: true
                - name: web
                  mountPath: /etc/oracle-financials-agent/web
                  readOnly: true
                - name: credentials
                  mountPath: /var/run/secrets/oracle-financials-agent
                  readOnly: true
          volumes:
            - name: config
              configMap:
                name: credentials
            - name: vault-token
              projected:
                defaultMode: 0440
                sources:
                  - serviceAccountToken:
                      audience: "https://vault.example.com"
                      expirationSeconds: 600
                      path: token
            - name: vault-ca
              configMap:
                name: company-ca
                items:
                  - key: bundle.pem
                    path: ca.crt
            - name: web
              secret:
                secretName: agent-web
                defaultMode: 0440
            - name: credentials
              secret:
                secretName: receivers
                defaultMode: 0440
            # A sweep needs no persistent state. This volume exists only because the configuration sets state_dir.
            - name: state
              emptyDir:
                sizeLimit: 1Mi
---
# dashboard.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: credentials-dashboard
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    grafana_dashboard: "1"
  annotations:
    grafana_folder: Finance
data:
---
# deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: credentials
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
        cost-centre: "42"
      annotations:
        # The checksum makes the Deployment replace its pod when the configuration changes.
        checksum/config: 604434fdfa32946fe81f7f687d81ae1ef54a8305e4ce396fa1c878139d7e226b
        example.com/owner: finance
    spec:
      serviceAccountName: credentials-agent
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
      imagePullSecrets:
        - name: registry
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - key: dedicated
          operator: Exists
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/arch
                operator: In
                values:
                - amd64
      priorityClassName: monitoring
      terminationGracePeriodSeconds: 30
      containers:
        - name: agent
          image: "registry.example.com/oracle-financials-agent:v1.2.3@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: IfNotPresent
          args: ["run","--config=/etc/oracle-financials-agent/config/config.yaml"]
          env:
            - name: HTTPS_PROXY
              value: http://proxy.example.com:3128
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
            - name: vault-ca
              mountPath: /etc/oracle-financials-agent/vault-ca
              readOnly: true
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
            httpGet:
              path: /healthz
              port: http
              scheme: HTTPS
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz succeeds once the agent has logged in to Vault and read every mount.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
      volumes:
        - name: config
          configMap:
            name: credentials
        - name: vault-token
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken:
                  audience: "https://vault.example.com"
                  expirationSeconds: 600
                  path: token
        - name: vault-ca
          configMap:
            name: company-ca
            items:
              - key: bundle.pem
                path: ca.crt
        - name: web
          secret:
            secretName: agent-web
            defaultMode: 0440
        - name: credentials
          secret:
            secretName: receivers
            defaultMode: 0440
        - name: state
          persistentVolumeClaim:
            claimName: credentials
---
# networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: oracle-financials-agent
      app.kubernetes.io/instance: fusion
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: 9720
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    # Allow DNS lookups.
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    # Allow connections to Vault. Oracle needs no rule, because only the plugin in Vault connects to it.
    - ports:
        - port: 443
          protocol: TCP
      to:
        - ipBlock:
            cidr: 192.0.2.0/24
    - ports:
      - port: 443
      to:
      - ipBlock:
          cidr: 203.0.113.0/24
---
# persistentvolumeclaim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    backup: "no"
spec:
  accessModes:
    - ReadWriteOnce
  storageClassName: fast
  resources:
    requests:
      storage: 100Mi
---
# prometheusrule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    release: kube-prometheus-stack
---
# service.yaml
apiVersion: v1
kind: Service
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: daemon
  annotations:
    example.com/team: finance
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
  name: credentials-agent
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    example.com/team: finance
automountServiceAccountToken: false
---
# servicemonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: credentials
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    release: kube-prometheus-stack
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: oracle-financials-agent
      app.kubernetes.io/instance: fusion
      app.kubernetes.io/component: daemon
  endpoints:
    - port: http
      path: /metrics
      scheme: https
      interval: 30s
      scrapeTimeout: 10s
      tlsConfig:
        ca:
          configMap:
            key: bundle.pem
            name: company-ca
        serverName: credentials.monitoring.svc
      basicAuth:
        password:
          key: password
          name: agent-scrape
        username:
          key: username
          name: agent-scrape
