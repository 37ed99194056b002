---
# NOTES.txt
The agent monitors oracle-financials in https://vault.vault.svc:8200.

1. Allow the agent to log in with the auth method approle. Give it a role and a policy that no other agent uses.
   This command prints the policy:

   oracle-financials-agent policy --mount oracle-financials

A sweep runs at "*/15 * * * *" (Etc/UTC). To run one now:

   kubectl --namespace monitoring create job --from=cronjob/fusion-oracle-financials-agent-sweep fusion-oracle-financials-agent-sweep-now

No alerts are installed. With the Prometheus operator, set prometheusRule.enabled and serviceMonitor.enabled.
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
        method: approle
        role_id_file: /var/run/secrets/oracle-financials-agent/role-id
        secret_id_file: /var/run/secrets/oracle-financials-agent/secret-id
---
# cronjob.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: fusion-oracle-financials-agent-sweep
  labels:
    helm.sh/chart: oracle-financials-agent-0.1.0
    app.kubernetes.io/name: oracle-financials-agent
    app.kubernetes.io/instance: fusion
    app.kubernetes.io/version: "v0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: sweep
spec:
  schedule: "*/15 * * * *"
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
          annotations:
            # The checksum makes the Deployment replace its pod when the configuration changes.
            checksum/config: d1d1103008789103e4675c81a162acbda3fdc800c108bcca74a37e8c822d3988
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
          restartPolicy: Never
          containers:
            - name: agent
              image: "oracle-financials-agent:v0.1.0"
              imagePullPolicy: IfNotPresent
              args: ["sweep","--fail-before-expiry","--config=/etc/oracle-financials-agent/config/config.yaml"]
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
                - name: credentials
                  mountPath: /var/run/secrets/oracle-financials-agent
                  readOnly: true
          volumes:
            - name: config
              configMap:
                name: fusion-oracle-financials-agent
            - name: credentials
              secret:
                secretName: agent-approle
                defaultMode: 0440
            # A sweep needs no persistent state. This volume exists only because the configuration sets state_dir.
            - name: state
              emptyDir:
                sizeLimit: 1Mi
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
