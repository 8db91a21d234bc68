#!/usr/bin/env bash
# The chart's options, and the pods of others' charts and operators with Rookery's image: cases.sh [tls|one|seven|bitnami|kubeblocks|stackable|strimzi]...
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
set -E
trap 'echo "WRONG: line $LINENO: $BASH_COMMAND" >&2' ERR
work=$cache/kubernetes-certificates
mkdir -p "$work/secret"

on() { k exec --quiet "$1" -- timeout 120 bash -c "$2"; }
# says <pod> <command> <pattern>
says() { on "$1" "$2" 2>&1 | grep -E "$3" >/dev/null; }
zk='zkCli.sh -q -waitforconnection'
right() { echo "right: $name: $1"; }
install() { chart "$IMAGE" "$@" | k apply -f - >/dev/null && rolled_out rookery; }
uninstall() { k delete statefulset,job,pvc --all --cascade=foreground >/dev/null; }

new_key=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
"${new_key[@]}" -subj /CN=authority -keyout "$work/ca.key" -out "$work/secret/ca.crt" 2>/dev/null
# issue <common name>: the secret `tls`, with the entries that cert-manager writes.
issue() {
  local at=$work/secret domain=$namespace.svc.cluster.local
  "${new_key[@]}" -subj "/CN=$1" -CA "$at/ca.crt" -CAkey "$work/ca.key" -keyout "$at/tls.key" -out "$at/tls.crt" \
    -addext basicConstraints=CA:FALSE -addext keyUsage=digitalSignature -addext extendedKeyUsage=serverAuth,clientAuth \
    -addext "subjectAltName=DNS:rookery,DNS:bitnami,DNS:strimzi,DNS:*.rookery-peers.$domain,DNS:*.stackable.$domain,DNS:*.strimzi.$namespace.svc" 2>/dev/null
  cat "$at/tls.key" "$at/tls.crt" >"$at/tls-combined.pem"
  openssl pkcs12 -export -in "$at/tls-combined.pem" -passout pass:changeit -out "$at/store.p12"
  k create secret generic tls --from-file "$at" --dry-run=client -o yaml | k apply -f - >/dev/null
}
# secure <key store> <trust store>: zkCli.sh over TLS.
secure() { echo "CLIENT_JVMFLAGS=\"-Dzookeeper.client.secure=true -Dzookeeper.ssl.keyStore.location=$1 -Dzookeeper.ssl.trustStore.location=$2\" $zk"; }

tls() {
  local flags=(--set "tls.enabled=true,tls.secretName=tls,monitoring.dashboard=true" --set-json 'settings={"jute.maxbuffer":4194304}')
  install "${flags[@]}"
  says rookery-1 "$(secure /tls/tls-combined.pem /tls/ca.crt) -server rookery:2281 create /a one" Created
  says rookery-1 'nc -z -w 2 rookery-1 2181 || echo closed' closed
  says rookery-1 'curl -s rookery-1:7000/metrics' '^znode_count'
  right "clients come over TLS alone"
  issue renewed
  eventually says rookery-1 'openssl s_client -connect localhost:2281 </dev/null || true' 'CN ?= ?renewed'
  install "${flags[@]}" --set replicas=4
  eventually says rookery-4 "$zk config" '^server.4=.*participant'
  right "a renewed certificate is used without a restart, and a fourth server joins"
  replace_pods rookery-{1..4}
  eventually says rookery-2 "$zk get /a" '^one$'
  right "the ensemble comes back when all its pods were deleted"
}

one() {
  install --set founders=1,replicas=1
  says rookery-1 "$zk -server rookery create /a one" Created
  install --set founders=1,replicas=3
  eventually says rookery-3 "$zk config | grep -c participant" '^3$'
  says rookery-3 "$zk get /a" '^one$'
  right "one server becomes three"
}

# The servers of the lines lose their volumes. Then all pods restart while DNS has their old addresses.
seven() {
  local pods n started written
  install --set replicas=7
  eventually says rookery-7 "$zk config | grep -c participant" '^7$'
  says rookery-7 "$zk create /a one" Created
  k delete pvc data-rookery-{1,2,3} --wait=false >/dev/null
  replace_pods rookery-{1,2,3}
  for n in 1 2 3; do eventually says rookery-$n 'zkServer.sh status' 'Mode: (leader|follower)'; done
  for n in 1 2 3; do says rookery-$n "$zk get /a" '^one$'; done
  [ "$(for n in {1..7}; do on "rookery-$n" 'curl -s localhost:8080/commands/cluster' | grep cluster_id; done | sort -u | wc -l)" = 1 ]
  right "three of seven volumes are lost, and one ensemble remains with its data"
  pods=(rookery-{1..7})
  replace_pods "${pods[@]}"
  eventually says rookery-1 "$zk create /b two" 'Created|exists'
  # A majority has started with the fourth container.
  started=$(k get pod "${pods[@]}" -o 'jsonpath={range .items[*]}{.status.containerStatuses[0].state.running.startedAt}{"\n"}{end}' | grep . | sort | sed -n 4p)
  written=$(on rookery-1 "$zk stat /b" | sed -n 's/^ctime = //p')
  n=$(($(date -d "$written" +%s) - $(date -d "$started" +%s)))
  echo "the first write came $n s after a majority of the containers had started"
  [ "$n" -le "${RESUME_SECONDS_MAX:-10}" ]
  right "writes resume when all pods were deleted"
}

# family <port>: its three pods begin, and hold the same data.
family() {
  sed "s|IMAGE|$IMAGE|; s|NAMESPACE|$namespace|" "$here/families/$name.yaml" | k apply -f - >/dev/null
  rolled_out "$name"
  says "$name-0" "$zk -server 127.0.0.1:$1 create /a one" Created
  says "$name-2" "$zk -server 127.0.0.1:$1 get /a" '^one$'
  eventually says "$name-1" 'zkServer.sh status' 'Mode: (leader|follower)'
}

bitnami() {
  local certs=/opt/bitnami/zookeeper/config/certs/client
  family 2181
  says bitnami-0 "$(secure $certs/tls-combined.pem $certs/ca.crt) -server bitnami:3181 get /a" '^one$'
  says bitnami-0 'curl -s bitnami:9141/metrics' '^serving 1'
  right "three servers, TLS for clients, metrics"
}

kubeblocks() {
  family 2181
  says kubeblocks-0 "printf '%s\n' 'addauth digest admin:secret' 'reconfig -remove 2' | zkCli.sh" Committed
  right "three servers, of which the super user removes one"
}

stackable() {
  family 2181
  right "three servers with TLS between them"
}

strimzi() {
  family 12181
  says strimzi-0 "$(secure /dev/shm/rookery-strimzi-0/own.pem /opt/kafka/cluster-ca-certs/ca.crt) -server strimzi:2181 reconfig -remove 3" Committed
  says strimzi-0 'curl -s strimzi-0:9404/metrics' '^znode_count'
  right "three servers, of which a client with a certificate removes one"
}

issue first
[ $# -gt 0 ] || set -- tls one seven bitnami kubeblocks stackable strimzi
for name; do
  $name
  uninstall
done
