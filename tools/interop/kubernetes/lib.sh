# shellcheck shell=bash
# A namespace of its own in the cluster of $KUBECTL, which goes at the end. Sourced, not run.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tools/interop/lib.sh
. "$here/../lib.sh"

# There is no default: a cluster that happens to be the current one may be somebody's production.
[ -n "${KUBECTL:-}" ] || exec "$here/cluster.sh" "$0" "$@"
[ -n "${IMAGE:-}" ] || not_run "IMAGE, which the cluster of KUBECTL can pull (see $here/README.md)"
namespace=rookery-trial-$RANDOM
# KUBECTL and HELM may have flags.
k() { $KUBECTL --namespace "$namespace" "$@"; }

leave() {
  local status=$? pod
  if [ $status != 0 ]; then
    k get pods -o wide || true
    for pod in $(k get pods -o name); do k logs --all-containers --prefix --timestamps --tail 25 "$pod" || true; done
  fi
  [ -n "${KEEP:-}" ] || $KUBECTL delete namespace "$namespace" >/dev/null
  exit $status
}
k create namespace "$namespace" >/dev/null
trap leave EXIT

# eventually <command>...: for five minutes at most.
eventually() {
  local end=$((SECONDS + 300))
  until "$@" 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || { echo "still not so after five minutes: $*" >&2; return 1; }
    sleep 2
  done
}

# replace_pods <pod>...: deletes them, and returns when they are gone. The wait of `kubectl delete` can hang on a successor with the same name.
replace_pods() {
  local pod uids
  uids=$(for pod; do k get pod "$pod" -o 'jsonpath={.metadata.uid}{"\n"}'; done)
  k delete pod "$@" --wait=false >/dev/null
  eventually are_gone "$uids"
}
are_gone() { local now && now=$(k get pod -o 'jsonpath={.items[*].metadata.uid}') && ! grep -qF "$1" <<<"$now"; }

# chart <image> [flag of helm]...: the chart's objects.
chart() {
  ${HELM:-helm} template rookery "$repo/packaging/helm/rookery" --namespace "$namespace" \
    --set-string "image.repository=${1%:*},image.tag=${1##*:}" --set persistence.size=1Gi "${@:2}" 2> >(sed "/symbolic link/d" >&2)
}

rolled_out() { k rollout status "statefulset/$1" --timeout 10m >/dev/null; }

# start_writer <service> <session timeout, ms>
start_writer() {
  k create configmap writer "--from-literal=writer.mjs=$(cat "$here/writer.mjs")" >/dev/null
  sed "s|image: .*|image: $IMAGE|; s|value: rookery|value: $1|; s|30000|$2|" "$here/writer.yaml" | k apply -f - >/dev/null
}
ask() { k exec writer -- curl -sf --max-time 60 "http://127.0.0.1:8000/$1"; }

row() { printf '%-18s %7s %7s %15s %5s %8s  %s\n' "$@"; }
begin_table() {
  row step seconds writes "longest gap, ms" lost session ""
  began=$SECONDS failed=0
}

# judge <step> <longest gap that is right, ms> <pod>...: a row of what the writer has seen since the last one.
judge() {
  local hosts figures writes gap_ms lost session verdict=right
  hosts=$(k get pod "${@:3}" -o 'jsonpath={.items[*].status.podIP}')
  figures=$(eventually ask "${hosts// /,}")
  read -r writes gap_ms lost session <<<"$figures"
  # shellcheck disable=SC2034 # read by the suites
  if ((writes == 0 || gap_ms > $2 || lost > 0)) || [ "$session" != kept ]; then verdict=WRONG failed=1; fi
  row "$1" $((SECONDS - began)) "$writes" "$gap_ms" "$lost" "$session" $verdict
  began=$SECONDS
}
