#!/bin/bash
# Limits a restore to the Helm command that asked for it: await-restore.sh HOST-PATTERN FOUNDERS [JOB-HOST]
# The restore's job runs this until the ensemble serves, and JOB-HOST resolves only meanwhile. Each server runs it before
# restore.sh, so a volume that is lost after the job has ended gets no backup.
set -eu
pattern=$1 founders=$2 job=${3:-}
serves() {
  for ((n = 1; n <= founders; n++)); do
    curl --noproxy '*' --silent --fail --max-time 2 --output /dev/null --header 'Host: localhost' "http://${pattern/\%d/$n}:8080/readyz" && return 0
  done
  return 1
}

if [[ ! -e /data/unfinished && (-e /data/meta || -e /data/engine) ]]; then exit 0; fi
until serves; do
  if [ -n "$job" ]; then
    if getent hosts "$job" >/dev/null; then exit 0; fi
    echo "The volume is empty, no server serves, and the restore's job does not run. If that restore has ended, start a new one, or upgrade with restore.enabled=false."
  fi
  sleep 2
done
