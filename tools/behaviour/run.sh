#!/bin/sh
# Runs the behaviour suite: run.sh rookery|zookeeper|both|observer [vitest arguments]
set -u
cd "$(dirname "$0")" || exit 1

usage() {
  echo "usage: $0 rookery|zookeeper|both|observer [vitest arguments]" >&2
  exit 2
}

run() {
  target=$1
  shift
  echo "$target:"
  TARGET=$target pnpm exec vitest run "$@"
}

# with_zookeeper <target> [vitest arguments]
with_zookeeper() {
  if ! command -v java >/dev/null || ! command -v mvn >/dev/null; then
    echo "zookeeper: not run: needs java and mvn"
    if [ "${CI:-}" = true ]; then return 1; fi
    return 0
  fi
  run "$@"
}

[ $# -ge 1 ] || usage
what=$1
shift
status=0
case $what in
  rookery) run rookery "$@" || status=1 ;;
  zookeeper) with_zookeeper zookeeper "$@" || status=1 ;;
  observer)
    export OBSERVER=1
    with_zookeeper rookery "$@" || status=1
    ;;
  both)
    with_zookeeper zookeeper "$@" || status=1
    run rookery "$@" || status=1
    ;;
  *) usage ;;
esac
exit $status
