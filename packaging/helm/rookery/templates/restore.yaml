{{- include "rookery.addDefaults" . }}
{{- /* Servers restore a backup only while this job runs, and it ends when the ensemble serves. They see it by its service's name. */}}
{{- if .Values.restore.enabled }}
{{- $name := include "rookery.name" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "rookery/restore-job" "" }}
{{- if lookup "batch/v1" "Job" $.Release.Namespace . | dig "status" "succeeded" 0 }}
{{- fail "restore.enabled is left from a restore that has ended. Add --set restore.from=,restore.toTime=,restore.ensemble=,restore.clone=false,restore.replace=false,restore.enabled=false" }}
{{- end }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-restore
  {{- include "rookery.metadata" . }}
spec:
  clusterIP: None
  selector: {{ include "rookery.restoreSelector" . }}
  # Nothing listens there. Some DNS servers publish no service without a port.
  ports: [{ name: unused, port: 8080 }]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "rookery.restoreJobName" . }}
  {{- include "rookery.metadata" . }}
spec:
  template:
    {{- include "rookery.restorePod" . | nindent 4 }}
{{- end }}
