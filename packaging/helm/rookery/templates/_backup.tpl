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
{{- range list "from" "toTime" "ensemble" }}
{{- if and (get $.Values.restore .) (not $.Values.restore.enabled) }}
{{- fail (printf "restore.%s is set without restore.enabled, and would apply to the next restore. Add --set restore.from=,restore.toTime=,restore.ensemble=" .) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rookery.restoreContainer" -}}
{{- $restore := .Values.restore }}
- name: restore
  command: [tini, --, bash, -c, {{ .Files.Get "files/restore.sh" | toJson }}, restore]
  args:
    - {{ printf "%s-%%d.%s" (include "rookery.name" .) (include "rookery.domain" .) | quote }}
    - {{ int .Values.founders | quote }}
    - {{ $restore.from | default (include "rookery.backupTarget" .) | required "restore.enabled needs restore.from, backup.bucket or backup.claimName" | quote }}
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
