#!/usr/bin/env bash
# A StatefulSet of ZooKeeper becomes Rookery by a change of its image, and is rolled back, while a client writes: takeover.sh [OrderedReady|Parallel]
# The commands are those of the manual.
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
[ -n "${ZOOKEEPER_IMAGE:-}" ] || not_run "ZOOKEEPER_IMAGE, such as zookeeper:3.9"
gap_ms_max=${GAP_MS_MAX:-60000}
pods=(zk-0 zk-1 zk-2)
out=$cache/kubernetes-takeover.out

# typed <n>: the nth block of the manual.
typed() {
  local block
  block=$(awk -v n="$1" '/^```/ { on = 0 } on; /^```sh kubernetes/ { on = ++count == n }' "$repo/apps/docs/pages/takeover.md" |
    sed "s|rookery:1\b|$IMAGE|; s|zookeeper:3\.9|$ZOOKEEPER_IMAGE|; s|kubectl |$KUBECTL --namespace $namespace |g")
  [ -n "$block" ]
  # The command `return` ends with its container.
  bash -ec "$(sed '/takeover return/s/$/ --anyway || true/' <<<"$block")" >"$out" 2>&1 ||
    { cat "$out" && return 1; }
}
# printed <text> [times]: by the last block.
printed() { [ "$(grep -c "$1" "$out")" -ge "${2:-1}" ] || { cat "$out" && return 1; }; }
# serves <pod> <Rookery|ZooKeeper>
serves() {
  local text
  text=$(k exec "$1" -- bash -c 'echo srvr | nc -w 4 127.0.0.1 2181') && [[ $text == *Mode:* ]] &&
    if [[ $text == *rookery* ]]; then [ "$2" = Rookery ]; else [ "$2" = ZooKeeper ]; fi
}
says() { k logs "$1" | grep "$2" >/dev/null; }
# report <step> <Rookery|ZooKeeper>
report() {
  local pod
  for pod in "${pods[@]}"; do eventually serves "$pod" "$2"; done
  judge "$1" "$gap_ms_max" "${pods[@]}"
}
# set_up <strategy> <image>
set_up() {
  k patch statefulset zk -p "{\"spec\":{\"updateStrategy\":{\"type\":\"$1\",\"rollingUpdate\":null}}}" >/dev/null
  k set image statefulset/zk "zookeeper=$2" >/dev/null
}

begin_table
sed "s|IMAGE|$ZOOKEEPER_IMAGE|; s|NAMESPACE|$namespace|; s|POLICY|${1:-OrderedReady}|" "$here/families/official.yaml" | k apply -f - >/dev/null
rolled_out zk
start_writer zk 120000
report begin ZooKeeper

set_up RollingUpdate "$IMAGE"
eventually says zk-2 ROOKERY_TAKEOVER_CREDENTIALS
set_up OnDelete "$ZOOKEEPER_IMAGE"
k delete pod zk-2 >/dev/null
report "no credentials" ZooKeeper

typed 1
# Rookery on one pod demands TLS, and the others do not speak it. ZooKeeper must not notice.
k exec zk-1 --container check -- rookery certs -d /tmp/certs --server=2=localhost >/dev/null
k exec zk-1 --container zookeeper -- sh -c 'cp /conf/zoo.cfg /conf/intact && cat >>/conf/zoo.cfg <<END
sslQuorum=true
ssl.quorum.keyStore.location=/tmp/certs/server-2.p12
ssl.quorum.keyStore.passwordPath=/tmp/certs/password
ssl.quorum.trustStore.location=/tmp/certs/truststore.p12
ssl.quorum.trustStore.passwordPath=/tmp/certs/password
END'
typed 2
printed "stop cannot connect to Rookery on server"
k exec zk-1 --container zookeeper -- mv /conf/intact /conf/zoo.cfg
report "failed check" ZooKeeper
typed 2
printed "The connection test passed" 3
report "check the peers" ZooKeeper

typed 3
report "take over" Rookery
typed 4
report "add the sidecar" Rookery

# One ZooKeeper that cannot load the data aborts the rollback. Its own zoo.cfg is enough to stop it.
k exec zk-1 --container test-load -- sh -c 'cp /conf/zoo.cfg /conf/intact && echo initLimit=never >>/conf/zoo.cfg'
said=$(k exec zk-0 --container zookeeper -- rookery takeover return --at-once --anyway 2>&1 || true)
[[ $said == *"aborted"*"server 2: In the test load, ZooKeeper exited"* ]] || { echo "$said" && exit 1; }
k exec zk-1 --container test-load -- mv /conf/intact /conf/zoo.cfg
eventually k exec zk-0 --container zookeeper -- rookery takeover return --dry-run >/dev/null
report "failed test load" Rookery

typed 5
printed "writes its data for ZooKeeper"
! grep "^note" "$out" || exit 1
report "roll back" ZooKeeper

k set image statefulset/zk "zookeeper=$IMAGE" >/dev/null
k delete pod zk-2 >/dev/null
eventually says zk-2 'has the vote of server 3'
eventually k wait --for condition=Ready pod/zk-2 >/dev/null
typed 6
report "one pod, released" ZooKeeper

set_up RollingUpdate "$IMAGE"
rolled_out zk
report "take over again" Rookery
k exec zk-0 -- rookery takeover finish >/dev/null
k rollout restart statefulset/zk >/dev/null
rolled_out zk
report "finish, restart" Rookery
[ "$failed" = 0 ]
