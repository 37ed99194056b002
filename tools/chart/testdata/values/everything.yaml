# Every option turned on.
fullnameOverride: credentials
image:
  repository: registry.example.com/oracle-financials-agent
  tag: v1.2.3
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullSecrets:
    - name: registry
config:
  vault:
    address: https://vault.example.com
    namespace: team-a
    auth:
      method: jwt
      mount: cluster-1
      role: agent
  mounts: [oracle-financials, team-b/oracle-financials]
  interval: 45s
  external_url: https://oracle-financials.example.com
  public_page: true
  log_level: debug
  receivers:
    - {name: admins, type: slack, url_file: /var/run/secrets/oracle-financials-agent/slack-url}
    - {name: treasury, type: teams, url_file: /var/run/secrets/oracle-financials-agent/teams-url, match: {owners: ["Treasury*"]}}
  heartbeat_url_file: /var/run/secrets/oracle-financials-agent/heartbeat-url
vaultToken:
  audience: https://vault.example.com
  expirationSeconds: 600
vaultCA:
  configMap: company-ca
  key: bundle.pem
credentialsSecret: receivers
web:
  configSecret: agent-web
  scheme: HTTPS
persistence:
  storageClass: fast
  annotations: {backup: "no"}
cronJob:
  enabled: true
  schedule: "5 6 * * *"
service:
  annotations: {example.com/team: finance}
serviceAccount:
  name: credentials-agent
  annotations: {example.com/team: finance}
serviceMonitor:
  enabled: true
  labels: {release: kube-prometheus-stack}
  tlsConfig:
    ca:
      configMap: {name: company-ca, key: bundle.pem}
    serverName: credentials.monitoring.svc
  basicAuth:
    username: {name: agent-scrape, key: username}
    password: {name: agent-scrape, key: password}
prometheusRule:
  enabled: true
  labels: {release: kube-prometheus-stack}
dashboard:
  enabled: true
  annotations: {grafana_folder: Finance}
networkPolicy:
  enabled: true
  from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
  vault:
    - ipBlock: {cidr: 192.0.2.0/24}
  vaultPort: 443
  egress:
    - to:
        - ipBlock: {cidr: 203.0.113.0/24}
      ports:
        - port: 443
podAnnotations: {example.com/owner: finance}
podLabels: {cost-centre: "42"}
env:
  - name: HTTPS_PROXY
    value: http://proxy.example.com:3128
nodeSelector: {kubernetes.io/os: linux}
tolerations:
  - key: dedicated
    operator: Exists
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/arch, operator: In, values: [amd64]}
priorityClassName: monitoring
