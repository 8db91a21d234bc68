#!/usr/bin/env bash
# Follows each route that the README, the quick start, lock-in-node.md and the server's README offer, from a new clone
# to the page's last command. The commands are read from the pages. ../release/run.sh has the route through a registry,
# and .ci/run has the README's test command.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
directory=$(mktemp -d)
clone=$directory/rookery
server=
trap 'stop; rm -rf "$directory"' EXIT
trap 'exit 130' INT TERM
port=${FIRST_PORT:-$(free_ports 2)}
readme=$repo/README.md
lock_page=$repo/apps/docs/pages/lock-in-node.md
export npm_config_audit=false npm_config_fund=false

# follow <page> <text>: runs the page's block of commands that contains the text. The clone is in the reader's home.
follow() {
  local commands
  commands=$(block_of "$1" sh "$2")
  bash -euc "${commands//\$HOME/$directory}"
}

# serve <command>: in a process group of its own, as in a terminal.
serve() {
  setsid bash -c "$1 --client-port $port --admin-server-port $((port + 1))" >"$directory/server.log" 2>&1 &
  server=$!
  # A first start installs and builds.
  local end=$((SECONDS + 1200))
  until [[ $(srvr "$port") = *"Mode: "* ]]; do
    kill -0 "$server" && [ "$SECONDS" -lt "$end" ] || { cat "$directory/server.log" && exit 1; }
    sleep 0.5
  done
}

stop() {
  [ -n "$server" ] || return 0
  kill -- "-$server" 2>/dev/null || true
  wait "$server" || true
  server=
  local end=$((SECONDS + 60))
  while [ -n "$(srvr "$port")" ] && [ "$SECONDS" -lt "$end" ]; do sleep 0.1; done
}

new_project() { mkdir "$directory/$1" && cd "$directory/$1"; }

# page_test <file> [argument of vitest]...: the test of a page's commands, in the clone.
page_test() { (cd "$clone" && node node_modules/vitest/vitest.mjs run --project integration "$@"); }

# lock_twice <sed script for the imports>: the first program of lock-in-node.md in two terminals, and its other imports.
lock_twice() {
  block_of "$lock_page" js "connect(" | sed -e "s/:2181/:$port/" -e "$1" >lock.mjs
  node lock.mjs >first &
  node lock.mjs >second
  wait $!
  cat first second
  [ "$(cat first second | grep -cx 'done')" = 2 ]
  [ "$(grep -h token first second | sort -u | wc -l)" = 2 ]
  grep '^import ' "$lock_page" | sed -e "$1" | while read -r line; do node --input-type=module --eval "$line"; done
}

clone_checkout "$clone"

heading "README: run it, and kill the leader"
cd "$clone"
serve "$(block_of "$readme" sh " start" | head -n 1)"
grep -E '^Progress: ' "$directory/server.log" | tail -n 1
grep -x '  building rookery' "$directory/server.log"
page_test apps/rookery/src/readme

heading "lock-in-node.md: only the client"
new_project small
follow "$lock_page" "npm init"
lock_twice ""

heading "README: the Node client"
[ "$(block_of "$lock_page" sh "npm init")" = "$(block_of "$readme" sh "npm init")" ]
block_of "$readme" js withLock | sed "s/:2181/:$port/" >readme.mjs
node readme.mjs | grep '^locked, with token'
stop

heading "the server's README: the package rookery"
new_project whole
npm init --yes >/dev/null
follow "$repo/packages/server/README.md" "git+file" 2>&1 | tee installed
grep -q '^Building Rookery (3/3)' installed
serve "npx rookery serve"
lock_twice 's|"@rookery/|"rookery/|'
node --input-type=module --eval 'import { startTestServer } from "rookery/server/testing"'
stop

heading "the quick start"
[ "$(block_of "$repo/apps/docs/pages/quick-start.md" sh "npm install")" = "$(block_of "$readme" sh "--global")" ]
cd "$clone"
npm_config_prefix=$directory/global follow "$repo/apps/docs/pages/quick-start.md" "npm install"
"$directory/global/bin/rookery" --version
ROOKERY_MAIN=$directory/global/bin/rookery page_test apps/rookery/src/pages -t quick-start.md

heading "the quick start: kazoo and Curator"
"$interop/routes/clients.sh"
