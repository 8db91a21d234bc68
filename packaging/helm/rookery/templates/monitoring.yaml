{{- include "rookery.addDefaults" . }}
{{- $name := include "rookery.name" . }}
{{- /* Each ensemble is a job of its own, so that the leader of one hides no alert of another. */}}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ quote $name }}
  {{- include "rookery.metadata" . }}
  {{- with .Values.monitoring.labels }}{{ include "rookery.texts" . | fromJson | toYaml | nindent 4 }}{{ end }}
spec:
  selector: { matchLabels: {{ set (include "rookery.selector" . | fromJson) "app.kubernetes.io/component" "peers" | toJson }} }
  endpoints:
    - port: metrics
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ $job }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
{{- if .Values.monitoring.alerts }}
{{- if not .Values.monitoring.serviceMonitor }}{{ fail "monitoring.alerts needs monitoring.serviceMonitor=true, which names their job" }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote $name }}
  {{- include "rookery.metadata" . }}
  {{- with .Values.monitoring.labels }}{{ include "rookery.texts" . | fromJson | toYaml | nindent 4 }}{{ end }}
spec:
  {{- $rules := include "rookery.linkedFile" (list . "files/alerts.yml") | replace "job=\"rookery\"" (printf "job=%q" $job) | fromYaml }}
  {{- if include "rookery.backupTarget" . }}
  {{- /* With scheduled backups, the limit is the chart's, and no backup at all counts as too old. */}}
  {{- range (first $rules.groups).rules }}
  {{- if eq .alert "RookeryBackupOld" }}
  {{- $_ := set . "expr" (printf "time() - max by (job) (last_backup_timestamp_seconds{job=%q}) > %d" $job (int $.Values.backup.alertAfterSeconds)) }}
  {{- end }}
  {{- end }}
  {{- end }}
  {{- toYaml $rules | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  {{- include "rookery.metadata" . }}
    grafana_dashboard: "1"
data:
  rookery.json: {{ include "rookery.linkedFile" (list . "files/dashboard.json") | toJson }}
{{- end }}
