#!/usr/bin/env bash
# The life of an ensemble in a real Kubernetes, while a client writes: run.sh page|chart [flag of helm]...
case ${1:-} in
  page | chart) kind=$1 flags=("${@:2}") ;;
  *) echo "Usage: KUBECTL=kubectl IMAGE=NAME:TAG NEW_IMAGE=NAME:TAG $0 page|chart [flag of helm]..." >&2 && exit 2 ;;
esac
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${NEW_IMAGE:-$IMAGE}" != "$IMAGE" ] || not_run "NEW_IMAGE, another name or tag than IMAGE"
gap_ms_max=${GAP_MS_MAX:-1000}
failed=0

# apply <replicas> <image>
apply() {
  if [ "$kind" = chart ]; then
    chart "$2" --set "replicas=$1" "${flags[@]}"
  else
    awk '/^```/ && on { exit } /^apiVersion/ { on = 1 } on' "$repo/apps/docs/pages/deploy.md" |
      sed "s|image: .*|image: $2|; s|replicas: 3|replicas: $1|"
  fi | k apply -f - >/dev/null
  rolled_out rookery
}

ask() { k exec writer -- curl -sf --max-time 60 "http://127.0.0.1:8000/$1"; }
voters_are() { [ "$(ask voters)" = "$1" ]; }
volume_of() { k get pvc "data-rookery-$1" -o 'jsonpath={.metadata.uid}'; }
row() { printf '%-18s %7s %7s %15s %5s %8s  %s\n' "$@"; }

# report <step> <servers>
report() {
  local hosts figures writes gap_ms lost session verdict=right
  eventually voters_are "$2"
  # shellcheck disable=SC2046 # one word for each pod
  hosts=$(k get pod $(seq -f rookery-%g "$2") -o 'jsonpath={.items[*].status.podIP}')
  figures=$(eventually ask "${hosts// /,}")
  read -r writes gap_ms lost session <<<"$figures"
  if ((writes == 0 || gap_ms > gap_ms_max || lost > 0)) || [ "$session" != kept ]; then verdict=WRONG failed=1; fi
  row "$1" $((SECONDS - began)) "$writes" "$gap_ms" "$lost" "$session" $verdict
  began=$SECONDS
}

row step seconds writes "longest gap, ms" lost session ""
began=$SECONDS
apply 3 "$IMAGE"
k create configmap writer "--from-literal=writer.mjs=$(cat "$here/writer.mjs")" >/dev/null
sed "s|image: .*|image: $IMAGE|" "$here/writer.yaml" | k apply -f - >/dev/null
report begin 3

apply 5 "$IMAGE"
report "grow to five" 5
apply 3 "$IMAGE"
report "back to three" 3

for n in 1 2 3; do
  old=$(volume_of $n)
  k delete pvc "data-rookery-$n" --wait=false >/dev/null
  k delete pod "rookery-$n" >/dev/null
  eventually k wait --for condition=Ready "pod/rookery-$n" >/dev/null
  [ "$(volume_of $n)" != "$old" ] || { echo "rookery-$n still has its volume" && exit 1; }
  report "new volume for $n" 3
done

apply 3 "$NEW_IMAGE"
[ "$(k get pod rookery-{1,2,3} -o 'jsonpath={.items[*].spec.containers[0].image}')" = "$NEW_IMAGE $NEW_IMAGE $NEW_IMAGE" ]
report "new image" 3
exit $failed
