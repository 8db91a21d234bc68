image:
  # Required: the repository to which you have pushed the image.
  repository: ""
  # Default: the chart's version. Quote a tag such as "1.0" or "0123": YAML reads it as a number, and drops the zero.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Number of servers. All are voters. Those beyond `founders` join and leave automatically.
replicas: 3
# Number of initial members, which bootstrap the ensemble and are never removed. Immutable. Use 1 only for testing.
founders: 3

# zoo.cfg settings, such as `jute.maxbuffer: 4194304`. They override the chart's own. A change triggers a rolling restart.
settings: {}
# Extra environment variables and volumes, such as for secrets.
env: []
volumes: []
volumeMounts: []

persistence:
  size: 8Gi
  # Default: the cluster's default storage class.
  storageClass: ""

# Scheduled backups, by a sidecar in each pod. `bucket` or `claimName` enables them.
backup:
  # Such as s3://my-bucket/rookery/. Give each ensemble a prefix of its own.
  bucket: ""
  # An existing PersistentVolumeClaim that all pods can mount (ReadWriteMany). The backups go into a directory with the ensemble's name.
  claimName: ""
  # Each server takes an incremental backup this often. Its log (logBytesMax) must hold the writes of one interval.
  intervalSeconds: 600
  # One of them takes a full backup when the newest is this old.
  fullEvery: 24h
  # Retention: the number of full backups to keep. Any point in time since the oldest can be restored.
  # Or a span of time, such as 14d, which needs an image of 2.0 or later.
  keep: 14
  # Public keys (age recipients) to encrypt the backups to.
  encryptTo: []
  # With monitoring.alerts: the age of the newest backup at which RookeryBackupOld becomes pending. It fires 15 minutes later.
  alertAfterSeconds: 3600
  # AWS_REGION, AWS_ENDPOINT_URL and access keys, such as envFrom: [{ secretRef: { name: s3 } }]. For an IAM role, set serviceAccountName.
  env: []
  envFrom: []
  resources:
    requests: { cpu: 10m, memory: 128Mi }

# Restores a backup, once, into an ensemble whose volumes are all empty. The next upgrade must disable it, and reset from,
# clone, replace, toTime and ensemble, since --reuse-values would apply them to the next restore.
restore:
  enabled: false
  # Default: the backup target. Otherwise another bucket, or a path below /backups.
  from: ""
  # Whether to make a copy beside the backup's ensemble, which goes on, as for staging.
  clone: false
  # Whether the backup's ensemble must stop when it meets this one. `from` needs this or `clone`. A release's own backup
  # replaces it.
  replace: false
  # The point in time to restore. Default: the latest. Example: "2026-01-31T12:00:00Z".
  toTime: ""
  # The id that `rookery verify` prints, if unrelated ensembles share the backup target.
  ensemble: ""
  # For encrypted backups: a Secret whose `key` entry holds the age identity.
  identitySecret: ""

tls:
  # TLS between the servers, and for clients on port 2281.
  enabled: false
  # A cert-manager issuer that populates ca.crt, such as { name: my-ca, kind: ClusterIssuer }. The chart then requests the certificate.
  issuerRef: {}
  # Alternatively, an existing Secret. Its certificate must be valid for *.NAME-peers.NAMESPACE.svc.cluster.local, for server and client auth.
  secretName: ""
  # The Secret's entries for the key with its certificate, and for the CA certificate.
  keyStore: tls-combined.pem
  trustStore: ca.crt
  # Whether port 2181 stays open, without TLS.
  plainPort: false

networkPolicy:
  # Restricts the peer port to the servers, and the admin port (which exposes znodes) to the bootstrap job.
  enabled: true
  # Allowed sources, as in `from` of a NetworkPolicy. Empty: allow all.
  clients: []
  metrics: []
  # Empty: deny all. Probes and `kubectl port-forward` need no entry.
  admin: []

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  alerts: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # Creates a dashboard ConfigMap for Grafana's sidecar.
  dashboard: false

# Set limits.memory, and request as much. Without a limit, a server sizes its caches and its heap for the whole node.
resources:
  requests: { cpu: 100m, memory: 256Mi }
# On OpenShift, set runAsUser and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
podAnnotations: {}
# Default: the namespace's default service account.
serviceAccountName: ""
# Default: preferred anti-affinity across nodes and zones.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
clusterDomain: cluster.local
# The name of all objects. Default: the release name, with the suffix "-rookery" unless it contains that word.
fullnameOverride: ""
