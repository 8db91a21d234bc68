#!/usr/bin/env bash
# Helm installs the previous release with its own chart, upgrades it and rolls it back, while a client of that release writes: upgrade.sh
export WITH_PREVIOUS=1
# shellcheck source=tools/interop/kubernetes/lib.sh
. "$(dirname "$0")/lib.sh"
[[ -n ${PREVIOUS_IMAGE:-} && -n ${HELM:-} ]] || not_run "PREVIOUS_IMAGE, and HELM for the cluster of KUBECTL"
previous=$cache/kubernetes-previous
rm -rf "$previous" && mkdir "$previous"
git -C "$repo" archive "$(previous_release)" | tar -xC "$previous"

h() { $HELM --namespace "$namespace" "$@" >/dev/null 2> >(sed "/symbolic link/d" >&2); }
image_values() { echo "image.repository=${1%:*},image.tag=${1##*:}"; }

# report <step> <image>
report() {
  rolled_out rookery
  [ "$(k get pod rookery-{1,2,3} -o 'jsonpath={.items[*].spec.containers[0].image}')" = "$2 $2 $2" ]
  judge "$1" "${GAP_MS_MAX:-1000}" rookery-{1,2,3}
}

begin_table
h install rookery "$previous/packaging/helm/rookery" --set-string "$(image_values "$PREVIOUS_IMAGE")" --set persistence.size=1Gi
rolled_out rookery
IMAGE=$PREVIOUS_IMAGE start_writer rookery 30000
report install "$PREVIOUS_IMAGE"
# With this flag, the new chart also gets the defaults of the old one.
h upgrade rookery "$repo/packaging/helm/rookery" --reuse-values --set-string "$(image_values "$IMAGE")"
report upgrade "$IMAGE"
h rollback rookery
report rollback "$PREVIOUS_IMAGE"
[ "$failed" = 0 ]
