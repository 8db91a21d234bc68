#!/bin/bash
# The init container of a restore: restore.sh HOST-PATTERN FOUNDERS SOURCE [flag of rookery restore]...
# Server 1 gets the backup. The others start empty and copy its data. A volume with data is never touched.
# All others wait for server 1: with TLS, the restore cannot ask a running one whether it has newer writes, and would fail.
set -eu
pattern=$1 founders=$2
shift 2
# answers <server> <path>
answers() {
  curl --noproxy '*' --silent --fail --max-time 2 --output /dev/null --header 'Host: localhost' "http://${pattern/\%d/$1}:8080$2"
}
# anybody <path>
anybody() {
  for ((n = 1; n <= founders; n++)); do
    if [ "$n" != "$MYID" ] && answers "$n" "$1"; then return 0; fi
  done
  return 1
}
skip() { echo "nothing to restore: $1" && exit 0; }

if [[ ! -e /data/unfinished && (-e /data/meta || -e /data/engine) ]]; then skip "the volume has data"; fi
if [ "$MYID" = 1 ]; then
  # The others wait for this server, so one that runs belongs to an ensemble that still exists.
  if anybody /livez; then skip "other servers are running. For a restore, stop all and delete their volumes"; fi
  exec rookery restore "$@" --data-dir /data --myid 1
fi
echo "waiting for server 1 to restore the backup"
until answers 1 /livez; do
  if anybody /readyz; then break; fi
  sleep 2
done
if ((MYID > founders)) || anybody /readyz; then skip "this server joins the running ensemble"; fi
touch /data/initialize
