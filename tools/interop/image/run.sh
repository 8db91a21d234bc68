#!/usr/bin/env bash
# The manual's Compose file, and those for three of ZooKeeper's images, run with Rookery's: run.sh [manual|alone|official|bitnami|pem|confluent]...
# shellcheck source=tools/interop/lib.sh
. "$(dirname "$0")/../lib.sh"
if [ -z "${IN_OWN_NETWORK:-}" ]; then
  need_podman
  [[ $(docker-compose version --short 2>/dev/null) = [2-9]* ]] || fetch_by_conda docker-compose docker-compose=5.5.1
  need ip iproute2
  need curl curl
  need_java
  fetch_jars
  [ -n "${IMAGE:-}" ] || build_image
  IN_OWN_NETWORK=yes exec unshare --net --mount "$0" "$@"
fi
ip link set lo up
WORK=$(mktemp -d)
export WORK IMAGE DOCKER_HOST=unix://$WORK/podman.sock
podman system service --time 0 "$DOCKER_HOST" 2>"$WORK/podman.log" &
service=$!
set -E
trap 'echo "WRONG: line $LINENO: $BASH_COMMAND" >&2; compose logs --tail 15 >&2' ERR
trap 'down || true; kill $service; rm -rf "$WORK"' EXIT

compose() { docker-compose --project-name "rookery-trial-$$" --file "$file" "$@"; }
quietly() { "$@" >"$WORK/said" 2>&1 || { cat "$WORK/said" && return 1; }; }
down() { quietly compose down --volumes; }
on() { compose exec -T "$1" timeout 90 bash -c "$2" </dev/null; }
zk() { on "$1" "zkCli.sh -q -waitforconnection $2" 2>&1; }
from_host() { timeout 90 node "$ROOKERY_MAIN" shell -q -waitforconnection -server "$@"; }
has() { grep "$@" >/dev/null; }
fails() { ! "$@"; }
right() { echo "right: $name: $1"; }
refusal() { quietly compose up --detach "$1" && [ "$(timeout 60 podman wait "$(compose ps --all --quiet "$1")")" = 2 ] && compose logs "$1" 2>&1; }

# zookeeper <directory> <command of its shell>: the real one runs on that directory for a moment.
zookeeper() {
  local directory=$WORK/$1 pid
  mkdir -p "$directory"
  printf '%s\n' "dataDir=$directory/data" "dataLogDir=$directory/log" clientPort=2181 admin.enableServer=false preAllocSize=64 >"$directory/zoo.cfg"
  java -XX:TieredStopAtLevel=1 -cp "$INTEROP_JARS/*" org.apache.zookeeper.server.ZooKeeperServerMain "$directory/zoo.cfg" >"$directory/out" 2>&1 &
  pid=$!
  until_serving 2181 && quietly node "$ROOKERY_MAIN" shell -server 127.0.0.1:2181 "${@:2}" || echo "ZooKeeper did not take: ${*:2}"
  kill $pid
  wait $pid || true
  chown -R 1000:1000 "$directory"
}

# The file and the commands are read from the page.
manual() {
  local page=$repo/apps/docs/pages/image.md commands
  file=$WORK/compose.yaml
  block_of "$page" yaml ROOKERY_MEMBERS | sed "s|image: rookery$|image: $IMAGE|" >"$file"
  commands=$(block_of "$page" sh "docker compose up")
  eval "${commands//docker compose/compose}" </dev/null >"$WORK/out"
  tail -n 1 "$WORK/out" | has -x world
  right "the page's commands work"
  from_host 127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183 set /hello again
  on zk-3 'rookery shell -q -waitforconnection -server zk-1:2181,zk-2:2181,zk-3:2181 ls /' | has hello
  curl -sf --max-time 60 http://127.0.0.1:8082/ | has '<title>'
  curl -sf --max-time 60 http://127.0.0.1:8082/console/api/state | has '"role":"leader"'
  right "two servers take writes through the published ports, and the console answers"
  quietly compose down
  quietly compose up --detach
  for port in 2181 2182 2183; do from_host "127.0.0.1:$port" get /hello | has -x again; done
  right "new containers go on with the volumes"
}

alone() {
  zookeeper alone create /old before
  install -o 1000 /dev/null "$WORK/alone/data/take-over.lock"
  {
    flock 9
    quietly compose up --detach
    until compose logs moved 2>&1 | has -E 'has locked|listen'; do on moved true; done
    [ ! -e "$WORK/alone/data/meta" ]
  } 9<"$WORK/alone/data/take-over.lock"
  right "a container waits while another takes the volume over"
  zk moved 'get /old' | has -x before
  zk moved 'set /old after'
  zk edited 'create /new yes' | has Created
  on edited 'echo conf | nc localhost 2181' | has dataDir=/data
  on moved 'rookery backup /tmp/backups/ 2>&1 && rookery status' | has 'Mode: standalone'
  quietly compose down
  quietly compose up --detach
  zk moved 'get /old' | has -x after
  zk edited 'get /new' | has -x yes
  right "ZooKeeper's data is taken over, and new containers go on with the volumes"
  quietly compose down
  zookeeper alone set /old again
  refusal moved | has 'ZooKeeper has written'
  right "a volume that ZooKeeper has used again is refused"
}

official() {
  install -d -o 1000 "$WORK"/{1,2,3}/{data,log}
  FROM=1 refusal zoo1 | has "contains no ZooKeeper data"
  right "a server that should bring the data is refused without them"
  quietly compose up --detach
  zk zoo1 'create /a one' | has Created
  zk zoo3 'get /a' | has -x one
  on zoo2 'zkServer.sh status 2>&1' | has -E 'Mode: (leader|follower)'
  on zoo2 'echo conf | nc -w 2 localhost 2181' | has maxSessionTimeout=77000
  on zoo2 'wget -qO- zoo1:8080/commands/ruok && curl -sf zoo1:7000/metrics' | has '^serving 1'
  [ -d "$WORK/1/log/log" ]
  right "three servers begin on a read-only root, and the usual probes work"
  down
  rm -r "${WORK:?}"/{1,2,3}
  zookeeper 2 create /old behind
  cp -a "$WORK/2" "$WORK/1" && cp -a "$WORK/2" "$WORK/3"
  zookeeper 2 set /old ahead
  refusal zoo1 | has ZOO_IMPORT_FROM
  # The two that will be empty come first, and must not begin by themselves.
  FROM=2 quietly compose up --detach zoo1 zoo3
  on zoo3 'until echo ruok | nc zoo1 2181 | grep -q imok; do sleep 0.2; done; ! timeout 5 zkCli.sh -waitforconnection ls /' >/dev/null 2>&1
  FROM=2 quietly compose up --detach
  for server in zoo1 zoo2 zoo3; do zk $server 'get /old' | has -x ahead; done
  right "an ensemble goes on with the data of the server that is named"
}

bitnami() {
  quietly compose up --detach
  zk zoo3 'create /a one' | has Created
  on zoo1 'while [ -e /bitnami/zookeeper/data/root-is-open ]; do sleep 0.1; done'
  zk zoo2 'getAcl /' | has "'sasl,'solr"
  fails on zoo2 'CLIENT_JVMFLAGS=-Dzookeeper.sasl.client=false zkCli.sh create /b 2>&1' | has -i 'insufficient permission'
  quietly compose restart zoo1
  zk zoo1 'create /c' | has Created
  on zoo1 /opt/bitnami/scripts/zookeeper/healthcheck.sh
  right "servers and clients authenticate, and the root belongs to the users"
}

pem() {
  quietly compose up --detach
  on zoo 'cub zk-ready localhost:2181 60'
  on zoo 'echo srvr | openssl s_client -quiet -verify_return_error -CAfile /tmp/tls.crt -cert /tmp/tls.crt -key /tmp/tls.key localhost:3181 2>&1 || true' | has 'Mode: standalone'
  on zoo 'cat /tmp/own.jks' >"$WORK/own.jks"
  keytool -list -keystore "$WORK/own.jks" -storepass second | has PrivateKeyEntry
  on zoo 'cat /tmp/trust.jks' >"$WORK/trust.jks"
  keytool -list -keystore "$WORK/trust.jks" -storepass -third | has trustedCertEntry
  right "keytool makes stores of PEM files, which the server and Java read"
}

confluent() {
  quietly compose up --detach
  on zoo1 'cub zk-ready localhost:22181 60 && cub zk-ready zoo3:22181 60'
  on zoo1 'zookeeper-shell localhost:22181 create /a one 2>&1' | has Created
  on zoo2 'zookeeper-shell zoo3:22181 get /a' | has -x one
  on zoo3 'nc -z localhost 22181 2>&1 && echo conf | nc localhost 22181' | has tickTime=1500
  fails on zoo1 'cub zk-ready localhost:1 2 2>/dev/null'
  right "three servers begin, and KAFKA_OPTS counts"
}

[ $# -gt 0 ] || set -- manual alone official bitnami pem confluent
timeout 60 sh -c "until [ -S $WORK/podman.sock ]; do sleep 0.1; done"
for name; do
  file=$interop/image/$name.yaml
  $name
  down
done
