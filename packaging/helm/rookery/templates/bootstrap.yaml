{{- include "rookery.addDefaults" . }}
{{- /*
The servers never bootstrap by themselves (db.autocreate=false). This job permits it if all of them are there and empty, and then ends.
A job cannot be changed, so its name follows its content.
*/}}
{{- define "rookery.bootstrapPod" }}
metadata:
  labels: {{ include "rookery.bootstrapSelector" . }}
  annotations: {{ include "rookery.texts" .Values.podAnnotations }}
spec:
  {{- include "rookery.jobSpec" . | nindent 2 }}
  containers:
    - name: bootstrap
      image: {{ include "rookery.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - bootstrap
        - --timeout=0
        {{- range seq (int .Values.replicas) | splitList " " }}
        - {{ include "rookery.name" $ }}-{{ . }}.{{ include "rookery.domain" $ }}
        {{- end }}
      resources: {{ toJson .Values.resources }}
      securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}
{{- $pod := include "rookery.bootstrapPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "rookery.name" . | trunc 44 | trimSuffix "-" }}-bootstrap-{{ sha256sum $pod | trunc 8 }}
  {{- include "rookery.metadata" . }}
spec:
  template:
    {{- $pod | trim | nindent 4 }}
