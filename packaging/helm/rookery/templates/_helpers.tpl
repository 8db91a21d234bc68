{{- define "rookery.name" -}}
{{- $own := ternary .Release.Name (printf "%s-rookery" .Release.Name) (contains "rookery" .Release.Name) -}}
{{- .Values.fullnameOverride | default $own | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "rookery.selector" -}}
{{- dict "app.kubernetes.io/name" "rookery" "app.kubernetes.io/instance" .Release.Name | toJson -}}
{{- end }}

{{/* The rest of an object's metadata. It ends with the labels, so that more of them can follow. */}}
{{- define "rookery.metadata" }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rookery.selector" . | fromJson | toYaml | nindent 4 }}
    app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "rookery.domain" -}}
{{ include "rookery.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "rookery.secret" -}}
{{- if not (or .Values.tls.secretName .Values.tls.issuerRef) }}{{ fail "tls.enabled needs tls.issuerRef or tls.secretName" }}{{ end -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "rookery.name" .)) }}
{{- end }}

{{/* The ports for clients, by their names. */}}
{{- define "rookery.ports" -}}
{{- if or (not .Values.tls.enabled) .Values.tls.plainPort }}
client: 2181
{{- end }}
{{- if .Values.tls.enabled }}
client-tls: 2281
{{- end }}
{{- end }}

{{- define "rookery.config" -}}
{{- $lines := include "rookery.ownSettings" . | fromYaml }}
{{- range $key, $value := .Values.settings }}{{ $_ := set $lines $key $value }}{{ end }}
{{- range $key, $value := $lines }}
{{- /* Helm would write 4194304 as 4.194304e+06. */}}
{{ $key }}={{ if kindIs "float64" $value }}{{ int64 $value }}{{ else }}{{ $value }}{{ end }}
{{- end }}
{{- end }}

{{- define "rookery.ownSettings" -}}
dataDir: /data
tickTime: 2000
strictConfig: true
standaloneEnabled: false
autoJoin: true
autoLeave: 60000
quorumListenOnAllIPs: true
admin.serverAddress: 0.0.0.0
metricsProvider.className: org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
clientPort: 2181
{{- if .Values.tls.enabled }}
{{- if not .Values.tls.plainPort }}
{{- /* For `kubectl exec POD -- rookery shell`. */}}
clientPortAddress: 127.0.0.1
{{- end }}
secureClientPort: 2281
secureClientPortAddress: 0.0.0.0
client.certReload: true
sslQuorum: true
sslQuorumReloadCertFiles: true
{{- range list "ssl" "ssl.quorum" }}
{{ . }}.keyStore.location: /tls/{{ $.Values.tls.keyStore }}
{{ . }}.trustStore.location: /tls/{{ $.Values.tls.trustStore }}
{{- end }}
{{- end }}
{{- end }}
