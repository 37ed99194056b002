# Values of the chart oracle-financials-agent. Unknown names are rejected (values.schema.json).

# nameOverride replaces the chart's name in the names of the resources, fullnameOverride replaces the whole name.
nameOverride: ""
fullnameOverride: ""

image:
  # The image that you built from deploy/container and pushed to a registry of yours.
  repository: oracle-financials-agent
  # Empty: the chart's appVersion.
  tag: ""
  # "sha256:…" pins the image by its content. The tag is then ignored.
  digest: ""
  pullPolicy: IfNotPresent
  # [{name: a-pull-secret}]
  pullSecrets: []

# The agent's configuration, as in deploy/agent. Do not set listen, state_dir and the mounted files here, because the chart
# adds them.
config:
  vault:
    address: https://vault.vault.svc:8200
    # namespace: team-a            # Vault Enterprise
    auth:
      # kubernetes and jwt: the chart mounts a token for it (vaultToken). approle, cert, token_file: put the files into a
      # Secret, name it in credentialsSecret, and point here to /var/run/secrets/oracle-financials-agent/<key>.
      method: kubernetes
      # role: oracle-financials-agent   # of kubernetes, where this is the default, and of jwt
      # mount: kubernetes               # where the method is mounted in Vault, when not under its own name
  # The engine's mounts in Vault. Give a list of one even for one.
  mounts:
    - oracle-financials
  interval: 60s
  # external_url: https://oracle-financials.example.com   # the public URL of the status page, for links in notifications
  log_level: info
  log_format: json
  # Receivers of notifications: docs/receivers.md. Their secrets are files in credentialsSecret, and networkPolicy must allow them.
  receivers: []
  # The heartbeat, which reports a stopped agent: docs/setup.md. Its address is a file in credentialsSecret, and networkPolicy must allow it.
  # heartbeat_url_file: /var/run/secrets/oracle-financials-agent/heartbeat-url

# The token of the pod's service account that Vault's auth method is shown. It is made for Vault alone.
vaultToken:
  # The audience of Vault's role: vault write auth/kubernetes/role/oracle-financials-agent audience=vault …
  # A Vault outside of this cluster needs token_reviewer_jwt in auth/kubernetes/config for that, or every login gets 403.
  audience: vault
  # Kubernetes renews the file in time, and the agent reads it again at each login. At least 600.
  expirationSeconds: 3600

# A ConfigMap of yours with the certificate authority of Vault, in PEM. Empty: the image's own.
vaultCA:
  configMap: ""
  key: ca.crt

# A Secret of yours, each key a file in /var/run/secrets/oracle-financials-agent/: for logins other than kubernetes, for
# the receivers' secrets, such as password_file, url_file and secret_file, and for heartbeat_url_file.
credentialsSecret: ""

# TLS and basic auth for the agent's own port.
web:
  # A Secret of yours, each key a file in /etc/oracle-financials-agent/web/; its key web-config.yaml is Prometheus' web
  # configuration file, and names the others by that path.
  configSecret: ""
  # HTTPS when the file has a tls_server_config.
  scheme: HTTP
  # TCP when it asks for a password or a client certificate: the probes have none, and then see only that the port
  # answers.
  probe: HTTP

# The daemon: metrics, the status page, notifications, and a sweep in each interval. Only one runs at a time, because its
# volume has one writer and each notification must be sent once.
daemon:
  enabled: true
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 512Mi} # a scrape of 10,000 integrations holds some hundred megabytes for a moment
  terminationGracePeriodSeconds: 30

# The record of sent notifications. If it is lost, all open problems are sent again.
persistence:
  # false: a folder that lives as long as the pod.
  enabled: true
  # A claim of yours, in place of one that the chart makes.
  existingClaim: ""
  # Empty: the cluster's default class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 100Mi
  annotations: {}

# Sweeps on a schedule of Kubernetes, with or without the daemon. The exit code of a sweep depends on the states of all
# integrations. Kubernetes regards every Job with an exit code other than 0 as failed, even if there is only a warning (1).
cronJob:
  enabled: false
  schedule: "*/15 * * * *"
  timeZone: Etc/UTC
  # A sweep that could not start in time is left out. Without it, a hundred missed ones stop the schedule for good.
  startingDeadlineSeconds: 300
  # A sweep ends by itself within sixteen minutes.
  activeDeadlineSeconds: 1200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  suspend: false
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 128Mi}

service:
  type: ClusterIP
  port: 9720
  annotations: {}

serviceAccount:
  # false: name is one of yours. It needs no right in the cluster.
  create: true
  name: ""
  annotations: {}

# The next three need the custom resources of the Prometheus operator, or Grafana's sidecar.
serviceMonitor:
  enabled: false
  # What your Prometheus selects by: {release: kube-prometheus-stack}
  labels: {}
  interval: 30s
  scrapeTimeout: 10s
  # Of the operator's Endpoint: for web.scheme HTTPS, and for basic auth.
  tlsConfig: {}
  basicAuth: {}

# The alerts of deploy/prometheus/rules.yaml.
prometheusRule:
  enabled: false
  # The address of your copy of docs/runbook, which has one page for each alert: https://wiki.example.com/runbook
  runbookURL: ""
  labels: {}

# The dashboard of deploy/grafana, in a ConfigMap that Grafana's sidecar finds by its label.
dashboard:
  enabled: false
  labels:
    grafana_dashboard: "1"
  annotations: {}

# Allowed connections to and from the agent. Off by default, because a wrong policy stops its notifications.
networkPolicy:
  enabled: false
  # Prometheus, which reads the metrics: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]. Empty: all clients.
  from: []
  # Where Vault is: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: vault}}}]. Empty: anywhere.
  vault: []
  vaultPort: 8200
  # Further allowed destinations, such as the receivers: [{to: [{ipBlock: {cidr: 203.0.113.0/24}}], ports: [{port: 443}]}]
  # For e-mail, allow the mail server and the port in smtp_server, such as 587. For the heartbeat, allow its monitoring service.
  egress: []

# For both the daemon's pod and the sweeps'.
# User and group 65532, as in the image. OpenShift takes only numbers of the namespace's own range, so they are left out there
# (auto) and with false.
fixedUser: auto
podAnnotations: {}
podLabels: {}
# [{name: HTTPS_PROXY, value: http://proxy:3128}, {name: NO_PROXY, value: ".svc,.cluster.local,vault.example.com"}]
# A proxy for the receivers would be asked for Vault as well: NO_PROXY names Vault's host, and what else is near.
env: []
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
