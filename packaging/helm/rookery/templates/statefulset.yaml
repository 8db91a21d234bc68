{{- include "rookery.addDefaults" . }}
{{- include "rookery.checkRestore" . }}
{{- $name := include "rookery.name" . }}
{{- $founders := int .Values.founders }}
{{- if lt (int .Values.replicas) $founders }}
{{- fail (printf "replicas must be %d or more, since the founders always stay. A new ensemble of one has founders=1" $founders) }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $before := dig "metadata" "annotations" "rookery/founders" $founders . | int }}
{{- if ne $before $founders }}{{ fail (printf "founders is %d for this ensemble, and cannot be changed. Change replicas" $before) }}{{ end }}
{{- if le (mul 2 $.Values.replicas) (int64 .spec.replicas) }}
{{- fail (printf "replicas must stay above half of %v, or no majority is left to take the others out" .spec.replicas) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $name }}
  {{- include "rookery.metadata" . }}
data:
  zoo.cfg: |
    {{- include "rookery.config" . | trim | nindent 4 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote $name }}
  annotations:
    rookery/founders: {{ quote $founders }}
    {{- if .Values.restore.enabled }}
    rookery/restore-job: {{ include "rookery.restoreJobName" . }}
    {{- end }}
  {{- include "rookery.metadata" . }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  selector: { matchLabels: {{ include "rookery.selector" . }} }
  template:
    metadata:
      labels: {{ include "rookery.selector" . }}
      annotations: {{ merge (dict "checksum/config" (include "rookery.config" . | sha256sum)) (include "rookery.texts" .Values.podAnnotations | fromJson) | toJson }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      enableServiceLinks: false
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ include "rookery.texts" .Values.nodeSelector }}
      tolerations: {{ include "rookery.withTextValues" .Values.tolerations }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm: { topologyKey: {{ . }}, labelSelector: { matchLabels: {{ include "rookery.selector" $ }} } }
            {{- end }}
      {{- end }}
      {{- if .Values.restore.enabled }}
      initContainers:
        {{- include "rookery.restoreContainers" . | trim | nindent 8 }}
      {{- end }}
      containers:
        - name: rookery
          image: {{ include "rookery.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve]
          ports:
            {{- range $port, $number := include "rookery.ports" . | fromYaml }}
            - { name: {{ $port }}, containerPort: {{ $number }} }
            {{- end }}
            - { name: peers, containerPort: 2888 }
            - { name: metrics, containerPort: 7000 }
            - { name: admin, containerPort: 8080 }
          env:
            - { name: ROOKERY_MYID, valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } }
            # The founders, and this server. So another number of replicas restarts nobody.
            # A port for clients in these lines would be kept with the data, and stay open after a switch to TLS.
            - name: ROOKERY_MEMBERS
              value: >-
                {{- range append (seq $founders | splitList " ") "$(ROOKERY_MYID)" }}
                {{ . }}={{ $name }}-{{ . }}.{{ include "rookery.domain" $ }}:2888:3888
                {{- end }}
            {{- range include "rookery.withTextValues" .Values.env | fromJsonArray }}
            - {{ toJson . }}
            {{- end }}
          startupProbe: { httpGet: { path: /livez, port: admin }, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /livez, port: admin }, periodSeconds: 10, timeoutSeconds: 5 }
          readinessProbe: { httpGet: { path: "/readyz?for=members", port: admin }, periodSeconds: 2, timeoutSeconds: 5 }
          # The service stops leading clients here before the server sends its own away.
          lifecycle: { preStop: { exec: { command: [sleep, "3"] } } }
          resources: {{ toJson .Values.resources }}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /conf }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.tls.enabled }}
            - { name: tls, mountPath: /tls }
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
        {{- with include "rookery.backupSidecar" . | trim }}{{ nindent 8 . }}{{ end }}
      volumes:
        - { name: config, configMap: { name: {{ quote $name }} } }
        - { name: tmp, emptyDir: {} }
        {{- if .Values.tls.enabled }}
        - { name: tls, secret: { secretName: {{ include "rookery.secret" . | quote }}, defaultMode: 0440 } }
        {{- end }}
        {{- with include "rookery.backupVolumes" . | trim }}{{ nindent 8 . }}{{ end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ include "rookery.text" (list "persistence.size" .Values.persistence.size) | quote }} } }
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote $name }}
  {{- include "rookery.metadata" . }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: {{ include "rookery.selector" . }} }
