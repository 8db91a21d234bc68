#!/usr/bin/env bash
# What a real ZooKeeper wrote, taken over by `rookery import`: written under load with a snapshot every few hundred transactions, plain,
# compressed and without digests, and ended by kill -9. Every field that clients see must be the same afterwards, and a session must go on. The same on the way
# back, with `rookery export`, and a client that stays is served by each of them in turn. ZOOKEEPER_LIB names a directory with the jars of another release.
export TARGET=zookeeper
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java default-jdk-headless
[ -e "$ROOKERY_MAIN" ] || not_run "Rookery built: pnpm build"
if [ -n "${ZOOKEEPER_LIB:-}" ]; then INTEROP_JARS=$ZOOKEEPER_LIB; else fetch_jars; fi

here=$interop/backup
directory=$(mktemp -d)
server=
staying=
trap '[ -z "$staying" ] || kill -KILL "$staying" 2>/dev/null || true; stop KILL; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM

stop() {
  [ -n "$server" ] || return 0
  kill -"$1" "$server" 2>/dev/null || true
  wait "$server" 2>/dev/null || true
  server=
}

# zookeeper <dataDir> <port> [-Dname=value]...
# ZooKeeper may never answer a connection that comes while it starts, and a session would end in that wait. So no client comes before it serves.
zookeeper() {
  [ -z "$staying" ] || kill -STOP "$staying"
  printf '%s\n' tickTime=500 maxSessionTimeout=60000 "dataDir=$1" "clientPort=$2" clientPortAddress=127.0.0.1 \
    admin.enableServer=false maxClientCnxns=0 4lw.commands.whitelist=mntr >"$directory/zoo.cfg"
  [ ! -e "$1-log" ] || echo "dataLogDir=$1-log" >>"$directory/zoo.cfg"
  java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$INTEROP_JARS/*" -Dzookeeper.extendedTypesEnabled=true \
    -Dzookeeper.snapCount=300 -Dzookeeper.preAllocSize=64 "${@:3}" \
    org.apache.zookeeper.server.quorum.QuorumPeerMain "$directory/zoo.cfg" >"$directory/log" 2>&1 &
  server=$!
  # shellcheck disable=SC2016 # the inner shell expands $0
  until timeout 2 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && printf mntr >&3 && grep -q zk_server_state <&3' "$2" 2>/dev/null; do
    kill -0 "$server"
    sleep 0.1
  done
  [ -z "$staying" ] || kill -CONT "$staying"
}

# rookery <data directory> <port> [flag]...
rookery() {
  node "$ROOKERY_MAIN" serve --data-dir "$1" --client-port "$2" "${@:3}" >"$directory/log" 2>&1 &
  server=$!
}

# SNAPSHOTS=plain leaves out the others.
for kind in ${SNAPSHOTS:-plain gz snappy undigested}; do
  settings=()
  case $kind in
    gz | snappy) settings=("-Dzookeeper.snapshot.compression.method=$kind") ;;
    undigested) settings=(-Dzookeeper.digest.enabled=false) ;;
  esac
  data=$directory/zookeeper-$kind
  heading "data from ZooKeeper, snapshots $kind"
  port=$(free_ports 2)
  mkdir -p "$data" "$data-log"
  zookeeper "$data" "$port" "${settings[@]}"
  node "$here/move.mjs" write "$port" "$directory/seen.json" || { tail -n 15 "$directory/log"; exit 1; }
  stop KILL
  cp "$directory/seen.json" "$directory/seen-$kind.json"
  echo "$(find "$data/version-2" -name 'snapshot*' | grep -c .) snapshots"
  node "$ROOKERY_MAIN" import "$data" --log-dir "$data-log" --data-dir "$directory/rookery-$kind"
  rookery "$directory/rookery-$kind" "$port" --admin-server-port "$((port + 1))"
  node "$here/move.mjs" compare "$port" "$directory/seen.json"
  case $kind in gz | snappy) stop TERM; continue ;; esac

  heading "rollback, snapshots $kind"
  node "$here/move.mjs" snapshot "$((port + 1))" "$directory/snapshot-$kind"
  node "$ROOKERY_MAIN" export "$directory/back-$kind" --data-dir "$directory/rookery-$kind"
  # Comes before the server stops, and stays while ZooKeeper takes the same port: first with what Rookery has, then with its old data.
  node "$here/move.mjs" stay "$port" "$directory/lives" &
  staying=$!
  until [ -e "$directory/lives" ]; do kill -0 "$staying"; sleep 0.1; done
  stop TERM
  zookeeper "$directory/back-$kind" "$port" "${settings[@]}"
  node "$here/move.mjs" compare "$port" "$directory/seen.json"
  until [ "$(wc -l <"$directory/lives")" = 2 ]; do kill -0 "$staying"; sleep 0.1; done
  stop KILL
  node "$ROOKERY_MAIN" export "$directory/old-$kind" --data-dir "$data" --log-dir "$data-log"
  zookeeper "$directory/old-$kind" "$port" "${settings[@]}"
  wait "$staying"
  staying=
  rm "$directory/lives"
  node "$here/move.mjs" compare "$port" "$directory/seen.json"
  stop TERM
done

heading "the digest of the whole tree, as ZooKeeper counts it"
port=$(free_ports 1)
mkdir "$directory/digested"
mv "$directory/snapshot-plain" "$directory/digested/version-2"
zookeeper "$directory/digested" "$port"
node "$here/move.mjs" compare "$port" "$directory/seen-plain.json"
exec {socket}<>"/dev/tcp/127.0.0.1/$port"
printf mntr >&"$socket"
grep -P '^zk_digest_mismatches_count\t0$' <&"$socket"
stop TERM
