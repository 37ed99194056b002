{{/* These templates build the agent's configuration file from .Values.config, the listen address and the paths of the mounted volumes. */}}

{{- define "agent.needsToken" -}}
{{- if has .Values.config.vault.auth.method (list "kubernetes" "jwt") }}true{{ end -}}
{{- end -}}

{{/*
agent.role names the Vault role and its policy after the release, so that a second release does not need the first one's. An installed
release that logs in as oracle-financials-agent keeps that role whatever its name is, because Vault has no other role for it.
*/}}
{{- define "agent.role" -}}
{{- $role := include "agent.fullname" . -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace $role | dig "data" "config.yaml" "" | fromYaml -}}
{{- if eq (dig "vault" "auth" "role" "" $installed) "oracle-financials-agent" -}}
{{- $role = "oracle-financials-agent" -}}
{{- end -}}
{{- default $role .Values.config.vault.auth.role -}}
{{- end -}}

{{- define "agent.config" -}}
{{- $config := deepCopy .Values.config -}}
{{- $_ := set $config "listen" ":9720" -}}
{{- $_ := set $config "state_dir" "/var/lib/oracle-financials-agent" -}}
{{- if include "agent.needsToken" . -}}
{{- $_ := set $config.vault.auth "jwt_file" "/var/run/secrets/vault/token" -}}
{{- end -}}
{{- if eq .Values.config.vault.auth.method "kubernetes" -}}
{{- $_ := set $config.vault.auth "role" (include "agent.role" .) -}}
{{- end -}}
{{- if .Values.vaultCA.configMap -}}
{{- $_ := set $config.vault "ca_cert" "/etc/oracle-financials-agent/vault-ca/ca.crt" -}}
{{- end -}}
{{- if .Values.web.configSecret -}}
{{- $_ := set $config "web_config_file" "/etc/oracle-financials-agent/web/web-config.yaml" -}}
{{- end -}}
{{- toYaml $config -}}
{{- end -}}
