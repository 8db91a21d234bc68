image:
  # Where you have pushed the image. It must be said.
  repository: ""
  # Default: the chart's version. Quote a tag such as "1.0" or "0123": YAML reads it as a number, and drops the zero.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The servers. All of them vote. Those beyond the founders join and leave by themselves.
replicas: 3
# The servers that begin the ensemble and always stay. It cannot be changed later. 1 is for trials.
founders: 3

# Lines of zoo.cfg, such as `jute.maxbuffer: 4194304`. They win over the chart's own. A change restarts one server after the other.
settings: {}
# More variables and volumes, for settings that are secret.
env: []
volumes: []
volumeMounts: []

persistence:
  size: 8Gi
  # Default: the cluster's.
  storageClass: ""

# Scheduled backups, by a sidecar in each pod. `bucket` or `claimName` switches them on.
backup:
  # Such as s3://my-bucket/rookery/. Give each ensemble a prefix of its own.
  bucket: ""
  # An existing PersistentVolumeClaim that all pods can mount (ReadWriteMany). The backups go into a directory with the ensemble's name.
  claimName: ""
  # Each server takes an incremental backup this often.
  intervalSeconds: 600
  # One of them takes a full backup when the newest is this old.
  fullEvery: 24h
  # How many full backups stay, with every point in time since the oldest.
  keep: 14
  # Public keys of age.
  encryptTo: []
  # With monitoring.alerts: the age of the newest backup at which RookeryBackupOld fires, a quarter of an hour later.
  alertAfterSeconds: 3600
  # AWS_REGION, AWS_ENDPOINT_URL and access keys, such as envFrom: [{ secretRef: { name: s3 } }]. For an IAM role, set serviceAccountName.
  env: []
  envFrom: []
  resources:
    requests: { cpu: 10m, memory: 128Mi }

# Starts an ensemble whose volumes are all empty from a backup. Switch it off again afterwards.
restore:
  enabled: false
  # Default: where the backups go. Another bucket or a path below /backups makes a copy of another ensemble.
  from: ""
  # Default: the newest data. Such as "2026-01-31T12:00:00Z".
  toTime: ""
  # The id that `rookery verify` prints, if several ensembles have backups of that time.
  ensemble: ""
  # For encrypted backups: a secret whose entry `key` is the secret key of age.
  identitySecret: ""

tls:
  # TLS between the servers, and for clients on port 2281.
  enabled: false
  # An issuer of cert-manager that fills in ca.crt, such as { name: my-ca, kind: ClusterIssuer }. The chart then asks for the certificate.
  issuerRef: {}
  # Or a secret that is there. Its certificate is for *.NAME-peers.NAMESPACE.svc.cluster.local, as a server and as a client.
  secretName: ""
  # The secret's entries with key and certificate, and with the authority.
  keyStore: tls-combined.pem
  trustStore: ca.crt
  # Whether port 2181 stays open, without TLS.
  plainPort: false

networkPolicy:
  # Only the servers reach each other's port, and only the bootstrap job reaches the admin port, which shows znodes.
  enabled: true
  # Who may connect, as in `from` of a NetworkPolicy. Empty: everybody.
  clients: []
  metrics: []
  # Empty: nobody. Probes and `kubectl port-forward` need no entry.
  admin: []

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  alerts: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # A ConfigMap that Grafana's sidecar finds.
  dashboard: false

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
# Default: the namespace's default.
serviceAccountName: ""
# Default: the servers prefer different nodes and zones.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
clusterDomain: cluster.local
# The name of all objects. Default: the release's, with "-rookery" behind it unless it has that word.
fullnameOverride: ""
