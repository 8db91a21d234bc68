#!/usr/bin/env bash
# The chart's scheduled backups, and the restore of the manual after the loss of all volumes: backup.sh [volume|bucket]...
# The bucket is a SeaweedFS in a pod, with the program of this machine, so it needs the cluster of cluster.sh.
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
set -E
trap 'echo "WRONG: line $LINENO: $BASH_COMMAND" >&2' ERR
work=$cache/kubernetes-backup
rm -rf "$work" && mkdir "$work"

on() { k exec --quiet "$1" -c rookery -- timeout 120 bash -c "$2"; }
says() { on "$1" "$2" 2>&1 | grep -E "$3" >/dev/null; }
logs() { k logs "$1" -c "$2" | grep -E "$3" >/dev/null; }
zk='zkCli.sh -q -waitforconnection'
unresolved() { ! on rookery-1 "getent hosts $1" >/dev/null; }
right() { echo "right: $name: $1 ($SECONDS s)"; }
now() { on rookery-1 'date +%s'; }
# backed_up_since <seconds since 1970>: by the metric that the alert reads.
backed_up_since() { [ "$(on rookery-1 'curl -s localhost:7000/metrics' | sed -n 's/^last_backup_timestamp_seconds //p')" -gt "$1" ]; }

helm() { command ${HELM:-helm} --namespace "$namespace" "$@" 2> >(sed "/symbolic link/d" >&2); }
# typed [more values for the restore] [number of lines]: the manual's commands, in this run's cluster and namespace.
typed() {
  local block
  block=$(awk '/^```/ { on = 0 } on; /^```sh kubernetes/ { on = 1 }' "$repo/apps/docs/pages/backup.md" | sed -n "s/^kubectl /k /; 1,${2:-\$}p")
  [ -n "$block" ]
  (cd "$repo" && eval "${block/restore.enabled=true/restore.enabled=true${1:+,$1}}") >"$work/typed.out"
}

# install <flag of helm>...: the ensemble has /a, and two backups of it.
install() {
  helm install rookery "$repo/packaging/helm/rookery" --set-string "image.repository=${IMAGE%:*},image.tag=${IMAGE##*:}" \
    --set persistence.size=1Gi,backup.intervalSeconds=15,backup.env[0].name=AWS_EC2_METADATA_DISABLED,backup.env[0].value=true "$@" >/dev/null
  rolled_out rookery
  eventually says rookery-1 "$zk create /a first" 'Created|exists'
  eventually backed_up_since 0
  moment=$(on rookery-1 'date -u +%FT%T.%3NZ')
  on rookery-1 "$zk set /a second" >/dev/null
  eventually backed_up_since "$(now)"
  # That one may have begun before the write.
  eventually backed_up_since "$(now)"
  logs rookery-1 backup 'Backed up .*-increment.backup'
  right "backups are taken on schedule, and the metric has their time"
}

volume() {
  k apply -f - >/dev/null <<END
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: backups }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
END
  install --set backup.claimName=backups
  # Without the last upgrade.
  typed "" 4
  k wait --for condition=Complete --timeout 5m job --all >/dev/null
  helm upgrade rookery "$repo/packaging/helm/rookery" --reuse-values >"$work/refused.out" 2>&1 && return 1
  eventually grep -q 'restore that has ended' "$work/refused.out"
  eventually unresolved rookery-restore
  k delete pvc --selector app.kubernetes.io/name=rookery --wait=false >/dev/null
  replace_pods rookery-{1,2,3}
  eventually logs rookery-1 await-restore 'job does not run'
  right "a restore that has ended is repeated neither by an upgrade nor after the loss of the volumes"
  typed
  for pod in rookery-{1,2,3}; do eventually says "$pod" "$zk get /a" '^second$'; done
  eventually says rookery-3 "$zk create /b new" 'Created|exists'
  eventually backed_up_since 0
  right "three servers are restored from the volume, take writes, and are backed up again"
}

bucket() {
  need age age
  fetch_seaweedfs
  age-keygen -o "$work/key" 2>/dev/null
  k create secret generic backup-key --from-file "$work/key" >/dev/null
  k create secret generic s3 --from-literal AWS_ACCESS_KEY_ID=backups --from-literal AWS_SECRET_ACCESS_KEY=of-this-run \
    --from-literal AWS_REGION=us-east-1 --from-literal AWS_ENDPOINT_URL=http://s3:8333 >/dev/null
  k apply -f - >/dev/null <<END
{ apiVersion: v1, kind: Service, metadata: { name: s3 }, spec: { selector: { app: s3 }, ports: [{ port: 8333 }] } }
---
apiVersion: v1
kind: Pod
metadata: { name: s3, labels: { app: s3 } }
spec:
  terminationGracePeriodSeconds: 0
  # SeaweedFS would read S3_PORT=tcp://… as its own setting.
  enableServiceLinks: false
  containers:
    - name: s3
      image: $IMAGE
      command: [/seaweedfs/bin/weed, server, -dir=/tmp, -ip=127.0.0.1, -ip.bind=0.0.0.0, -master.telemetry=false, -master.volumeSizeLimitMB=64, -filer, -s3]
      envFrom: [{ secretRef: { name: s3 } }]
      volumeMounts: [{ name: program, mountPath: /seaweedfs, readOnly: true }]
  volumes: [{ name: program, hostPath: { path: ${weed%/bin/weed} } }]
END
  eventually k exec s3 -- curl -sf --aws-sigv4 aws:amz:us-east-1:s3 --user backups:of-this-run -X PUT http://127.0.0.1:8333/backups
  install --set "founders=1,replicas=1,backup.bucket=s3://backups/rookery/,backup.envFrom[0].secretRef.name=s3" \
    --set "backup.encryptTo[0]=$(age-keygen -y "$work/key")"
  typed "restore.identitySecret=backup-key,restore.toTime=$moment"
  eventually says rookery-1 "$zk get /a" '^first$'
  right "a point in time is restored from encrypted backups in the bucket"
}

[ $# -gt 0 ] || set -- volume bucket
for name; do
  $name
  # The default strategy of Helm 4 gives up while pods are terminating (its issue 32261).
  helm uninstall rookery --cascade foreground --wait=legacy >/dev/null
  k delete pvc --all >/dev/null
done
