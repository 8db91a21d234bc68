{{- $name := include "rookery.name" . }}
{{- /* Each ensemble is a job of its own, so that the leader of one hides no alert of another. */}}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- include "rookery.metadata" . }}
  {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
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
  name: {{ $name }}
  {{- include "rookery.metadata" . }}
  {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- .Files.Get "files/alerts.yml" | replace "job=\"rookery\"" (printf "job=%q" $job) | fromYaml | toYaml | nindent 2 }}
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
  rookery.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
