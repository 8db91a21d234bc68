#!/usr/bin/env bash
# Other people's clients over TLS, with certificates of `rookery certs` and ACLs that name them: zkCli, Apache's Java and C clients,
# Curator and kazoo. Then what Rookery and ZooKeeper make of clients that neither should serve. See ../README.md.
# With the argument `servers`: TLS among servers, thousands of connections at once, and certificates renewed under load.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$interop/tls/c-client.sh"
heading "TLS"
need_java
fetch_jars
[ -e "$ROOKERY_MAIN" ] || not_run "Rookery built: pnpm build"
if [ "${1:-}" = servers ]; then
  node "$interop/tls/ensembles.mjs" "$ROOKERY_MAIN"
  exec node "$interop/tls/guard.mjs" "$ROOKERY_MAIN"
fi

directory=$(mktemp -d)
servers=()
trap 'kill "${servers[@]}" 2>/dev/null || true; wait; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM
node "$ROOKERY_MAIN" certs --dir "$directory/certs" --client alice --client bob >/dev/null
node "$ROOKERY_MAIN" certs --dir "$directory/others" --client alice >/dev/null

# start <target>: sets port_<target> to its port for TLS; the next one is the one without.
start() {
  local target=$1 port
  port=$(free_ports 2)
  mkdir -p "$directory/$target"
  cat >"$directory/$target.cfg" <<CFG
tickTime=1000
dataDir=$directory/$target
clientPort=$((port + 1))
clientPortAddress=127.0.0.1
secureClientPort=$port
secureClientPortAddress=127.0.0.1
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
ssl.keyStore.location=$directory/certs/server.pem
ssl.trustStore.location=$directory/certs/ca.pem
admin.enableServer=false
CFG
  TARGET=$target "$interop/bin/serve" "$directory/$target.cfg" >"$directory/$target.log" 2>&1 &
  servers+=($!)
  printf -v "port_$target" %s "$port"
}
failed() {
  echo "FAILED: $1"
  tail -n 5 "$directory"/*.log
  exit 1
}
port_rookery='' port_zookeeper=''
start rookery
start zookeeper
until_serving $((port_rookery + 1)) || failed "Rookery starts"

java=(java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$INTEROP_JARS/*")
zkcli() {
  local who=$1
  shift
  "${java[@]}" org.apache.zookeeper.ZooKeeperMain -client-configuration "$directory/certs/$who.properties" \
    -server "localhost:$port_rookery" "$@" 2>&1 || true
}
zkcli alice create /shell secret x509:CN=alice:cdrwa | grep -q 'Created /shell' || failed "zkCli creates a znode of its own"
zkcli alice get /shell | grep -q '^secret$' || failed "zkCli reads it"
zkcli bob get /shell | grep -qi 'Insufficient permission' || failed "zkCli is kept from another's"
echo "ok   zkCli: only who an ACL names by its certificate may read"
"${java[@]}" "$interop/tls/Clients.java" "localhost:$port_rookery" "$directory/certs" || failed "Java's clients"
if (fetch_kazoo); then
  "$kazoo/python" "$interop/tls/clients.py" "localhost:$port_rookery" "$directory/certs" || failed kazoo
elif [ "${CI:-}" = true ]; then
  failed "kazoo cannot be fetched"
fi

if (fetch_c_client); then
  who=$("$c_client" "localhost:$port_rookery" /c tls "$directory/certs/ca.pem,$directory/certs/alice.pem,$directory/certs/alice.pem") ||
    failed "the C client: $who"
  [ "$who" = x509:CN=alice ] || failed "the C client: $who"
  echo "ok   the C client: what it makes belongs to its certificate"
elif [ "${CI:-}" = true ]; then
  failed "the C client cannot be built"
fi

until_serving $((port_zookeeper + 1)) || failed "ZooKeeper starts"
refusals() {
  local port=port_$1
  node "$interop/tls/refusals.mjs" "${!port}" $((${!port} + 1)) "$directory/certs" "$directory/others" >"$directory/$1.refusals"
}
refusals zookeeper &
asked=$!
refusals rookery
wait $asked
diff "$directory/zookeeper.refusals" "$directory/rookery.refusals" || failed "refusals are ZooKeeper's (<) and not others (>)"
sed 's/^/ok   as ZooKeeper, /' "$directory/rookery.refusals"
