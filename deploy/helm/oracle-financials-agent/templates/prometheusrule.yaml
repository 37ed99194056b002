{{- if .Values.prometheusRule.enabled }}
{{- $rules := .Files.Get "files/rules.yaml" }}
{{- with .Values.prometheusRule.runbookURL }}
{{- $rules = $rules | replace "https://example.com/oracle-financials/runbook" (trimSuffix "/" .) }}
{{- end }}
{{- /* With --reuse-values, the key is missing after an upgrade. */}}
{{- if eq (toString .Values.prometheusRule.watchdog) "false" }}
{{- $rules = regexReplaceAll `\n( +#.*\n)* +- alert: OracleFinancialsWatchdog\n( {8}.*\n)+` $rules "" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "agent.fullname" . }}
  labels:
    {{- include "agent.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- /* Insert the rules without tpl, because they contain Prometheus templates that Helm must not expand. */}}
  {{- $rules | nindent 2 }}
{{- end }}
