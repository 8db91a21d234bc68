#!/usr/bin/env bash
# Runs the quick start's programs for kazoo and Curator, after the page's commands that write their znode.
# Each must print what its comments say.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
TARGET=rookery need_target
need_java
fetch_jars
fetch_kazoo
page=$repo/apps/docs/pages/quick-start.md
port=${FIRST_PORT:-$(free_ports 2)}
directory=$(mktemp -d)
cd "$directory"
node "$ROOKERY_MAIN" serve --client-port "$port" --admin-server-port $((port + 1)) >server.log 2>&1 &
server=$!
trap 'kill $server; wait $server || true; rm -rf "$directory"' EXIT
until_serving "$port"

# example <language> <text>: the page's block, with this run's port.
example() { block_of "$page" "$1" "$2" | sed "s/:2181/:$port/"; }

# prints_its_comments <file> <command>...
prints_its_comments() {
  sed -nE 's,.* (#|//) ,,p' "$1" >expected
  [ -s expected ]
  timeout 300 "${@:2}" "$1" >printed 2>errors || { cat errors && return 1; }
  diff expected printed
  echo "right: $1"
}

# shellcheck disable=SC2317,SC2329 # the page's commands call it
rookery() { node "$ROOKERY_MAIN" "$@"; }
for text in "create -p /app/config" "set /app/config"; do
  commands=$(example "sh run" "$text")
  eval "$commands" >/dev/null
done

example python KazooClient >worker.py
prints_its_comments worker.py "$kazoo/python"

grep -qF "curator-recipes:$(basename "$INTEROP_JARS"/curator-recipes-*.jar .jar | cut -d- -f3)\`" "$page"
example java CuratorFramework >statements
{
  grep '^import ' statements
  echo 'class Worker { public static void main(String[] args) throws Exception {'
  grep -v '^import ' statements
  echo '} }'
} >Worker.java
prints_its_comments Worker.java java -XX:TieredStopAtLevel=1 -cp "$INTEROP_JARS/*"

[ "$(rookery shell -q -server "127.0.0.1:$port" ls /app)" = "[config]" ]
echo "right: both sessions have ended"
