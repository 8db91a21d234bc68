#!/usr/bin/env bash
# The admin port beside that of Apache ZooKeeper, field by field; the audit logs of both, line by line; and a real Prometheus that scrapes
# an ensemble, with the shipped alerts, which fire when a disk is slow, a server is down and no quorum is left.
# Needs `pnpm build`, java, mvn and Debian's prometheus.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
here=$interop/admin
need_java
need curl curl
need prometheus prometheus
[ -e "$ROOKERY_MAIN" ] || not_run "Rookery built: pnpm build"
jars=$cache/admin-jars
fetch_by_maven "$here/pom.xml" "$jars"

work=$(mktemp -d)
children=()
trap 'kill "${children[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
port=$(free_ports 20)

# server <name> <client port> <admin port>
server() {
  mkdir -p "$work/$1"
  cat >"$work/$1.cfg" <<CFG
tickTime=2000
dataDir=$work/$1
clientPort=$2
clientPortAddress=127.0.0.1
admin.enableServer=true
admin.serverAddress=127.0.0.1
admin.serverPort=$3
audit.enable=true
CFG
}
# An ensemble for Prometheus. Every flush that takes more than a millisecond counts as slow here, so that its disk is a slow one.
members=$(for id in 1 2 3; do echo "server.$id=127.0.0.1:$((port + 4 + id)):$((port + 7 + id));127.0.0.1:$((port + 10 + id))"; done)
ensemble=()
for id in 1 2 3; do
  mkdir -p "$work/$id"
  echo $id >"$work/$id/myid"
  printf '%s\n' tickTime=1000 initLimit=10 syncLimit=5 "dataDir=$work/$id" admin.serverAddress=127.0.0.1 \
    "admin.serverPort=$((port + 13 + id))" fsync.warningthresholdms=1 "$members" >"$work/$id.cfg"
  node "$ROOKERY_MAIN" serve --config "$work/$id.cfg" >"$work/$id.log" 2>&1 &
  children+=($!)
  ensemble+=($!)
done
cat >"$work/prometheus.yml" <<YML
global: { scrape_interval: 1s, evaluation_interval: 1s }
scrape_configs:
  - job_name: rookery
    static_configs: [{ targets: ["127.0.0.1:$((port + 14))", "127.0.0.1:$((port + 15))", "127.0.0.1:$((port + 16))"] }]
rule_files: ["$repo/packages/admin/monitoring/alerts.yml"]
YML
prometheus --config.file="$work/prometheus.yml" --storage.tsdb.path="$work/tsdb" --web.listen-address="127.0.0.1:$((port + 4))" \
  >"$work/prometheus.log" 2>&1 &
children+=($!)
query() { curl -s --max-time 10 "http://127.0.0.1:$((port + 4))/api/v1/query" --data-urlencode "query=$1"; }
# has <query> <seconds>: whether it has a result within that time
has() {
  for _ in $(seq $((5 * $2))); do
    ! query "$1" | grep -q '"value"' || return 0
    sleep 0.2
  done
  echo "Prometheus has nothing for $1"
  return 1
}
fires() { has "ALERTS{alertstate=\"firing\",alertname=\"$1\"}" "$2" && echo "$1 fires"; }

server zookeeper "$port" $((port + 1))
java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$jars/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/zookeeper.cfg" \
  >"$work/zookeeper.log" 2>&1 &
children+=($!)
server rookery $((port + 2)) $((port + 3))
node "$ROOKERY_MAIN" serve --config "$work/rookery.cfg" >"$work/rookery.log" 2>&1 &
children+=($!)
zookeeper=http://127.0.0.1:$((port + 1))/commands
rookery=http://127.0.0.1:$((port + 3))/commands
# answers <URL> <text>: waits until the answer has this text. A busy machine may need long.
answers() {
  for _ in $(seq 1200); do
    ! curl -s --max-time 10 "$1" | grep -q "$2" || return 0
    sleep 0.1
  done
  echo "$1 does not answer with $2"
  tail -n 5 "$work"/*.log
  exit 1
}
for url in "$zookeeper" "$rookery"; do answers "$url/server_stats" node_count; done

# The same happens to both, and the client stays.
for client in "$port" $((port + 2)); do
  mkfifo "$work/$client"
  node "$ROOKERY_MAIN" shell -server "127.0.0.1:$client" <"$work/$client" >"$work/shell-$client.log" 2>&1 &
  children+=($!)
  exec {pipe}>"$work/$client"
  printf '%s\n' 'create /app one' 'create /app one' 'create -e /app/mine me' 'create -s /app/next- x' 'set /app two' 'set /none x' \
    'setAcl /app world:anyone:cdrwa' 'delete /none' 'get -w /app' 'stat -w /app/none' >&"$pipe"
done
for url in "$zookeeper" "$rookery"; do answers "$url/watch_summary" '"num_total_watches" : 2'; done

status=0
heading "alerts"
has 'count(serving{job="rookery"} == 1) == 3 and on() sum(leads) == 1' 120 || status=1
# Half a megabyte each: a fast disk may take less than a millisecond for a few bytes.
writes() { while :; do printf 'set / %0500000d\n' "$RANDOM"; sleep 0.2; done; }
writes | node "$ROOKERY_MAIN" shell -server "127.0.0.1:$((port + 11))" >"$work/writes.log" 2>&1 &
writing=$!
children+=($!)
fires RookeryDiskSlow 180 || status=1
# What follows from this takes a minute, and is looked at last.
kill -9 "${ensemble[1]}" "${ensemble[2]}"
kill "$writing" || true

heading "commands"
node "$here/compare.mjs" "$zookeeper" "$rookery" || status=1

heading "audit log"
for name in zookeeper rookery; do
  grep -o 'operation=.*' "$work/$name.log" | grep -v serverStart >"$work/$name.audit" || true
done
diff "$work/zookeeper.audit" "$work/rookery.audit" && echo "$(wc -l <"$work/rookery.audit") lines are the same" || status=1

heading "prometheus"
promtool check config "$work/prometheus.yml" || status=1
(cd "$repo/packages/admin/monitoring" && promtool test rules alerts.test.yml) || status=1
# It also says what it thinks of ZooKeeper's names, which cannot be changed: 3. What cannot be read is 1.
curl -s "${rookery%/commands}/metrics" | promtool check metrics >"$work/lint" 2>&1 || [ $? = 3 ] || { cat "$work/lint"; status=1; }
# shellcheck disable=SC2016 # these are Grafana's variables
node -e '
  const { panels } = JSON.parse(require("fs").readFileSync(process.argv[1], "utf8"));
  for (const { targets } of panels) for (const { expr } of targets)
    console.log(expr.replaceAll("$job", "rookery").replaceAll("$instance", ".*").replaceAll("$__rate_interval", "1m"));
' "$repo/packages/admin/monitoring/dashboard.json" | while read -r expression; do
  query "$expression" | grep -q '"status":"success"' || { echo "the dashboard asks what cannot be asked: $expression"; exit 1; }
done || status=1

heading "alerts of an ensemble without a quorum"
for name in RookeryNoLeader RookeryServerDown RookeryNotServing; do fires $name 180 || status=1; done
exit $status
