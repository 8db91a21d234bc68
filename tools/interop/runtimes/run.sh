#!/usr/bin/env bash
# The built client and recipes on Node, Bun and Deno. See ../README.md. Arguments name the runtimes: runtimes/run.sh bun.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
case ${1:-} in
  -h | --help)
    echo "Usage: tools/interop/runtimes/run.sh [node] [bun] [deno]. Run pnpm build first."
    exit 0
    ;;
esac
[ $# -gt 0 ] || set -- node bun deno
bun_version=1.5.0
deno_version=2.9.6

work=$cache/runtimes
mkdir -p "$work"
echo '{ "private": true, "type": "module" }' >"$work/package.json"
# The binaries are in each package's dependency for this platform, so no install script needs to run.
if [ ! -e "$work/installed-$bun_version-$deno_version" ]; then
  rm -rf "$work/node_modules" "$work"/installed-*
  download npm install --prefix "$work" --no-audit --no-fund --no-save --ignore-scripts "bun@$bun_version" "deno@$deno_version"
  touch "$work/installed-$bun_version-$deno_version"
fi

# client.ts and recipes.ts call each package as its users do. platform.ts has what depends most on the runtime.
(cd "$repo/tools/stage" && pnpm exec esbuild "$interop"/runtimes/{client,recipes,platform}.ts \
  --bundle --packages=external --platform=node --format=esm --target=node20 --entry-names='[name]' --outdir="$work" --log-level=warning)
# Code for ES2016 has generators in place of `await`, at which asynchronous stack traces end.
for target in es2016 es2022; do
  (cd "$repo/tools/stage" && pnpm exec esbuild "$interop/runtimes/keys.ts" \
    --format=esm --target="$target" --outfile="$work/keys-$target.js" --log-level=warning)
done

export DENO_NO_UPDATE_CHECK=1 DENO_DIR=$work/deno-cache DO_NOT_TRACK=1
status=0
for runtime in "$@"; do
  case $runtime in
    node) command=(node) ;;
    bun) command=("$(find "$work/node_modules/@oven" -type f -name bun -print -quit)" --no-install) ;;
    deno) command=("$(find "$work/node_modules/@deno" -type f -name deno -print -quit)" run --allow-all --no-config --no-lock --node-modules-dir=manual) ;;
    *)
      echo "$runtime is not a runtime: there are node, bun and deno" >&2
      exit 2
      ;;
  esac
  for program in client recipes platform keys-es2016 keys-es2022; do
    # platform.js must end by itself, which shows that unref works.
    if (cd "$work" && timeout 600 "${command[@]}" "$program.js"); then
      echo "ok: $program on $runtime"
    else
      echo "FAILED: $program on $runtime"
      status=1
    fi
  done
done
exit "$status"
