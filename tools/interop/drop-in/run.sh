#!/usr/bin/env bash
# Libraries that depend on node-zookeeper-client, unchanged on the packed @rookery/node-zookeeper-client, outside the checkout. See ../README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
install=(npm install --no-audit --no-fund --ignore-scripts --loglevel=error)

pnpm --dir "$repo" --silent build >/dev/null
pnpm --dir "$repo" --filter-prod @rookery/server... pack --pack-destination "$directory" >/dev/null
cp -r "$interop/drop-in/project" "$directory/project"
cd "$directory/project"
# The project is installed with the original first, as a user's is.
echo '{ "private": true }' >package.json
download "${install[@]}" ../*.tgz zookeeper-cluster-client@3.1.1 zookeeper-watcher@1.0.2
pnpm --dir "$repo" install-into "$PWD" --drop-in

heading "zookeeper-cluster-client and zookeeper-watcher, from CommonJS on Node $(node --version)"
timeout 600 node libraries.cjs

heading "where require cannot load an ES module, as in Jest"
timeout 600 node --no-experimental-require-module libraries.cjs

heading "types in a CommonJS project"
node "$repo/node_modules/typescript/bin/tsc" --noEmit --strict --target es2022 --module nodenext \
  --types node --typeRoots "$repo/node_modules/@types" types.cts
echo passed
