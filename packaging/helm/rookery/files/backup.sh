#!/bin/bash
# The backup sidecar: backup.sh SECONDS TARGET [flag of rookery backup]...
# It never exits by itself: a failing backup must not make the server's pod unready. The alert on the age of backups reports it.
interval=$1
shift
trap 'exit 0' TERM
pause() { sleep "$1" & wait $!; }
# The servers take turns, so that they do not all take the same full backup.
pause $(((MYID - 1) % 7 * interval / 7))
while true; do
  # A backup of a stopped server would lock its data directory, and keep it from starting.
  until curl --noproxy '*' --silent --show-error --max-time 5 http://127.0.0.1:8080/metrics | grep '^serving 1' >/dev/null; do
    echo "No backup: the server does not report on its admin port that it serves. Trying again in 5 s." >&2
    pause 5
  done
  rookery backup "$@" --data-dir /data --incremental --compress &
  wait $!
  pause "$interval"
done
