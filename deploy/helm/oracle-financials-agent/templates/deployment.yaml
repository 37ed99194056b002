{{- if not (or .Values.daemon.enabled .Values.cronJob.enabled) }}
{{- fail "daemon.enabled and cronJob.enabled are both false, so nothing would run: set one of them" }}
{{- end }}
{{- $hasMatch := false }}
{{- $hearsEverything := false }}
{{- range .Values.config.receivers }}
{{- if .match }}
{{- $hasMatch = true }}
{{- else if ne (lower (toString .min_severity)) "critical" }}
{{- $hearsEverything = true }}
{{- end }}
{{- end }}
{{- if and $hasMatch (not $hearsEverything) }}
{{- fail "config.receivers has a match, so some problems would reach nobody: add a receiver that has neither match nor min_severity: critical" }}
{{- end }}
{{- if .Values.daemon.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "agent.fullname" . }}
  labels:
    {{- include "agent.labels" . | nindent 4 }}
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
      {{- include "agent.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: daemon
  template:
    metadata:
      {{- include "agent.podMetadata" (dict "root" . "component" "daemon") | nindent 6 }}
    spec:
      {{- include "agent.podSpec" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.daemon.terminationGracePeriodSeconds }}
      containers:
        - name: agent
          {{- include "agent.container" (dict "root" . "args" (list "run") "resources" .Values.daemon.resources) | nindent 10 }}
          ports:
            - name: http
              containerPort: 9720
          # /healthz checks only that the main loop runs. The agent must stay up during an outage of Vault or Oracle to report it.
          livenessProbe:
            {{- include "agent.probe" (dict "root" . "path" "/healthz") | nindent 12 }}
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz succeeds once the agent has logged in to Vault and read every mount.
          readinessProbe:
            {{- include "agent.probe" (dict "root" . "path" "/readyz") | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
      volumes:
        {{- include "agent.volumes" . | nindent 8 }}
        - name: state
          {{- if .Values.persistence.enabled }}
          persistentVolumeClaim:
            claimName: {{ default (include "agent.fullname" .) .Values.persistence.existingClaim }}
          {{- else }}
          emptyDir:
            sizeLimit: {{ .Values.persistence.size }}
          {{- end }}
{{- end }}
