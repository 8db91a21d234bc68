#!/usr/bin/env bash
# What a git URL installs, outside of the checkout: a server that runs, and a client with its types. See ../README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT

heading "npm install from a git URL"
cd "$directory"
echo '{ "type": "module", "private": true }' >package.json
clone_checkout "$directory/source"
npm config set allow-git=root --location=project
npm install --no-audit --no-fund --loglevel=error "rookery@git+file://$directory/source"

npx --no-install rookery --version
[ -f node_modules/rookery/dist-git/bin/io-worker.mjs ]
cat >program.ts <<'TS'
import { type Client, connect } from "rookery/client";
import { Mutex } from "rookery/recipes";
import { startTestServer } from "rookery/server/testing";
import { openMemoryEngine, type StorageEngine } from "rookery/storage";

await using server = await startTestServer();
const zk: Client = await connect(server.connectString);
const token: bigint = await new Mutex(zk, "/locks/a").withLock((lease) => lease.token);
await zk.close();
// @ts-expect-error the client has types
zk.nothing;
const engine: StorageEngine = openMemoryEngine({ tables: ["t"] });
await engine.close();
console.log(token > 0n ? "a lock was held" : "no lock");
TS
cat >tsconfig.json <<JSON
{
  "compilerOptions": {
    "module": "NodeNext", "target": "ES2022", "lib": ["ES2023", "ESNext.Disposable"], "strict": true,
    "types": ["node"], "typeRoots": ["$repo/node_modules/@types"], "skipLibCheck": false
  },
  "files": ["program.ts"]
}
JSON
node "$repo/node_modules/typescript/bin/tsc" -p .
[ "$(node program.js)" = "a lock was held" ]
echo "a server that runs, and a client with its types"

heading "a loader that needs CommonJS"
cat >required.cjs <<'JS'
const { connect } = require("rookery/client");
const { Mutex } = require("rookery/recipes");
require("rookery/server/testing").startTestServer().then(async (server) => {
  const zk = await connect(server.connectString);
  await new Mutex(zk, "/locks/a").withLock(() => console.log("a lock was held"));
  await zk.close();
  await server.stop();
});
JS
[ "$(node --no-experimental-require-module required.cjs)" = "a lock was held" ]

heading "the other layers"
cat >layers.ts <<'TS'
import { Core } from "rookery/consensus";
import { OpCode } from "rookery/protocol/client";
import * as peer from "rookery/protocol/peer";
import { STATE_TABLES, startServer } from "rookery/server";
import { openLmdbEngine } from "rookery/storage-lmdb";
import * as tree from "rookery/tree";

const options = { clientPort: 0, ioThreads: Number(process.env.ROOKERY_IO_THREADS ?? 0) };
const server = await startServer(await openLmdbEngine({ directory: "data", tables: STATE_TABLES }), options);
await server.stop();
console.log([Core, OpCode, peer, tree].map((layer) => typeof layer).join(" "));
TS
sed -i 's/"program.ts"/"layers.ts"/' tsconfig.json
node "$repo/node_modules/typescript/bin/tsc" -p .
[ "$(node layers.js)" = "function object object object" ]

heading "pnpm pack of a package that is not built"
if pnpm --dir source/packages/consensus pack --pack-destination "$directory" >packed 2>&1; then echo "FAILED: it was packed" && exit 1; fi
grep 'Run "pnpm build"' packed

heading "pnpm add of a git URL"
mkdir "$directory/with-pnpm"
cd "$directory/with-pnpm"
echo '{ "type": "module", "private": true }' >package.json
add=(pnpm add --reporter=append-only --loglevel=error "rookery@git+file://$directory/source")
# pnpm refuses to build a git dependency until it is allowed, and prints the lines that allow it.
if "${add[@]}" >refusal 2>&1; then echo "FAILED: pnpm did not want to build it" && exit 1; fi
grep -A1 '^onlyBuiltDependencies:' refusal >pnpm-workspace.yaml
"${add[@]}"
pnpm exec rookery --version
cp ../program.js .
[ "$(node program.js)" = "a lock was held" ]

heading "single packages from a clone that is built, as their READMEs say"
(cd "$repo" && pnpm exec turbo run build --filter='./packages/*' --output-logs=errors-only)
mkdir "$directory/project"
ln -s "$repo" "$directory/rookery"
cd "$directory/project"
echo '{ "type": "module", "private": true }' >package.json
npm install --no-audit --no-fund --loglevel=error ../rookery/packages/{client,recipes,server,storage}
sed 's|"rookery/|"@rookery/|' ../program.js >program.js
[ "$(node program.js)" = "a lock was held" ]

for manager in npm pnpm; do
  heading "only the client and the recipes, into a project of $manager"
  mkdir "$directory/small-$manager"
  cd "$directory/small-$manager"
  echo '{ "type": "module", "private": true }' >package.json
  "$manager" install --loglevel=error
  pnpm --dir "$repo" install-into "$PWD"
  [ "$(node -p 'typeof require("@rookery/recipes").Mutex + typeof require("@rookery/client").connect')" = functionfunction ]
done
cd "$directory/small-npm"
packages=$(npm ls --all --parseable | tail -n +2 | wc -l)
echo "$packages packages, $(du -sm node_modules | cut -f1) MB"
[ "$packages" = 4 ]
