#!/usr/bin/env bash
# Starts, stops and queries a server, with the commands, environment variables and output that scripts expect of ZooKeeper's zkServer.sh.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "$(readlink -f "$0")")/zkEnv.sh"
# Without a configuration, the server would start with its defaults, which admit everybody.
# shellcheck disable=SC2181 # with || on the line above, set -e would have no effect in the operator's scripts
if [ $? != 0 ] && ! "$BASH" -n "${ZOOBINDIR:-}/zkEnv.sh" 2>/dev/null; then
  echo "Cannot run zkEnv.sh to its end. Correct the error above, or install that file again." >&2
  exit 1
fi
# The operator's scripts may have set these options, for which the commands below are not written.
set +o errexit +o nounset +o noclobber +o pipefail

rookery=$ZOOBINDIR/rookery
case ${2:-} in
  "") ;;
  */*) ZOOCFG=$2 ;;
  *) ZOOCFG=$ZOOCFGDIR/$2 ;;
esac
serve=("$rookery" serve --config "$ZOOCFG")
[ -z "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ] || serve+=(--datadir-autocreate false)

fail() {
  echo "$1"
  exit 1
}

# A server must be stoppable while its configuration is invalid, so only this one line is read.
find_pid_file() {
  [ -z "${ZOOPIDFILE:-}" ] || return 0
  local data=${ROOKERY_DATA_DIR:-}
  [ -n "$data" ] || data=$(LC_ALL=C sed -nE '1s/^\xEF\xBB\xBF//; s/\s+$//; s/^\s*dataDir\s*[=: ]\s*"?([^"]*)"?$/\1/p' "$ZOOCFG" | tail -n 1)
  [ -n "$data" ] || fail "FAILED: $ZOOCFG has no dataDir. Set it, or set ZOOPIDFILE."
  [ -d "$data" ] || [ -z "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ] || fail "FAILED: the data directory $data is missing."
  ZOOPIDFILE=$data/zookeeper_server.pid
}

# After a reboot, the pid in the file may belong to any program. During a migration it may be ZooKeeper's.
is_server() {
  [[ $1 =~ ^[0-9]+$ ]] && { tr '\0' ' ' <"/proc/$1/cmdline"; } 2>/dev/null | grep -qE ' serve --config |QuorumPeerMain'
}

start() {
  local pid end=$((SECONDS + 30)) out=$ZOO_LOG_DIR/zookeeper-${USER:-}-server-$HOSTNAME.out
  printf 'Starting zookeeper ... '
  find_pid_file
  pid=$(cat "$ZOOPIDFILE" 2>/dev/null)
  if is_server "$pid"; then fail "already running as process $pid."; fi
  { mkdir -p "$ZOO_LOG_DIR" && : >"$out"; } || fail "FAILED TO START"
  { mkdir -p "$(dirname "$ZOOPIDFILE")" && : >"$ZOOPIDFILE"; } || fail "FAILED TO WRITE PID"
  ROOKERY_ROTATED_LOG_FILE=$out nohup "${serve[@]}" >>"$out" 2>&1 </dev/null &
  pid=$!
  printf %s "$pid" >"$ZOOPIDFILE"
  # A server that still waits for its host name or port counts as started.
  until grep -q '^[^{].* listens' "$out" || [ "$SECONDS" -ge "$end" ]; do
    if ! kill -0 "$pid" 2>/dev/null; then
      rm -f "$ZOOPIDFILE"
      tail -n 20 "$out" >&2
      fail "FAILED TO START"
    fi
    sleep 0.1
  done
  echo STARTED
}

stop() {
  local pid end=$((SECONDS + 60))
  printf 'Stopping zookeeper ... '
  find_pid_file
  if [ ! -f "$ZOOPIDFILE" ]; then
    echo "no zookeeper to stop (could not find file $ZOOPIDFILE)"
    return
  fi
  pid=$(cat "$ZOOPIDFILE") || fail "FAILED TO STOP"
  if is_server "$pid"; then kill "$pid" || fail "FAILED TO STOP"; fi
  while is_server "$pid"; do
    [ "$SECONDS" -lt "$end" ] || fail "FAILED TO STOP: process $pid still runs after a minute."
    sleep 0.1
  done
  rm -f "$ZOOPIDFILE"
  echo STOPPED
}

echo "Using config: $ZOOCFG" >&2
case ${1:-} in
  start) start ;;
  start-foreground) exec "${serve[@]}" ;;
  stop) stop ;;
  restart) stop && start ;;
  status) exec "$rookery" status --config "$ZOOCFG" ;;
  version) echo "Rookery, version $("$rookery" --version)" ;;
  print-cmd) echo "${serve[*]@Q}" ;;
  *)
    echo "Usage: $0 [--config DIRECTORY] start|start-foreground|stop|restart|status|version|print-cmd [FILE]" >&2
    exit 2
    ;;
esac
