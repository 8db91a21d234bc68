#!/usr/bin/env bash
# Apache's C client (Debian's libzookeeper-mt) against one server of TARGET. See ../README.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
heading "Apache's C client"
need_target
need_c_client

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
gcc -std=c23 -D_GNU_SOURCE -Wall -Wextra -Werror -O1 -o "$work/client" "$interop/c/main.c" -lzookeeper_mt -lpthread
mkdir "$work/server"
INTEROP_SERVE=$interop/bin/serve timeout --foreground 600 "$work/client" "$work/server" && status=0 || status=$?
[ "$status" -eq 0 ] || echo "c: failed (status $status); the tests after the one named did not run"
exit "$status"
