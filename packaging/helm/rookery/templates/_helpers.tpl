{{/*
Adds the defaults that .Values lacks. `helm upgrade --reuse-values` takes the installed chart's defaults, and never those that a later chart
has added. Every template begins with this. files/defaults.yaml is a link to values.yaml, which a template cannot read under its own name.

Only the chart's own sections are completed, and only one that lacks a scalar or a list: a map such as backup.resources is also missing
where the user has set it to null. Every chart has had the values in $removable, and a template works without them. So one that is missing
from its section was set to null, and stays removed.
*/}}
{{- define "rookery.addDefaults" -}}
{{- $passedThrough := list "resources" "podSecurityContext" }}
{{- $removable := list "networkPolicy.enabled" "image.pullPolicy" }}
{{- range $name, $defaults := include "rookery.linkedFile" (list . "files/defaults.yaml") | fromYaml }}
{{- if and (kindIs "map" $defaults) (not (has $name $passedThrough)) }}
{{- $given := get $.Values $name | default dict }}
{{- $missing := dict }}
{{- $isOutdated := false }}
{{- range $key, $default := $defaults }}
{{- if not (or (hasKey $given $key) (and $given (has (printf "%s.%s" $name $key) $removable))) }}
{{- $_ := set $missing $key $default }}
{{- $isOutdated = or $isOutdated (not (kindIs "map" $default)) }}
{{- end }}
{{- end }}
{{- if $isOutdated }}{{ $_ := set $.Values $name (merge $missing $given) }}{{ end }}
{{- else if not (or (hasKey $.Values $name) (kindIs "map" $defaults)) }}
{{- $_ := set $.Values $name $defaults }}
{{- end }}
{{- end }}
{{- end }}

{{/* The content of a file that is a symbolic link. Where git cannot make links, as on Windows, it writes the target's path instead. */}}
{{- define "rookery.linkedFile" -}}
{{- $content := (first .).Files.Get (last .) }}
{{- if hasPrefix "../" $content }}
{{- fail (printf "%s must be a symbolic link, but git has written it as text. Use the packaged chart, or clone in WSL or with `git clone -c core.symlinks=true`" (last .)) }}
{{- end }}
{{- $content }}
{{- end }}

{{- define "rookery.name" -}}
{{- $own := ternary .Release.Name (printf "%s-rookery" .Release.Name) (contains "rookery" .Release.Name) -}}
{{- .Values.fullnameOverride | default $own | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "rookery.selector" -}}
{{- dict "app.kubernetes.io/name" "rookery" "app.kubernetes.io/instance" .Release.Name | toJson -}}
{{- end }}

{{- define "rookery.bootstrapSelector" -}}
{{- dict "app.kubernetes.io/name" "rookery-bootstrap" "app.kubernetes.io/instance" .Release.Name | toJson -}}
{{- end }}

{{/* What the pods of the jobs have in common. */}}
{{- define "rookery.jobSpec" -}}
restartPolicy: OnFailure
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ include "rookery.texts" .Values.nodeSelector }}
tolerations: {{ include "rookery.withTextValues" .Values.tolerations }}
priorityClassName: {{ quote .Values.priorityClassName }}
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

{{/*
A scalar as text, from a list of its name and its value. YAML makes a float of 4194304, which Helm would print as 4.194304e+06. It makes a
boolean of yes and no, which some settings take in place of true and false.
*/}}
{{- define "rookery.text" -}}
{{- $value := last . }}
{{- $yesOrNo := list "forceSync" "leaderServes" "skipACL" "ROOKERY_FORCE_SYNC" "ROOKERY_LEADER_SERVES" "ROOKERY_SKIP_ACL" }}
{{- if kindIs "float64" $value }}
{{- if or (gt $value 9e15) (lt $value -9e15) }}{{ fail (printf "%s is too long for a number: put it in quotes" (first .)) }}{{ end }}
{{- toJson $value }}
{{- else if and (kindIs "bool" $value) (has (first .) $yesOrNo) }}
{{- ternary "yes" "no" $value }}
{{- else if not (kindIs "invalid" $value) }}
{{- $value }}
{{- end }}
{{- end }}

{{/* A map as JSON, with its values as text. Kubernetes takes no others for labels and annotations. */}}
{{- define "rookery.texts" -}}
{{- $texts := dict }}
{{- range $key, $value := . }}{{ $_ := set $texts $key (include "rookery.text" (list $key $value)) }}{{ end }}
{{- toJson $texts }}
{{- end }}

{{/* Environment variables or tolerations as JSON, with each `value` as text. */}}
{{- define "rookery.withTextValues" -}}
{{- $items := list }}
{{- range . }}
{{- $item := deepCopy . }}
{{- if hasKey . "value" }}{{ $_ := set $item "value" (include "rookery.text" (list (.name | default .key) .value)) }}{{ end }}
{{- $items = append $items $item }}
{{- end }}
{{- toJson $items }}
{{- end }}

{{- define "rookery.image" -}}
{{- $repository := required "image.repository must say where you have pushed the image" .Values.image.repository }}
{{- printf "%s:%s" $repository (include "rookery.text" (list "image.tag" .Values.image.tag) | default .Chart.AppVersion) | quote }}
{{- end }}

{{- define "rookery.config" -}}
{{- $lines := include "rookery.ownSettings" . | fromYaml }}
{{- range $key, $value := .Values.settings }}{{ $_ := set $lines $key $value }}{{ end }}
{{- range $key, $value := $lines }}
{{ $key }}={{ include "rookery.text" (list $key $value) }}
{{- end }}
{{- end }}

{{- define "rookery.ownSettings" -}}
dataDir: /data
tickTime: 2000
strictConfig: true
standaloneEnabled: false
db.autocreate: false
autoJoin: true
autoLeave: 60000
discoveryHost: {{ printf "%s-discovery.%s.svc.%s" (include "rookery.name" .) .Release.Namespace .Values.clusterDomain | quote }}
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
