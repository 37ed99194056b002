{{- if .Values.cronJob.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "agent.cronJobName" . }}
  labels:
    {{- include "agent.labels" . | nindent 4 }}
    app.kubernetes.io/component: sweep
spec:
  schedule: {{ .Values.cronJob.schedule | quote }}
  timeZone: {{ .Values.cronJob.timeZone | quote }}
  suspend: {{ .Values.cronJob.suspend }}
  # The engine runs one sweep at a time, so a second would only wait for the first.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: {{ .Values.cronJob.startingDeadlineSeconds }}
  successfulJobsHistoryLimit: {{ .Values.cronJob.successfulJobsHistoryLimit }}
  failedJobsHistoryLimit: {{ .Values.cronJob.failedJobsHistoryLimit }}
  jobTemplate:
    metadata:
      labels:
        {{- include "agent.labels" . | nindent 8 }}
        app.kubernetes.io/component: sweep
    spec:
      # Do not retry a failed Job, because repeated failed logins can cause a lockout. The next sweep runs whatever is still due.
      backoffLimit: 0
      activeDeadlineSeconds: {{ .Values.cronJob.activeDeadlineSeconds }}
      template:
        metadata:
          {{- include "agent.podMetadata" (dict "root" . "component" "sweep") | nindent 10 }}
        spec:
          {{- include "agent.podSpec" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: agent
              {{- include "agent.container" (dict "root" . "args" (list "sweep" "--fail-before-expiry") "resources" .Values.cronJob.resources) | nindent 14 }}
          volumes:
            {{- include "agent.volumes" . | nindent 12 }}
            # A sweep needs no persistent state. This volume exists only because the configuration sets state_dir.
            - name: state
              emptyDir:
                sizeLimit: 1Mi
{{- end }}
