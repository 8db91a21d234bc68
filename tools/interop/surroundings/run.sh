#!/usr/bin/env bash
# HAProxy's health checks find the servers that serve, and logrotate loses no line of the audit log.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
PATH=$PATH:/usr/sbin
need haproxy haproxy
need logrotate logrotate
need curl curl
need_target

umask 022
directory=$(mktemp -d)
running=()
trap 'kill "${running[@]}" 2>/dev/null || true; wait; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM
cd "$directory"
port=$(free_ports 10)

# eventually <command>...: another process has no event to await.
eventually() {
  local end=$((SECONDS + 90))
  until "$@" >said 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { echo "never: $*"; tail -n 30 said ./*.out; exit 1; }
    sleep 0.1
  done
}

nohup node "$ROOKERY_MAIN" serve --data-dir well --client-port "$port" --admin-server-port "$((port + 1))" \
  --audit-enable --audit-file logs/audit.log --audit-file-bytes-max 1g >well.out 2>&1 &
server=$!
running+=($!)
# Its partner never starts.
node "$ROOKERY_MAIN" serve --data-dir lonely --admin-server-port "$((port + 3))" --myid 1 \
  --server "1=127.0.0.1:$((port + 4)):1;127.0.0.1:$((port + 2))" --server "2=127.0.0.1:$((port + 5)):2" >lonely.out 2>&1 &
running+=($!)
until_serving "$port"

heading "HAProxy"
cat >haproxy.cfg <<CFG
defaults
  timeout connect 10s
  timeout check 10s
  timeout client 60s
  timeout server 60s
frontend clients
  bind 127.0.0.1:$((port + 6))
  default_backend check0
frontend figures
  mode http
  bind 127.0.0.1:$((port + 7))
  stats uri /
CFG
checks=("GET /readyz" "" "/readyz" "HEAD /readyz" "GET /commands/ruok" "/commands/ruok")
for at in "${!checks[@]}"; do
  cat >>haproxy.cfg <<CFG
backend check$at
  option httpchk ${checks[at]}
  server lonely 127.0.0.1:$((port + 2)) check port $((port + 3)) inter 1s
  server well 127.0.0.1:$port check port $((port + 1)) inter 1s
CFG
  # As with ZooKeeper, the status of a command does not say whether there is a leader.
  if [[ ${checks[at]} = */commands/* ]]; then lonely=UP,200; else lonely=DOWN,503; fi
  printf 'check%s,lonely,%s\ncheck%s,well,UP,200\n' "$at" "$lonely" "$at" >>expected
done
haproxy -db -n 100 -f haproxy.cfg >haproxy.out 2>&1 &
running+=($!)
is_judged() {
  curl -sf --noproxy '*' "http://127.0.0.1:$((port + 7))/;csv" | grep -E ',(lonely|well),' | cut -d, -f1,2,18,38 | diff expected -
}
eventually is_judged
echo "${#checks[@]} forms of the check are answered"

heading "logrotate, while a client writes through HAProxy"
creates() {
  local count=0
  while [ -d "$directory" ] && [ ! -e enough ]; do
    echo "create /n$((++count))"
    echo "znode=/n$count" >>written
    sleep 0.005
  done
}
creates | node "$ROOKERY_MAIN" shell -server "127.0.0.1:$((port + 6))" >client.out 2>&1 &
client=$!
running+=($!)
# rotate <line of the rule>...
rotate() {
  printf '%s\n' "$directory/logs/audit.log {" "rotate 20" compress delaycompress "$@" "}" >rule
  logrotate --force --state state rule
}
has_lines() { grep -q operation=create logs/audit.log; }
eventually has_lines
for how in create nocreate create nocreate; do
  rotate "$how" postrotate "kill -HUP $server" endscript
  eventually has_lines
  rotate "$how"
  eventually has_lines
done
: >enough
wait "$client"
eventually grep -qw "$(tail -n 1 written)" logs/audit.log
# This way loses what is written between the copy and the cut, whoever writes.
rotate copytruncate
kill "$server"
wait "$server"
grep -q '^[0-9].*operation=serverStop' logs/audit.log
gzip -cdf logs/* | grep -o 'znode=/n[0-9]*' | sort | diff <(sort written) -
echo "each of $(wc -l <written) changes is there once, after 9 rotations"
