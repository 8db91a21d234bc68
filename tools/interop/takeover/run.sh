#!/usr/bin/env bash
# Takes over real ZooKeeper ensembles under load, and gives them back. See README.md.
# Arguments name tests or groups of them: takeover/run.sh all. Without any, the short form runs.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$interop/sasl/kdc.sh"
heading "the takeover of a running ZooKeeper ensemble"
[ "$(uname)" = Linux ] || not_run Linux
need_java
need_target
need_kdc
fetch_jars
fetch_kazoo

if [[ $* =~ ^release-3\.9-[0-9]$ ]]; then
  fetch_release 3.9.7
elif [[ ! $* =~ ^(release-3\.10-[0-9]|kerberos)$ ]]; then
  fetch_release 3.5.10
  [ $# = 0 ] || fetch_release 3.8.6
  [ $# = 0 ] || fetch_release 3.9.7
fi
if [[ " $* " =~ \ (all|cuts|own-network) ]]; then
  need iptables iptables
  need ip iproute2
fi

work=$(mktemp -d)
javac -nowarn --release 25 -cp "$INTEROP_JARS/*" -d "$work/classes" "$interop/takeover/Load.java"
for application in kafka solr; do
  [[ " $* " =~ \ (all|applications|$application)\  ]] || continue
  fetch_by_maven "$interop/takeover/$application/pom.xml" "$cache/$application-jars"
  javac -nowarn -proc:none --release 25 -cp "$cache/$application-jars/*" -d "$work/$application" "$interop/takeover/$application"/*.java
done
if [ -n "${ARCHIVE:-}" ]; then
  release archive
  mkdir "$work/release"
  tar -xzf "$repo"/dist/release/rookery-*-linux-*.tar.gz -C "$work/release" --strip-components 1
  export ROOKERY_UNPACKED=$work/release/bin/rookery
fi
start_kdc "$work/kdc" zkquorum/localhost zookeeper/localhost alice
trap 'kill $kdc_pid; [ -n "${KEEP:-}" ] || rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
INTEROP_CACHE=$cache PYTHONDONTWRITEBYTECODE=1 "$kazoo/python" -u "$interop/takeover/tests.py" "$work" "$(free_ports 50)" "$@"
