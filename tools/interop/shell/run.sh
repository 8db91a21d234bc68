#!/usr/bin/env bash
# The same commands through Apache's zkCli and through `rookery shell`, on one server of TARGET: output and exit codes are equal.
# See ../README.md. Argument: compare only the scripts whose names contain it.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
heading "zkCli and rookery shell"
need_java
need_target
fetch_jars
[ -e "$ROOKERY_MAIN" ] || not_run "Rookery built: pnpm build"

exec node "$interop/shell/compare.mjs" "$interop/bin/serve" "$INTEROP_JARS" "$@"
