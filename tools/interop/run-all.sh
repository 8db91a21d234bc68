#!/usr/bin/env bash
# Every suite of other people's clients, and the behaviour suite, in two lanes side by side: kazoo's, which mostly waits, and the
# others. A suite's output is printed when it ends. See README.md.
# What a suite needs and this machine lacks is installed when CI=true (apt-get); otherwise that suite is not run, and said so.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

work=$(mktemp -d)
child=
lanes=()
trap 'rm -rf "$work"' EXIT
trap 'trap - INT TERM; kill "${lanes[@]}" 2>/dev/null || true; wait; exit 130' INT TERM

# suite <name> <minutes it may take, for a hang: a busy machine needs many> <command>...
suite() {
  local name=$1 limit=$2 code=0 from=$SECONDS result
  shift 2
  printf '\n== %s: begun\n' "$name"
  # In the background, so that a signal reaches the lane at once; timeout ends the suite's whole process group.
  timeout --kill-after=20 "${limit}m" "$@" >"$work/$name.log" 2>&1 &
  child=$!
  wait $child || code=$?
  child=
  case $code in
    0) result=passed ;;
    "$not_run_status") result=$(grep '^not run: ' "$work/$name.log" || echo 'not run') ;;
    124 | 137) result="FAILED: not done after $limit minutes" ;;
    *) result=FAILED ;;
  esac
  printf '%-10s %2d:%02d  %s\n' "$name" $(((SECONDS - from) / 60)) $(((SECONDS - from) % 60)) "$result" >"$work/$name.result"
  (
    ! command -v flock >/dev/null || flock 9
    cat "$work/$name.log"
    printf '\n== %s: %s\n' "$name" "$result"
  ) 9>"$work/printing"
}

# lane <function>: its suites one after the other, beside the other lanes.
lane() {
  (
    trap - EXIT
    trap '[ -z "$child" ] || kill "$child" 2>/dev/null || true; wait; exit 130' INT TERM
    "$1"
  ) &
  lanes+=($!)
}

# ENSEMBLE=0 leaves out three servers, which halves the time.
kazoo() {
  suite kazoo 30 "$interop/kazoo/run.sh"
  [ "${ENSEMBLE:-1}" != 1 ] || suite kazoo-3 40 env KAZOO_CLUSTER=3 "$interop/kazoo/run.sh"
  suite trust 12 "$interop/trust/run.sh"
  [ "$TARGET" != rookery ] || suite takeover 30 "$interop/takeover/run.sh"
}

others() {
  local which=zookeeper
  [ "$TARGET" = zookeeper ] || which=both
  suite behaviour 20 "$repo/tools/behaviour/run.sh" "$which"
  suite java 16 "$interop/java/run.sh"
  suite shell 12 "$interop/shell/run.sh"
  suite tls 16 "$interop/tls/run.sh"
  [ "${ENSEMBLE:-1}" != 1 ] || suite tls-3 20 "$interop/tls/run.sh" servers
  suite install 12 "$interop/install/run.sh"
  suite go 12 "$interop/go/run.sh"
  suite c 12 "$interop/c/run.sh"
  suite admin 12 "$interop/admin/run.sh"
  suite client 12 "$interop/client/run.sh"
  suite sasl 16 "$interop/sasl/run.sh"
  suite kerberos 12 "$interop/kerberos/run.sh"
  suite recipes 16 "$interop/recipes/run.sh"
  suite backup 12 "$interop/backup/run.sh"
  suite places 12 "$interop/places/run.sh"
  suite surroundings 12 "$interop/surroundings/run.sh"
  suite console 12 "$interop/console/run.sh"
  if [ "${ENSEMBLE:-1}" = 1 ]; then
    suite java-3 20 env SERVERS=3 "$interop/java/run.sh"
    suite go-3 12 env SERVERS=3 "$interop/go/run.sh"
  fi
}

if [ "$TARGET" = rookery ]; then
  heading "build"
  (cd "$repo" && pnpm exec turbo run build --filter=rookery --output-logs=errors-only)
fi
# What both lanes would fetch. A machine without Java is told so by each suite that needs it.
(need_java && fetch_jars) || true

lane kazoo
lane others
status=0
for lane in "${lanes[@]}"; do wait "$lane" || status=1; done

heading "summary"
cat "$work"/*.result
printf '%-10s %2d:%02d\n' total $((SECONDS / 60)) $((SECONDS % 60))
! grep -q FAILED "$work"/*.result || status=1
[ "${CI:-}" != true ] || ! grep -q 'not run' "$work"/*.result || status=1
exit $status
