# Default values of the oracle-financials-agent chart. Helm validates values against values.schema.json and rejects unknown keys.

# nameOverride replaces the chart's name in the names of the resources, fullnameOverride replaces the whole name.
nameOverride: ""
fullnameOverride: ""

image:
  # The repository of the agent's image. deploy/README.md says how to get the image.
  repository: oracle-financials-agent
  # The image tag. Defaults to the chart's appVersion.
  tag: ""
  # Pins the image to a digest ("sha256:…"). The digest takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Secrets for pulling from a private registry. Example: [{name: a-pull-secret}]
  pullSecrets: []

# The agent's configuration. deploy/agent/config.example.yaml explains the keys. Do not set listen, state_dir, web_config_file,
# vault.ca_cert or vault.auth.jwt_file, because the chart manages them.
config:
  vault:
    address: https://vault.vault.svc:8200
    # namespace: team-a            # Vault Enterprise
    auth:
      # The Vault auth method. For kubernetes and jwt, the chart mounts a ServiceAccount token (see vaultToken). For approle, cert and
      # token_file, put the files into the Secret named in credentialsSecret, and refer to them here as
      # /var/run/secrets/oracle-financials-agent/<key>.
      method: kubernetes
      # The Vault role, for kubernetes and jwt. For kubernetes, it defaults to the release's full name, and the notes name the policy
      # after it. Set it if a release in another namespace or cluster has the same name and the same Vault.
      # role: oracle-financials-agent
      # The path of the auth method in Vault. Defaults to the name of the method.
      # mount: kubernetes
  # The mount paths of the secrets engine in Vault. This must be a list, even for a single mount.
  mounts:
    - oracle-financials
  interval: 30s
  # The public URL of the status page, for links in notifications. They open only with a login from web.configSecret, or with public_page.
  # external_url: https://oracle-financials.example.com
  # Serve the status page and the report, which name Oracle users, without a login. Set it only behind an ingress that has its own login,
  # and let networkPolicy keep other pods out.
  # public_page: true
  log_level: info
  log_format: json
  # Receivers of notifications (see docs/receivers.md). Put their secrets into credentialsSecret. If networkPolicy is enabled, allow
  # the receivers in networkPolicy.egress. To limit one to some integrations, give it a match such as {owners: ["Treasury*"]}, with
  # names, pods or owners. Another receiver must then have no match, and take warnings.
  receivers: []
  # A file with the heartbeat URL of a monitoring service, which alerts you if the agent stops (see deploy/README.md). Put the file into
  # credentialsSecret. If networkPolicy is enabled, allow the service in networkPolicy.egress.
  # heartbeat_url_file: /var/run/secrets/oracle-financials-agent/heartbeat-url

# The projected ServiceAccount token with which the agent logs in to Vault. Its audience makes it valid only for Vault.
vaultToken:
  # Must match the audience of the Vault role: vault write auth/kubernetes/role/ROLE audience=vault …
  # If Vault runs outside this cluster, set token_reviewer_jwt in auth/kubernetes/config. Otherwise every login fails with 403.
  audience: vault
  # The lifetime of the token, at least 600. The kubelet replaces the token before it expires, and the agent reads it at each login.
  expirationSeconds: 3600

# An existing ConfigMap with Vault's CA certificate in PEM format. If configMap is empty, the agent uses the image's CA certificates.
vaultCA:
  configMap: ""
  key: ca.crt

# The name of an existing Secret to mount at /var/run/secrets/oracle-financials-agent/, with one file for each key. Use it for the
# auth methods approle, cert and token_file, for the secrets of receivers (such as password_file, client_secret_file and url_file), and
# for heartbeat_url_file.
credentialsSecret: ""

# TLS and logins for the agent's HTTP server. Without a login, the cluster gets only the metrics and the probes, and the status page opens
# through kubectl port-forward.
web:
  # The name of an existing Secret to mount at /etc/oracle-financials-agent/web/. Its key web-config.yaml must be a Prometheus web
  # configuration file. That file can refer to the other keys, such as a certificate, as files in this directory.
  configSecret: ""
  # The scheme that the probes and the ServiceMonitor use. Set it to HTTPS if web-config.yaml has a tls_server_config.
  scheme: HTTP
  # The type of the liveness and readiness probes. Set it to TCP if web-config.yaml requires a client certificate, because the
  # probes send none. They need no password. A TCP probe checks only that the port accepts connections.
  probe: HTTP

# The Deployment that serves metrics and the status page, sends notifications, and starts due work every config.interval. It always has
# one replica, because the state volume supports only one writer and a second replica would send duplicate notifications.
daemon:
  enabled: true
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 512Mi} # Enough for 10,000 integrations and the four scrapes at once that the agent permits.
  terminationGracePeriodSeconds: 30

# The volume on which the daemon records sent notifications. If it is lost, the daemon sends all open problems again.
persistence:
  # If false, the daemon uses an emptyDir, which is deleted with the pod.
  enabled: true
  # The name of an existing PersistentVolumeClaim. If empty, the chart creates one.
  existingClaim: ""
  # If empty, the claim uses the cluster's default StorageClass.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 100Mi
  annotations: {}

# A CronJob that runs sweeps, with or without the daemon. The exit code of a sweep depends on the states of all integrations.
# Kubernetes marks the Job as failed for every exit code other than 0, even if the sweep found only a warning (exit code 1).
cronJob:
  enabled: false
  schedule: "*/15 * * * *"
  timeZone: Etc/UTC
  # Kubernetes skips a sweep that cannot start within this many seconds of its scheduled time. The deadline also limits how far back
  # Kubernetes counts missed runs. More than 100 of them cause the warning TooManyMissedTimes.
  startingDeadlineSeconds: 300
  # The time limit of the Job. Keep it above 16 minutes, which is the longest that the sweep command runs.
  activeDeadlineSeconds: 1200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  suspend: false
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 256Mi} # A sweep of 10,000 integrations needs about half of this.

service:
  type: ClusterIP
  port: 9720
  annotations: {}

serviceAccount:
  # If false, set name to an existing ServiceAccount. It needs no RBAC permissions.
  create: true
  name: ""
  annotations: {}

# A ServiceMonitor that lets Prometheus scrape the daemon. It requires the CRDs of the Prometheus operator.
serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects ServiceMonitors. Example: {release: kube-prometheus-stack}
  labels: {}
  interval: 30s
  scrapeTimeout: 10s
  # These two are copied to the ServiceMonitor's endpoint. Set tlsConfig if web.scheme is HTTPS, and basicAuth if the agent requires a
  # password.
  tlsConfig: {}
  basicAuth: {}

# A PrometheusRule with the alerts of deploy/prometheus/rules.yaml. It requires the CRDs of the Prometheus operator.
prometheusRule:
  enabled: false
  # The URL of your copy of docs/runbook. Each alert links to its heading there. Example: https://wiki.example.com/runbook
  runbookURL: ""
  # OracleFinancialsWatchdog always fires. Route it to a dead man's switch, or set this to false to leave it out.
  watchdog: true
  labels: {}

# A ConfigMap with the dashboard of deploy/grafana. It requires Grafana's dashboard sidecar, which finds the ConfigMap by its label.
# The dashboard shows all agents and has a fixed uid, so enable it in only one release for each Grafana.
dashboard:
  enabled: false
  labels:
    grafana_dashboard: "1"
  annotations: {}

# A NetworkPolicy that restricts traffic to and from the agent. It is disabled by default, because a wrong policy blocks notifications.
networkPolicy:
  enabled: false
  # The peers that may connect to the agent, such as Prometheus. If empty, all clients may connect.
  # Example: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  from: []
  # The peers that run Vault. If empty, the agent may connect to vaultPort at any destination.
  # Example: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: vault}}}]
  vault: []
  vaultPort: 8200
  # Additional egress rules, such as those for receivers and for the heartbeat's monitoring service. For e-mail, allow the mail server
  # and the port in smtp_server, such as 587. With OAuth, also allow the host in token_url, on port 443.
  # Example: [{to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 443}]}]
  egress: []

# The remaining values apply to the pods of both the Deployment and the CronJob.

# Whether to set runAsUser, runAsGroup and fsGroup to 65532, the ID that the image uses: true, false or auto. auto sets them except on
# OpenShift, which accepts only IDs from the namespace's own range.
fixedUser: auto
podAnnotations: {}
podLabels: {}
# Additional environment variables. If you set HTTPS_PROXY for the receivers, add Vault's host and other internal hosts to NO_PROXY.
# Otherwise the agent connects to them through the proxy too.
# Example: [{name: HTTPS_PROXY, value: http://proxy:3128}, {name: NO_PROXY, value: ".svc,.cluster.local,vault.example.com"}]
env: []
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
