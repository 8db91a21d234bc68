{{/* The containers that take and restore backups. They run in each server's pod, since a backup needs the server's data directory. */}}

{{/* The bucket or directory of the backups. Empty if there are none. */}}
{{- define "rookery.backupTarget" -}}
{{- with .Values.backup }}
{{- if and .bucket .claimName }}{{ fail "set backup.bucket or backup.claimName, not both" }}{{ end }}
{{- if .bucket }}{{ .bucket }}{{ else if .claimName }}/backups/{{ include "rookery.name" $ }}/{{ end }}
{{- end }}
{{- end }}

{{/* What both containers have in common. It ends with the volume mounts, so that more of them can follow. */}}
{{- define "rookery.backupContainer" -}}
image: {{ include "rookery.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
envFrom: {{ toJson .Values.backup.envFrom }}
env:
  - { name: MYID, valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } }
  {{- range include "rookery.withTextValues" .Values.backup.env | fromJsonArray }}
  - {{ toJson . }}
  {{- end }}
  {{- with .Values.settings.storageEngine }}
  - { name: ROOKERY_STORAGE_ENGINE, value: {{ quote . }} }
  {{- end }}
resources: {{ toJson .Values.backup.resources }}
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
volumeMounts:
  - { name: data, mountPath: /data }
  - { name: tmp, mountPath: /tmp }
  {{- if .Values.backup.claimName }}
  - { name: backups, mountPath: /backups }
  {{- end }}
  {{- range .Values.volumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{- define "rookery.backupSidecar" -}}
{{- $backup := .Values.backup }}
{{- with include "rookery.backupTarget" . }}
- name: backup
  command: [tini, --, bash, -c, {{ $.Files.Get "files/backup.sh" | toJson }}, backup]
  args:
    - {{ int $backup.intervalSeconds | quote }}
    - {{ quote . }}
    - --full-every={{ $backup.fullEvery }}
    - --keep={{ include "rookery.text" (list "backup.keep" $backup.keep) }}
    {{- range $backup.encryptTo }}
    - {{ printf "--encrypt-to=%s" . | quote }}
    {{- end }}
  {{- include "rookery.backupContainer" $ | nindent 2 }}
{{- end }}
{{- end }}

{{/* With --reuse-values, a choice that outlived its restore would apply to the next one. */}}
{{- define "rookery.checkRestore" -}}
{{- range list "from" "toTime" "ensemble" "clone" "replace" }}
{{- if and (get $.Values.restore .) (not $.Values.restore.enabled) }}
{{- fail (printf "restore.%s is set without restore.enabled, and would apply to the next restore. Add --set restore.from=,restore.toTime=,restore.ensemble=,restore.clone=false,restore.replace=false" .) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The first arguments of both scripts of a restore. */}}
{{- define "rookery.founderArgs" -}}
- {{ printf "%s-%%d.%s" (include "rookery.name" .) (include "rookery.domain" .) | quote }}
- {{ int .Values.founders | quote }}
{{- end }}

{{/* It ends with the arguments, so that more of them can follow. */}}
{{- define "rookery.awaitRestore" -}}
- name: await-restore
  image: {{ include "rookery.image" . }}
  imagePullPolicy: {{ .Values.image.pullPolicy }}
  resources: {{ toJson .Values.backup.resources }}
  securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
  command: [tini, --, bash, -c, {{ .Files.Get "files/await-restore.sh" | toJson }}, await-restore]
  args:
    {{- include "rookery.founderArgs" . | nindent 4 }}
{{- end }}

{{/* With the labels of the bootstrap job, the network policy admits it to the admin port. */}}
{{- define "rookery.restoreSelector" -}}
{{- include "rookery.bootstrapSelector" . | fromJson | merge (dict "app.kubernetes.io/component" "restore") | toJson -}}
{{- end }}

{{- define "rookery.restorePod" -}}
metadata:
  labels: {{ include "rookery.restoreSelector" . }}
  annotations: {{ include "rookery.texts" .Values.podAnnotations }}
spec:
  {{- include "rookery.jobSpec" . | nindent 2 }}
  containers:
    {{- include "rookery.awaitRestore" . | nindent 4 }}
{{- end }}

{{/* A job runs once and cannot be changed, so each revision and each content gets its own. */}}
{{- define "rookery.restoreJobName" -}}
{{ include "rookery.name" . | trunc 44 | trimSuffix "-" }}-restore-{{ print .Release.Revision (include "rookery.restorePod" .) | sha256sum | trunc 8 }}
{{- end }}

{{- define "rookery.restoreContainers" -}}
{{- $restore := .Values.restore }}
{{- $target := include "rookery.backupTarget" . }}
{{ include "rookery.awaitRestore" . }}
    - {{ printf "%s-restore.%s.svc.%s" (include "rookery.name" .) .Release.Namespace .Values.clusterDomain | quote }}
  volumeMounts: [{ name: data, mountPath: /data, readOnly: true }]
- name: restore
  command: [tini, --, bash, -c, {{ .Files.Get "files/restore.sh" | toJson }}, restore]
  args:
    {{- include "rookery.founderArgs" . | nindent 4 }}
    - {{ $restore.from | default $target | required "restore.enabled needs restore.from, backup.bucket or backup.claimName" | quote }}
    {{- if and $restore.from (eq (empty $restore.clone) (empty $restore.replace)) }}
    {{- fail "restore.from needs either restore.replace=true, which stops the backup's ensemble, or restore.clone=true for a copy beside it" }}
    {{- end }}
    - {{ if $restore.clone }}--clone{{ else }}--replace{{ end }}
    {{- with $restore.toTime }}
    - {{ printf "--to-time=%s" . | quote }}
    {{- end }}
    {{- with $restore.ensemble }}
    - {{ printf "--ensemble=%s" . | quote }}
    {{- end }}
    {{- if $restore.identitySecret }}
    - --identity=/identity/key
    {{- end }}
  {{- include "rookery.backupContainer" . | nindent 2 }}
    {{- if $restore.identitySecret }}
    - { name: identity, mountPath: /identity }
    {{- end }}
{{- end }}

{{- define "rookery.backupVolumes" -}}
{{- with .Values.backup.claimName }}
- { name: backups, persistentVolumeClaim: { claimName: {{ quote . }} } }
{{- end }}
{{- if and .Values.restore.enabled .Values.restore.identitySecret }}
- { name: identity, secret: { secretName: {{ quote .Values.restore.identitySecret }}, defaultMode: 0440 } }
{{- end }}
{{- end }}
