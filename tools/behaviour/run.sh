#!/bin/sh
# Runs the behaviour suite: run.sh rookery|zookeeper|both|observer [vitest arguments]
set -u
cd "$(dirname "$0")" || exit 1

cache=${ROOKERY_BEHAVIOUR_CACHE:-$PWD/.cache}

usage() {
  echo "usage: $0 rookery|zookeeper|both|observer [vitest arguments]" >&2
  exit 2
}

# Prints why the reference server cannot be started, or puts its libraries into the cache.
fetch_zookeeper() {
  if ! command -v java >/dev/null 2>&1; then echo "needs java and mvn"; return; fi
  if ls "$cache"/zookeeper/zookeeper-3.9.5.jar >/dev/null 2>&1; then return; fi
  if ! command -v mvn >/dev/null 2>&1; then echo "needs java and mvn"; return; fi
  mkdir -p "$cache"
  # A mirror may fail once.
  for pause in 5 20 0; do
    rm -rf "$cache/fetched"
    if mvn -q -B -U -f pom.xml dependency:copy-dependencies -DoutputDirectory="$cache/fetched" >"$cache/mvn.log" 2>&1; then
      rm -rf "$cache/zookeeper"
      mv "$cache/fetched" "$cache/zookeeper"
      return
    fi
    sleep "$pause"
  done
  echo "mvn could not fetch it: $(tail -n 5 "$cache/mvn.log")"
}

run() {
  target=$1
  shift
  echo "$target:"
  TARGET=$target ZOOKEEPER_LIB="$cache/zookeeper" pnpm exec vitest run "$@"
}

# with_zookeeper <target> [vitest arguments]
with_zookeeper() {
  missing=$(fetch_zookeeper)
  if [ -n "$missing" ]; then
    echo "zookeeper: not run: $missing"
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
