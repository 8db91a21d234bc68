#!/usr/bin/env bash
# The life of an ensemble in a real Kubernetes, while a client writes: run.sh page|chart [flag of helm]...
# Without arguments it runs both, then upgrade.sh, cases.sh, backup.sh and takeover.sh.
case ${1:-} in
  "")
    [ -n "${KUBECTL:-}" ] || WITH_PREVIOUS=1 exec "$(dirname "$0")/cluster.sh" "$0"
    status=0
    for part in "run.sh page" "run.sh chart" upgrade.sh cases.sh backup.sh takeover.sh; do
      printf '\n== kubernetes/%s\n' "$part"
      # shellcheck disable=SC2086 # a script and its argument
      "$(dirname "$0")"/$part || status=$(($? == 77 && status != 1 ? 77 : 1))
    done
    exit $status
    ;;
  page | chart) kind=$1 flags=("${@:2}") ;;
  *) echo "Usage: [KUBECTL=kubectl IMAGE=NAME:TAG NEW_IMAGE=NAME:TAG] $0 [page|chart [flag of helm]...]" >&2 && exit 2 ;;
esac
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${NEW_IMAGE:-$IMAGE}" != "$IMAGE" ] || not_run "NEW_IMAGE, another name or tag than IMAGE"
gap_ms_max=${GAP_MS_MAX:-1000}

# apply <replicas> <image>
apply() {
  if [ "$kind" = chart ]; then
    chart "$2" --set "replicas=$1" "${flags[@]}"
  else
    sed "s|image: .*|image: $2|; s|replicas: 3|replicas: $1|" "$repo/packaging/kubernetes/rookery.yaml"
  fi | k apply -f - >/dev/null
  rolled_out rookery
}

voters_are() { [ "$(ask voters)" = "$1" ]; }
volume_of() { k get pvc "data-rookery-$1" -o 'jsonpath={.metadata.uid}'; }

# report <step> <servers>
report() {
  eventually voters_are "$2"
  # shellcheck disable=SC2046 # one word for each pod
  judge "$1" "$gap_ms_max" $(seq -f rookery-%g "$2")
}

begin_table
apply 3 "$IMAGE"
start_writer rookery 30000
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
[ "$failed" = 0 ]
